package core

import (
	"cmp"
	"container/heap"
	"slices"
	"strings"

	"anabranch.dev/engine/core/internal/duetime"
	"anabranch.dev/engine/core/internal/timerqueue"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// This file fires the event-clock timers of stages that declare [operators.OrdersTimers].
//
// An ordinary pass sorts the due timers of all stages together, and one that is set meanwhile waits for the next. That
// won't do for a window that feeds another. When the watermark leaps, the second's clock would leap too, and the first's
// results be late. So each ordered stage has a clock and a pass of its own, upstream first, and a timer that is
// set and due during that pass fires in it.
//
// Invariants: such a stage's clock advances only when the stages upstream have fired all that
// is due, so their results are not late however far the watermark leaps. Every entry ends with
// a pass, so the clocks need no rows, and no announcement overtakes a result.

// maxTimerSteps ends a chain of timers that set each other without time advancing.
//
// Limit (operators): Event-time timers that set each other without time advancing.
// Beyond (refusal): The timer fails with `too_deep`.
const maxTimerSteps = 10_000

// orderedLag keeps a stage's clock just short of the watermark, at which events are still expected.
// Under the replay clock groups exchange no watermarks, but apply all messages before log time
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
	for _, q := range t.queues {
		if first := t.findFirstOrdered(q); first != 0 {
			lag := t.watermarks.orderedLag(q.stage)
			due = duetime.Earlier(due, min(first, duetime.Max-lag)+lag) // the sum must not overflow
		}
	}
	return due
}

// findFirstOrdered returns a lower bound of the due times of q's stage, 0 for none.
func (t *timers) findFirstOrdered(q *timerQueue) state.Time {
	if c := t.findClock(q.stage); c != nil {
		return duetime.Earlier(c.first, q.NextDue())
	}
	return 0
}

// findClock returns nil for a stage without event-clock timers.
func (t *timers) findClock(s *topology.Stage) *timerClock {
	for i := range t.clocks {
		if t.clocks[i].stage == s {
			return &t.clocks[i]
		}
	}
	return nil
}

func (w *watermarks) advanceOrderedClock(c *stageClock) state.Time {
	c.reached = w.readClock(c) - w.orderedLag(c.stage)
	return c.reached
}

// resumeOrderedClocks sets the clocks to where the last entry left them.
func (w *watermarks) resumeOrderedClocks() {
	for _, c := range w.ordered {
		w.advanceOrderedClock(c)
	}
}

func (s *scheduler) fireOrderedTimers() {
	for i, q := range s.timers.queues {
		now := s.timers.watermarks.advanceOrderedClock(s.timers.watermarks.ordered[i])
		if duetime.ComesBy(s.timers.findFirstOrdered(q), now) {
			s.drainStage(q, now)
		}
	}
}

// drainStage fires a stage's timers up to now. Its index and its queue are each in order, and it merges the two.
func (s *scheduler) drainStage(q *timerQueue, now state.Time) {
	c, p := s.timers.findClock(q.stage), &s.pass
	*p = orderedPass{clock: c.key, now: now}
	if duetime.ComesBy(c.first, now) {
		p.due = s.timers.appendDue(nil, c, now)
		heap.Init(p)
	}
	s.timers.pass = p // setTimer adds to it
	for {
		switch t := q.PeekDue(now); {
		case t != nil && (p.Len() == 0 || isQueuedBefore(t, p.due[0])):
			// A queued timer can't have been cleared, and has no row to delete. So it goes around fireTimer.
			q.unpackTimer(&p.firing, t)
			q.DropFirst()
			p.noteTie(q.PeekDue(p.firing.due))
			skip := s.beginMessage()
			s.deliverTimer(&p.firing, skip)
		case p.Len() > 0:
			p.firing = *heap.Pop(p).(*dueTimer)
			p.noteTie(t)
			s.fireTimer(&p.firing)
		default:
			s.timers.pass = nil
			return
		}
	}
}

// isQueuedBefore is [compareTimers], but a queued timer without an id follows those of its key and time, which are older.
func isQueuedBefore(t *timerqueue.Timer, d *dueTimer) bool {
	order := cmp.Or(cmp.Compare(t.Due, d.due), cmp.Compare(t.Shard, d.Shard), cmp.Compare(t.Port, d.port), strings.Compare(t.Key, d.Key))
	return order < 0 || order == 0 && t.ID != "" && t.ID < d.id
}

// orderedPass is a heap of the due timers in one clock's index. Some may have been cleared or rolled back.
type orderedPass struct {
	clock  string
	now    state.Time
	due    []*dueTimer
	firing dueTimer
	tied   bool // the next queued timer has the key, port and due time of the firing one; see [operators.Queuing]
}

func (p *orderedPass) noteTie(next *timerqueue.Timer) {
	p.tied = next != nil && next.Due == p.firing.due && next.Port == p.firing.port && next.Key == p.firing.Key
}

// addIfDue adds a timer that was set during the pass.
func (p *orderedPass) addIfDue(ref timerRef, clock string, due state.Time, cause *Message) {
	if clock != p.clock || due > p.now {
		return
	}
	t := &dueTimer{timerRef: ref, cause: cause.Cause, topicID: cause.TopicID, due: due, clock: clock}
	if due <= p.firing.due { // time does not advance, so this could go on for ever
		t.steps = p.firing.steps + 1
	}
	heap.Push(p, t)
}

func (p *orderedPass) Len() int           { return len(p.due) }
func (p *orderedPass) Less(i, j int) bool { return compareTimers(p.due[i], p.due[j]) < 0 }
func (p *orderedPass) Swap(i, j int)      { p.due[i], p.due[j] = p.due[j], p.due[i] }
func (p *orderedPass) Push(t any)         { p.due = append(p.due, t.(*dueTimer)) }

func (p *orderedPass) Pop() any {
	t := p.due[len(p.due)-1]
	p.due = p.due[:len(p.due)-1]
	return t
}
