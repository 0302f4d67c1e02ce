package compat

import (
	"encoding/json"
	"fmt"
	"path"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/connectors/contract"
	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/connectors/httpapi/retailapi"
	"anabranch.dev/topology/retail"
)

func TestCompatRoutes(t *testing.T) {
	plan, err := retail.Plan()
	must(t, err)
	text, err := httpapi.OpenAPI(plan, "1", retailapi.Features()...)
	must(t, err)
	var api struct {
		Paths      map[string]map[string]operation
		Components struct{ Schemas map[string]*schema }
	}
	must(t, json.Unmarshal(text, &api))
	l := schemaList{named: api.Components.Schemas}
	for name := range l.named {
		l.addf("schema %s", name)
	}
	for route, methods := range api.Paths {
		for method, op := range methods {
			l.addOperation(strings.ToUpper(method)+" "+route, op)
		}
	}
	Check(t, "testdata/routes.txt", l.list)
}

func TestCompatEvents(t *testing.T) {
	plan, err := retail.Plan()
	must(t, err)
	text, err := contract.AsyncAPI(plan, retail.DefaultTopics(), "1")
	must(t, err)
	var api struct {
		Channels   map[string]struct{ Messages map[string]any }
		Components struct {
			Messages map[string]struct{ Headers *schema }
		}
	}
	must(t, json.Unmarshal(text, &api))
	var l schemaList
	for alias, channel := range api.Channels {
		for name := range channel.Messages {
			l.addf("topic %s carries %s", alias, name)
		}
	}
	inputs, err := contract.Inputs(plan)
	must(t, err)
	for dir, events := range map[direction][]contract.Event{inbound: inputs, outbound: contract.Outputs(plan)} {
		for _, e := range events {
			text, err := e.Document()
			must(t, err)
			var payload schema
			must(t, json.Unmarshal(text, &payload))
			name := fmt.Sprintf("%s %s", dir, e.Type)
			l.addSchema(name, dir, &payload)
			l.addSchema(name+" headers", dir, api.Components.Messages[e.Type].Headers)
		}
	}
	Check(t, "testdata/events.txt", l.list)
}

// direction decides what "required" means: a demand on what users send, a promise about
// what they receive.
type direction string

const (
	inbound  direction = "in"
	outbound direction = "out"
)

// operation, body and schema are the guarded parts of OpenAPI and JSON Schema.
type (
	operation struct {
		OperationID string
		Tags        []string
		Parameters  []struct {
			In, Name string
			Required bool
			Schema   *schema
		}
		RequestBody body
		Responses   map[string]body
	}
	body struct {
		Required         bool
		Content, Headers map[string]struct{ Schema *schema }
	}
	schema struct {
		Ref                         string `json:"$ref"`
		Type                        any    // a name or a list of names
		Format                      string
		Default                     json.RawMessage
		Enum                        []json.RawMessage
		KnownValues                 []json.RawMessage `json:"x-extensible-enum"`
		Required                    []string
		Properties                  map[string]*schema
		Items, AdditionalProperties *schema
		AllOf, AnyOf, OneOf         []*schema
	}
)

// UnmarshalJSON also accepts the schemas true and false, which have no parts to list.
func (s *schema) UnmarshalJSON(text []byte) error {
	if string(text) == "true" || string(text) == "false" {
		return nil
	}
	type plain schema
	return json.Unmarshal(text, (*plain)(s))
}

// schemaList lists schemas, a named one once for each direction that it is used in.
type schemaList struct {
	list
	named   map[string]*schema
	visited []string
}

func (l *schemaList) addOperation(route string, op operation) {
	l.addf("%s", route)
	l.addf("%s id = %s", route, op.OperationID)
	l.addf("%s tag = %s", route, strings.Join(op.Tags, " "))
	for _, p := range op.Parameters {
		l.addSchema(route+" "+p.In+" "+p.Name, inbound, p.Schema)
		if p.Required {
			l.addf("%s requires %s %s", route, p.In, p.Name)
		}
	}
	if op.RequestBody.Required {
		l.addf("%s requires body", route)
	}
	l.addBody(route+" body", inbound, op.RequestBody)
	for status, response := range op.Responses {
		l.addBody(route+" "+status, outbound, response)
	}
}

func (l *schemaList) addBody(name string, dir direction, b body) {
	for mediaType, content := range b.Content {
		l.addSchema(name+" "+mediaType, dir, content.Schema)
	}
	for header, content := range b.Headers {
		l.addSchema(name+" header "+header, dir, content.Schema)
	}
}

func (l *schemaList) addSchema(name string, dir direction, s *schema) {
	if s == nil {
		return
	}
	if s.Ref != "" {
		target := path.Base(s.Ref)
		l.addf("%s schema %s", name, target)
		if key := fmt.Sprintf("%s %s", dir, target); !slices.Contains(l.visited, key) {
			l.visited = append(l.visited, key)
			l.addSchema(key, dir, l.named[target])
		}
	}
	l.addValues(name, s)
	for _, field := range s.Required {
		if dir == inbound {
			l.addf("%s requires %s", name, field)
		} else {
			l.addf("%s always has %s", name, field)
		}
	}
	for field, property := range s.Properties {
		l.addf("%s", name)
		l.addSchema(name+"/"+field, dir, property)
	}
	l.addSchema(name+"[]", dir, s.Items)
	l.addSchema(name+"/*", dir, s.AdditionalProperties)
	for _, part := range slices.Concat(s.AllOf, s.AnyOf, s.OneOf) {
		l.addSchema(name, dir, part)
	}
}

// addValues gives each type, enum value and known value a line of its own, so that others can join them.
func (l *schemaList) addValues(name string, s *schema) {
	switch kind := s.Type.(type) {
	case string:
		l.addf("%s type %s", name, kind)
	case []any:
		for _, k := range kind {
			l.addf("%s type %s", name, k)
		}
	}
	for _, value := range slices.Concat(s.Enum, s.KnownValues) {
		l.addf("%s value %s", name, value)
	}
	if s.Format != "" {
		l.addf("%s format = %s", name, s.Format)
	}
	if s.Default != nil {
		l.addf("%s default = %s", name, s.Default)
	}
}
