package node

import (
	"context"

	"anabranch.dev/engine/node/internal/datadir"
	"anabranch.dev/engine/node/internal/offline"
	"anabranch.dev/state"
)

// What can be done with the data directory of a node that does not run. Package offline has the details.

type (
	// Offline is the data directory of a stopped node, locked for inspection.
	Offline = offline.Directory
	// OfflineReplica is a replica's directory.
	OfflineReplica = offline.Replica

	// RestoreOptions describes the snapshot that [Restore] reads.
	RestoreOptions = offline.RestoreOptions
	// RestorePart is one group's state in a snapshot.
	RestorePart = offline.RestorePart

	// RecoverOptions holds the options of [Recover].
	RecoverOptions = offline.RecoverOptions
	// Recovered reports what [Recover] keeps of a node.
	Recovered = offline.Recovered
)

// PartialSuffix ends the name of a data directory while it is being built.
const PartialSuffix = offline.PartialSuffix

// OpenOffline locks a directory for inspection. It calls fault for each problem with the
// identity and for each stray file. An error, such as [ErrInUse] or [ErrForeign], means that
// the directory can't be inspected.
func OpenOffline(path string, fault func(place string, err error)) (*Offline, error) {
	return offline.Open(path, fault)
}

// Restore creates a node's data directory from a snapshot. The nodes restored from one snapshot
// then form a cluster as new nodes do.
func Restore(ctx context.Context, cfg Config, r RestoreOptions) error {
	return offline.Restore(ctx, cfg, r)
}

// Recover rewrites a surviving node's data directory after the cluster has lost its majority.
// The result belongs to a new incarnation whose only members are the survivors.
func Recover(ctx context.Context, cfg Config, r RecoverOptions) (*Recovered, error) {
	return offline.Recover(ctx, cfg, r)
}

// FindSharding returns how the cluster of an origin divides its keys, or why this node could not do the same.
func FindSharding(cfg *Config, origin string) (state.Sharding, error) {
	return datadir.ShardingOf(origin, cfg.Shards), datadir.CheckSharding(cfg, origin)
}
