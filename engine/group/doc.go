// Package group runs one replica of a Raft group: it replicates entries, applies them to
// the core and, while it leads, proposes and delivers. It gives the state machines of
// engine/core and engine/leader a clock, a log, a sink and goroutines.
//
// An unknown outcome is never reported as a failure: it ends the leadership, and callers
// are told to ask again. A fault of log, state or core stops the replica. If its files
// can't be trusted ([ErrDamaged]) it stays stopped, and a replica with a new id replaces
// it. A halt of the core does not stop the replica, which waits for a skip.
//
// # Parts
//
// [Group] only assembles, starts and stops its parts. Each is in the file of its name and
// uses only parts above it:
//
//	failure        the first fault, which stops everything else
//	storage        the directory: log and snapshot files
//	replica        core and store, under the apply mutex
//	configuration  the applied list of replicas
//	consensus      hashicorp/raft with its transport
//	membership     admits and removes replicas
//	leadLoop       runs one leadership after the other
//	requests       commands and controls, from proposal to reply
//	reader         stale and linearizable reads
//	republisher    repairs the state topics while this replica leads
//	snapshotter    takes snapshots and compacts the log
//	backups        copies of the state for a saved cluster
//	scrubber       verifies state and snapshot in the background
//	spool          the log that waits for an archive
//	eraser         removes erased people's data from the files
//	watchdog       gives up leading when the disk hangs
//	failover       starts an election when the leader's process has died
//	blockage       starts an election when the leader's entries don't reach the followers
//	batcher        has a follower apply its entries in batches
//	fsm            applies committed entries and hands out their output
//
// # Goroutines and locks
//
// [Group.Run] starts and waits for the parts' loops. Beyond those, consensus owns Raft's
// and the transport's goroutines and all that wait for Raft, replica the store's, and a
// leadership the one that talks to the sink. The republisher's goroutine ends with its leadership.
//
// The lock order is scrubber.mu or backups.mu, then replica.entryDue, then replica.mu, then any other.
//
// Start at [Open], then follow an entry from [leadership.proposeEntries] to [fsm.ApplyBatch].
package group
