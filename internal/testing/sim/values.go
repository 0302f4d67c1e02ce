package sim

import (
	"fmt"
	"reflect"

	"github.com/cespare/xxhash/v2"

	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/state/memstate"
)

// Who proposes an entry has its payloads as values, as they were decoded from
// what came in. All others, and he himself after a restart, have their bytes, and
// must come to the same state.

// entryOf is the next entry as a replica gets it, by the rule of a node's: its own
// as it was proposed, if that can hold nothing that the bytes have no place for.
func (r *replica) entryOf(rec record) *core.Entry {
	if rec.entry != nil && rec.by == r.lead && rec.by.alive && rec.by.tenure != nil && rec.entry.Level == r.core.Knows() {
		r.g.w.count("entry applied as it was proposed")
		return rec.entry
	}
	return r.g.w.entry(rec)
}

// checkValues applies a group's log once more, each entry with its payloads as
// values: what came of it at every index must be what came of it before, on
// replicas of which at least one had the bytes (V6).
func (w *world) checkValues(g *group) {
	store := memstate.New(w.tables, w.codec)
	if g.seed.store != nil {
		store = g.seed.store.Clone()
	}
	c, err := core.New(w.coreConfig(g.id, w.life, newest), store)
	if err != nil {
		w.failf("g%d: %w", g.id, err)
		return
	}
	for i := g.seed.index; i < len(g.log) && len(w.errs) == 0; i++ {
		if g.log[i].bytes == nil {
			continue
		}
		index := i + 1
		out := c.Apply(uint64(index), w.valued(g.log[i]))
		g.fact(index, fact{digest: w.digest(store), output: outputHash(out), time: out.Time}, out)
	}
}

// valued is an entry with its payloads as values. One that was proposed at the
// newest level that a build knows is as it was proposed.
func (w *world) valued(rec record) *core.Entry {
	if rec.entry != nil && rec.entry.Level == core.Level {
		return rec.entry
	}
	e := w.entry(rec)
	for i := range e.Items {
		switch it := &e.Items[i]; {
		case it.Range != nil:
			for n := range it.Range.Events {
				w.value(&it.Range.Events[n])
			}
		case it.Command != nil:
			w.value(&it.Command.Event)
		case it.Control != nil && it.Control.Event != nil:
			w.value(it.Control.Event)
		}
	}
	return e
}

// value decodes an event's payload, as a node's decoder gives it: whether or not a
// stage takes its type.
func (w *world) value(e *operators.Event) {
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

// typed remembers which Go type the payload of an event has.
func (w *world) typed(e *operators.Event) {
	if e.Payload.Value == nil {
		return
	}
	t := reflect.TypeOf(e.Payload.Value).Elem()
	if before := w.types[e.Type]; before != nil && before != t {
		w.failf("workload: %s is a %v and a %v", e.Type, before, t)
	}
	w.types[e.Type] = t
}

// Describer is what a workload implements too if dead letters are to show what
// they show on a node.
type Describer interface {
	Fields(v state.Visitable) []operators.Field
}

// fields is what a dead letter shows of an event: by default a hash of all of it.
func (w *world) fields(v state.Visitable) []operators.Field {
	if d, ok := w.workload.(Describer); ok {
		return d.Fields(v)
	}
	bytes, err := w.codec.Append(nil, core.FirstLevel, v)
	if err != nil {
		w.failf("encode what a dead letter shows: %w", err)
	}
	return []operators.Field{{Name: "hash", Value: fmt.Sprintf("%016x", xxhash.Sum64(bytes))}}
}
