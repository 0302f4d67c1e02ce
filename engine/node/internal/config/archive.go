package config

import (
	"time"

	"anabranch.dev/engine/archive"
)

// Archive configures the upload of snapshots and logs. Only the embedded Config is required.
type Archive struct {
	archive.Config
	URL string // of the store, for people

	Retention     time.Duration // default 7 days
	SnapshotEvery time.Duration // default 6 hours
	SpoolBytes    int64         // of log that may wait for the store, over all groups. Default 4 GiB
	// Interval is the time between uploads of a log, and the unit of the archive's other waits. Default 2 s; tests shorten it.
	Interval time.Duration
}

func (a Archive) withDefaults() *Archive {
	setDefault(&a.Retention, 7*24*time.Hour)
	setDefault(&a.SnapshotEvery, 6*time.Hour)
	setDefault(&a.SpoolBytes, 4<<30)
	setDefault(&a.Interval, 2*time.Second)
	return &a
}
