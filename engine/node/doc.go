// Package node is one process of a cluster: its data directory, its peer port, its replica of
// each group, and the Kafka inputs of the groups it leads. [Node] implements
// [connectors.Cluster], which is all that the API knows of it. The package never decides anything
// about events and changes a running group's state only through its log.
//
// Start at [Open], which wires the parts together, and [Node.Run]. api.go leads from a request of the
// API to the part that serves it, and protocol.go from a call of another node.
//
// # Guarantees
//
//   - A data directory belongs to one process at a time and to one cluster for good. Settings
//     that were fixed when the cluster was formed are refused if they differ (datadir).
//   - A cluster is formed exactly once. Changes of its members have one order, and a removed
//     node stops with [ErrRemoved] (cluster).
//   - Any node answers any request. One that may have taken effect is never repeated, but
//     reported as unknown (rpc).
//   - A damaged or diverged replica is replaced while the node runs, but only if a healthy
//     majority remains. Otherwise its files are left alone (supervision).
//   - A full disk never stops the node. Its replicas take no entries until there is room (supervision).
//   - A snapshot is a consistent cut of all groups (admin). [Restore] and [Recover] begin a new
//     incarnation, and nodes of different incarnations don't talk to each other (offline).
//
// # Parts
//
// The parts are in the packages under internal. Each package imports only those above it in this
// list, and a part holds only the parts that it uses.
//
//	config       holds the configuration, its defaults and its checks
//	datadir      locks the data directory and stores node.json
//	diskspace    knows how much room the disk has, and when it will have none
//	replica      holds this node's replica of each group, and knows which group has a shard
//	roster       knows what the other members last said of themselves
//	rpc          takes a request to the node that can answer it
//	feed         passes outgoing records to those who watch
//	bulkread     reads many rows at once, for reports and lists
//	ingest       reads Kafka, and edits the list of topics
//	cluster      forms the cluster, and changes its members, layout, leaders and feature level
//	intergroup   carries messages and shards between groups, and keeps the groups in step
//	archiver     uploads logs, erasures and snapshots to the archive
//	supervision  opens, runs, checks and replaces replicas
//	gateway      serves the queries and events of applications
//	admin        serves dead letters, snapshots, repairs and the progress of erasures
//	monitor      reports status, alarms and metrics
//	offline      inspects, restores and recovers the directory of a node that does not run
//
// A package that answers other nodes names those calls in its calls.go. A method named serveX
// answers a request on the node that it was routed to, whether it came from the API or from a peer.
//
// # Goroutines
//
// No constructor starts one. [Node.Run] starts those below and waits for them, unless a disk hangs: see
// [ErrStalled]. Each waits for those that it starts itself. The peer port owns those that answer calls,
// from [Open] on.
//
//	diskspace    Gauge.Run, from the start; Gauge.MeasureReplicas
//	ingest       Inputs.Run, from the start; all others wait until the node is a member
//	             Summaries.Run; Switcher.Run, also from the start
//	supervision  Supervisor.RunSlot for each group, which runs its replica
//	cluster      Prober.Run, Prober.AnnounceChanges, LinkProber.Run, Balancer.AvoidBrokenLinks, Reconciler.Run
//	intergroup   Lanes.Run, Mover.Run, Merger.Run, Pacer.Run
//	archiver     Archiver.Run
//	feed         Relay.Run
//	monitor      Alarms.LogChanges, Activity.Run, Resources.Run; Environment.Run, from the start
//	node         runPeerChecks, Run of the index of lists, and Run of the exporter of spans
//
// A replica calls back into the parts on its own goroutines. supervision.Opener lists those callbacks.
//
// # Locks
//
// A part takes only its own locks. Two are held while other parts are called:
//
//  1. cluster.Formation.initMu comes before all others.
//  2. ingest.Inputs.mu comes before those of slots, groups and ingest.KafkaHealth.
//
// No callback of a group takes either. The lock of wait.Notifier comes last, so a part may notify
// while it holds its own. Every other lock says which fields it guards.
//
// # Tests
//
// The tests here run whole nodes, and their files are named after the part that they put to work.
// Where one must see or stop a part between two steps, it calls a method whose name begins with
// Testing, in that package's testhooks.go. The tests of a part alone are beside it, and get their
// configuration and data directory from internal/nodetest.
package node
