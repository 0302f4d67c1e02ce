package restore

import (
	"context"
	"crypto/rand"
	"slices"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/archive"
	"anabranch.dev/engine/archive/replay"
	"anabranch.dev/engine/backup"
	"anabranch.dev/engine/group"
	"anabranch.dev/state"
)

// Request says what to restore, and where to.
type Request struct {
	BackupDir   string            // it must not exist
	Snapshot    *archive.Snapshot // as the catalog has chosen it for To
	To          state.Time        // or [archive.End]
	Incarnation uint64            // the new one
	// BackupKey derives the key of a backup's MAC from its id.
	BackupKey func(id string) []byte
	// CheckCut is called before anything is redone. Its error ends the restore.
	CheckCut func(ctx context.Context, cut *CutState) error

	// As in [replay.Continuation].
	Without   []replay.Selector
	StateOnly bool
	// SkipDamage goes on without the pieces and erasures that are missing.
	SkipDamage bool
}

// Result says what a restore has done.
type Result struct {
	Manifest *backup.Manifest
	Time     state.Time // see [CutState]
	Cut      replay.Cut
	Redo     replay.Report
	Later    []*archive.Timeline // the cut's timeline and those after it
	Skipped  []string            // the damage that was passed over

	// What the restored cluster has to deliver when it starts.
	OutboxRecords int
	OutboxBytes   int64
}

// restorer is the working state of one restore.
type restorer struct {
	*Workspace
	Request
	result    Result
	saved     connectors.Snapshot // describes the backup
	hasErased bool
}

// Restore replays the archive up to a time, goes on as a new incarnation, and writes a backup.
// The backup appears last, and only if all went well.
func (w *Workspace) Restore(ctx context.Context, request Request) (*Result, error) {
	r := &restorer{Workspace: w, Request: request}
	timeline := w.Catalog.FindTimeline(r.Snapshot.Timeline)
	r.result.Later = w.Catalog.Timelines[slices.Index(w.Catalog.Timelines, timeline):]
	next, err := r.planContinuation(ctx, timeline)
	if err != nil {
		return nil, err
	}
	err = w.useSnapshot(ctx, r.Snapshot, func(groups *replay.Replay, stores []group.Store) error {
		cut, err := r.replayToCut(ctx, groups, timeline)
		if err != nil {
			return err
		}
		next.Delivered = cut.listDelivered()
		r.result.Redo, err = groups.Continue(ctx, next)
		if err != nil {
			return err
		}
		r.describeBackup(groups, stores)
		return nil
	})
	if err != nil {
		return nil, err
	}
	r.result.Manifest, err = r.saveBackup(ctx)
	return &r.result, err
}

// planContinuation comes before the replay, so that a lost erasure is refused at once.
func (r *restorer) planContinuation(ctx context.Context, timeline *archive.Timeline) (replay.Continuation, error) {
	next := replay.Continuation{Incarnation: r.Incarnation, Without: r.Without, StateOnly: r.StateOnly}
	err := r.openSource(timeline).FillContinuation(ctx, &next)
	if err := r.skipDamage(err); err != nil {
		return next, err
	}
	for i, later := range r.result.Later {
		logs := r.reportProgress("processing later input", next.Later[i])
		for g := range logs {
			logs[g] = r.skipMissingPieces(logs[g], later.Logs[g])
		}
		next.Later[i] = logs
	}
	return next, nil
}

func (r *restorer) replayToCut(ctx context.Context, groups *replay.Replay, timeline *archive.Timeline) (cut *CutState, err error) {
	logs := r.reportProgress("replaying", r.openSource(timeline).OpenLogs(ctx))
	for g := range logs {
		logs[g] = r.skipMissingPieces(logs[g], nil)
	}
	cut = newCutState(len(logs))
	groups.OnApplied = cut.noteOutput
	r.result.Cut, err = groups.ApplyLogs(ctx, logs, replay.Bound{Time: r.To})
	if err != nil {
		return nil, err
	}
	for g := range logs {
		cut.addGroup(g, groups.Core(g), r.Node.Topics)
	}
	r.result.Time = cut.Time
	return cut, r.CheckCut(ctx, cut)
}

// describeBackup names the incarnation before the new one, because restoring a backup begins the next.
func (r *restorer) describeBackup(groups *replay.Replay, stores []group.Store) {
	s, id := r.Snapshot, rand.Text()
	r.saved = connectors.Snapshot{
		ID: id, ManifestKey: r.BackupKey(id), Fingerprint: r.Node.Fingerprint, Version: r.Node.Version,
		Cluster: s.Cluster, Origin: s.Origin, Incarnation: r.Incarnation - 1,
		Topology: s.Topology, Shards: s.Shards, Groups: len(stores), Clock: s.Clock, Lateness: s.Lateness,
	}
	for g, store := range stores {
		c := groups.Core(g)
		r.saved.Parts = append(r.saved.Parts, connectors.SnapshotPart{Group: g, Index: store.Applied(), Term: s.Groups[g].Term, LogTime: c.LogTime()})
		r.saved.FeatureLevel = max(r.saved.FeatureLevel, int(c.Level()))

		lastErasure, _ := c.LastErasure()
		r.hasErased = r.hasErased || lastErasure != 0
		records, bytes := c.OutboxDepth()
		r.result.OutboxRecords += records
		r.result.OutboxBytes += bytes
	}
}
