// Package capture makes a database's changes take effect as the database has shown them: whole transactions, in the
// order of their commits. Debezium writes each table to a topic of its own, so they arrive in pieces and in any order.
//
// The [Sequencer] of a database holds the events that the core sends it in batches (batch.go), and releases each batch
// once it is whole (release.go). Snapshots are in snapshot.go. The [Assembler] of an order keeps the rows of its header and lines, and places,
// edits or cancels the order once for all rows that are released together. Neither knows Debezium's format.
//
// Start at [Sequencer.holdChange]. docs/internals/capture.md has the whole path of a change.
package capture

//go:generate go run anabranch.dev/internal/visitgen .
