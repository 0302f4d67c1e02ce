package leader

import (
	"cmp"
	"errors"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/state"
)

// This file is the half of [Intake] that merges the sources under the wall clock, by the times at
// which their records came. A record waits for a source that is known to have unread ones. It does
// not wait for a source that was lately seen at its end, so live records wait for nothing.

// Patience is how long a partition that does not answer holds the others back. Kafka takes up to
// 9 seconds by default to replace a broker that has died.
const Patience = 10 * state.Second

// patience is the wait for something that should answer.
type patience struct {
	since state.Time // 0: nothing waits for it
	ended bool
}

// keepWaiting reports whether the wait may go on.
func (w *patience) keepWaiting(now state.Time) bool {
	if w.since == 0 || w.since > now {
		w.since = now
	}
	w.ended = w.ended || now-w.since >= Patience
	return !w.ended
}

// frontier is how far a group's inputs are read.
type frontier struct {
	// at is the earliest time at which a record that is not offered yet may have come, at most
	// the present. It is 0 while that is unknown.
	at state.Time
	// backlog says that there are such records, older than a step, or that it is not known yet.
	// Without it a frontier is behind only because a partition is silent.
	backlog bool
}

// findFrontier looks at all sources, and gives up on those that have been silent for too long.
func (in *Intake) findFrontier(now state.Time) frontier {
	f := frontier{at: now}
	if !in.started && in.startWait.keepWaiting(now) {
		return frontier{backlog: true}
	}
	for _, s := range in.sources {
		at, unread := s.frontier()
		if at > now-Step {
			s.wait.since = 0
		} else if s.hasPending() || s.wait.keepWaiting(now) {
			f.backlog = f.backlog || unread
		} else {
			continue
		}
		f.at = min(f.at, at)
	}
	return f
}

// frontier returns the earliest time at which the source's next record may have come, and
// whether there may be one already.
func (s *Source) frontier() (at state.Time, unread bool) {
	switch {
	case s.hasPending():
		return s.pieces[s.offered].came, true
	case s.stopped != "" || s.wait.ended || s.isGone() || planted.Is("leader: a partition is not waited for"):
		return never, false
	case s.stable < 0:
		return 0, true
	case s.read < s.stable || s.gap != nil || s.assign:
		return max(s.arrivals.last, s.arrivals.floor), true
	}
	return s.emptyUntil, false
}

// renewPatience has all silent sources waited for again. One of them has answered, so the others
// probably will, and their backlogs belong together.
func (in *Intake) renewPatience() {
	for _, s := range in.sources {
		if s.wait.ended && !errors.Is(s.failing, connectors.ErrUnprepared) {
			s.wait = patience{}
		}
	}
}

// nextArrival returns the source whose record is next if that may pass now, and the latest arrival
// that may pass with it.
func (in *Intake) nextArrival() (next *Source, through state.Time) {
	if !in.open {
		for _, s := range in.sources {
			if in.hasEarlierFacts(s) {
				return s, in.factsBefore
			}
		}
		return nil, 0
	}
	through = in.limit
	for _, s := range in.sources {
		if s.hasPending() && (next == nil || s.isAheadOf(next)) {
			s, next = next, s
		}
		if s == nil {
			continue
		}
		if at, unread := s.frontier(); unread {
			through = min(through, at)
		}
	}
	if next == nil || next.pieces[next.offered].came > through {
		return nil, 0
	}
	return next, through
}

// isAheadOf compares the next records of two sources. Timestamps count milliseconds, so event time
// breaks a tie. Sources whose records have neither take turns.
func (s *Source) isAheadOf(other *Source) bool {
	a, b := &s.pieces[s.offered], &other.pieces[other.offered]
	if a.came != b.came {
		return a.came < b.came
	}
	return cmp.Or(cmp.Compare(a.time, b.time), cmp.Compare(s.turn, other.turn)) < 0
}

// hasEarlierFacts reports whether a source's next record is reference data from before the log
// time that the leadership began at. That goes before everything, whatever its timestamp:
// compaction has removed the versions that older events would have met.
func (in *Intake) hasEarlierFacts(s *Source) bool {
	return s.hasPending() && in.first(s.partition.Topic) && s.pieces[s.offered].came <= in.factsBefore
}

// takeArrivals emits ranges in the order of their arrival, up to a budget.
func (in *Intake) takeArrivals(budget int, alone bool, emit func(*core.Range)) (bytes int) {
	for {
		s, through := in.nextArrival()
		if s == nil {
			return bytes
		}
		logTime := max(in.logTime, min(in.limit, s.lastAnswer)-Step) // that of a quiet group has stood still
		r, size := s.takeRange(through, logTime, budget-bytes, alone && bytes == 0)
		if r == nil {
			return bytes
		}
		emit(r)
		in.turns++
		in.readThrough = min(s.arrivals.last, in.limit)
		bytes, s.turn = bytes+size, in.turns
	}
}

// wasIdle reports whether a source of a backlog would have been idle at the time that is being
// read, had the cluster been running since it began to lead.
func (in *Intake) wasIdle(s *Source) bool {
	at, _ := s.frontier()
	return at > in.limit && in.limit-Step >= max(s.arrivals.last, in.resumed)+in.limits.IdleAfter
}

// countUnread returns the number of offsets that are known and not applied.
func (in *Intake) countUnread() (n int64) {
	for _, s := range in.sources {
		if at, _ := s.frontier(); at != never {
			n += max(0, s.stable-s.next)
		}
	}
	return n
}
