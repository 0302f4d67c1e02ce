package cluster

import (
	"context"
	"errors"
	"slices"
	"time"

	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node/internal/datadir"
)

// Log time follows the leader's wall clock, and a clock that is ahead would fire all timers
// early, irreversibly. So the balancer keeps a node from leading while its clock is off.

// maxClockOffset is how far a leader's clock may be from the median of all members.
const maxClockOffset = time.Second

var errClockOff = errors.New("this node's clock differs too much from the other nodes' clocks")

// CheckClockBeforeLeading runs before a new leader first advances log time, and steps down if
// its clock is off. It waits until every peer has been probed once. If nobody takes over, the
// group goes on with this clock.
func (b *Balancer) CheckClockBeforeLeading(ctx context.Context, id int) error {
	for {
		change := b.changes.NextChange()
		if !slices.ContainsFunc(b.dir.Identity().Members, func(m datadir.Member) bool { return m.ID != b.cfg.ID && b.peers.ViewOf(m.ID) == nil }) {
			break
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-change:
		}
	}
	off, ok := b.peers.ClockOffset()
	if g := b.replicas.Group(id); ok && off.Abs() > maxClockOffset && g != nil && b.stepDownForClock(ctx, id, g, off) {
		return errClockOff
	}
	return nil
}

// StepDownIfClockOff gives up all leaderships while this node's clock is off. One that comes
// back is given up again by the next call.
func (b *Balancer) StepDownIfClockOff(ctx context.Context) {
	off, ok := b.peers.ClockOffset()
	if !ok || off.Abs() <= maxClockOffset {
		return
	}
	for id, g := range b.replicas.All() {
		if g.Leading() {
			b.stepDownForClock(ctx, id, g, off)
		}
	}
}

// stepDownForClock reports whether another node has taken over.
func (b *Balancer) stepDownForClock(ctx context.Context, id int, g *group.Group, off time.Duration) bool {
	b.cfg.Log.Error("clock is off; stepping down as leader", "group", id, "off", off)
	ctx, cancel := context.WithTimeout(ctx, transferTimeout)
	defer cancel()
	err := b.stepDown(ctx, id, g)
	if err != nil && ctx.Err() == nil {
		b.cfg.Log.Warn("no other node took over the leadership", "group", id, "err", err)
	}
	return err == nil
}
