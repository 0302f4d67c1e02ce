package intergroup

import (
	"context"
	"errors"
	"fmt"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node/internal/rpc"
	"anabranch.dev/internal/lib/wait"
	"anabranch.dev/state"
)

// MoveShard is the command that moves a shard to a group. It has the old group freeze the
// shard, then waits for the outcome; the [Mover] on that group's leader does the work.
func (m *Mover) MoveShard(ctx context.Context, shard, to int) error {
	if shard < 0 || shard >= m.cfg.Shards {
		return fmt.Errorf("%w: shard %d", connectors.ErrNotFound, shard)
	}
	if err := m.replicas.CheckGroup(to); err != nil {
		return err
	}
	s := state.Shard(shard)
	if sharding := m.placements.Sharding(); sharding.IsReserved(s) && to != 0 {
		return fmt.Errorf("shard %d can't move: %s: shards 0 to %d are reserved shards, which always stay in group 0",
			shard, core.CodeShardReserved, sharding.Reserved-1)
	}
	before, err := m.currentPlacement(ctx, s)
	if err != nil || before.Group == to {
		return err
	}
	q := &moveRequest{Shard: uint64(shard), Group: uint64(to)}
	a, err := rpc.RouteToShard(ctx, m.router, s, callMove, rpc.AtMostOnce, q, m.serveMove)
	for err == nil && a.Code == core.CodeMovesFull && m.changes.WaitBriefly(ctx) { // until another move ends
		a, err = rpc.RouteToShard(ctx, m.router, s, callMove, rpc.AtMostOnce, q, m.serveMove)
	}
	switch {
	case errors.Is(err, connectors.ErrUnknown): // it may have begun
	case err != nil:
		return err
	case a.Code == core.CodeErasureRunning:
		return fmt.Errorf("%w: shard %d can't move while an erasure searches its dead letters for personal data; "+
			"retry after the erasure has finished", connectors.ErrUnavailable, shard)
	case a.Code != "" && m.placements.PlacementOf(s).Version == before.Version:
		return fmt.Errorf("shard %d can't move: %s", shard, a.Code)
	}
	return m.awaitMoved(ctx, s, before)
}

// currentPlacement returns where a shard is. If the group believed to have it knows of a later
// move, it waits until this node has heard of that move too.
func (m *Mover) currentPlacement(ctx context.Context, s state.Shard) (core.Placement, error) {
	ctx, cancel := context.WithTimeout(ctx, rpc.LeaderTimeout)
	defer cancel()
	for {
		at := m.placements.PlacementOf(s)
		_, version, err := m.fetchMoveState(ctx, s, at.Group)
		if err != nil || version <= at.Version {
			return at, err
		}
		if !m.changes.WaitBriefly(ctx) {
			return at, fmt.Errorf("%w: this node does not know yet which group owns shard %d", connectors.ErrUnavailable, s)
		}
	}
}

// serveMove starts a move. If too many are under way it proposes nothing, so that the caller
// waits outside the log.
func (m *Mover) serveMove(ctx context.Context, q *moveRequest) (*rpc.ReplyAnswer, error) {
	var a rpc.ReplyAnswer
	return &a, m.replicas.WithLeader(m.placements.GroupOf(state.Shard(q.Shard)), func(g *group.Group) error {
		others := 0
		for _, mv := range g.Moves() {
			if mv.Phase == core.PhaseFrozen && mv.Shard != state.Shard(q.Shard) {
				others++
			}
		}
		if others >= core.MaxFrozen {
			a.Code = core.CodeMovesFull
			return nil
		}
		r, err := g.SubmitControl(ctx, core.Control{Kind: core.ControlMove, Shard: q.Shard, Group: q.Group})
		if r.Code == core.CodeOtherGroup {
			return core.ErrElsewhere
		}
		a.Code = r.Code
		return err
	})
}

// awaitMoved waits until a move has ended, and returns nil if the shard has moved.
func (m *Mover) awaitMoved(ctx context.Context, s state.Shard, before core.Placement) error {
	for {
		change := m.changes.NextChange()
		if m.placements.PlacementOf(s).Version > before.Version {
			return nil
		}
		switch moving, version, err := m.fetchMoveState(ctx, s, before.Group); {
		case err != nil, moving: // ask again
		case version > before.Version:
			return nil // this node will hear of it
		default:
			return fmt.Errorf("%w: the move of shard %d did not begin, or was cancelled: "+
				"see the log of the node that leads group %d", connectors.ErrUnavailable, s, before.Group)
		}
		if !wait.SleepOrWake(ctx, moveRetryEvery, change) {
			// %.0w wraps the sentinel without its text: a move has no id to retry with.
			return fmt.Errorf("outcome unknown: stopped waiting for the move of shard %d, which may still complete: "+
				"%w%.0w", s, ctx.Err(), connectors.ErrUnknown)
		}
	}
}

// fetchMoveState asks the old group whether a shard is moving, and for the version of its
// placement.
func (m *Mover) fetchMoveState(ctx context.Context, s state.Shard, from int) (moving bool, version uint64, err error) {
	q := &moveRequest{Shard: uint64(s), Group: uint64(from)}
	a, err := rpc.RouteToGroup(ctx, m.router, from, callMoving, rpc.Idempotent, q, m.serveMoveState)
	if err != nil {
		return false, 0, err
	}
	return a.Outcome == core.PhaseFrozen, a.Index, nil
}

// serveMoveState answers with the move's phase in Outcome and the placement's version in
// Index.
func (m *Mover) serveMoveState(ctx context.Context, q *moveRequest) (*rpc.ReplyAnswer, error) {
	a := &rpc.ReplyAnswer{}
	return a, m.replicas.WithLeader(int(q.Group), func(g *group.Group) error {
		if err := g.AwaitConsistency(ctx, connectors.Linearizable); err != nil {
			return err
		}
		if mv, ok := g.MoveOf(state.Shard(q.Shard)); ok {
			a.Outcome = mv.Phase
		}
		a.Index = m.placements.PlacementOf(state.Shard(q.Shard)).Version
		return nil
	})
}

// moveRequest names a shard and a group: the new one in callMove, the old one in callMoving.
type moveRequest struct {
	Shard uint64 `v:"shard"`
	Group uint64 `v:"group"`
}
