package core

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// Apply applies the next log entry. Entries at or below the store's applied index are
// ignored, so a log may be replayed over a store that is ahead of it.
func (c *Core) Apply(index uint64, e *Entry) *Output { return c.ApplyAndAnnounce(index, e, nil) }

// ApplyAndAnnounce is [Core.Apply], and passes the output's records to announce, if there are any.
// That happens as soon as they are final, before the entry's rows are stored. announce must not
// call the core.
func (c *Core) ApplyAndAnnounce(index uint64, e *Entry, announce func([]*operators.Record)) *Output {
	out := &Output{Index: index}
	c.txn.out = out
	switch {
	case index <= c.txn.store.Applied() && !planted.Is("core: applied again after a restore"):
	case c.halt != nil:
		c.held = append(c.held, heldEntry{index, e})
		if slices.ContainsFunc(e.Items, c.halt.isSkippedBy) {
			c.skipAndResume()
			c.txn.out.announceRecords(announce)
		}
	case !c.applyEntry(index, e, announce):
		c.held = append(c.held, heldEntry{index, e})
	}
	out.Halt, out.Time, out.Level, out.Paused = c.halt, c.txn.logTime, c.level.inForce, c.scheduler.paused
	return out
}

// applyEntry applies an entry completely or not at all. It returns false if the entry halts
// the group, and raises a [state.Fault] if it needs a feature level unknown to this build.
func (c *Core) applyEntry(index uint64, e *Entry, announce func([]*operators.Record)) (ok bool) {
	t := c.txn
	savepoint, outBefore := t.store.Savepoint(), *t.out
	defer func() {
		t.endEntry()
		switch r := recover().(type) {
		case nil:
		case *haltSignal:
			c.halt = &Halt{Index: index, Message: t.messageCount - 1, Code: r.code}
			t.store.Rollback(savepoint)
			*t.out, t.groupCell = outBefore, t.openGroupCell()
			c.loadParts()
		case *UnknownLevel:
			t.store.Rollback(savepoint)
			state.Faultf("%w", r)
		default:
			panic(r)
		}
	}()
	t.beginEntry(index)
	c.timers.leftOverdue = false
	if c.level.acceptEntry(e) {
		if e.Level >= feature.Blocks && !t.inBlocks {
			c.outbox.beginBlocks()
		}
		c.watermarks.resumeOrderedClocks()
		c.scheduler.endStall(e.Time)
		t.advanceLogTime(e.Time)
		t.present, t.reached = e.Present, e.Reached
		if store, ok := t.store.(state.Prefetcher); ok && store.HasColdRows() && c.timers.goingLive == nil {
			c.prefetcher.prefetchEntry(store, e)
		}
		for i := range e.Items {
			c.applyItem(&e.Items[i])
		}
		// Timers fire before every message, and here only if there was none. An extra pass
		// would make the state depend on how the log is cut into entries.
		if t.messageCount == 0 && !c.scheduler.paused && (t.cfg.Clock == ClockWall || e.Time != 0) {
			c.scheduler.countStall()
			c.scheduler.fireDueTimers()
		}
		c.scheduler.fireOrderedTimers() // their results must precede the announcement of watermarks
		c.dispatcher.deliverSums()
		if c.timers.goingLive != nil {
			c.timers.trackGoingLive()
		}
		if c.scheduler.paused { // log time would never make them due
			c.conflater.flushAll()
		}
	}
	c.outbox.closeBlock()
	c.txn.out.announceRecords(announce) // only a message can halt the group, and the last one is over
	c.inputs.flushPositions()
	c.outcomes.flushCounters()
	c.watermarks.flushAndAnnounce()
	c.commitEntry()
	t.meter.EndMessage()
	t.out.Peak.Include(&t.meter.Peak)
	t.out.Messages += int(t.messageCount)
	t.out.Rows += t.meter.EntryRows
	delete(t.skips, index)
	return true
}

func (out *Output) announceRecords(announce func([]*operators.Record)) {
	if announce != nil && len(out.Records) > 0 {
		announce(out.Records)
	}
}

func (c *Core) applyItem(it *Item) {
	if it.Range == nil || it.Range.Time > c.txn.logTime {
		c.dispatcher.deliverSums()
	}
	switch {
	case it.Range != nil:
		c.ingester.applyRange(it.Range)
	case it.Command != nil:
		c.ingester.applyCommand(it.Command)
	case it.Lane != nil:
		c.inbox.applyLane(it.Lane)
	case it.Ack != nil:
		c.outbox.applyAck(it.Ack)
	case it.LaneAck != nil:
		c.lanes.applyAck(it.LaneAck, c.watermarks.countAck)
	case it.Inputs != nil:
		c.ingester.applyHeartbeat(it.Inputs)
	case it.Control != nil:
		c.applyControl(it.Control)
	case it.Import != nil:
		if skip := c.scheduler.nextControl(); !skip {
			c.txn.addReply(newControlReply(it.Import.ID, c.importer.applyImport(it.Import)))
		}
	case it.Sweep != nil:
		if skip := c.scheduler.nextControl(); !skip {
			c.txn.addReply(newControlReply(it.Sweep.ID, c.mover.applySweep(it.Sweep)))
		}
	}
}

// heldEntry is an entry that waits for a halt to end.
type heldEntry struct {
	index uint64
	entry *Entry
}

func (h *Halt) isSkippedBy(it Item) bool {
	k := it.Control
	return k != nil && k.Kind == ControlSkip && k.Index == h.Index && k.Message == h.Message
}

// skipAndResume applies the held entries without the halting message, up to the next halt.
func (c *Core) skipAndResume() {
	c.txn.skips[c.halt.Index] = append(c.txn.skips[c.halt.Index], c.halt.Message)
	held := c.held
	c.halt, c.held = nil, nil
	for i, h := range held {
		if !c.applyEntry(h.index, h.entry, nil) {
			c.held = held[i:]
			return
		}
	}
}
