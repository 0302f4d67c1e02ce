// Package datadir is a node's data directory and the [Identity] that is stored in it, in node.json: which
// cluster the node belongs to, who the members are, and which replicas it has had.
//
// A directory belongs to one process at a time and to one cluster for good. Settings that were fixed when it
// was created are refused if they differ. A change of the identity becomes visible only after it is on disk,
// and fields that a later build has added are kept.
//
// The package never reads a group's files, calls another node or starts a goroutine.
//
// Start at [Open] and [Identity]. lineage.go tells the incarnations of a cluster apart, and generation.go the
// successive replicas of one node.
package datadir

//go:generate go run anabranch.dev/internal/visitgen .
