package core

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// timers is the part that stores timers and deletes expired rows. timer_index.go finds what
// is due, and [scheduler] fires it.
//
// A log-clock timer is stored inline in its cell's [keyMeta], and the cell is listed once; see
// timer_inline.go. Event-clock timers, and those that don't fit inline, have one row in their cell and
// one in their shard's index. Those that an ordered stage will never clear are in its [timerQueue] instead.
//
// Invariants: a timer is stored in exactly one of these ways. After [timers.updateIndex] a
// reminder or the index row of each cell comes by its next due time.
type timers struct {
	*txn
	placement  *placement
	watermarks *watermarks
	agenda     *agenda

	impersonal  []state.StageID // see isImpersonal
	expiring    map[state.StageID][]*state.Table
	clocks      []timerClock // the log clock, then one per stage with event-clock timers
	stale       []staleCell
	indexEdits  []indexEdit   // not stored yet; a failed call takes its own back
	queues      []*timerQueue // by position in the plan's ordered stages
	pass        *orderedPass  // while an ordered stage's timers fire
	meta        keyMeta       // reused for work outside operator calls
	packed      []byte        // reused by saveMeta
	cellRows    operators.Slab[cellRow]
	inlineRows  operators.Slab[inlineRow]
	metas       operators.TextSlab
	indexReader indexReader
	reminded    []reminder // reused by appendReminded

	goingLive   *floorRow // nil unless passes are bounded; see golive.go
	leftOverdue bool      // by a pass of this entry
}

var tabTimer = newTable[timerRow](cellStageName, "timer") // row key: port, id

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
	maxExpiredRows = 1000
)

func newTimers(t *txn, p *placement, w *watermarks, a *agenda) *timers {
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
	t.clearTimerRow(m, port, id)
	if port.Clock == operators.LogClock && m.putTimer(port.ID, id, due, msg) {
		return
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
	if port.Clock != operators.LogClock || !m.removeTimer(port.ID, id) {
		t.clearTimerRow(m, port, id)
	}
}

func (t *timers) clearTimerRow(m *keyMeta, port *operators.TimerPort, id string) {
	if row := findTimerRow(m, port.ID, id); row != nil {
		t.deleteTimerRow(m, timerRef{m.id, port.ID, id}, t.clockKeyOf(m.id.Stage, port), row.Due)
	}
}

func findTimerRow(m *keyMeta, port uint32, id string) (row *timerRow) {
	if m.loadRow().TimerRows > 0 {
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
	if !m.removeTimer(d.port, d.id) {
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
	row.Expiry = 0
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
