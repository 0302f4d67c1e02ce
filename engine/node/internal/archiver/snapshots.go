package archiver

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/archive"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/diskspace"
	"anabranch.dev/state"
)

// snapshots knows the archive's newest snapshot. On the node in charge it also uploads the next, and prunes.
type snapshots struct {
	cfg     *config.Config
	disk    *diskspace.Gauge
	pace    *pace
	faults  *faults
	reports *reports

	// Only uploadIfDue uses these.
	checked  time.Time // when the store was last asked
	isDue    bool      // by its answer
	failedAt time.Time
	backoff  time.Duration

	nextPrune time.Time // only pruneIfDue uses it

	mu    sync.Mutex // guards state
	state snapshotState
}

type snapshotState struct {
	newest       *archive.Snapshot // nil if none is known
	isUploading  bool
	lackingSince time.Time // since when none leads to the archive's end, or zero

	// A node whose newest snapshot is not in this node's store must have another store.
	otherStore      *report
	otherStoreSince time.Time
}

func (s *snapshots) loadState() snapshotState {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.state
}

func (s *snapshots) updateState(change func(known *snapshotState)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	change(&s.state)
}

func (s *snapshots) uploadIfDue(ctx context.Context, writer *archive.Writer, cluster connectors.Snapshots) {
	all := s.reports.listAll()
	mayUpload := s.mayUpload(all)
	if !s.needsCheck(all, mayUpload) {
		return
	}
	err := s.checkStore(ctx, writer, all)
	s.faults.recordOutcome(task{kind: TaskCheck}, err)
	switch {
	case err != nil:
	case !s.isDue:
		s.faults.recordOutcome(task{kind: TaskSnapshot}, nil)
	case mayUpload:
		s.faults.recordOutcome(task{kind: TaskSnapshot}, s.uploadSnapshot(ctx, writer, cluster))
	}
}

// mayUpload is false while an upload is likely to fail, since each cut holds up the messages between groups for a moment.
func (s *snapshots) mayUpload(all []*report) bool {
	if s.faults.findFirst(TaskLog).err != nil || s.disk.Usage().Full || time.Since(s.failedAt) < s.backoff {
		return false
	}
	return isInCharge(s.cfg.ID, all) && !isAnyUploading(all)
}

func isAnyUploading(all []*report) bool {
	return slices.ContainsFunc(all, func(r *report) bool { return r.IsUploading })
}

// needsCheck reports whether there is a reason to ask the store for its newest snapshot.
func (s *snapshots) needsCheck(all []*report, mayUpload bool) bool {
	newest := s.loadState().newest
	seemsDue := s.isDue || !isContinued(newest, mergeGroups(all)) || time.Since(newest.Taken) >= s.cfg.Archive.SnapshotEvery
	isDisputed := slices.ContainsFunc(all, func(r *report) bool { return r.URL != "" && !r.IsFailing && r.Snapshot != readTaken(newest) })
	isStale := s.faults.findFirst(TaskCheck).err != nil || time.Since(s.checked) >= idleEvery*s.pace.interval
	return seemsDue && mayUpload || isDisputed || isStale
}

// checkStore needs reports from before the call: a snapshot that they name must be in the store by now.
func (s *snapshots) checkStore(ctx context.Context, writer *archive.Writer, all []*report) error {
	isDue, newest, err := writer.IsSnapshotDue(ctx, s.cfg.WallClock(), s.cfg.Groups, s.cfg.Archive.SnapshotEvery)
	if err != nil {
		return err
	}
	s.checked, s.isDue = time.Now(), isDue
	otherStore := slices.IndexFunc(all, func(r *report) bool { return r.Node != s.cfg.ID && !r.IsFailing && r.Snapshot > readTaken(newest) })
	s.updateState(func(known *snapshotState) {
		known.newest = newest
		known.lackingSince = trackSince(known.lackingSince, !isContinued(newest, mergeGroups(all)))
		known.otherStoreSince = trackSince(known.otherStoreSince, otherStore >= 0)
		if otherStore >= 0 {
			known.otherStore = all[otherStore]
		}
	})
	return nil
}

// trackSince returns since when a condition holds, or zero if it does not.
func trackSince(since time.Time, holds bool) time.Time {
	if !holds {
		return time.Time{}
	}
	return cmp.Or(since, time.Now())
}

func (s *snapshots) uploadSnapshot(ctx context.Context, writer *archive.Writer, cluster connectors.Snapshots) error {
	s.updateState(func(known *snapshotState) { known.isUploading = true })
	defer s.updateState(func(known *snapshotState) { known.isUploading = false })
	began := time.Now()
	uploaded, err := writer.UploadSnapshot(ctx, s.cfg.WallClock(), cluster)
	if err != nil {
		s.failedAt = time.Now()
		s.backoff = min(max(2*s.backoff, s.pace.interval), maxBackoff*s.pace.interval)
		return err
	}
	s.isDue, s.backoff = false, 0
	s.updateState(func(known *snapshotState) { known.newest, known.lackingSince = uploaded, time.Time{} })
	s.pace.markBusy() // The logs of an idle cluster must reach the cut.
	s.cfg.Log.Info("snapshot is archived", "bytes", uploaded.Bytes(), "uploaded_bytes", uploaded.Uploaded, "took", time.Since(began).Round(time.Millisecond))
	return nil
}

func (s *snapshots) pruneIfDue(ctx context.Context, writer *archive.Writer) {
	all := s.reports.listAll()
	if !isInCharge(s.cfg.ID, all) {
		s.faults.recordOutcome(task{kind: TaskPrune}, nil)
		return
	}
	if time.Now().Before(s.nextPrune) || s.loadState().newest == nil || s.faults.findFirst(TaskLog, TaskCheck).err != nil {
		return
	}
	// What is deleted is gone, so one node with a wrong setting must not decide.
	longest := slices.MaxFunc(all, func(a, b *report) int { return cmp.Compare(a.Retention, b.Retention) })
	pruned, err := writer.Prune(ctx, s.cfg.WallClock(), time.Duration(longest.Retention))
	s.faults.recordOutcome(task{kind: TaskPrune}, err)
	s.nextPrune = time.Now().Add(pruneEvery * s.pace.interval)
	if err != nil {
		s.nextPrune = time.Now().Add(maxBackoff * s.pace.interval)
	}
	if pruned != (archive.Pruned{}) {
		s.cfg.Log.Info("archive is pruned", "snapshots", pruned.Snapshots, "pieces", pruned.Pieces, "chunks", pruned.Chunks)
	}
}

// isContinued reports whether there is a snapshot, and no archived log has a gap after it.
func isContinued(newest *archive.Snapshot, groups []groupReport) bool {
	return newest != nil && !slices.ContainsFunc(groups, func(g groupReport) bool {
		return int(g.Group) >= len(newest.Groups) || g.Since > newest.Groups[g.Group].Index+1
	})
}

func readTaken(s *archive.Snapshot) state.Time {
	if s == nil {
		return 0
	}
	return state.TimeOf(s.Taken)
}
