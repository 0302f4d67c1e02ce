// Package replay turns a snapshot and the archived logs of all its groups into the state from which a cluster goes on.
//
// [Replay.ApplyLogs] repeats the past under the archived incarnation, so that decisions keep their ids. It stops at
// the latest consistent cut within a bound. [Replay.Continue] then begins a new incarnation, repeats the erasures
// that the cut lacks, and applies later inputs again. docs/internals/restore.md explains both.
//
// The package has no clock or I/O of its own, so the simulator runs it as it is. It never shortens a replay in silence:
// an error of a log or a store ends it, and the stores must then be thrown away.
//
// Start at cut.go, with the rules in cause.go. continue.go leads on to cluster.go, erasure.go and redo.go.
package replay
