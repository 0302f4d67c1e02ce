// Package cluster forms a cluster of nodes and keeps it together.
//
//   - The [Prober] exchanges hellos with the other nodes, and [Absences] tells their stops from their failures.
//   - The [LinkProber] finds out which nodes and Kafka brokers each member reaches.
//   - [Formation] makes this node a member, and [Readiness] says whether it can decide.
//   - [Membership] decides who joins and leaves, and the [LayoutController] where the replicas live.
//     The [Reconciler] carries both out.
//   - The [Balancer] moves leaderships away from this node, and the [Upgrader] raises the feature level.
//
// A cluster is formed exactly once, and the changes of its members have one order. Each step of a change follows
// from the list of members in the first group, so whoever leads next continues it. The package never opens or
// deletes a replica: package supervision follows what is decided here.
//
// [Prober.Run], [Prober.AnnounceChanges], [LinkProber.Run] and [Reconciler.Run] wait for their goroutines.
// Formation.initMu is held throughout an init, and so comes before every other lock of the node.
//
// Start at [Formation] and [Membership].
package cluster

//go:generate go run anabranch.dev/internal/visitgen .
