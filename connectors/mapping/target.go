package mapping

import (
	"cmp"
	"math"
	"strings"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/lib/eventtag"
	"anabranch.dev/state"
)

// target is an event type, or one of its fields.
type target struct {
	name    string
	kind    wire.ValueKind
	isTime  bool
	rules   *wire.Field
	members []*target // of a list: its item

	// keepFlag is the member that leaves this field as it is stored, such as `"keep_name":true,`. Only a product's
	// name, style and variant have one. Releases ignored these columns, so a copy of them must never refuse a record.
	keepFlag string
}

// The targets of values that are not fields of a payload.
var (
	textTarget   = newTarget("", wire.Text)
	numberTarget = newTarget("", wire.Number)
	timeTarget   = &target{name: "time", kind: wire.Text, isTime: true, rules: &wire.Field{}}
)

func newTarget(name string, kind wire.ValueKind, members ...*target) *target {
	return &target{name: name, kind: kind, members: members, rules: &wire.Field{}}
}

func describeType(shape wire.Shape) *target {
	if shape.New == nil { // a reader's batch, whose Go type holds the reads already folded
		read := newTarget("", wire.Object, newTarget("epc", wire.Text), newTarget("antenna", wire.Number), newTarget("count", wire.Number),
			newTarget("gone", wire.Bool), newTarget("rssi_dbm", wire.Number), timeTarget)
		return newTarget(shape.Type, wire.Object, newTarget("reader", wire.Text), newTarget("session", wire.Text),
			newTarget("zone", wire.Text), newTarget("reads", wire.List, read))
	}
	root := newTarget(shape.Type, wire.Object)
	root.rules = cmp.Or(shape.Root, root.rules)
	shape.New().Visit(&describer{open: []*target{root}})
	for _, m := range root.members {
		if shape.Type == "product" && root.findMember("keep_"+m.name) != nil {
			m.keepFlag = `"keep_` + m.name + `":true,`
		}
	}
	return root
}

func (t *target) findMember(name string) *target {
	for _, m := range t.members {
		if m.name == name {
			return m
		}
	}
	return nil
}

const deletedFact = `"deleted":true,`

// describeDeletion returns the fields that name a row of this type, and the member that says that the row is gone.
// It returns nothing for a type that tells what happened, since deleting a row does not undo that.
func (t *target) describeDeletion() (keys []string, member string) {
	if t.name == "stock.counted" {
		return []string{"sku", "location", "pool"}, `"quantity":0,`
	}
	for _, m := range t.members {
		if m.rules.Has(eventtag.ID) {
			keys, member = append(keys, m.name), deletedFact
		}
	}
	return keys, member
}

// describer is the visitor that lists a type's fields. Tags alone would not do: a custom type may have none.
type describer struct{ open []*target }

// maxTypeDepth bounds the descent into a type that holds itself.
const maxTypeDepth = 8

func (d *describer) addField(name string, kind wire.ValueKind) *target {
	outer, t := d.open[len(d.open)-1], newTarget(name, kind)
	if t.rules = cmp.Or(outer.rules.Member(name), t.rules); name == "" {
		t.rules = outer.rules
	}
	outer.members = append(outer.members, t)
	return t
}

func (d *describer) Level() uint8                            { return math.MaxUint8 }
func (d *describer) Int(name string, _ *int64)               { d.addField(name, wire.Number) }
func (d *describer) Uint(name string, _ *uint64)             { d.addField(name, wire.Number) }
func (d *describer) Decimal(name string, _ *state.Decimal)   { d.addField(name, wire.Number) }
func (d *describer) Bool(name string, _ *bool)               { d.addField(name, wire.Bool) }
func (d *describer) String(name string, _ *string)           { d.addField(name, wire.Text) }
func (d *describer) Bytes(name string, _ *[]byte)            { d.addField(name, wire.Text) }
func (d *describer) Nested(string, state.Visitable, *[]byte) {}
func (d *describer) BeginStruct(name string)                 { d.open = append(d.open, d.addField(name, wire.Object)) }
func (d *describer) EndStruct()                              { d.open = d.open[:len(d.open)-1] }
func (d *describer) EndOptional()                            { d.EndStruct() }
func (d *describer) EndList()                                { d.EndStruct() }

func (d *describer) Time(name string, _ *state.Time) {
	if strings.HasSuffix(name, "_us") { // a duration
		d.addField(name, wire.Number)
	} else {
		d.addField(name, wire.Text).isTime = true
	}
}

func (d *describer) BeginOptional(name string, _ bool) bool {
	if len(d.open) > maxTypeDepth {
		return false
	}
	d.BeginStruct(name)
	return true
}

func (d *describer) BeginList(name string, _ int) int {
	if len(d.open) > maxTypeDepth && name != "" {
		d.open = append(d.open, nil)
		return 0
	}
	d.open = append(d.open, d.addField(name, wire.List))
	return 1
}
