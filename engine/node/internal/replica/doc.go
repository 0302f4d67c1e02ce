// Package replica gives the other parts of a node access to its replicas, and says which group has a shard.
//
// There is a [Slot] for every group, whether the group lives on this node or not. A slot may be empty, and its
// replica may be replaced at any time, so callers look it up for each use. [Placements] may lag, which is safe
// because a group refuses requests for a shard that it does not serve.
//
// The package never opens, runs or replaces a replica: package supervision does. It starts no goroutine.
//
// Start at [Set.WithLeader].
package replica

//go:generate go run anabranch.dev/internal/visitgen .
