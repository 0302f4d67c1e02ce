package textfile

import (
	"encoding/json"

	"go.yaml.in/yaml/v4"
)

// ConvertYAML returns a value for JSON. Numbers, dates and keys stay as they are written, so that 007 is not 7.
func ConvertYAML(n *yaml.Node) (value any, err error) {
	switch tag := n.ShortTag(); {
	case n.Kind == yaml.AliasNode:
		return ConvertYAML(n.Alias)
	case n.Kind == yaml.SequenceNode:
		items := make([]any, len(n.Content))
		for i := 0; i < len(items) && err == nil; i++ {
			items[i], err = ConvertYAML(n.Content[i])
		}
		return items, err
	case n.Kind == yaml.MappingNode:
		return convertMembers(n)
	case tag == "!!null" || tag == "!!bool":
		err = n.Decode(&value)
		return value, err
	case (tag == "!!int" || tag == "!!float") && json.Valid([]byte(n.Value)):
		return json.Number(n.Value), nil
	}
	return n.Value, nil
}

func convertMembers(n *yaml.Node) (members map[string]any, err error) {
	var nodes map[string]yaml.Node
	if err := n.Decode(&nodes); err != nil {
		return nil, err
	}
	members = map[string]any{}
	for key, node := range nodes {
		if members[key], err = ConvertYAML(&node); err != nil {
			return nil, err
		}
	}
	return members, nil
}
