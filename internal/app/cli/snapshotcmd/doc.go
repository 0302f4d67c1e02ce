// Package snapshotcmd holds the command snapshot, which saves a running cluster through its HTTP API, lists
// what was saved, and creates a stopped node's data directory from it.
//
// A restore checks that the snapshot is intact, authentic and fit for the node before it writes anything.
// The package does not know the format on disk, which belongs to engine/backup.
//
// Start at [NewSnapshot]. Files are named after their commands.
package snapshotcmd
