package sim

import (
	"slices"

	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// timeline is what has really happened in one incarnation. Restores are checked against it. It notes which entry has
// caused which while they are applied, and shares no code with package replay.
type timeline struct {
	groups  []*group
	entries []map[int]*tracedEntry // by group and index
	origins map[fact]position      // those of earlier incarnations are not in it
	held    [][]fact               // by group: cancellations in entries that a halt holds

	// Kafka's output at its end.
	records []*operators.Record
	writers []*output
}

type position struct{ group, index int }

type tracedEntry struct {
	moment  state.Time
	causes  []position
	records []string // ids
	halt    *core.Halt
}

// fact is something that an entry of another group may depend on.
type fact struct {
	kind     string
	from, to uint64 // a lane's shards, or a move's old group and shard
	number   uint64 // of the message or the move
}

func newTimeline(w *world) *timeline {
	t := &timeline{groups: w.groups, origins: map[fact]position{}, held: make([][]fact, len(w.groups))}
	for _, g := range w.groups {
		t.entries = append(t.entries, map[int]*tracedEntry{})
		if g.base.store != nil {
			t.noteInherited(w.openCore(g.id, w.incarnation, g.base.store.Clone()), position{g.id, 0}, w.cfg.Shards+w.cfg.Groups)
		}
	}
	return t
}

// noteInherited notes what a restored group has from the start, so that no repeat of it counts as its origin.
func (t *timeline) noteInherited(c *core.Core, at position, shards int) {
	t.noteMoves(c, at)
	for _, to := range c.Shards() {
		for from := range uint64(shards) {
			t.noteFact(fact{"applied", from, uint64(to), c.Causes().LaneApplied(state.Shard(from), to)}, at)
		}
	}
}

func (t *timeline) noteFact(f fact, at position) {
	if _, known := t.origins[f]; !known && f.number != 0 {
		t.origins[f] = at
	}
}

func (t *timeline) noteMoves(c *core.Core, at position) {
	for _, m := range c.Moves() {
		if m.Phase != core.PhaseFrozen {
			continue
		}
		t.noteFact(fact{"frozen", uint64(m.From), uint64(m.Shard), m.Move}, at)
		if m.Records+m.Messages == 0 {
			t.noteFact(fact{"drained", uint64(m.From), uint64(m.Shard), m.Move}, at)
		}
	}
}

func (t *timeline) recordEntry(r *replica, e *core.Entry, out *core.Output) {
	at, traced := position{r.g.id, r.applied}, &tracedEntry{moment: max(e.Time, e.Present), halt: out.Halt}
	t.entries[at.group][at.index] = traced
	for _, it := range e.Items {
		if origin, known := t.origins[findCause(it, at.group)]; known {
			traced.causes = append(traced.causes, origin)
		}
		if it.Range != nil {
			traced.moment = max(traced.moment, it.Range.Time)
		}
		if im := it.Import; im != nil && im.Cancel {
			t.held[at.group] = append(t.held[at.group], fact{"cancelled", im.From, im.Shard, im.Move})
		}
	}
	if out.Halt != nil {
		return
	}
	for _, f := range t.held[at.group] {
		t.noteFact(f, at)
	}
	t.held[at.group] = nil
	for _, m := range out.Lanes {
		t.noteFact(fact{"sent", uint64(m.From), uint64(m.To), m.Number}, at)
	}
	for _, ack := range out.LaneAcks {
		t.noteFact(fact{"applied", ack.From, ack.To, ack.Through}, at)
	}
	t.noteMoves(r.core, at)
	for _, rec := range out.Records {
		traced.records = append(traced.records, rec.ID)
	}
}

func findCause(it core.Item, group int) fact {
	switch {
	case it.Lane != nil:
		return fact{"sent", it.Lane.From, it.Lane.To, it.Lane.First + uint64(len(it.Lane.Messages)) - 1}
	case it.LaneAck != nil:
		return fact{"applied", it.LaneAck.From, it.LaneAck.To, it.LaneAck.Through}
	case it.Import != nil && it.Import.Cancel:
		return fact{"frozen", it.Import.From, it.Import.Shard, it.Import.Move}
	case it.Import != nil:
		return fact{"drained", it.Import.From, it.Import.Shard, it.Import.Move}
	case it.Control != nil && it.Control.Kind == core.ControlThaw:
		return fact{"cancelled", uint64(group), it.Control.Shard, it.Control.Move}
	}
	return fact{}
}

// findLatestCut goes the other way than a replay: it begins with all entries from first to last, and takes back
// those that are too late or whose causes were taken back.
func (t *timeline) findLatestCut(first []int, last []uint64, to state.Time) (cut []int) {
	for _, index := range last {
		cut = append(cut, int(index))
	}
	isBeyond := func(p position) bool { return p.index > cut[p.group] }
	for changed := true; changed; {
		changed = false
		for group, entries := range t.entries {
			for index := first[group] + 1; index <= cut[group]; index++ {
				if e := entries[index]; e != nil && (e.moment > to || slices.ContainsFunc(e.causes, isBeyond)) {
					cut[group], changed = index-1, true
				}
			}
		}
	}
	for group, entries := range t.entries {
		for cut[group] > first[group] && entries[cut[group]] == nil { // Raft's own are not archived
			cut[group]--
		}
		if e := entries[cut[group]]; e != nil && e.halt != nil {
			cut[group] = int(e.halt.Index) - 1
		}
	}
	return cut
}

// listDecidedAfter returns the ids of the records that were decided after a cut.
func (t *timeline) listDecidedAfter(cut []int) map[string]bool {
	ids := map[string]bool{}
	for group, entries := range t.entries {
		for index, e := range entries { // it fills a map: the order does not matter
			for _, id := range e.records {
				ids[id] = index > cut[group]
			}
		}
	}
	return ids
}
