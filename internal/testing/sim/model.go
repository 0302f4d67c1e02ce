package sim

import (
	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/state/memstate"
)

// model is a reference core that applies a transformed copy of a group's log. It must
// end with the group's rows.
type model struct {
	w           *world
	g           *group
	core        *core.Core
	store       *memstate.Store
	index       uint64
	incarnation uint64
}

func (w *world) newModel(g *group) *model {
	m := &model{w: w, g: g, store: memstate.New(w.tables, w.codec), incarnation: 1}
	m.openCore()
	return m
}

func (m *model) openCore() {
	var err error
	if m.core, err = core.New(m.w.coreConfig(m.g.id, m.incarnation, feature.Newest), m.store); err != nil {
		m.w.failf("model: %w", err)
	}
}

func (m *model) beginIncarnation() {
	m.index++
	m.core.BeginIncarnation(m.index, m.w.laneMode())
	m.incarnation++
	m.openCore()
}

// applyEntry applies an entry under the model's own index.
func (m *model) applyEntry(e *core.Entry) {
	m.index++
	if out := m.core.Apply(m.index, e); out.Halt != nil {
		m.w.failf("g%d: model halted at %d: %s", m.g.id, out.Halt.Index, out.Halt.Code)
	}
}

// checkModels replays a group's log on two models: split into one message per entry (V12
// b), and with duplicates removed (V1). It skips groups involved in a move, whose timing
// depends on acknowledgements and so on how the log is split.
func (w *world) checkModels(g *group, rows []string) {
	if g.moved {
		return
	}
	cut, unique := w.newModel(g), w.newModel(g)
	seen := map[string]bool{}
	for _, rec := range g.log {
		if rec.newIncarnation {
			cut.beginIncarnation()
			unique.beginIncarnation()
		}
		if rec.bytes == nil || len(w.errs) > 0 {
			continue
		}
		e := w.decodeEntry(rec)
		if e.Level > feature.Newest {
			continue // it was skipped
		}
		for _, e := range cut.splitEntry(e) {
			cut.applyEntry(e)
		}
		if w.cfg.Groups == 1 {
			for _, e := range unique.splitEntry(w.decodeEntry(rec)) {
				unique.applyUnique(e, seen)
			}
		}
	}
	if len(w.errs) > 0 {
		return
	}
	w.compareRows("V12: the log cut into other entries", g, rows, cut)
	if w.cfg.Groups == 1 {
		w.compareRows("V1: fold of the unique inputs", g, rows, unique)
	}
}

// splitEntry splits an entry into entries of one message each. Items without a message
// share an entry with one.
func (m *model) splitEntry(e *core.Entry) (parts []*core.Entry) {
	part := &core.Entry{Level: e.Level, Time: e.Time, Present: e.Present, Reached: e.Reached}
	full := false
	next := map[core.Partition]int64{}
	add := func(it core.Item, message bool) {
		if message && full {
			parts = append(parts, part)
			part, full = &core.Entry{Level: e.Level, Time: e.Time, Present: e.Present, Reached: e.Reached}, false
		}
		part.Items = append(part.Items, it)
		full = full || message
	}
	for i := range e.Items {
		switch it := e.Items[i]; {
		case it.Ack != nil, it.LaneAck != nil: // a model delivers nothing
		case it.Range != nil:
			for _, r := range m.splitRange(it.Range, next) {
				add(core.Item{Range: r}, len(r.Events) > 0)
			}
		default:
			add(it, it.Command != nil || it.Control != nil)
		}
	}
	return append(parts, part)
}

// splitRange returns one range per record that will be applied. next holds the positions
// after the earlier parts.
func (m *model) splitRange(r *core.Range, next map[core.Partition]int64) (parts []*core.Range) {
	at, known := next[r.Partition]
	if !known {
		at, known = m.core.NextOffset(r.Partition)
	}
	if !known || r.From > at || r.To <= at {
		return nil
	}
	next[r.Partition] = r.To
	for n := 0; n < len(r.Events); {
		one := &core.Range{Partition: r.Partition, From: at, Time: r.Time, IsDelayed: r.IsDelayed}
		end := n
		for end < len(r.Events) && r.Events[end].Offset == r.Events[n].Offset {
			end++
		}
		one.Events, one.To = r.Events[n:end], r.Events[n].Offset+1
		if n = end; n == len(r.Events) {
			one.To = r.To
		}
		if one.To > at {
			parts = append(parts, one)
			at = one.To
		}
	}
	if len(parts) == 0 {
		parts = []*core.Range{{Partition: r.Partition, From: at, To: r.To, Time: r.Time}}
	}
	return parts
}

// applyUnique applies an entry of one message. It gives a duplicate an unknown type, so
// that only time and position advance. Workloads never repeat records with several
// events.
func (m *model) applyUnique(e *core.Entry, seen map[string]bool) {
	var event *operators.Event
	for i := range e.Items {
		switch it := &e.Items[i]; {
		case it.Range != nil && len(it.Range.Events) == 1:
			event = &it.Range.Events[0]
		case it.Command != nil:
			event = &it.Command.Event
		}
	}
	if event == nil {
		m.applyEntry(e)
		return
	}
	name := event.Source + "\x00" + event.ID
	input := m.w.plan.Input(event.Type)
	if seen[name] && (input == nil || !input.Idempotent) {
		event.Type = "duplicate"
		m.applyEntry(e)
		return
	}
	before := m.appliedEvents()
	m.applyEntry(e)
	if m.appliedEvents() > before {
		seen[name] = true
	}
}

func (m *model) appliedEvents() (n int64) {
	m.core.VisitCounters(func(_ string, applied, _, _, _ int64) { n += applied })
	return n
}

// compareRows fails the run if the model's rows differ from the group's.
func (w *world) compareRows(what string, g *group, rows []string, m *model) {
	view := core.WithInlineRows(m.store.View(), w.plan, w.codec)
	modelled := w.tableRows(view)
	for i := range min(len(rows), len(modelled)) {
		if rows[i] != modelled[i] {
			w.failf("%s: g%d has row\n  %swhere the model has\n  %s", what, g.id, rows[i], modelled[i])
			return
		}
	}
	if len(rows) != len(modelled) {
		w.failf("%s: g%d has %d rows, the model %d", what, g.id, len(rows), len(modelled))
	}
	if err := view.Close(); err != nil {
		w.failf("close view: %w", err)
	}
}
