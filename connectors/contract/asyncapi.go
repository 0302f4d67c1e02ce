package contract

import (
	"bytes"
	"encoding/json"
	"fmt"

	"github.com/danielgtaylor/huma/v2"

	"anabranch.dev/topology"
)

// AsyncAPI is the AsyncAPI 3.0 document of a plan's topics. topics gives each
// alias its name in Kafka.
func AsyncAPI(p *topology.Plan, topics map[string]string, version string) ([]byte, error) {
	d := &asyncDocument{channels: object{}, operations: object{}, messages: object{}, schemas: object{}}
	for _, topic := range p.Topics {
		d.addTopic(topic, topics[topic.Alias])
	}
	if d.channels[topology.DeadLetterTopic] == nil {
		d.addTopic(topology.Topic{Alias: topology.DeadLetterTopic}, topics[topology.DeadLetterTopic])
	}
	inputs, err := Inputs(p)
	if err != nil {
		return nil, err
	}
	for _, e := range inputs {
		if e.Topic != "" { // otherwise it arrives only through the API
			d.addEvent(e, inHeaders())
		}
	}
	for _, e := range Outputs(p) {
		d.addEvent(e, outHeaders())
	}
	return MarshalDocument(object{
		"asyncapi": "3.0.0",
		"info": object{"title": "Anabranch topics", "version": version,
			"description": "Events that a cluster reads from Kafka and writes to it, in the topology " + p.Name +
				". Consumers must use read_committed and ignore unknown fields.",
			"license": object{"name": "Apache-2.0"}},
		"defaultContentType": "application/json",
		"channels":           d.channels,
		"operations":         d.operations,
		"components":         object{"messages": d.messages, "schemas": d.schemas},
	})
}

// SchemaDialect is the JSON Schema dialect of all schemas.
const SchemaDialect = "https://json-schema.org/draft/2020-12/schema"

// object is a part of the AsyncAPI document.
type object = map[string]any

type asyncDocument struct {
	channels, operations, messages, schemas object
}

// addTopic adds a channel and its send or receive operation.
func (d *asyncDocument) addTopic(t topology.Topic, name string) {
	channel := object{"address": name, "messages": object{}}
	if t.Compacted {
		channel["bindings"] = object{"kafka": object{"topicConfiguration": object{"cleanup.policy": []string{"compact"}}, "bindingVersion": "0.5.0"}}
	}
	d.channels[t.Alias] = channel
	action, summary := "send", "The cluster writes the topic "+t.Alias
	tag := object{"name": "outputs", "description": "Topics that the cluster writes, and your applications consume."}
	if t.Input {
		action, summary = "receive", "The cluster reads the topic "+t.Alias
		tag = object{"name": "inputs", "description": "Topics that your systems write, and the cluster consumes."}
	}
	d.operations[action+"."+t.Alias] = object{"action": action, "channel": newReference("channels", t.Alias),
		"summary": summary, "tags": []object{tag}}
}

// addEvent adds an event type to its topic.
func (d *asyncDocument) addEvent(e Event, headers *huma.Schema) {
	d.schemas[e.Type] = e.Schema
	if e.IsTombstone {
		d.schemas[e.Type] = object{"type": "null", "description": "A tombstone: the record has a key and headers, but no value."}
	}
	d.messages[e.Type] = object{"name": e.Type, "title": e.Type, "headers": headers,
		"payload": newReference("components/schemas", e.Type)}
	channel := d.channels[e.Topic].(object)
	channel["messages"].(object)[e.Type] = newReference("components/messages", e.Type)
}

func newReference(where, name string) object { return object{"$ref": "#/" + where + "/" + name} }

// inHeaders may stand in for fields of the envelope.
func inHeaders() *huma.Schema {
	o := newObject()
	for _, name := range []string{"ce_id", "ce_source", "ce_type", "ce_time", "content-type", "traceparent", "tracestate"} {
		o.Properties[name] = &huma.Schema{Type: huma.TypeString}
	}
	return o
}

// outHeaders are CloudEvents' in binary mode, the trace context and the incarnation.
func outHeaders() *huma.Schema {
	o := inHeaders()
	for _, name := range []string{"ce_specversion", "ce_id", "ce_source", "ce_type", "ce_time", "content-type"} {
		addField(o, name, &huma.Schema{Type: huma.TypeString})
	}
	// It is not required, because a topic may still hold the records of earlier releases.
	o.Properties["incarnation"] = &huma.Schema{Type: huma.TypeString, Pattern: "^[1-9][0-9]*$",
		Description: "The generation of the cluster that wrote the record, as a decimal number. A restore increases it."}
	return o
}

// Document is an event's schema as a document of its own.
func (e *Event) Document() ([]byte, error) {
	b, err := json.Marshal(e.Schema)
	if err != nil {
		return nil, fmt.Errorf("schema of %s: %w", e.Type, err)
	}
	var o object
	decoder := json.NewDecoder(bytes.NewReader(b))
	decoder.UseNumber()
	if err := decoder.Decode(&o); err != nil {
		return nil, fmt.Errorf("schema of %s: %w", e.Type, err)
	}
	o["$schema"], o["$id"], o["title"] = SchemaDialect, "https://anabranch.dev/schemas/"+e.Type+".json", e.Type
	return MarshalDocument(o)
}

// MarshalDocument encodes a document for people and version control: indented, with sorted map keys and
// no HTML escapes.
func MarshalDocument(v any) ([]byte, error) {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	e.SetIndent("", " ")
	if err := e.Encode(v); err != nil {
		return nil, err
	}
	return b.Bytes(), nil
}
