package archiver

import (
	"context"
	"slices"
	"time"

	"anabranch.dev/engine/archive"
	"anabranch.dev/engine/node/internal/rpc"
	"anabranch.dev/state"
)

// callArchive is a call of its own, and no part of the hello, so that it needs no feature level.
const callArchive = "archive"

// Handlers returns the calls that this package answers.
func Handlers(a *Archiver) rpc.Handlers {
	serveReport := func(context.Context, *rpc.Empty) (*report, error) { return a.buildOwnReport(), nil }
	return rpc.Handlers{callArchive: rpc.NewHandler(serveReport)}
}

// report is what a node says of its share in the archive. Durations are in nanoseconds.
type report struct {
	Node          string   `v:"node"`
	URL           string   `v:"url"` // "": it has no archive, and the rest is empty
	Recipients    []string `v:"recipients"`
	Retention     int64    `v:"retention"`
	SnapshotEvery int64    `v:"snapshot_every"`

	IdleFor     int64         `v:"idle_for"`
	IsFailing   bool          `v:"failing"`
	IsUploading bool          `v:"uploading"` // a snapshot
	Snapshot    state.Time    `v:"snapshot"`  // when the newest that it has found was taken
	Groups      []groupReport `v:"groups"`
}

// groupReport is what one replica knows of its group's log.
type groupReport struct {
	Group      int64  `v:"group"`
	Leads      bool   `v:"leads"`
	Archived   uint64 `v:"archived"`
	Since      uint64 `v:"since"` // the archive has no gap from this index on
	First      uint64 `v:"first"` // of the entries that the replica has
	Lag        int64  `v:"lag"`
	SpoolBytes int64  `v:"spool_bytes"`
}

func (a *Archiver) buildOwnReport() *report {
	cfg := a.cfg.Archive
	if cfg == nil {
		return &report{Node: a.cfg.ID}
	}
	known := a.snapshots.loadState()
	r := &report{
		Node: a.cfg.ID, URL: cfg.URL, Recipients: slices.Sorted(slices.Values(cfg.Recipients)),
		Retention: int64(cfg.Retention), SnapshotEvery: int64(cfg.SnapshotEvery),
		IdleFor: int64(a.pace.measureOwnIdleness()), IsUploading: known.isUploading, Snapshot: readTaken(known.newest),
		IsFailing: a.faults.findFirst(TaskLog, TaskCheck, TaskSnapshot).err != nil,
	}
	for _, l := range a.logs {
		if g, ok := l.describeLog(); ok {
			r.Groups = append(r.Groups, g)
		}
	}
	return r
}

func (l *groupLog) describeLog() (_ groupReport, hasReplica bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.measured == nil {
		return groupReport{}, false
	}
	archived := l.shipped.Archived
	return groupReport{
		Group: int64(l.slot.GroupID()), Leads: l.findRole(l.measured) != archive.Follower,
		Archived: archived, Since: l.shipped.Since, First: l.gauge.first,
		Lag: int64(l.gauge.measureLag(archived, time.Now())), SpoolBytes: l.gauge.measureBytes(archived),
	}, true
}
