package core

import (
	"cmp"
	"encoding/binary"
	"slices"
	"strings"

	"anabranch.dev/engine/core/internal/duetime"
	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/state/packing"
	"anabranch.dev/topology"
)

// This file finds what is due for [timers]. Each shard has an index: one cell per clock, whose rows sort by due
// time. A row stands for a timer that has a row in its cell or, with [portMeta], lists a whole cell.

var (
	tabDue     = newTable[dueRow]("!timer", "due") // cell key: the clock's; row key: [timerRef.dueKey]
	stageTimer = stageID(tabDue.Stage)
)

// dueRow holds the cause of the call that set a timer.
type dueRow struct {
	Cause   *operators.Cause `v:"cause"`
	TopicID string           `v:"topic_id"`
}

// logClockKey is the key of the log clock. An event clock's key is the name of its stage.
const logClockKey = ""

// timerClock keeps lower bounds of one clock's due times, so that asking whether anything is
// due reads no row. A bound may be too low, after a rollback or a cleared timer, but is never
// too high. 0 means that there is no timer. So replicas may differ in their bounds, and a pass that
// finds nothing must change no row.
type timerClock struct {
	stage  *topology.Stage // nil for the log clock
	key    string
	bounds []state.Time // by shard
	first  state.Time   // over all shards
}

// dueTimer is a timer, or a cell's expiry, that was found due.
type dueTimer struct {
	timerRef
	cell    state.Cell // nil unless it was opened to find the timer
	cause   operators.Cause
	topicID string
	due     state.Time
	clock   string // key of the index that has its row, if it has one
	event   []byte // encoded; only a queued timer may have one
	steps   int    // timers that led to this one without time advancing
}

// dueKey returns the key of a timer's row in the index. Numbers are big endian, so that rows sort by due time. It has
// all that names the timer, so that listing what is due decodes no row. No cell's key has a zero byte.
//
//	due (8 bytes) | stage (4) | port (4) | cell's key | 0 | timer's id
func (r timerRef) dueKey(due state.Time) string {
	b := binary.BigEndian.AppendUint64(make([]byte, 0, 128), uint64(due))
	b = binary.BigEndian.AppendUint32(b, uint32(r.Stage))
	b = binary.BigEndian.AppendUint32(b, r.port)
	return string(append(append(append(b, r.Key...), 0), r.id...))
}

func parseDueKey(shard state.Shard, rowKey string) (timerRef, state.Time) {
	b := []byte(rowKey[:16])
	key, id, _ := strings.Cut(rowKey[16:], "\x00")
	cell := state.CellID{Shard: shard, Stage: state.StageID(binary.BigEndian.Uint32(b[8:])), Key: key}
	return timerRef{cell, binary.BigEndian.Uint32(b[12:]), id}, parseDueTime(rowKey)
}

func parseDueTime(rowKey string) state.Time {
	return state.Time(binary.BigEndian.Uint64([]byte(rowKey[:8])))
}

func newTimerClocks(cfg *Config) []timerClock {
	clocks := []timerClock{{key: logClockKey, bounds: make([]state.Time, cfg.totalShards())}}
	for _, s := range cfg.Plan.Stages {
		if slices.ContainsFunc(s.Decl.Timers, func(t *operators.TimerPort) bool { return t.Clock == operators.EventClock }) {
			clocks = append(clocks, timerClock{stage: s, key: s.Name, bounds: make([]state.Time, cfg.totalShards())})
		}
	}
	return clocks
}

func (t *timers) clockKeyOf(stage state.StageID, port *operators.TimerPort) string {
	if port.Clock == operators.EventClock {
		return t.stages[stage].Name
	}
	return logClockKey
}

func (t *timers) indexCell(shard state.Shard, clock string) state.Cell {
	return t.openCell(shard, stageTimer, clock)
}

// loadShard takes a shard's bounds from the first row of each index.
func (t *timers) loadShard(shard state.Shard) {
	for _, c := range t.clocks {
		t.indexCell(shard, c.key).Scan(tabDue, "", "", func(rowKey string, _ state.Visitable) bool {
			t.lowerBound(shard, c.key, parseDueTime(rowKey))
			return false
		})
	}
}

// lowerBound lowers a clock's bounds to a due time, if they are later.
func (t *timers) lowerBound(shard state.Shard, clock string, due state.Time) {
	for i := range t.clocks {
		if c := &t.clocks[i]; c.key == clock {
			c.bounds[shard], c.first = duetime.Earlier(c.bounds[shard], due), duetime.Earlier(c.first, due)
		}
	}
}

func (t *timers) nextLogClockDue() state.Time {
	return duetime.Earlier(t.clocks[0].first, t.agenda.NextDue())
}

// nextUnorderedDue returns when the first event-clock timer of a stage that is not ordered is due under the replay
// clock, or 0. Groups in lockstep stop there. Otherwise any later entry could fire it, even an acknowledgement.
// With skipDue, stages that have a due timer do not count.
func (t *timers) nextUnorderedDue(skipDue bool) (due state.Time) {
	if t.watermarks.cfg.Clock != ClockReplay || t.watermarks.cfg.Groups == 1 {
		return 0
	}
	for i := range t.clocks {
		if c := &t.clocks[i]; c.stage != nil && !c.stage.Decl.Ordered && (!skipDue || c.first > t.logTime) {
			due = duetime.Earlier(due, c.first)
		}
	}
	return due
}

