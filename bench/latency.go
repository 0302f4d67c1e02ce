package bench

import (
	"sync/atomic"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"anabranch.dev/operators"
	"anabranch.dev/topology/retail"
)

// latencyMeter times the first response to each event, such as an order's decision. One
// goroutine owns it; others may only set the phase, and call setSchedule and timedCount.
type latencyMeter struct {
	warmups  int
	schedule atomic.Pointer[schedule]
	count    atomic.Int64 // orders timed

	timed   []bool // orders whose decision was seen
	latency *hdrhistogram.Histogram
	first   time.Time // when the warm-up ended
	last    time.Time // time of the latest decision
	stalls  Stalls
	longest time.Duration

	backlog    int64 // orders of the warm-up that were decided after it had ended
	atDelivery int64 // events timed by timeMissed

	phase atomic.Pointer[hdrhistogram.Histogram] // if it is set, it gets each latency too
	// phaseAt does the same by when an event was due. It may be set before the schedule.
	phaseAt func(due time.Time) *hdrhistogram.Histogram
}

func newLatencyMeter(warmups, total int) *latencyMeter {
	return &latencyMeter{warmups: warmups, timed: make([]bool, total), latency: newHistogram()}
}

// setSchedule must be called before the first event is due.
func (o *latencyMeter) setSchedule(s schedule) { o.schedule.Store(&s) }

func (o *latencyMeter) timedCount() int { return int(o.count.Load()) }

func (o *latencyMeter) recordReplicated(r *operators.Record) {
	if r.Topic != retail.TopicAllocations {
		return
	}
	if n, ok := orderNumber(r.Key); ok {
		o.recordDecision(n, time.Now())
	}
}

// recordDecision times an order's first decision.
func (o *latencyMeter) recordDecision(n int, now time.Time) {
	s := o.schedule.Load()
	if s == nil || n >= len(o.timed) || o.timed[n] {
		return
	}
	o.timed[n] = true
	due := s.dueAt(n)
	if n >= o.warmups {
		if o.first.IsZero() {
			o.first = s.dueAt(o.warmups)
		}
		o.recordLatency(due, now)
		if phase := o.phase.Load(); phase != nil {
			recordDuration(phase, now.Sub(due))
		}
		// A stall cannot start before the order is due.
		o.recordStall(now.Sub(laterOf(o.last, due)))
	} else if now.After(s.dueAt(o.warmups)) {
		o.backlog++
	}
	o.last = now
	o.count.Add(1)
}

func (o *latencyMeter) recordLatency(due, decided time.Time) {
	recordDuration(o.latency, decided.Sub(due))
	if o.phaseAt != nil {
		recordDuration(o.phaseAt(due), decided.Sub(due))
	}
}

func (o *latencyMeter) recordStall(d time.Duration) {
	if d > 10*time.Millisecond {
		o.stalls.Over10ms++
	}
	if d > 100*time.Millisecond {
		o.stalls.Over100ms++
	}
	o.longest = max(o.longest, d)
}

// timeMissed times the decisions that a lagging watcher dropped. It uses their delivery,
// which overstates the latency. Call it after the run.
func (o *latencyMeter) timeMissed(t *deliveryCounter) {
	t.mu.Lock()
	defer t.mu.Unlock()
	s := o.schedule.Load()
	for n, at := range t.at {
		if n < o.warmups || at.IsZero() || o.timed[n] {
			continue
		}
		o.timed[n] = true
		o.atDelivery++
		o.recordLatency(s.dueAt(n), at)
	}
}

func (o *latencyMeter) fillReport(r *Report) {
	r.Latency = new(latencyOf(o.latency))
	r.Events, r.TimedAtDelivery = o.latency.TotalCount(), o.atDelivery
	if took := o.last.Sub(o.first); took > 0 {
		// Under overload, part of the measured time goes to the warm-up's orders.
		r.AchievedPerSecond = round3(float64(r.Events+o.backlog) / took.Seconds())
	}
	o.stalls.Longest = toMicros(o.longest)
	r.Stalls = &o.stalls
}

func laterOf(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}
