package topiccmd

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"

	"go.yaml.in/yaml/v4"

	"anabranch.dev/connectors"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/lib/textfile"
)

// readTopicFile reads one topic from each YAML document of a file.
func readTopicFile(stdin io.Reader, file string) (topics []connectors.Topic, err error) {
	text, err := ui.ReadFile(stdin, file)
	if err != nil {
		return nil, err
	}
	for documents := yaml.NewDecoder(bytes.NewReader(text)); ; {
		var doc yaml.Node
		switch err := documents.Decode(&doc); {
		case errors.Is(err, io.EOF) && len(topics) == 0:
			return nil, fmt.Errorf("%s: the file defines no topic", file)
		case errors.Is(err, io.EOF):
			return topics, nil
		case err != nil:
			return nil, fmt.Errorf("%s: %w", file, err)
		case doc.Content[0].ShortTag() == "!!null":
			continue
		}
		t, err := decodeTopic(doc.Content[0])
		if err == nil && slices.ContainsFunc(topics, func(other connectors.Topic) bool { return other.Name == t.Name }) {
			err = fmt.Errorf("topic %s is defined twice; use one mapping, which can produce events of several types", t.Name)
		}
		if err != nil {
			return nil, fmt.Errorf("%s, document at line %d: %w", file, doc.Content[0].Line, err)
		}
		topics = append(topics, t)
	}
}

func decodeTopic(doc *yaml.Node) (t connectors.Topic, err error) {
	if err := doc.Decode(new(any)); err != nil { // it finds repeated keys, and aliases without end
		return t, err
	}
	texts := map[string]*string{"topic": &t.Name, "input": &t.Input, "start": &t.Start, "version": new(string)}
	for i := 0; doc.Kind == yaml.MappingNode && i < len(doc.Content); i += 2 {
		switch key, value := doc.Content[i].Value, doc.Content[i+1]; {
		case key == "mapping":
			mapping, err := textfile.ConvertYAML(value)
			if err != nil {
				return t, err
			}
			if mapping != nil {
				text, err := json.Marshal(mapping)
				if t.Mapping = string(text); err != nil {
					return t, err
				}
			}
		case texts[key] == nil:
			return t, fmt.Errorf("key %q is unknown; the valid keys are topic, input, start and mapping", key)
		case value.Kind != yaml.ScalarNode:
			return t, fmt.Errorf("%s must be a single string", key)
		default:
			*texts[key] = value.Value
		}
	}
	if t.Name == "" || t.Input == "" {
		return t, errors.New("the keys topic and input are required")
	}
	return t, nil
}
