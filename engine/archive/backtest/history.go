package backtest

import (
	"errors"
	"fmt"
	"slices"

	"anabranch.dev/engine/archive/replay"
	"anabranch.dev/engine/core"
	"anabranch.dev/state"
)

// history is the exact replay. It keeps what the trials must know of its last step.
type history struct {
	replay    *replay.Replay
	config    core.Config // of the first group
	cores     Cores
	isPartial bool             // there are groups that are not replayed
	held      [][]replay.Entry // by replayed group, the entries that a halt holds

	group   int
	entries []replay.Entry // that the step has put into effect: one, except during a halt and at its end
	out     *core.Output
	// As they were before the step: each group's next timer and, if isPartial, how far the lanes of the entry were applied.
	nextTimers []state.Time
	applied    []core.LaneAck
}

func openHistory(groups []replay.Group) (h *history, err error) {
	cfg := groups[0].Config
	h = &history{config: cfg, cores: make(Cores, cfg.Groups), isPartial: len(groups) < cfg.Groups,
		held: make([][]replay.Entry, len(groups)), nextTimers: make([]state.Time, len(groups))}
	if h.isPartial {
		h.replay, err = replay.NewFirstGroup(groups[0])
	} else {
		h.replay, err = replay.New(groups)
	}
	if err != nil {
		return nil, err
	}
	for g := range groups {
		h.cores[g] = h.replay.Core(g)
	}
	return h, nil
}

func (h *history) applyEntry(group int, e replay.Entry) (err error) {
	h.group = group
	h.entries = append(h.held[group], e)
	h.held[group] = nil
	for g := range h.nextTimers {
		h.nextTimers[g] = h.cores[g].NextTimer()
	}
	if h.isPartial {
		h.noteLanes(e.Entry)
	}

	h.out, err = h.replay.ApplyEntry(group, e)
	if errors.Is(err, replay.ErrDiverged) {
		return fmt.Errorf("%w; use the build that the cluster ran at that time", err)
	}
	if halt := h.out.Halt; halt != nil {
		done := slices.IndexFunc(h.entries, func(e replay.Entry) bool { return e.Index == halt.Index })
		h.entries, h.held[group] = h.entries[:done], h.entries[done:]
	}
	return err
}

// noteLanes lets the trials tell the new messages of an entry from those that were sent again.
func (h *history) noteLanes(e *core.Entry) {
	c := h.cores[h.group]
	if c.Halted() == nil {
		h.applied = h.applied[:0]
	}
	for i := range e.Items {
		if l := e.Items[i].Lane; l != nil && h.isCurrent(l) {
			through := c.Causes().LaneApplied(state.Shard(l.From), state.Shard(l.To))
			h.applied = append(h.applied, core.LaneAck{From: l.From, To: l.To, Through: through})
		}
	}
}

// limitTime returns a time, or the log time of a group's next entry if that is earlier. Clocks differ between groups, by days
// during a backlog. A trial's group that took over another's would decide all that follows later than history did.
func (h *history) limitTime(group int, at state.Time) state.Time {
	next := h.replay.PeekEntry(group)
	if next == nil {
		return at
	}
	return min(at, max(next.Time, h.cores[group].LogTime()))
}

// isCurrent is false for messages that a core drops, because they were sent before a restore.
func (h *history) isCurrent(l *core.Lane) bool { return l.Incarnation == h.config.Incarnation }

// hasChanged reports whether the step has taken a shard's move a step further.
func (h *history) hasChanged(shard state.Shard, change string) bool {
	return slices.ContainsFunc(h.out.Moved, func(m core.ShardChange) bool { return m.Shard == shard && m.Change == change })
}
