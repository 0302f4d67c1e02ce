// Package feed passes the outgoing records of all groups to those who watch on this node: the live feed.
//
// A group's records are passed on in order, each at most once, and a watcher is told how many it has lost. The feed
// never blocks a group, and stores nothing on disk.
//
// While every node has every group, [Watchers] gets the records straight from this node's replicas, on their apply
// goroutines. Otherwise the [Relay] fetches them from whichever node has them. [Relay.Run] owns a goroutine for each
// group, while somebody watches.
//
// Start at [Relay.WatchCluster].
package feed

//go:generate go run anabranch.dev/internal/visitgen .
