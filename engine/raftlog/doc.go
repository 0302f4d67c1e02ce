// Package raftlog keeps one group's Raft log, votes and snapshots on disk.
//
// It adds to raft-wal a checksum per record, a mark below which the log may never end, a
// choice of durability, cheaper syncs, reading ahead, and recovery from a crash while a segment is sealed.
// A log that has lost or changed a record is refused on opening, with [ErrCorrupt], [ErrBehind] or
// [ErrUnclean].
//
// After the first failed write, sync or commit, every later write fails with the same
// error: the fate of data whose sync failed is unknown ([ErrDisk]), so the replica must
// stop. A full disk stops it too, but leaves the files intact.
//
// [Log] owns the syncer goroutine of [Memory] durability and one goroutine inside
// raft-wal; Close ends both.
//
// Start at [Open] for the log, [Snapshots] for snapshots, and [Inspection] for reading a
// stopped node's files.
package raftlog
