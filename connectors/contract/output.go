package contract

import (
	"maps"
	"slices"

	"github.com/danielgtaylor/huma/v2"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/topology"
)

// Event describes one event type that comes in or goes out.
type Event struct {
	Type string
	// Topic is the alias of its topic; empty if it comes by the API alone.
	Topic  string
	Schema *huma.Schema
}

// Outputs describes what a plan sends out, dead letters included, in the order
// of the plan.
func Outputs(p *topology.Plan) []Event {
	var list []Event
	for _, s := range p.Sinks {
		o := OutputSchema(s.Port.New())
		addField(o, "cause", causeSchema())
		list = append(list, Event{Type: s.Port.Name, Topic: s.Topic, Schema: addOutputEnvelope(o, s.Port.Name)})
	}
	return append(list, Event{Type: core.DeadLetterType, Topic: topology.DeadLetterTopic,
		Schema: addOutputEnvelope(deadLetterRecordSchema(), core.DeadLetterType)})
}

// addOutputEnvelope adds what every record carries.
func addOutputEnvelope(o *huma.Schema, eventType string) *huma.Schema {
	addField(o, "id", &huma.Schema{Type: huma.TypeString, Description: "decision id: the same on every replica and after every retry"})
	addField(o, "source", &huma.Schema{Type: huma.TypeString, Pattern: "^anabranch/", Description: "anabranch/<cluster>"})
	addField(o, "type", &huma.Schema{Type: huma.TypeString, Enum: []any{eventType}})
	addField(o, "time", &huma.Schema{Type: huma.TypeString, Format: "date-time", Description: "log time"})
	addField(o, "key", &huma.Schema{Type: huma.TypeString})
	addField(o, "number", &huma.Schema{Type: huma.TypeInteger, Format: "int64", Minimum: new(0.0),
		Description: "sequence number per key; starts at 1 and has no gaps"})
	return o
}

// positionSchema is a cause in a topic, sourceSchema one that came by the API.
func positionSchema() *huma.Schema {
	o := newObject()
	addField(o, "topic", &huma.Schema{Type: huma.TypeString})
	addField(o, "partition", &huma.Schema{Type: huma.TypeInteger})
	addField(o, "offset", &huma.Schema{Type: huma.TypeInteger, Format: "int64"})
	addField(o, "id", &huma.Schema{Type: huma.TypeString})
	return o
}

func sourceSchema() *huma.Schema {
	o := newObject()
	addField(o, "source", &huma.Schema{Type: huma.TypeString})
	addField(o, "id", &huma.Schema{Type: huma.TypeString})
	return o
}

func causeSchema() *huma.Schema {
	return &huma.Schema{AnyOf: []*huma.Schema{positionSchema(), sourceSchema()},
		Description: "the event that caused this record: its position in a topic, or its source if it was sent to the API"}
}

// deadLetterRecordSchema is what wire writes of an [operators.DeadLetter].
func deadLetterRecordSchema() *huma.Schema {
	o := newObject()
	for name, doc := range map[string]string{"reason": "stable code", "stage": "the stage that failed",
		"failed": "type of the failed event or message", "failed_key": "key of the failed event or message"} {
		addField(o, name, &huma.Schema{Type: huma.TypeString, Description: doc})
	}
	position := positionSchema()
	for _, name := range []string{"topic_id", "source"} {
		addField(position, name, &huma.Schema{Type: huma.TypeString})
	}
	origin := &huma.Schema{AnyOf: []*huma.Schema{position, sourceSchema()}}
	for _, one := range origin.AnyOf {
		addField(one, "index", &huma.Schema{Type: huma.TypeInteger, Format: "int64"})
		addField(one, "time", &huma.Schema{Type: huma.TypeString, Format: "date-time", Nullable: true})
	}
	addField(o, "origin", origin)
	addField(o, "hash", outputRules{}.describeBytes(nil, ""))
	addField(o, "fields", &huma.Schema{Type: huma.TypeObject, Description: "the fields of the event that may be disclosed",
		AdditionalProperties: &huma.Schema{Type: huma.TypeString}})
	versions := newObject()
	addField(versions, "wire", &huma.Schema{Type: huma.TypeInteger})
	addField(versions, "program", &huma.Schema{Type: huma.TypeString})
	addField(o, "versions", versions)
	return o
}

// DeadLetter is the schema of a dead letter as the API shows it.
func DeadLetter() *huma.Schema {
	o := OutputSchema(&operators.DeadLetter{})
	delete(o.Properties, "port")
	o.Required = slices.DeleteFunc(o.Required, func(name string) bool { return name == "port" || name == "payload" })
	return o
}

// outputRules describes values as wire writes them.
type outputRules struct{}

func (outputRules) describeString([]string, string) *huma.Schema {
	return &huma.Schema{Type: huma.TypeString}
}

func (outputRules) describeInteger([]string, string) *huma.Schema {
	return &huma.Schema{Type: huma.TypeInteger, Format: "int64"}
}

func (outputRules) describeBool([]string, string) *huma.Schema {
	return &huma.Schema{Type: huma.TypeBoolean}
}

func (outputRules) describeBytes([]string, string) *huma.Schema {
	return &huma.Schema{Type: huma.TypeString, Pattern: "^([0-9a-f]{2})*$", Description: "hex digits"}
}

func (outputRules) describeTime(_ []string, name string) *huma.Schema {
	if isDuration(name) {
		return &huma.Schema{Type: huma.TypeInteger, Format: "int64", Description: "microseconds"}
	}
	return &huma.Schema{Type: huma.TypeString, Format: "date-time", Nullable: true}
}

func (outputRules) describeDecimal(_ []string, name string) *huma.Schema {
	if limit, ok := wire.MeasuredLimit(name); ok {
		return &huma.Schema{Type: huma.TypeNumber, Minimum: new(-limit), Maximum: new(limit)}
	}
	return &huma.Schema{Type: huma.TypeString, Pattern: `^-?[0-9]+\.[0-9]{2,6}$`, Description: "decimal number"}
}

func (outputRules) describeList(_ []string, _ string, l *huma.Schema) *huma.Schema { return l }

func (outputRules) describeObject(_ []string, _ string, o *huma.Schema) *huma.Schema {
	o.Required = slices.Sorted(maps.Keys(o.Properties))
	return o
}

func (outputRules) describeOptional(_ []string, _ string, o *huma.Schema) *huma.Schema {
	o.Nullable = true
	return o
}
