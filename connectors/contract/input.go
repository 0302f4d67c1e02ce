package contract

import (
	"cmp"
	"slices"

	"github.com/danielgtaylor/huma/v2"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/lib/eventtag"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// Inputs describes every event type that can be decoded, with the topic on which
// a plan expects it.
func Inputs(p *topology.Plan) ([]Event, error) {
	shapes, err := wire.Shapes(p)
	if err != nil {
		return nil, err
	}
	var list []Event
	for _, shape := range shapes {
		e := Event{Type: shape.Type, Schema: describeInput(&shape)}
		if in := p.Input(shape.Type); in != nil {
			e.Topic = in.Topic
		}
		list = append(list, e)
	}
	if in := p.Input("tags.read"); in != nil {
		list = append(list, Event{Type: in.Type, Topic: in.Topic, Schema: describeTagBatch(in.Type)})
	}
	return list, nil
}

func describeInput(shape *wire.Shape) *huma.Schema {
	payload := shape.New()
	return addInputEnvelope(describeEvent(buildSchema(payload, inputRules{shape.Root}), payload), shape.Type)
}

// describeTagBatch describes a reader's batch as it is sent. Its Go type cannot, as it holds the
// reads already folded.
func describeTagBatch(eventType string) *huma.Schema {
	describeText := func(maxBytes int, doc string) *huma.Schema {
		return &huma.Schema{Type: huma.TypeString, MinLength: new(1), MaxLength: &maxBytes, Description: doc}
	}
	epc := describeText(wire.MaxTagBytes, "hex digits, EPC URI, element string or Digital Link")
	number := &huma.Schema{Type: huma.TypeInteger, Minimum: new(0.0), Maximum: new(float64(wire.MaxInteger)), Default: 1}
	read := newObject()
	addField(read, "epc", epc)
	read.Properties["antenna"], read.Properties["count"] = number, number
	read.Properties["gone"] = &huma.Schema{Type: huma.TypeBoolean, Description: "the tag has left the antenna's range"}
	read.Properties["time"] = &huma.Schema{Type: huma.TypeString, Format: "date-time",
		Description: "time of the read, by the reader's clock"}
	read.Properties["rssi_dbm"] = &huma.Schema{Type: huma.TypeNumber, Minimum: new(-float64(wire.MaxSignal))}

	o := addInputEnvelope(newObject(), eventType)
	o.Required = nil
	o.Description = "A batch of reads from an RFID reader. Vendor formats are also accepted, but are not described here."
	o.Properties["reader"] = describeText(state.MaxKeyBytes,
		"reader id; required unless a header or the record key specifies the reader")
	o.Properties["session"] = describeText(state.MaxKeyBytes, "the count session")
	o.Properties["zone"] = describeText(state.MaxKeyBytes, "the zone in which a handheld reader is used")
	addField(o, "reads", &huma.Schema{Type: huma.TypeArray, Items: &huma.Schema{AnyOf: []*huma.Schema{epc, read}}})
	return o
}

// RequestSchema describes an event as a request body, whose envelope is optional because the API fills
// it in. It returns nil for a type without valid tags: [wire.Decoder.AddInputs] reports faulty ones.
func RequestSchema(in *topology.Input) *huma.Schema {
	shape, err := wire.ShapeOf(in)
	if shape == nil || err != nil {
		return nil
	}
	o := describeInput(shape)
	o.Required = slices.DeleteFunc(o.Required, func(name string) bool { return slices.Contains(envelope, name) })
	return o
}

// CustomRequestSchema is [RequestSchema] for an event type without tags.
func CustomRequestSchema(in *topology.Input) *huma.Schema {
	o := addInputEnvelope(buildSchema(in.Port.New(), customRules{}), in.Type)
	o.Required = nil
	return o
}

// customRules describes values in the form that wire writes, with every field optional.
type customRules struct{ outputRules }

func (customRules) describeObject(_ []string, _ string, o *huma.Schema) *huma.Schema { return o }

// envelope names the fields that every event has.
var envelope = []string{"id", "source", "type", "time"}

func addInputEnvelope(o *huma.Schema, eventType string) *huma.Schema {
	text := func(doc string) *huma.Schema {
		return &huma.Schema{Type: huma.TypeString, MinLength: new(1), MaxLength: new(wire.MaxStringBytes), Description: doc}
	}
	addField(o, "id", text("event id, unique per source"))
	addField(o, "source", text("the system that sent the event"))
	addField(o, "type", &huma.Schema{Type: huma.TypeString, Enum: []any{eventType}})
	addField(o, "time", &huma.Schema{Type: huma.TypeString, Format: "date-time", Description: "when the event happened"})
	return o
}

// inputRules describes values as wire reads them: null and "" mean absent, and unknown fields are ignored.
type inputRules struct{ root *wire.Field }

// findField returns the rules of a field or, for an item, of its list.
func (r inputRules) findField(path []string, name string) *wire.Field {
	f := r.root
	for _, step := range append(slices.Clip(path), name) {
		if step != "" {
			f = cmp.Or(f.Member(step), &wire.Field{})
		}
	}
	return f
}

func (r inputRules) isRequired(path []string, name string) bool {
	return name != "" && r.findField(path, name).IsRequired()
}

func (r inputRules) describeString(path []string, name string) *huma.Schema {
	f, needed := r.findField(path, name), r.isRequired(path, name)
	s := &huma.Schema{Type: huma.TypeString}
	if !f.IsLenient() {
		s.MaxLength = new(f.MaxBytes())
	}
	switch {
	case f.Has(eventtag.Channel):
		for _, c := range event.ChannelClasses {
			s.Enum = append(s.Enum, c)
		}
		if !needed {
			s.Enum = append(s.Enum, "")
		}
		if !needed && name != "" {
			s.Enum = append(s.Enum, nil)
		}
	case f.Has(eventtag.Currency):
		s.Pattern, s.Description = anchorPattern("[A-Z]{3}", needed), "ISO 4217"
	case f.Has(eventtag.GTIN):
		s.Pattern, s.Description = anchorPattern("[0-9]{8}|[0-9]{12,14}", needed), "GTIN, including the check digit"
	case needed:
		s.MinLength = new(1)
	}
	s.Nullable = !needed && name != ""
	return s
}

// anchorPattern anchors p, and lets it match "" unless the field is required.
func anchorPattern(p string, needed bool) string {
	if needed {
		return "^(" + p + ")$"
	}
	return "^(" + p + ")?$"
}

func (r inputRules) describeInteger(path []string, name string) *huma.Schema {
	s := &huma.Schema{Type: huma.TypeInteger, Minimum: new(0.0), Maximum: new(float64(wire.MaxInteger))}
	switch f := r.findField(path, name); {
	case f.Has(eventtag.Quantity):
		s.Maximum = new(float64(wire.MaxQuantity))
		if f.Has(eventtag.Signed) {
			s.Minimum = new(-*s.Maximum)
		}
		if !f.Has(eventtag.Zero) && f.Has(eventtag.Signed) {
			s.Not = &huma.Schema{Enum: []any{0}}
		} else if !f.Has(eventtag.Zero) {
			s.Minimum = new(1.0)
		}
	case f.Has(eventtag.Signed):
		s.Minimum = new(-*s.Maximum)
	case name == "line" && r.findField(path, "").Kind == eventtag.Lines:
		s.Minimum = new(1.0)
	}
	return r.allowAbsent(path, name, s)
}

// allowAbsent also allows null and "" unless the field is required.
func (r inputRules) allowAbsent(path []string, name string, s *huma.Schema) *huma.Schema {
	if r.isRequired(path, name) {
		return s
	}
	return &huma.Schema{AnyOf: []*huma.Schema{s, {Enum: []any{nil, ""}}}}
}

func (r inputRules) describeBool(path []string, name string) *huma.Schema {
	return r.allowAbsent(path, name, &huma.Schema{Type: huma.TypeBoolean})
}

func (r inputRules) describeBytes(path []string, name string) *huma.Schema {
	return r.allowAbsent(path, name, &huma.Schema{Type: huma.TypeString, Pattern: "^([0-9a-fA-F]{2})*$", Description: "hex digits"})
}

func (r inputRules) describeTime(path []string, name string) *huma.Schema {
	if isDuration(name) {
		return r.allowAbsent(path, name, &huma.Schema{Type: huma.TypeInteger, Minimum: new(0.0), Description: "microseconds"})
	}
	return r.allowAbsent(path, name, &huma.Schema{Type: huma.TypeString, Format: "date-time"})
}

func (r inputRules) describeDecimal(path []string, name string) *huma.Schema {
	n := &huma.Schema{Type: huma.TypeNumber, Minimum: new(0.0)}
	text := `^[0-9]+(\.[0-9]+)?$`
	f := r.findField(path, name)
	limit, measured := wire.MeasuredLimit(name)
	if measured || f.Has(eventtag.Signed|eventtag.Negative) {
		n.Minimum, text = nil, `^-?[0-9]+(\.[0-9]+)?$`
	}
	if measured {
		n.Minimum, n.Maximum = new(-limit), new(limit)
	}
	if f.Has(eventtag.Negative) {
		n.Maximum, n.ExclusiveMaximum, text = nil, new(0.0), `^-[0-9]+(\.[0-9]+)?$`
	}
	s := &huma.Schema{AnyOf: []*huma.Schema{n, {Type: huma.TypeString, Pattern: text, Description: "decimal number"}}}
	if f.Has(eventtag.Unmeasured) {
		s.AnyOf = append(s.AnyOf, &huma.Schema{Enum: []any{0, wire.UnavailableSignal}, Description: "unknown"})
	}
	if !r.isRequired(path, name) {
		s.AnyOf = append(s.AnyOf, &huma.Schema{Enum: []any{nil, ""}})
	}
	return s
}

func (r inputRules) describeList(path []string, name string, l *huma.Schema) *huma.Schema {
	f := r.findField(path, name)
	switch f.Kind {
	case eventtag.Lines:
		l.MaxItems = new(wire.MaxLines)
	case eventtag.Identifiers:
		l.MaxItems = new(wire.MaxIdentifiers)
	default:
		l.MaxItems = new(wire.MaxItems)
	}
	if f.MinItems > 0 {
		l.MinItems = new(f.MinItems)
	}
	return r.allowAbsent(path, name, l)
}

func (r inputRules) describeOptional(path []string, name string, o *huma.Schema) *huma.Schema {
	return r.allowAbsent(path, name, o)
}

func (r inputRules) describeObject(path []string, name string, o *huma.Schema) *huma.Schema {
	for _, f := range r.findField(path, name).Members {
		if f.IsRequired() && o.Properties[f.Name] != nil {
			o.Required = append(o.Required, f.Name)
		}
		if f.Has(eventtag.Required) && f.Has(eventtag.Till) && f.Name == "sku" { // unless the line is a discount
			negative := &huma.Schema{AnyOf: []*huma.Schema{{Type: huma.TypeNumber, ExclusiveMaximum: new(0.0)}, {Type: huma.TypeString, Pattern: "^-"}}}
			o.AnyOf = []*huma.Schema{requireField("sku", &huma.Schema{Type: huma.TypeString, MinLength: new(1)}), requireField("unit_price", negative)}
		}
	}
	slices.Sort(o.Required)
	return o
}

func requireField(name string, f *huma.Schema) *huma.Schema {
	o := newObject()
	addField(o, name, f)
	return o
}
