package core

import (
	"anabranch.dev/engine/core/internal/agenda"
	"anabranch.dev/engine/core/internal/duetime"
	"anabranch.dev/engine/core/internal/keymeta"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// timers is the part that stores timers and deletes expired rows. [scheduler] fires what it finds due.
//
// The simple way takes two rows for a timer. One is in the timer's cell, by port and id, so that it can be replaced
// or cleared. The other is in its shard's index, by due time, so that it can be found. Before each message the index
// is scanned up to the present, and what it names is fired and deleted. Expiry is one more timer of a cell.
//
// Invariants:
//
//   - A timer is stored in exactly one of the three ways below. Otherwise it could fire twice, or after it was cleared.
//   - After [timers.updateIndex], something leads to each cell by its next due time. Otherwise a timer would
//     fire late or never. Opening a cell too early or too often is harmless, because its own rows say what is due.
//   - A pass fires timers in the order of [compareTimers], however it has found them. Otherwise replicas would
//     differ, because what they keep in memory does after a restart.
//   - What leads to the cell of a person can be deleted, unless it is due at once. It holds the key, which
//     would otherwise outlast an erasure. There are two exceptions: the reminder of a stage without tables and
//     timers, whose cell keeps the key just as long, and a queued timer, which stays until it fires.
//
// Speed complicates this. A call that sets or clears a timer is common, and those two rows cost more than the
// rest of it. So only some timers are stored in the simple way:
//
//	which timers                        where they are kept    what leads to them
//	log clock, up to 8 in a cell        inline, in its Meta    one reminder or index row for the cell; timer_inline.go
//	event clock, and further ones       a row in the cell      a row in the index for each; timer_index.go
//	those of [operators.Queuing]        a [timerQueue]         the queue itself; timer_queue.go
//
// An inline timer costs no row of its own, since the cell's [keymeta.Meta] shares one with the operator's data. And
// the cell has to be found only by its earliest due time, so setting or clearing a later timer writes nothing else.
//
// Nor is the index scanned before each message. A [timerClock] knows in memory a time before which nothing is due.
// Stages that order their timers have a pass of their own (timer_ordered.go), and after a leap of log time a
// pass takes only some of what is due (golive.go).
type timers struct {
	*txn
	placement  *placement
	watermarks *watermarks
	agenda     *agenda.Agenda

	saver    keymeta.Saver
	expiring map[state.StageID][]*state.Table // follows from the plan

	clocks []timerClock  // the log clock, then one per stage with event-clock timers
	queues []*timerQueue // by position in the plan's ordered stages
	pass   *orderedPass  // nil unless an ordered stage's timers are firing

	goingLive   *floorRow // nil unless passes are bounded; see golive.go
	leftOverdue bool      // a bounded pass of this entry has left work that is due

	// The rest only saves allocations.
	meta        keymeta.Meta // for work outside operator calls
	indexReader indexReader
	reminded    []agenda.Reminder
}

var tabTimer = newTable[timerRow](cellStageName, "timer") // row key: [portKey] of port and id

type timerRow struct {
	Due state.Time `v:"due"`
}

// timerRef identifies a timer.
type timerRef struct {
	state.CellID
	port uint32
	id   string
}

const (
	// portMeta stands for a cell's expiry among due timers, and for its [keymeta.Meta] in the
	// index. The ports of operators are hashes.
	portMeta = 0
	// maxExpiredRows is how many rows of a table one expiry deletes.
	//
	// Limit (operators): Expired rows of one key and table that are deleted at once.
	// Beyond (steps): The remaining rows are deleted later.
	maxExpiredRows = 1000
)

func newTimers(t *txn, p *placement, w *watermarks, a *agenda.Agenda) *timers {
	return &timers{txn: t, placement: p, watermarks: w, agenda: a, saver: keymeta.NewSaver(t.codec, newTableFinder(t.cfg.Plan), listImpersonal(t.cfg.Plan)),
		expiring: expiringTables(t.cfg.Plan), clocks: newTimerClocks(&t.cfg), queues: loadTimerQueues(t)}
}

// openMeta opens a cell's [keymeta.Meta] outside an operator call. Only one is open at a time.
func (t *timers) openMeta(id state.CellID) *keymeta.Meta { return t.openMetaIn(id, t.store.Cell(id)) }

func (t *timers) openMetaIn(id state.CellID, cell state.Cell) *keymeta.Meta {
	t.meta.SwitchTo(id, cell)
	t.meta.IsStaggered = t.staggersExpiries
	return &t.meta
}

// saveMeta stores m if it has changed.
func (t *timers) saveMeta(m *keymeta.Meta) { t.saver.Save(m, t.level, t.inBlocks, t.logTime) }

// setTimer sets or replaces a timer of m's cell. The timer inherits the message's cause.
func (t *timers) setTimer(m *keymeta.Meta, port *operators.TimerPort, id string, due state.Time, msg *Message) {
	due = max(due, 1) // 0 means none
	// The timer may have a row although there is room inline now, and its index row is under the old time.
	t.clearTimerRow(m, port, id)
	if port.Clock == operators.LogClock {
		if i := m.PlaceTimer(port.ID, id); i >= 0 {
			m.PutTimer(i, port.ID, id, due, &msg.Cause, msg.TopicID) // saveMeta has the cell listed
			return
		}
	}
	ref, clock := timerRef{m.ID, port.ID, id}, t.clockKeyOf(m.ID.Stage, port)
	m.EditRow().TimerRows++
	m.Cell.Set(tabTimer, portKey(port.ID, id), &timerRow{due}, 0)
	t.indexCell(ref.Shard, clock).Set(tabDue, ref.dueKey(due), &dueRow{new(msg.Cause), msg.TopicID}, 0)
	t.lowerBound(ref.Shard, clock, due)
	if t.pass != nil {
		t.pass.addIfDue(ref, clock, due, msg)
	}
}

func (t *timers) clearTimer(m *keymeta.Meta, port *operators.TimerPort, id string) {
	if port.Clock == operators.LogClock {
		if i := m.FindTimer(port.ID, id); i >= 0 {
			m.RemoveTimer(i)
			return
		}
	}
	t.clearTimerRow(m, port, id)
}

func (t *timers) clearTimerRow(m *keymeta.Meta, port *operators.TimerPort, id string) {
	if row := findTimerRow(m, port.ID, id); row != nil {
		t.deleteTimerRow(m, timerRef{m.ID, port.ID, id}, t.clockKeyOf(m.ID.Stage, port), row.Due)
	}
}

func findTimerRow(m *keymeta.Meta, port uint32, id string) (row *timerRow) {
	if m.LoadRow().TimerRows > 0 { // the count spares most cells a lookup
		row, _ = m.Cell.Get(tabTimer, portKey(port, id)).(*timerRow)
	}
	return row
}

func (t *timers) deleteTimerRow(m *keymeta.Meta, ref timerRef, clock string, due state.Time) {
	m.EditRow().TimerRows--
	m.Cell.Delete(tabTimer, portKey(ref.port, ref.id))
	t.indexCell(ref.Shard, clock).Delete(tabDue, ref.dueKey(due))
}

// isStillSet reports whether d was neither cleared nor moved since it was collected.
func (d *dueTimer) isStillSet(m *keymeta.Meta) bool {
	if d.port == portMeta {
		return m.LoadRow().Expiry == d.due
	}
	if i := m.FindTimer(d.port, d.id); i >= 0 {
		return m.LoadRow().Timers[i].Due == d.due
	}
	row := findTimerRow(m, d.port, d.id)
	return row != nil && row.Due == d.due
}

// consumeTimer deletes a timer that is about to fire.
func (t *timers) consumeTimer(m *keymeta.Meta, d *dueTimer) {
	if i := m.FindTimer(d.port, d.id); i >= 0 {
		m.RemoveTimer(i)
	} else {
		t.deleteTimerRow(m, d.timerRef, d.clock, d.due)
	}
	t.saveMeta(m)
}

// scheduleExpiry is [keymeta.Meta.ScheduleExpiry] for a row just written outside an operator call.
func (t *timers) scheduleExpiry(id state.CellID, cell state.Cell, lifetime state.Time) {
	m := t.openMetaIn(id, cell)
	m.ScheduleExpiry(t.logTime+lifetime, lifetime)
	t.saveMeta(m)
}

// expireRows deletes a cell's expired rows and schedules its next expiry.
func (t *timers) expireRows(m *keymeta.Meta) {
	t.meter.NameMessage(cellStageName, "expiry")
	row := m.EditRow()
	scattered := keymeta.IsScattered(row.Expiry, t.level)
	row.Expiry = 0 // each kind of row below schedules the earliest that it has left
	for _, table := range t.expiring[m.ID.Stage] {
		next := m.Cell.Expire(table, t.logTime, maxExpiredRows)
		if next != 0 {
			m.ScheduleRemaining(table, next, t.level, t.logTime)
		}
		if duetime.ComesBy(next, t.logTime) { // only the size of a full step is known
			t.meter.CountStep(maxExpiredRows)
		}
		m.ExpireInline(table, t.logTime)
	}
	m.ExpireNumbers(t.level, t.logTime)
	if scattered {
		m.ScatterAgain()
	}
	t.saveMeta(m)
}
