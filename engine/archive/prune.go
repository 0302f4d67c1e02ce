package archive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"path"
	"slices"
	"time"

	"anabranch.dev/connectors/objectstore"
	"anabranch.dev/state"
)

// Pruned counts the objects that [Writer.Prune] has deleted.
type Pruned struct{ Snapshots, Pieces, Chunks int }

// Prune deletes what no restore to a time within the retention needs. It keeps erasures, heads, and the newest
// snapshot with its log. It may be interrupted, and may run beside other writers. Once an hour is enough.
//
// It deletes nothing unless the writer's own timeline can be restored to the present. If damage is the reason,
// it returns that, and a snapshot becomes due.
func (w *Writer) Prune(ctx context.Context, now time.Time, retention time.Duration) (Pruned, error) {
	if retention <= 0 {
		return Pruned{}, fmt.Errorf("a retention of %s keeps nothing; the retention must be above 0", retention)
	}
	objects, err := w.claimArchive(ctx)
	if err != nil {
		return Pruned{}, err
	}
	now, err = objects.limitToStoreClock(ctx, w.timeline, now)
	if err != nil {
		return Pruned{}, err
	}
	catalog, err := objects.readOutline(ctx, 1)
	if err != nil {
		return Pruned{}, err
	}
	own := catalog.FindTimeline(w.timeline)
	if own == nil || len(own.Snapshots) == 0 {
		return Pruned{}, nil
	}
	p := newPruning(objects, catalog, now.Add(-retention))
	newest := own.Snapshots[len(own.Snapshots)-1]
	if err := p.checkSnapshot(ctx, own, newest); err != nil {
		if errors.Is(err, ErrMissing) {
			w.brokenSnapshot.Store(&newest.Name)
		}
		return Pruned{}, err
	}
	err = p.deleteExpired(ctx, own, now)
	pruned := Pruned{Snapshots: p.manifests.count, Pieces: p.pieces.count, Chunks: p.chunks.count + p.youngChunks.count}
	return pruned, cmp.Or(err, p.manifests.rejected, p.pieces.rejected, p.chunks.rejected, p.marks.rejected, p.floorErr,
		p.youngChunks.fault, p.others.fault)
}

// limitToStoreClock keeps a node whose clock has leapt ahead from deleting the past. The newest mark shows the store's
// time, since marks are written all the time. While nodes of 0.4.0 upload the logs, the head objects show it.
func (s *sealedStore) limitToStoreClock(ctx context.Context, own TimelineID, now time.Time) (time.Time, error) {
	mark, err := s.findNewestMark(ctx, logID{timeline: own})
	if err != nil {
		return time.Time{}, err
	}
	latest := mark.Modified
	for _, prefix := range []string{headsPrefix, snapshotsPrefix} {
		for object, err := range objectstore.Walk(ctx, s.store, prefix, "") {
			if err != nil {
				return time.Time{}, err
			}
			if object.Modified.After(latest) {
				latest = object.Modified
			}
		}
	}
	if latest.Before(now) {
		return latest, nil
	}
	return now, nil
}

// pruning is the working state of one call of Prune. What it deletes, it also takes out of its catalog.
type pruning struct {
	objects *sealedStore
	catalog *Catalog
	cutoff  time.Time // the earliest time that must stay restorable

	manifests, pieces, marks, chunks deleter
	// A bucket lock may rightly still protect these, so a rejection is no fault. A later pruning tries again.
	youngChunks deleter // left by interrupted uploads within the retention
	others      deleter // old probes and floors

	floorErr error // of a floor that could not be written
}

func newPruning(objects *sealedStore, catalog *Catalog, cutoff time.Time) *pruning {
	empty := deleter{store: objects.store}
	return &pruning{objects: objects, catalog: catalog, cutoff: cutoff,
		manifests: empty, pieces: empty, marks: empty, chunks: empty, others: empty, youngChunks: empty}
}

func (p *pruning) deleteExpired(ctx context.Context, own *Timeline, now time.Time) (err error) {
	for _, timeline := range p.catalog.Timelines {
		if err := p.deleteOutdatedFloors(ctx, timeline); err != nil {
			return err
		}
		if timeline != own && p.hasExpired(timeline) {
			err = p.deleteTimeline(ctx, timeline)
		} else {
			err = p.trimTimeline(ctx, timeline)
		}
		if err != nil {
			return err
		}
	}
	if err := p.deleteUnusedChunks(ctx, now); err != nil {
		return err
	}
	return p.deleteBefore(ctx, probesPrefix+formatTime(p.cutoff), probePattern)
}

