package archiver

import (
	"fmt"
	"slices"
	"time"

	"anabranch.dev/connectors"
)

// Health is the cluster's archive as this node sees it. What may pass by itself shows only once it has lasted.
type Health struct {
	connectors.ArchiveStatus

	// Of the whole cluster.
	Lag           time.Duration // the longest of any group
	IsLate        bool
	HasLostLog    bool // no replica has the entries that the archive needs next
	LacksSnapshot bool
	IsUploading   bool     // a snapshot
	Without       []string // nodes that have no archive
	Differences   []string // of other nodes' settings, a sentence each
	// OtherStore names a node, with its URL, whose snapshot is not in this node's store.
	OtherStore string

	// Of this node.
	FailedTask                  string // TaskLog and so on
	Fault                       error
	SpoolBytes, SpoolLimitBytes int64
	UploadedBytes, Gaps         int64 // since the start
	WaitingErasures             int   // counted by their entries
}

// ReadHealth returns nil without an archive. It waits for neither the store nor other nodes.
func (a *Archiver) ReadHealth() *Health {
	cfg := a.cfg.Archive
	if cfg == nil {
		return nil
	}
	h := &Health{ArchiveStatus: connectors.ArchiveStatus{URL: cfg.URL, Encrypted: len(cfg.Recipients) > 0, Retention: cfg.Retention}}
	all, own := a.reports.listAll(), a.buildOwnReport()
	a.fillProgress(h, all)
	a.fillOwnShare(h, own)
	for _, other := range all {
		if other.URL == "" {
			h.Without = append(h.Without, other.Node)
		} else if key := findDifference(own, other); key != "" {
			h.Differences = append(h.Differences, fmt.Sprintf("%s differs between nodes %s and %s", key, own.Node, other.Node))
		}
	}
	return h
}

func (a *Archiver) fillProgress(h *Health, all []*report) {
	groups, known := mergeGroups(all), a.snapshots.loadState()
	for _, g := range groups {
		lag := time.Duration(g.Lag)
		h.Groups = append(h.Groups, connectors.ArchivedGroup{Group: int(g.Group), Index: g.Archived, Lag: lag, SpoolBytes: g.SpoolBytes})
		h.Lag = max(h.Lag, lag)
		h.HasLostLog = h.HasLostLog || g.Archived > 0 && g.First > g.Archived+1 && lag >= failingAfter*a.pace.interval
	}
	h.IsLate = h.Lag >= lateAfter*a.pace.interval
	if known.newest != nil {
		h.Snapshot = known.newest.Taken
	}
	h.Restorable = isContinued(known.newest, groups)
	h.LacksSnapshot = !h.Restorable && a.pace.hasLasted(known.lackingSince, lateAfter)
	h.IsUploading = isAnyUploading(all)
	if a.pace.hasLasted(known.otherStoreSince, failingAfter) {
		h.OtherStore = fmt.Sprintf("node %s has in %s", known.otherStore.Node, known.otherStore.URL)
	}
}

func (a *Archiver) fillOwnShare(h *Health, own *report) {
	for _, kind := range []string{TaskLog, TaskErasures, TaskCheck, TaskSnapshot, TaskPrune} {
		if f := a.faults.findFirst(kind); a.pace.hasLasted(f.since, failingAfter) {
			h.FailedTask, h.Fault = kind, f.err
			break
		}
	}
	for _, g := range own.Groups {
		h.SpoolBytes += g.SpoolBytes
	}
	for _, l := range a.logs {
		h.Gaps += l.countGaps()
	}
	h.SpoolLimitBytes = computeRoom(a.spool.limitBytes, h.SpoolBytes, len(own.Groups), a.spool.disk.Usage())
	h.UploadedBytes = a.store.written.Load()
	h.WaitingErasures = len(a.journal.listWaiting())
}

func (l *groupLog) countGaps() int64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.shipped.Gaps
}

// findDifference returns the key of a setting that must be equal and is not, or "". URLs are not compared: two
// may name one store, and one may name a folder on each machine.
func findDifference(a, b *report) string {
	switch {
	case !slices.Equal(a.Recipients, b.Recipients):
		return "archive.recipients"
	case a.Retention != b.Retention:
		return "archive.retention_days"
	case a.SnapshotEvery != b.SnapshotEvery:
		return "archive.snapshot_every"
	}
	return ""
}