// mayHaveDue reports whether a reminder has come, or a clock has reached its bound. The index must be up to date.
func (t *timers) mayHaveDue() bool {
	if duetime.ComesBy(t.agenda.NextDue(), t.logTime) {
		return true
	}
	for i := range t.clocks {
		if c := &t.clocks[i]; c.first != 0 && t.hasReachedBound(c) {
			return true
		}
	}
	return false
}

func (t *timers) hasReachedBound(c *timerClock) bool {
	if c.stage == nil {
		return duetime.ComesBy(c.first, t.logTime)
	}
	// An ordered stage's timers are left to its own pass.
	return c.first != 0 && !c.stage.Decl.Ordered && t.watermarks.hasReached(c.stage, c.first)
}

// collectDue returns the due timers of the served shards in firing order, and tightens the bounds.
func (t *timers) collectDue() (due []*dueTimer) {
	for i := range t.clocks {
		c, now := &t.clocks[i], t.logTime
		if !t.hasReachedBound(c) {
			continue
		}
		if c.stage != nil {
			now = t.watermarks.stageTime(c.stage)
		}
		due = t.appendDue(due, c, now)
	}
	due = t.appendReminded(due)
	if planted.MapOrder("core: timers fire in map order", due) {
		return due
	}
	slices.SortFunc(due, compareTimers)
	// The index and a reminder may have led to the same cell.
	return slices.CompactFunc(due, func(a, b *dueTimer) bool { return a.timerRef == b.timerRef && a.due == b.due })
}

// compareTimers is the order of firing.
func compareTimers(a, b *dueTimer) int {
	if a.due != b.due {
		return cmp.Compare(a.due, b.due)
	}
	if a.Shard != b.Shard {
		return cmp.Compare(a.Shard, b.Shard)
	}
	return cmp.Or(cmp.Compare(a.Stage, b.Stage), cmp.Compare(a.port, b.port), cmp.Compare(a.Key, b.Key), cmp.Compare(a.id, b.id))
}

// appendDue appends what is due by one clock.
func (t *timers) appendDue(due []*dueTimer, c *timerClock, now state.Time) []*dueTimer {
	c.first, t.indexReader.limit = 0, 0 // first is gathered anew from the shards' bounds
	// Going live bounds a pass, but not an ordered stage's: its clock says that all before it has fired.
	if t.goingLive != nil && (c.stage == nil || !c.stage.Decl.Ordered) {
		t.indexReader.limit = max(2, stepIndexRows/t.cfg.Shards)
	}
	for shard, bound := range c.bounds {
		if bound == 0 || !t.placement.servesShard(state.Shard(shard)) {
			continue
		}
		if bound <= now {
			c.bounds[shard] = 0
			due = t.appendIndexed(due, state.Shard(shard), c.key, bound, now)
		}
		c.first = duetime.Earlier(c.first, c.bounds[shard])
	}
	return due
}

// appendIndexed appends what is due in one index cell, and sets its new bound. The scan starts
// at the old bound, to skip the tombstones of fired timers.
func (t *timers) appendIndexed(due []*dueTimer, shard state.Shard, clock string, bound, now state.Time) []*dueTimer {
	index := t.indexCell(shard, clock)
	keys, next := t.indexReader.listDue(index, bound, now)
	if duetime.ComesBy(next, now) { // the limit has ended the scan
		t.leftOverdue = true
	}
	t.lowerBound(shard, clock, next)
	for _, rowKey := range keys {
		ref, at := parseDueKey(shard, rowKey)
		if ref.port == portMeta {
			due = t.appendIndexedCell(due, ref.CellID, at, now)
			continue
		}
		row, found := index.Get(tabDue, rowKey).(*dueRow), &dueTimer{timerRef: ref, due: at, clock: clock}
		found.topicID = row.TopicID
		if row.Cause != nil {
			found.cause = *row.Cause
		}
		due = append(due, found)
	}
	return due
}

// indexReader lists the rows of an index cell. It is reused, so that no closure is allocated.
type indexReader struct {
	until, next state.Time
	limit       int // of keys; 0 for none
	keys        []string
	take        func(rowKey string) bool
}

// listDue returns the keys of the rows that are due in [from, until], and when the next is, or 0. They are
// valid until the next call. No row is decoded if the store can avoid that.
func (r *indexReader) listDue(index state.Cell, from, until state.Time) (keys []string, next state.Time) {
	if r.take == nil {
		r.take = func(rowKey string) bool {
			if at := parseDueTime(rowKey); at > r.until || r.limit > 0 && len(r.keys) == r.limit {
				r.next = at
				return false
			}
			r.keys = append(r.keys, rowKey)
			return true
		}
	}
	clear(r.keys)
	if cap(r.keys) > maxReusedRows {
		r.keys = nil
	}
	r.until, r.next, r.keys = until, 0, r.keys[:0]
	if c, ok := index.(keyScanner); ok {
		c.ScanKeys(tabDue, packing.NumberKey(uint64(from)), r.take)
	} else {
		index.Scan(tabDue, "", packing.NumberKey(uint64(from)), func(rowKey string, _ state.Visitable) bool { return r.take(rowKey) })
	}
	return r.keys, r.next
}

type keyScanner interface {
	ScanKeys(t *state.Table, from string, fn func(row string) bool)
}
