// Package archiver uploads a node's logs, its erasures and the cluster's snapshots, and says how far that is.
// Package archive knows what to write; this one knows when, and on which node.
//
// No decision, start or status waits for the store, and a stop does so for three seconds at most. Entries wait in
// the Raft log, up to a bound (spool.go). Erasures wait in a file, which outlasts that bound (journal.go). The nodes
// tell each other how they get on (reports.go), so each knows the whole archive's lag, and notices one that
// writes elsewhere. Without an archive nothing runs.
//
// [Archiver.Run] owns all goroutines. Start there.
package archiver

//go:generate go run anabranch.dev/internal/visitgen .
