package policyfile

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"go.yaml.in/yaml/v4"
)

// parseText returns the root of the only document in a text.
func parseText(text []byte) (*yaml.Node, *Fault) {
	if json.Valid(text) { // the YAML parser rejects some JSON, such as escaped surrogate pairs
		p := &jsonParser{decoder: json.NewDecoder(bytes.NewReader(text)), text: text, line: 1}
		p.decoder.UseNumber()
		root, err := p.parseValue()
		if err != nil {
			return nil, &Fault{p.line, "invalid JSON: " + err.Error()}
		}
		return root, nil
	}
	var root *yaml.Node
	for decoder := yaml.NewDecoder(bytes.NewReader(text)); ; {
		document := new(yaml.Node)
		err := decoder.Decode(document)
		if document.Kind == yaml.DocumentNode && len(document.Content) > 0 {
			document = document.Content[0]
		}
		switch {
		case errors.Is(err, io.EOF) && root == nil:
			return nil, &Fault{Message: "is empty"}
		case errors.Is(err, io.EOF):
			return root, nil
		case err != nil:
			return nil, describeSyntaxError(err)
		case isNull(document):
		case root != nil:
			return nil, &Fault{document.Line, "a second YAML document begins; keep only one policy"}
		default:
			root = document
		}
	}
}

func describeSyntaxError(err error) *Fault {
	e, ok := errors.AsType[*yaml.LoadError](err)
	if !ok {
		return &Fault{Message: "invalid YAML: " + err.Error()}
	}
	f := &Fault{e.Mark.Line, "invalid YAML: " + e.Message}
	if start := e.ContextMark.Line; start > 0 && start != f.Line { // such as a quote that is never closed
		f.Message += fmt.Sprintf(", in the part that begins on line %d", start)
	}
	return f
}

func isNull(n *yaml.Node) bool { return n.Kind == yaml.ScalarNode && n.ShortTag() == "!!null" }

// jsonParser turns valid JSON into the nodes that the YAML parser would return.
type jsonParser struct {
	decoder *json.Decoder
	text    []byte
	counted int64 // the bytes whose line breaks are counted
	line    int
}

func (p *jsonParser) parseValue() (*yaml.Node, error) {
	token, err := p.decoder.Token()
	if err != nil {
		return nil, err
	}
	end := p.decoder.InputOffset()
	p.line += bytes.Count(p.text[p.counted:end], []byte("\n"))
	p.counted = end
	n := &yaml.Node{Kind: yaml.ScalarNode, Line: p.line, Value: fmt.Sprint(token)}
	switch token := token.(type) {
	case json.Delim:
		n.Kind, n.Value = yaml.SequenceNode, ""
		if token == '{' {
			n.Kind = yaml.MappingNode
		}
		return n, p.parseContent(n)
	case string:
		n.Tag, n.Style = "!!str", yaml.DoubleQuotedStyle
	case json.Number:
		n.Tag = "!!float"
	case bool:
		n.Tag = "!!bool"
	default:
		n.Tag = "!!null"
	}
	return n, nil
}

// parseContent reads the items of a list, or the keys and values of an object, and then its closing bracket.
func (p *jsonParser) parseContent(n *yaml.Node) error {
	for p.decoder.More() {
		child, err := p.parseValue()
		if err != nil {
			return err
		}
		n.Content = append(n.Content, child)
	}
	_, err := p.decoder.Token()
	return err
}
