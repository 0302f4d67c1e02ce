package core

import (
	"cmp"
	"strconv"

	"anabranch.dev/engine/core/internal/changelog"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// changeOrder is the part that makes the last change of a database's row win, whatever time it bears. Handlers
// keep the version with the latest event time. So it drops a change that another has overtaken, and gives any other a
// time after that of the one before. Its rows are in the cell of the primary key.
type changeOrder struct {
	*txn
	timers *timers
}

// It is kept as long as ids are, because only a change that was sent again or redriven can come so late.
var tabLastChange = newTable[lastChange](cellStageName, "last_change", operators.Lifetime(seenLifetime)) // row key: the item, or a [resentRow]

// lastChange is the change that stands for an item.
type lastChange struct {
	Row        uint64     `v:"row"`
	Offset     int64      `v:"offset"`
	Written    state.Time `v:"written"`
	Time       state.Time `v:"time"`
	Document   uint64     `v:"document"`
	IsDeletion bool       `v:"deletion"`
	// Version is what changes under other keys are compared with. A deletion leaves that of its row, or none if the row
	// is not known, because the row that replaces it may have been inserted first.
	Version changelog.Version `v:"version"`
	// DeletedAt is the [operators.Binlog.Position] of a deletion.
	DeletedAt string `v:"deleted_at" since:"feature.SharedPositions" rare:"true"`
}

// isAfter reports whether this change is later than the transaction of a repeated change. An earlier feature level may
// have dropped that change. If it is redelivered, its id is new and its offset is the highest.
func (last *lastChange) isAfter(b *operators.Binlog) bool {
	position := cmp.Or(last.DeletedAt, last.Version.Position)
	isUnknown := last.IsDeletion && last.DeletedAt == ""
	return last.Time >= b.Committed && (isUnknown || changelog.IsLaterPosition(position, b))
}

// overtakes reports whether a change has no effect after this one.
func (last *lastChange) overtakes(m *Message) bool {
	ch := m.Change
	hasKeys := ch.Row != 0 && last.Row != 0
	switch {
	case ch.IsTombstone && last.IsDeletion, ch.Binlog != nil && ch.Binlog.Repeat > 0 && last.isAfter(ch.Binlog):
		return true
	case hasKeys && ch.Row == last.Row: // a topic that was created again has lower offsets, but later records
		return ch.OrderOf(&m.Cause) < last.Offset && ch.Written <= last.Written
	case hasKeys && ch.IsDeletion: // its row was replaced under another key
		return true
	}
	return changelog.NewVersion(ch, &m.Cause, m.Time).IsBefore(last.Version)
}

// orderChange sets the time of a change, and returns what to remember of it. That is nil if it has been overtaken.
func (co *changeOrder) orderChange(id state.CellID, m *Message) *lastChange {
	ch := m.Change
	last, isKnown := co.store.Cell(id).Get(tabLastChange, ch.Item).(*lastChange)
	if ch.IsOvertaken || isKnown && last.overtakes(m) {
		return nil
	}
	next := &lastChange{Row: ch.Row, Offset: ch.OrderOf(&m.Cause), Written: ch.Written, Document: ch.Document, IsDeletion: ch.IsDeletion}
	switch {
	case !ch.IsDeletion || ch.Row == 0:
		next.Version = changelog.NewVersion(ch, &m.Cause, m.Time)
	case isKnown:
		next.Version = last.Version
		next.Version.Dated = 0          // a row that is gone is no longer part of a history
		next.DeletedAt = last.DeletedAt // a tombstone has no position
	}
	if ch.IsDeletion && ch.Binlog != nil {
		next.DeletedAt = ch.Binlog.Position
	}
	if isKnown {
		m.Time, m.Change = max(m.Time, last.Time+1), new(*ch)
		m.Change.FollowsChange, m.Change.ChangesDocument = true, ch.Document != last.Document
	}
	next.Time = m.Time
	return next
}

func (co *changeOrder) rememberChange(id state.CellID, item string, last *lastChange) {
	cell := co.store.Cell(id)
	cell.Set(tabLastChange, item, last, co.logTime+seenLifetime)
	co.timers.scheduleExpiry(id, cell, seenLifetime)
}

// A deletion that is sent again is known by its id. Its tombstone follows it, but has no position to be known by, and would delete
// a row that was inserted again since. So the deletion leaves a mark for it.

func resentRow(ch *operators.Change) string {
	return ch.Item + "/resent/" + operators.RowNumber(ch.Row)
}

// noteResent is for a message that has turned out to be a duplicate, by its id or because its handler knows better.
func (co *changeOrder) noteResent(id state.CellID, m *Message) {
	if m.isRowState() && m.Change.IsDeletion && !m.Change.IsTombstone {
		co.rememberChange(id, resentRow(m.Change), &lastChange{Offset: m.Change.OrderOf(&m.Cause), Written: m.Change.Written})
	}
}

// takeResent reports whether a change is the tombstone of a deletion that was sent again, and then removes the mark.
func (co *changeOrder) takeResent(id state.CellID, ch *operators.Change) bool {
	cell := co.store.Cell(id)
	if !ch.IsTombstone {
		return false
	}
	mark, isMarked := cell.Get(tabLastChange, resentRow(ch)).(*lastChange)
	if !isMarked {
		return false
	}
	last, isKnown := cell.Get(tabLastChange, ch.Item).(*lastChange)
	// If the row has changed since, the marked deletion had no tombstone. Offsets alone don't tell, as the topic may have been created again.
	hasChangedSince := isKnown && last.Row == ch.Row && last.Offset > mark.Offset && last.Written >= mark.Written
	cell.Delete(tabLastChange, resentRow(ch))
	return !hasChangedSince
}

// The rest of this file is the half of [dispatcher] that hands changes to the stage that holds them until
// their transaction is whole, and takes them back.

var portHeld = state.IDOf(operators.StageTransactions + ">" + operators.TypeHeld)

// heldSource keeps the ids of held changes apart from those of events.
const heldSource = "\x00held"

// screenChange reports whether it has dropped or held a change, which must then not be applied.
func (d *dispatcher) screenChange(input *topology.Input, id state.CellID, m *Message) (isTaken bool) {
	isResent := d.changeOrder.takeResent(id, m.Change)
	switch {
	case isResent:
		d.reportDuplicate(m, "")
	case m.Change.Transaction != nil:
		d.holdChange(input, id, m)
	default:
		return false
	}
	return true
}

// holdChange sends an event to wait for its transaction. One that was sent again must not count for that twice,
// and is recognised here, because the holding stage has only one key for each database.
func (d *dispatcher) holdChange(input *topology.Input, id state.CellID, m *Message) {
	change := operators.Cause{Topic: m.Cause.Topic, Source: heldSource, ID: m.Change.Transaction.Record + "/" + strconv.FormatInt(m.Cause.Index, 10)}
	slot, seen := d.dedup.findEvent(id, &change)
	if seen != nil {
		d.changeOrder.noteResent(id, m)
		d.reportDuplicate(m, "")
		return
	}
	d.dedup.rememberEvent(&slot)
	d.sendHeld(id.Shard, m, &operators.Held{Change: *m.Change, Input: input.Topic, NeedsStock: input.AfterBacklog, Port: m.Port, Key: m.Key,
		Cause: m.Cause, TopicID: m.TopicID, Payload: m.Payload})
}

// sendHeld needs the port, which the decoder has found in the plan before it gave an event a transaction.
func (d *dispatcher) sendHeld(from state.Shard, m *Message, h *operators.Held) {
	d.router.sendEvent(from, m, d.router.routeOf(d.cfg.Plan.Out(portHeld)), h.Change.Transaction.Database, 0, h)
	d.runQueue(m)
}

// releasedEvent is an event that a call in a shard has released.
type releasedEvent struct {
	from state.Shard
	*operators.Held
}

// deliverReleased applies each released event as a primary message, with all that follows from it.
func (d *dispatcher) deliverReleased() {
	released := d.router.released
	d.router.released = nil
	for _, r := range released {
		change := r.Change
		change.Transaction = nil
		m := &Message{Kind: KindPrimary, Port: r.Port, Key: r.Key, Time: r.Cause.Time, Cause: r.Cause, TopicID: r.TopicID, Payload: r.Payload, Change: &change}
		input := d.decodePrimary(m)
		if input == nil {
			d.receivePrimary(r.from, m) // which makes the dead letter
		} else if to := d.cfg.shardOf(m.Key, input.Together); d.router.isLocal(r.from, to) {
			d.deliverPrimary(input, to, m, m.Payload.Value)
		} else {
			d.router.lanes.sendMessage(laneID{r.from, to}, m)
		}
	}
}
