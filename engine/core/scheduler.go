package core

import (
	"anabranch.dev/engine/core/internal/duetime"
	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// scheduler is the part that runs due work between messages: timers, row expiry, the flush
// of conflated records and the steps of [letterSearch]. Its only row says that the group is paused.
//
// Invariants: one pass runs before every message, in (due, shard, stage, port, key, id) order.
// A timer set during a pass waits for the next. A timer fires once, even if its call fails.
// Ordered stages have a pass of their own, in timer_ordered.go.
//
// A pass fires all that is due, however much. Otherwise a message could overtake a timer, which [operators.Timer.Set] rules
// out, and whether it did would depend on how the log is cut into entries. Only going live accepts that; see golive.go.
// So what need not come due together must be set apart, as package keymeta does with expiries.
type scheduler struct {
	*txn
	timers     *timers
	conflater  *conflater
	erasures   *erasures
	dispatcher *dispatcher

	paused  bool        // see pause.go
	message Message     // reused by deliverTimer
	pass    orderedPass // reused by drainStage

	stalledPasses int // see [scheduler.countStall]
}

// maxCatchUpPasses stops catchUp, and a replay's wait (see isStalled), when timers keep being set for at once.
const maxCatchUpPasses = 1000

// nextMessage fires the due timers, then begins a message.
func (s *scheduler) nextMessage() (skip bool) {
	s.fireDueTimers()
	return s.beginMessage()
}

// fireDueTimers runs one pass, and reports whether anything may have been due.
func (s *scheduler) fireDueTimers() (worked bool) {
	s.timers.updateIndex()
	if s.timers.mayHaveDue() && !s.timers.leftOverdue { // a bounded pass that leaves work is its entry's last
		for _, t := range s.timers.collectDue() {
			s.fireTimer(t)
		}
		worked = true
	}
	s.fireOrderedTimers()
	if s.conflater.isDueBy(s.logTime) {
		s.conflater.flushRecords()
		worked = true
	}
	if duetime.ComesBy(s.erasures.search.nextDue(), s.logTime) {
		s.erasures.searchLetters()
		worked = true
	}
	return worked
}

// countStall precedes the pass of an entry without messages. It counts the pass if groups in lockstep wait for it.
// The count changes no row, so replicas may differ in it.
func (s *scheduler) countStall() {
	if s.hasUnorderedDue() {
		s.stalledPasses++
	}
}

// endStall resets the count if an entry moves log time and leaves no due timer behind.
func (s *scheduler) endStall(entryTime state.Time) {
	if s.stalledPasses > 0 && entryTime > s.logTime && !s.hasUnorderedDue() {
		s.stalledPasses = 0
	}
}

func (s *scheduler) hasUnorderedDue() bool {
	return duetime.ComesBy(s.timers.nextUnorderedDue(false), s.logTime)
}

// isStalled reports whether a timer keeps being set for at once. Groups in lockstep must then pass it, or log time
// would stop for ever.
func (s *scheduler) isStalled() bool { return s.stalledPasses >= maxCatchUpPasses }

// catchUp runs passes until nothing is due.
func (s *scheduler) catchUp() {
	for range maxCatchUpPasses {
		worked := s.fireDueTimers()
		if !worked {
			return
		}
	}
}

func (s *scheduler) fireTimer(t *dueTimer) {
	if t.cell == nil {
		t.cell = s.store.Cell(t.CellID)
	}
	meta := s.timers.openMetaIn(t.CellID, t.cell)
	if !t.isStillSet(meta) {
		return // it was cleared or moved during this pass
	}
	skip := s.beginMessage()
	if t.port == portMeta {
		s.timers.expireRows(meta)
		return
	}
	// The timer is deleted before its call, so that rolling the call back does not restore it.
	if !planted.Is("core: timer fires twice") || s.messageCount%8 != 0 {
		s.timers.consumeTimer(meta, t)
	}
	s.deliverTimer(t, skip)
}

func (s *scheduler) deliverTimer(t *dueTimer, skip bool) {
	m := &s.message
	*m = Message{Port: uint64(t.port), Key: t.Key, Time: t.due, Cause: t.cause, TopicID: t.topicID, Payload: state.Nested{Raw: t.event}}
	if skip {
		s.dispatcher.failTimer(t.Shard, m, t.id, &operators.Rejection{Code: operators.CodeSkipped})
		return
	}
	if t.steps > maxTimerSteps {
		s.dispatcher.failTimer(t.Shard, m, t.id, &operators.Rejection{Code: operators.CodeTooDeep})
		return
	}
	s.callCount++
	s.dispatcher.deliverTimer(t.Shard, m, t.id)
}
