package core

import (
	"container/heap"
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
	for _, q := range t.queues {
		if first := t.findFirstOrdered(q); first != 0 {
			lag := t.watermarks.orderedLag(q.stage)
			due = earlierOf(due, min(first, neverDue-lag)+lag)
		}
	}
	return due
}

// findFirstOrdered returns a lower bound of the due times of q's stage, 0 for none.
func (t *timers) findFirstOrdered(q *timerQueue) state.Time {
	if c := t.findClock(q.stage); c != nil {
		return earlierOf(c.first, q.first)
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

func loadTimerQueues(t *txn) (queues []*timerQueue) {
	for _, s := range t.cfg.Plan.Ordered {
		queues = append(queues, loadTimerQueue(t, s))
	}
	return queues
}

func (t *timers) findQueue(stage state.StageID) *timerQueue {
	return t.queues[slices.IndexFunc(t.queues, func(q *timerQueue) bool { return q.stage.ID == stage })]
}

func (t *timers) flushQueues() {
	for _, q := range t.queues {
		q.flushEntry()
	}
}

func (t *timers) exportQueued(s state.Shard) {
	for _, q := range t.queues {
		q.exportShard(s)
	}
}

func (t *timers) importQueued(s state.Shard) {
	for _, q := range t.queues {
		q.importShard(s)
	}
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
		if first := s.timers.findFirstOrdered(q); first != 0 && first <= now {
			s.drainStage(q, now)
		}
	}
}

// drainStage fires a stage's timers up to now, from its index and its queue in one order.
func (s *scheduler) drainStage(q *timerQueue, now state.Time) {
	c, p := s.timers.findClock(q.stage), &s.pass
	if *p = (orderedPass{clock: c.key, now: now}); c.first != 0 && c.first <= now {
		p.due = s.timers.appendDue(nil, c, now)
		heap.Init(p)
	}
	for s.timers.pass = p; ; {
		switch t := q.peekDue(now); {
		case t != nil && (p.Len() == 0 || t.isBefore(p.due[0])):
			q.unpackTimer(&p.firing, t)
			q.dropFirst()
			p.noteTie(q.peekDue(p.firing.due))
			s.deliverTimer(&p.firing, s.beginMessage())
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

// orderedPass is a heap of the due timers in one clock's index. Some may have been cleared or rolled back.
type orderedPass struct {
	clock  string
	now    state.Time
	due    []*dueTimer
	firing dueTimer
	tied   bool // see [operators.Queuing]
}

func (p *orderedPass) noteTie(next *queuedTimer) {
	p.tied = next != nil && next.due == p.firing.due && next.port == p.firing.port && next.key == p.firing.Key
}

func (p *orderedPass) addIfDue(ref timerRef, clock string, due state.Time, cause *Message) {
	if clock != p.clock || due > p.now {
		return
	}
	t := &dueTimer{timerRef: ref, cause: cause.Cause, topicID: cause.TopicID, due: due, clock: clock}
	if due <= p.firing.due {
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
