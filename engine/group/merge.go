package group

import (
	"context"
	"time"

	"anabranch.dev/engine/leader"
	"anabranch.dev/state"
)

// This file has a group's share in keeping several groups in step under the replay clock.

// MergeState is the state of the merge of a group's inputs in one leadership.
type MergeState struct {
	leader.MergeState
	Tenure uint64 // id of the leadership
}

// quietPatience is how long [Group.AdvanceMerge] waits for the group to become quiet.
const quietPatience = 20 * time.Millisecond

// AdvanceMerge lets the replay clock's merge pass everything up to a log time. It returns the
// merge's state, and whether this replica leads.
//
// A busy group answers as soon as it is quiet. After [quietPatience] it returns the busy state that it had at
// first. The limit rises once for each time of an event or timer, so polling would delay each rise.
func (lp *leadLoop) AdvanceMerge(ctx context.Context, limit state.Time) (MergeState, bool, error) {
	return lp.advanceAndWait(ctx, limit, quietPatience)
}

func (lp *leadLoop) advanceAndWait(ctx context.Context, limit state.Time, patience time.Duration) (MergeState, bool, error) {
	var s MergeState
	quiet := make(chan MergeState, 1)
	leads, err := lp.awaitCall(ctx, func(l *leadership) {
		if s = l.advanceMerge(limit); !s.Quiet {
			l.awaitsQuiet = quiet // replaces an earlier caller, whose wait then times out
		}
	})
	if !leads {
		return MergeState{}, false, err
	}
	if !s.Quiet {
		select {
		case s = <-quiet:
		case <-time.After(patience):
		case <-ctx.Done():
			return MergeState{}, false, ctx.Err()
		}
	}
	return s, true, nil
}

func (l *leadership) advanceMerge(limit state.Time) MergeState {
	s := MergeState{l.machines.AdvanceMerge(limit), l.inbox.id}
	s.Quiet = s.Quiet && l.inputs.started
	return s
}

// tellIfQuiet answers the caller of [Group.AdvanceMerge] who waits, if the group is quiet now.
func (l *leadership) tellIfQuiet() {
	if l.awaitsQuiet == nil {
		return
	}
	if s := l.advanceMerge(0); s.Quiet { // 0 leaves the limit as it is
		l.awaitsQuiet <- s
		l.awaitsQuiet = nil
	}
}
