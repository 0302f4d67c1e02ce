package leader

import (
	"reflect"
	"slices"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/tracecontext"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// Trimmer is a payload with later fields that its sender did not choose, and that earlier feature
// levels do without. TrimToLevel returns a copy of the receiver's own type, without those that the level lacks;
// to embed a Trimmer is not enough. It is called only if the level lacks a field that is set, but that may be any of them.
type Trimmer interface {
	TrimToLevel(level uint64) state.Visitable
}

// ignorable is a payload that the decoder has made of a record which the builds of earlier levels ignore.
type ignorable interface {
	IsIgnoredAt(level uint64) bool
}

// RejectAboveLevel turns an event into a reject if its type came after a feature level, or if
// encoding it at that level would drop a field that is set: without its decimals, 1.5 kg would be
// 1,500 units. Every build can apply a reject.
func RejectAboveLevel(e *operators.Event, level uint64, plan *topology.Plan, check *state.LevelCheck) {
	if level < feature.TraceStates { // earlier builds would write the state into the traceparent header
		e.Trace = tracecontext.Parent(e.Trace)
	}
	e.Change = e.Change.TrimToLevel(level)
	if e.Change != nil && level < feature.TableChanges {
		dropChange(e)
	}
	if level >= core.Level || e.Payload.Value == nil {
		return
	}
	if i, ok := e.Payload.Value.(ignorable); ok && i.IsIgnoredAt(level) {
		e.Payload, e.Reject = state.Nested{}, &operators.Reject{Code: operators.CodeIgnored}
		return
	}
	field := check.FindLostField(e.Payload.Value, uint8(level))
	if t, ok := e.Payload.Value.(Trimmer); ok && field != "" {
		// A type that only embeds a Trimmer has its method too, and would lose all else to it.
		if trimmed := t.TrimToLevel(level); reflect.TypeOf(trimmed) == reflect.TypeOf(t) {
			e.Payload = state.Nested{Value: trimmed}
			field = check.FindLostField(trimmed, uint8(level))
		}
	}
	if plan != nil {
		if input := plan.Input(e.Type); input != nil && input.Since > level {
			field = "type"
		}
	}
	if field != "" {
		rejectField(e, field)
	}
}

func rejectField(e *operators.Event, field string) {
	e.Payload, e.Reject = state.Nested{}, &operators.Reject{Code: operators.CodeLevelNeeded, Fields: []operators.Field{
		{Name: "field", Value: field}, {Name: "hint", Value: "run cluster upgrade first"}}}
}

// dropChange leaves what a build without [operators.Change] makes of the event's record.
func dropChange(e *operators.Event) {
	switch change := e.Change; {
	case e.Reject != nil:
	case change.Transaction != nil:
		rejectField(e, "transactions")
	case change.IsTombstone: // by its time alone, it would also delete a row that was inserted again at once
		e.Payload, e.Reject = state.Nested{}, &operators.Reject{Code: operators.CodeIgnored}
	}
	e.Change = nil
}

// rejectLaterFields applies [RejectAboveLevel] to the outside events of an entry.
func (p *Proposer) rejectLaterFields(e *core.Entry) {
	if e.Level >= core.Level {
		return
	}
	for i := range e.Items {
		switch it := &e.Items[i]; {
		case it.Range != nil:
			it.Range.Events = slices.Clone(it.Range.Events) // the source may offer them again
			for j := range it.Range.Events {
				RejectAboveLevel(&it.Range.Events[j], e.Level, p.plan, &p.levelCheck)
			}
		case it.Command != nil:
			p.fitCommand(&it.Command.Event, e.Level)
		case it.Control != nil && it.Control.Event != nil:
			p.fitCommand(it.Control.Event, e.Level)
		}
	}
}

// fitCommand is [RejectAboveLevel] for an event that another node may have forwarded. Its payload is
// then still bytes, of that node's level. Bytes that can't be decoded are left for the core to refuse.
func (p *Proposer) fitCommand(e *operators.Event, level uint64) {
	if e.Payload.Value == nil && e.Reject == nil && p.plan != nil {
		if input := p.plan.Input(e.Type); input != nil {
			if v := input.Port.New(); p.codec.Decode(e.Payload.Raw, v) == nil {
				e.Payload = state.Nested{Value: v}
			}
		}
	}
	RejectAboveLevel(e, level, p.plan, &p.levelCheck)
}
