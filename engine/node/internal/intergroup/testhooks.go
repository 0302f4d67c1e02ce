package intergroup

import (
	"context"

	"anabranch.dev/engine/node/internal/rpc"
	"anabranch.dev/state"
)

// The tests of whole nodes, in package node, reach into this package through these names. Nothing else uses them.

// TestingMoveStallTimeout is the time without progress after which a move is called off.
const TestingMoveStallTimeout = moveStallTimeout

// TestingRequestMove asks a shard's group to move it, without the checks of [Mover.MoveShard], and returns the group's code.
func (m *Mover) TestingRequestMove(ctx context.Context, s state.Shard, to int) (code string, err error) {
	a, err := rpc.RouteToShard(ctx, m.router, s, callMove, rpc.Idempotent, &moveRequest{Shard: uint64(s), Group: uint64(to)}, m.serveMove)
	return a.ToReply().Code, err
}
