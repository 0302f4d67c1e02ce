package sim

import (
	"fmt"
	"reflect"

	"github.com/cespare/xxhash/v2"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/state/memstate"
)

// A proposer applies an entry with its payloads as decoded values. Other replicas, and
// the proposer after a restart, apply it from bytes. This file checks that both give the
// same state.

// entryOf returns an entry as a node would apply it: the proposed value if it is the
// replica's own and encoding drops nothing, otherwise the decoded bytes.
func (r *replica) entryOf(rec record) *core.Entry {
	if rec.entry != nil && rec.by == r.lead && rec.by.isActive() && rec.entry.Level == r.core.Knows() {
		r.g.w.countPath("entry applied as it was proposed")
		return rec.entry
	}
	return r.g.w.decodeEntry(rec)
}

// checkValues reapplies a group's log with all payloads as values. Every result must
// equal that of the replicas, at least one of which used bytes (V6).
func (w *world) checkValues(g *group) {
	store := memstate.New(w.tables, w.codec)
	if g.base.store != nil {
		store = g.base.store.Clone()
	}
	c, err := core.New(w.coreConfig(g.id, w.incarnation, feature.Newest), store)
	if err != nil {
		w.failf("g%d: %w", g.id, err)
		return
	}
	for i := g.base.index; i < len(g.log) && len(w.errs) == 0; i++ {
		if g.log[i].bytes == nil {
			continue
		}
		index := i + 1
		out := c.Apply(uint64(index), w.entryWithValues(g.log[i]))
		g.checkResult(index, applyResult{digest: w.digestOf(store), output: outputHash(out), time: out.Time}, out)
	}
}

// entryWithValues returns an entry with decoded payloads: at the newest level, the
// proposed entry itself.
func (w *world) entryWithValues(rec record) *core.Entry {
	if rec.entry != nil && rec.entry.Level == core.Level {
		return rec.entry
	}
	e := w.decodeEntry(rec)
	for i := range e.Items {
		switch it := &e.Items[i]; {
		case it.Range != nil:
			for n := range it.Range.Events {
				w.decodePayload(&it.Range.Events[n])
			}
		case it.Command != nil:
			w.decodePayload(&it.Command.Event)
		case it.Control != nil && it.Control.Event != nil:
			w.decodePayload(it.Control.Event)
		}
	}
	return e
}

// decodePayload decodes an event's payload as a node does, whether or not a stage
// handles its type.
func (w *world) decodePayload(e *operators.Event) {
	t := w.types[e.Type]
	if t == nil || e.Reject != nil || e.Payload.Value != nil {
		return
	}
	v := reflect.New(t).Interface().(state.Visitable)
	if err := w.codec.Decode(e.Payload.Raw, v); err != nil {
		w.failf("decode payload of %s: %w", e.Type, err)
		return
	}
	e.Payload = state.Nested{Value: v}
}

// registerType remembers the Go type of an event's payload.
func (w *world) registerType(e *operators.Event) {
	if e.Payload.Value == nil {
		return
	}
	t := reflect.TypeOf(e.Payload.Value).Elem()
	if before := w.types[e.Type]; before != nil && before != t {
		w.failf("workload: %s is a %v and a %v", e.Type, before, t)
	}
	w.types[e.Type] = t
}

// Describer is implemented by workloads whose dead letters should have the same fields
// as on a node.
type Describer interface {
	Fields(v state.Visitable) []operators.Field
}

// deadLetterFields defaults to a hash of the whole event.
func (w *world) deadLetterFields(v state.Visitable) []operators.Field {
	if d, ok := w.workload.(Describer); ok {
		return d.Fields(v)
	}
	bytes, err := w.codec.Append(nil, core.FirstLevel, v)
	if err != nil {
		w.failf("encode what a dead letter shows: %w", err)
	}
	return []operators.Field{{Name: "hash", Value: fmt.Sprintf("%016x", xxhash.Sum64(bytes))}}
}

func (w *world) encodeEntry(e *core.Entry) []byte {
	bytes, err := w.codec.Append(nil, uint8(e.Level), e)
	if err != nil {
		w.failf("encode entry: %w", err)
	}
	return bytes
}

func (w *world) decodeEntry(rec record) *core.Entry {
	e := new(core.Entry)
	if err := w.codec.Decode(rec.bytes, e); err != nil {
		w.failf("decode entry: %w", err)
	}
	return e
}
