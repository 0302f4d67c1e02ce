package connectors

import "time"

// ArchiveReader is implemented by a [Cluster] that can have an archive.
type ArchiveReader interface {
	// ReadArchive returns nil if this node has no archive. It never waits for the store.
	ReadArchive() *ArchiveStatus
}

// ArchiveStatus says how far a cluster's archive is, from what its nodes have last said.
type ArchiveStatus struct {
	URL       string
	Encrypted bool
	Retention time.Duration
	Snapshot  time.Time // when the newest was taken; zero if none is known
	// Restorable says that the logs lead from that snapshot to the archive's end without a gap.
	Restorable bool
	Groups     []ArchivedGroup
}

// ArchivedGroup is how far one group's log is archived.
type ArchivedGroup struct {
	Group      int
	Index      uint64        // of the last entry in the archive
	Lag        time.Duration // for how long an entry has waited for its upload
	SpoolBytes int64         // of the log that waits
}
