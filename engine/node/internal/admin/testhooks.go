package admin

import (
	"context"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// The tests of whole nodes, in package node, reach into this package through this method. Nothing else calls it.

// TestingRequest asks for the dead letters of some shards.
type TestingRequest struct {
	Shards []state.Shard
	After  string // the id of a dead letter
	Limit  int64
}

// TestingCollectFromGroup asks one group for the dead letters of some shards, whether it serves them or not.
func (dl *DeadLetters) TestingCollectFromGroup(ctx context.Context, id int, asked TestingRequest) (letters []*operators.DeadLetter, left []TestingRequest, err error) {
	shards := newShardSet(dl.cfg.Shards + dl.cfg.Groups)
	for _, s := range asked.Shards {
		shards.add(s)
	}
	found := &oldestLetters{limit: defaultLetters}
	q := &lettersRequest{Group: uint64(id), Limit: asked.Limit, Shards: shards, After: &operators.DeadLetter{ID: asked.After}}
	rest, err := dl.collectFromGroup(ctx, q, found)
	for _, r := range rest {
		left = append(left, TestingRequest{Shards: slices.Collect(shardSet(r.Shards).all()), After: r.After.ID, Limit: r.Limit})
	}
	return found.letters, left, err
}
