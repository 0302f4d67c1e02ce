package config

import (
	"errors"
	"io"
	"strings"

	"go.yaml.in/yaml/v4"
)

// readFile stores the file's settings and collects its faults. It returns false if the
// file is not YAML.
func (c *Config) readFile(text []byte, f *Faults) bool {
	var doc yaml.Node
	loader, err := yaml.NewLoader(strings.NewReader(string(text)))
	if err == nil {
		err = loader.Load(&doc)
	}
	if errors.Is(err, io.EOF) {
		return true // an empty file: checkRequired reports what is missing
	}
	if err != nil {
		c.reportSyntaxError(err, f)
		return false
	}
	var second yaml.Node
	if err := loader.Load(&second); err == nil {
		f.addFault(c.originOf(&second), "found a second YAML document; the configuration must be a single document")
	} else if !errors.Is(err, io.EOF) {
		c.reportSyntaxError(err, f)
		return false
	}
	root := &doc
	if root.Kind == yaml.DocumentNode {
		root = root.Content[0]
	}
	c.readSection("", root, f)
	return true
}

func (c *Config) reportSyntaxError(err error, f *Faults) {
	var all *yaml.LoadErrors
	var one *yaml.LoadError
	switch {
	case errors.As(err, &all):
		for _, e := range all.Errors {
			f.addFault(Origin{File: c.file, Line: e.Mark.Line, Column: e.Mark.Column}, "not YAML: %s", e.Message)
		}
	case errors.As(err, &one):
		f.addFault(Origin{File: c.file, Line: one.Mark.Line, Column: one.Mark.Column}, "not YAML: %s", one.Message)
	default:
		f.addFault(Origin{File: c.file}, "not YAML: %v", err)
	}
}

func (c *Config) originOf(n *yaml.Node) Origin {
	return Origin{File: c.file, Line: n.Line, Column: n.Column}
}

func (c *Config) readSection(path string, n *yaml.Node, f *Faults) {
	n = resolveAlias(n)
	if isNull(n) && path == "" {
		return // only comments
	}
	if n.Kind != yaml.MappingNode {
		f.addFault(c.originOf(n), "%swant keys: %s", errorPrefix(path), strings.Join(c.childNames(path), ", "))
		return
	}
	seen := map[string]int{}
	for i := 0; i+1 < len(n.Content); i += 2 {
		name, value := n.Content[i], n.Content[i+1]
		at := name.Value
		if path != "" {
			at = path + "." + name.Value
		}
		if line, ok := seen[name.Value]; ok {
			f.addFault(c.originOf(name), "%s is set twice, first in line %d", at, line)
			continue
		}
		seen[name.Value] = name.Line
		switch {
		case c.findKey(at) != nil:
			c.readValue(c.findKey(at), value, f)
		case name.Value != "" && len(c.childNames(at)) > 0:
			c.sections[at] = c.originOf(name)
			c.readSection(at, value, f)
		default:
			f.addFault(c.originOf(name), "%s is unknown; %s are %s", at, describeKeys(path), strings.Join(c.childNames(path), ", "))
		}
	}
}

func describeKeys(section string) string {
	if section == "" {
		return "the keys"
	}
	return "the keys of " + section
}

func errorPrefix(path string) string {
	if path == "" {
		return ""
	}
	return path + ": "
}

func (c *Config) readValue(k *key, n *yaml.Node, f *Faults) {
	c.origins[k.path] = c.originOf(n)
	n = resolveAlias(n)
	many, isList := k.value.(*listValue)
	switch {
	case isNull(n), k.required && n.Kind == yaml.SequenceNode && len(n.Content) == 0:
		f.addFault(c.originOf(n), "%s has no value", k.path)
	case isList && n.Kind == yaml.SequenceNode:
		many.clear()
		for _, one := range n.Content {
			c.readScalar(k.path, resolveAlias(one), many.addItem, f)
		}
	case isList:
		f.addFault(c.originOf(n), "%s: want a list, such as [a, b]", k.path)
	default:
		c.readScalar(k.path, n, k.value.parseText, f)
	}
}

func (c *Config) readScalar(path string, n *yaml.Node, set func(string) error, f *Faults) {
	if n.Kind != yaml.ScalarNode {
		f.addFault(c.originOf(n), "%s: want one value", path)
		return
	}
	if isNull(n) || n.Value == "" {
		f.addFault(c.originOf(n), "%s has no value", path)
		return
	}
	if err := set(n.Value); err != nil {
		f.addFault(c.originOf(n), "%s: %v", path, err)
	}
}

func resolveAlias(n *yaml.Node) *yaml.Node {
	if n.Kind == yaml.AliasNode && n.Alias != nil {
		return n.Alias
	}
	return n
}

func isNull(n *yaml.Node) bool { return n.Kind == yaml.ScalarNode && n.ShortTag() == "!!null" }

// readEnvironment overrides the file's settings.
func (c *Config) readEnvironment(lookup func(string) (string, bool), f *Faults) {
	for _, k := range c.keys {
		name := envName(k.path)
		text, ok := lookup(name)
		if !ok {
			continue
		}
		at := Origin{Variable: name}
		c.origins[k.path] = at
		if text == "" && k.path != "node.zone" { // Kubernetes passes a missing label as an empty variable
			f.addFault(at, "%s has no value", k.path)
		} else if err := k.value.parseText(text); err != nil {
			f.addFault(at, "%s: %v", k.path, err)
		}
	}
}
