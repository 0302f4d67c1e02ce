package leader

import (
	"slices"

	"anabranch.dev/state"
)

// Pacer keeps several groups within one [Step] of each other under the wall clock. In rounds it
// asks every group's leader for the date of its oldest work, and gives all the limit that follows
// from the round before. While a group does not answer, no limit rises.
//
// Work moves between groups while they are asked, so each reports the oldest date that it has had
// since the previous round. All those periods include the moment between the two rounds, so the
// result is at most the oldest date of that moment. Two Pacers at once do no harm, but neither
// gets anywhere.
type Pacer struct {
	requests  []PaceRequest // by group
	complete  bool          // all groups answered the last round
	unchanged int           // rounds since a limit has risen
}

// PaceRequest gives a group its limit, and asks how far it is.
type PaceRequest struct {
	Round    uint64
	Previous uint64     // the round whose answers led to the limit
	Limit    state.Time // 0: unchanged
	// These hold if they did in any answer.
	Backlog, Full, Returned bool
}

// PaceAnswer says how far a group is.
type PaceAnswer struct {
	Follows bool       // this leadership has answered the previous round, and no other since
	Now     state.Time // its clock
	Oldest  state.Time // date of its oldest work, unread records included, at any time since the previous round
	Timer   state.Time // when a timer is due that log time has yet to reach

	Held     bool // its limit is in the past
	Backlog  bool // it is behind, and not just because a partition is silent
	Full     bool // its lanes are, so no group may read
	Returned bool // a partition that was given up on has answered
}

// Pauses between rounds.
const (
	pauseWhenLive   = 100 * state.Millisecond
	pauseWhenStuck  = 10 * state.Millisecond
	pauseWhenBehind = state.Millisecond
)

// NewPacer returns a Pacer whose rounds are numbered from first. Those of two Pacers must differ.
func NewPacer(groups int, first uint64) *Pacer {
	return &Pacer{requests: slices.Repeat([]PaceRequest{{Round: first}}, groups)}
}

// Request returns what to pass to [Leadership.AnswerPace] of a group in this round.
func (p *Pacer) Request(group int) PaceRequest { return p.requests[group] }

// FinishRound takes the answers by group, nil for a missing one, and returns the pause before the
// next round.
func (p *Pacer) FinishRound(answers []*PaceAnswer) (pause state.Time) {
	round := p.requests[0].Round
	next, valid := PaceRequest{Round: round + 1, Previous: round}, p.complete
	all := make([]PaceAnswer, 0, len(answers))
	for _, a := range answers {
		if a != nil {
			all, valid = append(all, *a), valid && a.Follows
			next.Backlog, next.Full, next.Returned = next.Backlog || a.Backlog, next.Full || a.Full, next.Returned || a.Returned
		}
	}
	p.complete = len(all) == len(answers)
	risen := false
	for g := range p.requests {
		if valid && p.complete && !next.Returned {
			next.Limit = findLimit(all, all[g].Now)
			risen = risen || next.Limit > p.requests[g].Limit
		}
		p.requests[g] = next
	}
	live := !slices.ContainsFunc(all, func(a PaceAnswer) bool { return a.Held || a.isBehind() })
	switch {
	case !p.complete:
		return pauseWhenStuck
	case next.Limit == 0:
		return pauseWhenBehind
	case live && next.Full:
		return pauseWhenStuck
	case live:
		return pauseWhenLive
	case risen:
		p.unchanged = 0
		return 0
	}
	p.unchanged++ // a short step is noticed at once, and a long one or a stall costs little
	return min(pauseWhenBehind*state.Time(1+p.unchanged/16), pauseWhenStuck)
}

func (a PaceAnswer) isBehind() bool { return a.Oldest <= a.Now-Step }

// findLimit returns the limit of the group whose clock said now. Clocks differ between nodes, so a
// group that keeps up counts by how far it lags its own.
func findLimit(all []PaceAnswer, now state.Time) state.Time {
	oldest, timer, behind := now, never, false
	for _, a := range all {
		if timer = min(timer, a.Timer); a.isBehind() {
			oldest, behind = min(oldest, a.Oldest), true
		} else {
			oldest = min(oldest, now-(a.Now-a.Oldest))
		}
	}
	if behind { // else nothing is left that a timer would have to precede
		oldest = min(oldest, timer)
	}
	return oldest + Step
}
