package core

import (
	"anabranch.dev/engine/core/internal/agenda"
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
//	log clock, up to 8 in a cell        inline, in [keyMeta]   one reminder or index row for the cell; timer_inline.go
//	event clock, and further ones       a row in the cell      a row in the index for each; timer_index.go
//	those of [operators.Queuing]        a [timerQueue]         the queue itself; timer_queue.go
//
// An inline timer costs no row of its own, since the cell's keyMeta shares one with the operator's data. And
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

	// These follow from the plan.
	impersonal []state.StageID // see listImpersonal
	expiring   map[state.StageID][]*state.Table

	clocks []timerClock  // the log clock, then one per stage with event-clock timers
	queues []*timerQueue // by position in the plan's ordered stages
	pass   *orderedPass  // nil unless an ordered stage's timers are firing

	// These wait for updateIndex, and are empty between entries.
	stale      []staleCell // a failed call leaves its own, which is harmless
	indexEdits []indexEdit // a failed call takes its own back

	goingLive   *floorRow // nil unless passes are bounded; see golive.go
	leftOverdue bool      // a bounded pass of this entry has left work that is due

	// The rest only saves allocations.
	meta        keyMeta // for work outside operator calls
	packed      []byte  // the Meta of the row that saveMeta is storing
	cellRows    operators.Slab[cellRow]
	inlineRows  operators.Slab[inlineRow]
	metas       operators.TextSlab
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
	// portMeta stands for a cell's expiry among due timers, and for its [keyMeta] in the
	// index. The ports of operators are hashes.
	portMeta = 0
	// maxExpiredRows is how many rows of a table one expiry deletes.
	//
	// Limit (operators): Expired rows of one key and table that are deleted at once.
	// Beyond (steps): The others follow.
	maxExpiredRows = 1000
)

func newTimers(t *txn, p *placement, w *watermarks, a *agenda.Agenda) *timers {
	return &timers{txn: t, placement: p, watermarks: w, agenda: a, impersonal: listImpersonal(t.cfg.Plan),
		expiring: expiringTables(t.cfg.Plan), clocks: newTimerClocks(&t.cfg), queues: loadTimerQueues(t)}
}

// openMeta opens a cell's [keyMeta] outside an operator call. Only one is open at a time.
func (t *timers) openMeta(id state.CellID) *keyMeta { return t.openMetaIn(id, t.store.Cell(id)) }

func (t *timers) openMetaIn(id state.CellID, cell state.Cell) *keyMeta {
	t.meta.switchTo(id, cell)
	return &t.meta
}

// setTimer sets or replaces a timer of m's cell. The timer inherits the message's cause.
func (t *timers) setTimer(m *keyMeta, port *operators.TimerPort, id string, due state.Time, msg *Message) {
	due = max(due, 1) // 0 means none
	// The timer may have a row although there is room inline now, and its index row is under the old time.
	t.clearTimerRow(m, port, id)
	if port.Clock == operators.LogClock {
		if i := m.placeTimer(port.ID, id); i >= 0 {
			m.putTimer(i, port.ID, id, due, msg) // saveMeta has the cell listed
			return
		}
	}
	ref, clock := timerRef{m.id, port.ID, id}, t.clockKeyOf(m.id.Stage, port)
	m.editRow().TimerRows++
	m.cell.Set(tabTimer, portKey(port.ID, id), &timerRow{due}, 0)
	t.indexCell(ref.Shard, clock).Set(tabDue, ref.dueKey(due), &dueRow{new(msg.Cause), msg.TopicID}, 0)
	t.lowerBound(ref.Shard, clock, due)
	if t.pass != nil {
		t.pass.addIfDue(ref, clock, due, msg)
	}
}

func (t *timers) clearTimer(m *keyMeta, port *operators.TimerPort, id string) {
	if port.Clock == operators.LogClock {
		if i := m.findTimer(port.ID, id); i >= 0 {
			m.removeTimer(i)
			return
		}
	}
	t.clearTimerRow(m, port, id)
}

func (t *timers) clearTimerRow(m *keyMeta, port *operators.TimerPort, id string) {
	if row := findTimerRow(m, port.ID, id); row != nil {
		t.deleteTimerRow(m, timerRef{m.id, port.ID, id}, t.clockKeyOf(m.id.Stage, port), row.Due)
	}
}

func findTimerRow(m *keyMeta, port uint32, id string) (row *timerRow) {
	if m.loadRow().TimerRows > 0 { // the count spares most cells a lookup
		row, _ = m.cell.Get(tabTimer, portKey(port, id)).(*timerRow)
	}
	return row
}

func (t *timers) deleteTimerRow(m *keyMeta, ref timerRef, clock string, due state.Time) {
	m.editRow().TimerRows--
	m.cell.Delete(tabTimer, portKey(ref.port, ref.id))
	t.indexCell(ref.Shard, clock).Delete(tabDue, ref.dueKey(due))
}

// isStillSet reports whether d was neither cleared nor moved since it was collected.
func (d *dueTimer) isStillSet(m *keyMeta) bool {
	if d.port == portMeta {
		return m.loadRow().Expiry == d.due
	}
	if i := m.findTimer(d.port, d.id); i >= 0 {
		return m.row.Timers[i].Due == d.due
	}
	row := findTimerRow(m, d.port, d.id)
	return row != nil && row.Due == d.due
}

// consumeTimer deletes a timer that is about to fire.
func (t *timers) consumeTimer(m *keyMeta, d *dueTimer) {
	if i := m.findTimer(d.port, d.id); i >= 0 {
		m.removeTimer(i)
	} else {
		t.deleteTimerRow(m, d.timerRef, d.clock, d.due)
	}
	t.saveMeta(m)
}

// scheduleExpiry is [keyMeta.scheduleExpiry] for a row just written outside an operator call.
func (t *timers) scheduleExpiry(id state.CellID, cell state.Cell, lifetime state.Time) {
	m := t.openMetaIn(id, cell)
	m.scheduleExpiry(t.logTime+lifetime, lifetime)
	t.saveMeta(m)
}

// expireRows deletes a cell's expired rows and schedules its next expiry.
func (t *timers) expireRows(m *keyMeta) {
	row := m.editRow()
	scattered := isScattered(row.Expiry, t.level)
	row.Expiry = 0 // each kind of row below schedules the earliest that it has left
	for _, table := range t.expiring[m.id.Stage] {
		if next := m.cell.Expire(table, t.logTime, maxExpiredRows); next != 0 {
			m.scheduleExpiry(next, table.Lifetime)
		}
		m.expireInline(table, t.logTime)
	}
	m.expireNumbers(t.logTime)
	if scattered {
		m.scatterAgain()
	}
	t.saveMeta(m)
}