// checkSnapshot looks for a snapshot's chunks, and for the pieces after it.
func (p *pruning) checkSnapshot(ctx context.Context, t *Timeline, s *Snapshot) (err error) {
	for group, part := range s.Groups {
		l := t.Logs[group]
		l.Spans, err = p.objects.listSpans(ctx, l.id, part.Index)
		if err != nil {
			return err
		}
	}
	return errors.Join(s.checkChunks(p.catalog.chunks), t.followSnapshot(s).Fault)
}

func (p *pruning) hasExpired(t *Timeline) bool {
	last := t.findLastWrite()
	return last != 0 && last < state.TimeOf(p.cutoff)
}

// trimTimeline deletes what precedes the last whole snapshot from before the cutoff.
func (p *pruning) trimTimeline(ctx context.Context, t *Timeline) error {
	var base *Snapshot
	for _, s := range t.Snapshots {
		if s.Taken.Before(p.cutoff) && s.checkChunks(p.catalog.chunks) == nil {
			base = s
		}
	}
	if base == nil {
		return nil
	}
	lastDeleted, err := p.deleteManifests(ctx, t, base.Name)
	if err != nil {
		return err
	}
	if t.Snapshots[0] != base {
		// A bucket lock outlasts the retention. It has ended only for what is older than a deleted manifest.
		if lastDeleted == nil {
			return nil
		}
		base = lastDeleted
	}
	for group, part := range base.Groups {
		through := part.Index
		for _, s := range t.Snapshots { // the cuts of two leaders may cross
			through = min(through, s.Groups[group].Index)
		}
		if err := p.trimLog(ctx, t.Logs[group], through); err != nil {
			return err
		}
	}
	return nil
}

// deleteTimeline leaves the heads, which keep the incarnation from being used again, and count its erasures.
func (p *pruning) deleteTimeline(ctx context.Context, t *Timeline) error {
	if _, err := p.deleteManifests(ctx, t, snapshotsPrefix+t.ID.String()+"/"+afterAll); err != nil {
		return err
	}
	if len(t.Snapshots) > 0 {
		return nil // a locked snapshot still needs its log
	}
	for _, l := range t.Logs {
		if !l.head.IsExpired {
			l.head.IsExpired = true
			if err := p.objects.writeMarkAndHeadObject(ctx, l.id, l.head); err != nil {
				return err
			}
		}
		if err := p.trimLog(ctx, l, math.MaxUint64); err != nil {
			return err
		}
	}
	return nil
}

// deleteManifests deletes a timeline's manifests before a name, also the damaged ones. It stops at the first snapshot
// that the store does not delete, and returns the last one that it has deleted, or nil.
func (p *pruning) deleteManifests(ctx context.Context, t *Timeline, before string) (last *Snapshot, _ error) {
	for _, name := range slices.Sorted(maps.Keys(p.catalog.badManifests)) {
		if path.Dir(name) != path.Dir(before) || name >= before {
			continue
		}
		isGone, err := p.manifests.deleteNow(ctx, name)
		if err != nil {
			return nil, err
		}
		if isGone {
			delete(p.catalog.badManifests, name)
		}
	}
	for len(t.Snapshots) > 0 && t.Snapshots[0].Name < before {
		isGone, err := p.manifests.deleteNow(ctx, t.Snapshots[0].Name)
		if !isGone {
			return last, err
		}
		last, t.Snapshots = t.Snapshots[0], t.Snapshots[1:]
	}
	return last, nil
}

func (p *pruning) deleteUnusedChunks(ctx context.Context, now time.Time) error {
	// A damaged manifest may yet be replaced by a good copy, and nobody knows which chunks it names.
	if err := p.catalog.checkManifests("", afterAll); err != nil {
		return fmt.Errorf("snapshot chunks cannot be pruned until this manifest is deleted or expires: %w", err)
	}
	used := map[string]bool{}
	for _, timeline := range p.catalog.Timelines {
		for _, s := range timeline.Snapshots {
			for name := range s.allChunks {
				used[name] = true
			}
		}
	}
	for _, name := range p.catalog.chunks {
		_, taken, ok := parseChunkName(name)
		if !ok || used[name] || now.Sub(taken) <= chunkGrace {
			continue
		}
		chunks := &p.chunks
		if taken.After(p.cutoff) {
			chunks = &p.youngChunks
		}
		if err := chunks.addObject(ctx, name); err != nil {
			return err
		}
	}
	if err := p.chunks.flushBatch(ctx); err != nil {
		return err
	}
	return p.youngChunks.flushBatch(ctx)
}
