package core

import (
	"container/heap"
	"math"
	"slices"

	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// This file fires the event-clock timers of stages that declare [operators.OrdersTimers].
//
// Invariants: such a stage's clock advances only when the stages upstream have fired all that
// is due, so their results are not late however far the watermark leaps. Every entry ends with
// a pass, so the clocks need no rows, and no announcement overtakes a result.

// maxTimerSteps ends a chain of timers that set each other without time advancing.
const maxTimerSteps = 10_000

// orderedLag keeps a stage's clock just short of the watermark, at which events are still expected.
// Under the replay clock groups exchange no watermarks, but empty their lanes before log time
// moves. So there each stage stays a microsecond behind the last, whose results then come in time.
func (w *watermarks) orderedLag(s *topology.Stage) state.Time {
	if w.cfg.Clock == ClockReplay {
		return s.Delay + 1 + state.Time(slices.Index(w.cfg.Plan.Ordered, s))
	}
	return s.Delay + 1
}

// nextOrderedDue returns the log time that the replay clock must not leap over, 0 for none.
func (t *timers) nextOrderedDue() (due state.Time) {
	if t.watermarks.cfg.Clock != ClockReplay {
		return 0
	}
	for i := range t.clocks {
		if c := &t.clocks[i]; c.stage != nil && c.stage.Decl.Ordered && c.first != 0 {
			lag := t.watermarks.orderedLag(c.stage)
			due = earlierOf(due, min(c.first, math.MaxInt64-lag)+lag)
		}
	}
	return due
}

func (w *watermarks) advanceOrderedClock(s *topology.Stage) state.Time {
	now := w.stageTime(s) - w.orderedLag(s)
	w.ordered[s] = now
	return now
}

// resumeOrderedClocks sets the clocks to where the last entry left them.
func (w *watermarks) resumeOrderedClocks() {
	for _, s := range w.cfg.Plan.Ordered {
		w.advanceOrderedClock(s)
	}
}

func (s *scheduler) fireOrderedTimers() {
	for _, stage := range s.cfg.Plan.Ordered {
		now := s.timers.watermarks.advanceOrderedClock(stage)
		for i := range s.timers.clocks {
			if c := &s.timers.clocks[i]; c.stage == stage && c.first != 0 && c.first <= now {
				s.drainClock(c, now)
			}
		}
	}
}

func (s *scheduler) drainClock(c *timerClock, now state.Time) {
	q := &timerQueue{clock: c.key, now: now, due: s.timers.appendDue(nil, c, now)}
	heap.Init(q)
	for s.timers.queue = q; q.Len() > 0; {
		q.firing = heap.Pop(q).(*dueTimer)
		s.fireTimer(q.firing)
	}
	s.timers.queue = nil
}

// timerQueue is a heap of one clock's due timers. Some may have been cleared or rolled back.
type timerQueue struct {
	clock  string
	now    state.Time
	due    []*dueTimer
	firing *dueTimer
}

func (q *timerQueue) addIfDue(ref timerRef, clock string, due state.Time, cause *Message) {
	if clock != q.clock || due > q.now {
		return
	}
	t := &dueTimer{timerRef: ref, cause: cause.Cause, topicID: cause.TopicID, due: due, clock: clock}
	if due <= q.firing.due {
		t.steps = q.firing.steps + 1
	}
	heap.Push(q, t)
}

func (q *timerQueue) Len() int           { return len(q.due) }
func (q *timerQueue) Less(i, j int) bool { return compareTimers(q.due[i], q.due[j]) < 0 }
func (q *timerQueue) Swap(i, j int)      { q.due[i], q.due[j] = q.due[j], q.due[i] }
func (q *timerQueue) Push(t any)         { q.due = append(q.due, t.(*dueTimer)) }

func (q *timerQueue) Pop() any {
	t := q.due[len(q.due)-1]
	q.due = q.due[:len(q.due)-1]
	return t
}
