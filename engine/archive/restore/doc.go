// Package restore replays an archive on disk. [Workspace.Restore] writes the result as an ordinary backup, and
// [Workspace.Verify] compares it with what the cluster computed.
//
// Package archive reads the objects, and package replay decides which entries apply. This one gives them
// stores. It never writes to the archive, and leaves Kafka to its caller. Its goroutines end with each call.
//
// Start at [Workspace.Restore].
package restore
