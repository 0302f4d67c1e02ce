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
	// IsTombstone says that the record has no value in Kafka. Schema then describes it only on the live feed.
	IsTombstone bool
}

// Outputs describes what a plan sends out, dead letters included, in the order
// of the plan.
func Outputs(p *topology.Plan) []Event {
	var list []Event
	for _, s := range p.Sinks {
		o := describeEvent(OutputSchema(s.Port.New()), s.Port.New())
		addField(o, "cause", causeSchema())
		_, isTombstone := s.Port.New().(*operators.Tombstone)
		list = append(list, Event{Type: s.Port.Name, Topic: s.Topic, Schema: addOutputEnvelope(o, s.Port.Name),
			IsTombstone: isTombstone})
	}
	return append(list, Event{Type: core.DeadLetterType, Topic: topology.DeadLetterTopic,
		Schema: addOutputEnvelope(deadLetterRecordSchema(), core.DeadLetterType)})
}

// addOutputEnvelope adds what every record carries.
func addOutputEnvelope(o *huma.Schema, eventType string) *huma.Schema {
	addField(o, "id", &huma.Schema{Type: huma.TypeString, Description: "decision id: the same on every replica and after every retry"})
	addField(o, "source", &huma.Schema{Type: huma.TypeString, Pattern: "^anabranch/", Description: "anabranch/<cluster>"})
	addField(o, "type", &huma.Schema{Type: huma.TypeString, Enum: []any{eventType}, Description: "the record's type"})
	addField(o, "time", &huma.Schema{Type: huma.TypeString, Format: "date-time", Description: "log time"})
	addField(o, "key", newString("the record's Kafka key"))
	addField(o, "number", &huma.Schema{Type: huma.TypeInteger, Format: "int64", Minimum: new(0.0),
		Description: "sequence number per key; starts at 1 and has no gaps"})
	return o
}

func newString(doc string) *huma.Schema {
	return &huma.Schema{Type: huma.TypeString, Description: doc}
}

// positionSchema is a cause in a topic, sourceSchema one that came by the API.
func positionSchema() *huma.Schema {
	o := newObject()
	addField(o, "topic", newString("the event's topic"))
	addField(o, "partition", &huma.Schema{Type: huma.TypeInteger, Description: "the event's partition"})
	addField(o, "offset", &huma.Schema{Type: huma.TypeInteger, Format: "int64", Description: "the event's offset"})
	addField(o, "id", newString("the event's id"))
	return o
}

func sourceSchema() *huma.Schema {
	o := newObject()
	addField(o, "source", newString("the system that sent the event"))
	addField(o, "id", newString("the event's id"))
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
	addField(position, "topic_id", newString("Kafka's id of the topic"))
	addField(position, "source", newString("the system that sent the event"))
	origin := &huma.Schema{AnyOf: []*huma.Schema{position, sourceSchema()}, Description: "where the event came from"}
	for _, one := range origin.AnyOf {
		addField(one, "index", &huma.Schema{Type: huma.TypeInteger, Format: "int64",
			Description: "the event's position in its batch, from 0"})
		addField(one, "time", &huma.Schema{Type: huma.TypeString, Format: "date-time", Nullable: true,
			Description: "when the event happened"})
	}
	addField(o, "origin", origin)
	addField(o, "hash", outputRules{}.describeBytes(nil, ""))
	addField(o, "fields", &huma.Schema{Type: huma.TypeObject, Description: "the fields of the event that may be disclosed",
		AdditionalProperties: &huma.Schema{Type: huma.TypeString}})
	versions := newObject()
	versions.Description = "the versions of the node that wrote this record"
	addField(versions, "wire", &huma.Schema{Type: huma.TypeInteger, Description: "version of the decoding rules"})
	addField(versions, "program", newString("version of the program"))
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
