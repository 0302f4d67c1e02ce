// Package keymeta keeps what the core stores inside an operator's cell: its next expiry, its first log-clock timers,
// the numbers of its records, and the operator's inline rows.
//
// The simple way is a row for each of these. But storing a row costs as much as a few calls, so they share one, the
// [CellRow]. A [Meta] is the working copy of that row, and a [Saver] stores it.
//
// Invariants: a Meta writes its own row only in a Saver, so dropping it undoes a failed call. The other rows that it
// writes are in its cell, and are rolled back with the store. Whenever a cell's next due time may not be listed
// any more, the Saver notes the cell as stale. Otherwise a timer would fire late, or never.
//
// The package fires no timer and writes no index. A parameter named now is the log time, level is the feature level
// that the entry writes in, and inBlocks says that the group has had an entry at feature.Blocks.
//
// Start at [Meta] and [Saver.Save]. row.go has the stored form.
package keymeta

//go:generate go run anabranch.dev/internal/visitgen .
