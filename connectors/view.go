package connectors

import (
	"context"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// Viewer is implemented by a [Cluster] whose state can be read in bulk.
type Viewer interface {
	// OpenView fixes the state of one replica of each group, this node's if it has one. A linearizable view has everything that was
	// acknowledged before the call. A stale one may be some seconds old.
	OpenView(ctx context.Context, c Consistency) (View, error)
}

// View is the state of all groups, each as of one entry. It is read from disk, so no decision waits
// for it. It is for one goroutine, and a callback may call the view again. A reader is valid until its
// callback returns. Once a replica's files are replaced or its node is gone, reads fail with [ErrUnavailable].
// An erasure's sweep waits until the view is closed.
type View interface {
	// Positions lists the entry of each group.
	Positions() []Position
	// ReadKey calls fn with the rows of one key, also if it has none.
	ReadKey(stage, key string, fn func(r operators.Reader) error) error
	// ScanStage calls fn for every key of a stage, shard by shard, and progress after each shard. While
	// the node is deciding, it rests between keys.
	ScanStage(ctx context.Context, stage string, progress func(done, shards int), fn func(r operators.Reader) error) error
	Close() error
}

// ShardView is a [View] that can read a part of a stage, without passing over the rest.
type ShardView interface {
	View
	// FindShards returns the shards over which a hash spreads the keys of a stage.
	FindShards(stage string) (first state.Shard, count int)
	// ScanKeys calls fn for a stage's keys in one shard, in order and from a key on, until it returns false.
	// It rests as ScanStage does.
	ScanKeys(ctx context.Context, stage string, shard state.Shard, from string, fn func(r operators.Reader) bool) error
}

// Position is an entry in a group's log.
type Position struct {
	Group   int
	Index   uint64
	LogTime state.Time
}
