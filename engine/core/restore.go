package core

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// This file is what a restore from an archive needs: to tell whether a group has the causes of another group's entry,
// and to repeat erasures in a state that lacks them.

// Causes shows what entries of other groups may depend on: how far a group's lanes and moves have come.
type Causes struct {
	txn       *txn
	placement *placement
}

// Causes returns a view that is valid until the next entry.
func (c *Core) Causes() Causes { return Causes{c.txn, c.placement} }

// LaneRange returns the last acknowledged and the last sent number of a lane from a shard of this group.
func (c Causes) LaneRange(from, to state.Shard) (acked, sent uint64) {
	c.lookAtEnd(from, to, stageLane, tabLaneSent, func(cell state.Cell, packed bool) {
		head := laneRows{cell, to, packed}.readHead()
		acked, sent = head.Acked, head.Next-1
	})
	return acked, sent
}

// LaneApplied returns the last applied number of a lane to a shard of this group.
func (c Causes) LaneApplied(from, to state.Shard) (applied uint64) {
	c.lookAtEnd(to, from, stageInbox, tabInboxApplied, func(cell state.Cell, packed bool) {
		applied = inboxRows{cell, from, packed}.readApplied()
	})
	return applied
}

// lookAtEnd calls fn with the cell that has a shard's end of its lane to or from another.
func (c Causes) lookAtEnd(own, other state.Shard, stage state.StageID, pages *state.Table,
	fn func(cell state.Cell, packed bool)) {
	id, packed := state.CellID{Shard: own, Stage: stage}, false
	c.txn.store.Look(id, func(cell state.Cell) { packed = cell.Count(pages) > 0 })
	if !packed {
		id.Key = shardKey(other)
	}
	c.txn.store.Look(id, func(cell state.Cell) { fn(cell, packed) })
}

// PlacementOf says which group owns a shard, as far as this group knows.
func (c Causes) PlacementOf(s state.Shard) Placement {
	return c.placement.describeShard(s)
}

// HasCancelled reports whether this group has cancelled a move to it, or a later one of the same shard.
func (c Causes) HasCancelled(m Move) bool {
	return !c.placement.lastCancelled(m.Shard).isBefore(moveID{m.Version, m.Move})
}

// RepeatErasures is [Core.Apply] for an entry that is in no log, and whose commands are from [Output.Erasures].
// Their times may be any distance from log time. Their ids are not remembered, so the originals can still follow.
// One that fails is refused, and leaves no dead letter.
func (c *Core) RepeatErasures(index uint64, e *Entry) *Output {
	c.txn.repeatsErasures = true
	defer func() { c.txn.repeatsErasures = false }()
	return c.Apply(index, e)
}

// DeferredErasure is an erasing event whose operator first decides what to erase.
type DeferredErasure interface {
	// DefersRepeats reports whether, at a feature level, only the messages that follow from the event have repeats.
	DefersRepeats(level uint64) bool
}

// reportErasure adds an erasure that m has brought to a port to the entry's output.
func (e *erasures) reportErasure(in *operators.InPort, m *Message, event state.Visitable) {
	if d, ok := event.(DeferredErasure); ok && d.DefersRepeats(uint64(e.level)) {
		return
	}
	var repeats []operators.Event
	if r, ok := event.(operators.RepeatableErasure); ok {
		repeats = r.ListRepeats(in.Erases, m.Key, m.Time)
	} else if m.Kind == KindPrimary {
		repeats = []operators.Event{{Source: m.Cause.Source, ID: m.Cause.ID, Type: in.Name, Time: m.Time, Payload: state.Nested{Value: event}}}
	}
	for _, repeat := range repeats {
		isSame := func(other operators.Event) bool { return other.ID == repeat.ID && other.Source == repeat.Source }
		if !slices.ContainsFunc(e.out.Erasures, isSame) { // several stages get each erasure
			e.out.Erasures = append(e.out.Erasures, repeat)
		}
	}
}
