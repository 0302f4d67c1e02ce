package restore

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"anabranch.dev/engine/archive"
	"anabranch.dev/engine/archive/replay"
	"anabranch.dev/engine/group"
	"anabranch.dev/state"
)

// Verdict is the result of [Workspace.Verify].
type Verdict struct {
	Stretches []Stretch
	Erasures  int // that were read
	Findings  []string
}

// Stretch is a snapshot, and the log that was replayed on it up to the next one.
type Stretch struct {
	Incarnation uint64
	From, To    state.Time
	Entries     int
	Digests     int  // archived with those entries, and equal to the replay's
	ReachesNext bool // the replay ended in exactly the state of the next snapshot
}

// HasCompared reports whether any replayed state was compared with the cluster's.
func (v *Verdict) HasCompared() bool {
	return slices.ContainsFunc(v.Stretches, Stretch.HasCompared)
}

// HasCompared reports whether the stretch's replay was found equal to a digest or to the next snapshot.
func (s Stretch) HasCompared() bool { return s.Digests > 0 || s.ReachesNext }

// verifier is the working state of one verification.
type verifier struct {
	*Workspace
	from, to state.Time
	verdict  Verdict
	// replayed has the digests in which the last stretch ended, by group and shard, or nil if no snapshot must have them.
	replayed [][]state.Digest
}

// Verify replays what a restore to any time in [from, to] would, and reads all that it would submit again.
// An error means that it could not find out; what is wrong with the archive is in the verdict.
func (w *Workspace) Verify(ctx context.Context, from, to state.Time) (*Verdict, error) {
	v := &verifier{Workspace: w, from: from, to: to}
	for _, fault := range w.Catalog.Faults() {
		v.addFinding(fault)
	}
	if err := CheckEnd(w.Catalog, to); err != nil {
		v.addFinding(err)
	}
	erasures, err := w.Reader.ReadErasures(ctx, w.Catalog)
	if err := v.recordIfFinding(err); err != nil {
		return nil, err
	}
	v.verdict.Erasures = len(erasures)

	var first *archive.Snapshot
	for _, r := range w.Catalog.Ranges {
		snapshots := v.selectSnapshots(r)
		if first == nil && len(snapshots) > 0 {
			first = snapshots[0]
		}
		if err := v.verifyRange(ctx, r.Timeline, snapshots); err != nil {
			return nil, err
		}
	}
	if first == nil {
		return &v.verdict, nil
	}
	return &v.verdict, v.readPiecesSince(ctx, first)
}

// selectSnapshots returns those of a range at which a restore to one of the times could begin.
func (v *verifier) selectSnapshots(r *archive.Range) (selected []*archive.Snapshot) {
	if r.To < v.from {
		return nil
	}
	for _, s := range r.Snapshots {
		// While log time stands still, several snapshots have the same time.
		if len(selected) > 0 && selected[0].Time < s.Time && s.Time <= v.from {
			selected = nil
		}
		if s.Time <= v.to {
			selected = append(selected, s)
		}
	}
	return selected
}

// verifyRange begins anew at each snapshot. So one finding hides no later one, and the disk holds one state at a time.
func (v *verifier) verifyRange(ctx context.Context, timeline *archive.Timeline, snapshots []*archive.Snapshot) error {
	for i, s := range snapshots {
		bound := replay.Bound{Time: v.to}
		if i+1 < len(snapshots) {
			bound = replay.Bound{}
			for _, part := range snapshots[i+1].Groups {
				bound.Indexes = append(bound.Indexes, part.Index)
			}
		}
		expected := v.replayed
		v.replayed = nil
		err := v.useSnapshot(ctx, s, func(groups *replay.Replay, stores []group.Store) error {
			if err := v.checkSnapshot(ctx, s, stores, expected); err != nil {
				return err
			}
			cut, err := groups.ApplyLogs(ctx, v.reportProgress("replaying", v.openSource(timeline).OpenLogs(ctx)), bound)
			if err != nil {
				return err
			}
			v.addStretch(s, cut)
			if bound.Indexes != nil {
				v.replayed, err = readDigests(ctx, stores, s.Shards)
			}
			return err
		})
		if err := v.recordIfFinding(err); err != nil {
			return err
		}
	}
	return nil
}

func (v *verifier) addStretch(s *archive.Snapshot, cut replay.Cut) {
	stretch := Stretch{Incarnation: s.Timeline.Incarnation, From: s.Time, To: s.Time, Entries: cut.Entries, Digests: cut.Digests}
	for _, g := range cut.Groups {
		stretch.To = max(stretch.To, g.LogTime)
	}
	v.verdict.Stretches = append(v.verdict.Stretches, stretch)
}

// checkSnapshot compares a snapshot's rows with its digests, and those with the end of the stretch before, if any.
func (v *verifier) checkSnapshot(ctx context.Context, s *archive.Snapshot, stores []group.Store, expected [][]state.Digest) error {
	for g, store := range stores {
		v.Progress("reading the rows of group %d in the snapshot of %s", g, s.Time)
		if err := store.Scrub(ctx, 0); err != nil {
			return fmt.Errorf("%s: group %d: %w", s.Name, g, err)
		}
	}
	if expected == nil {
		return nil
	}
	archived, err := readDigests(ctx, stores, s.Shards)
	if err != nil {
		return err
	}
	for g := range archived {
		for shard, digest := range archived[g] {
			if digest != expected[g][shard] {
				v.addFinding(fmt.Errorf("%s: %w: shard %d of group %d has the digest %s after the replay, "+
					"but %s in this snapshot",
					s.Name, replay.ErrDiverged, shard, g, expected[g][shard], digest))
				return nil
			}
		}
	}
	v.verdict.Stretches[len(v.verdict.Stretches)-1].ReachesNext = true
	return nil
}

func readDigests(ctx context.Context, stores []group.Store, shards int) (all [][]state.Digest, err error) {
	for _, store := range stores {
		view, err := store.View(ctx)
		if err != nil {
			return nil, err
		}
		digests := make([]state.Digest, shards+len(stores))
		for shard := 0; shard < len(digests) && err == nil; shard++ {
			digests[shard], err = view.Digest(state.Shard(shard))
		}
		if err := errors.Join(err, view.Close()); err != nil {
			return nil, err
		}
		all = append(all, digests)
	}
	return all, nil
}

// readPiecesSince reads the logs after a snapshot, of later timelines too. No replay reaches the entries around
// a gap or before a timeline's first snapshot, but a restore submits their commands again.
func (v *verifier) readPiecesSince(ctx context.Context, first *archive.Snapshot) error {
	timelines := v.Catalog.Timelines
	for i, timeline := range timelines[slices.Index(timelines, v.Catalog.FindTimeline(first.Timeline)):] {
		for g, log := range timeline.Logs {
			var after uint64
			if i == 0 {
				after = first.Groups[g].Index
			}
			for entry, err := range v.Reader.ReadLogAcrossGaps(ctx, log, after) {
				if err := v.recordIfFinding(err); err != nil {
					return err
				}
				if entry.Index%progressEntries == 0 {
					v.Progress("checking the log segments of group %d: at entry %d", g, entry.Index)
				}
			}
		}
	}
	return nil
}

// recordIfFinding makes a finding of a fault of the archive, and returns any other error.
func (v *verifier) recordIfFinding(err error) error {
	isDamage := archive.IsUnusable(err) || errors.Is(err, archive.ErrMissing) || errors.Is(err, state.ErrDamaged)
	if isDamage || errors.Is(err, replay.ErrDiverged) || errors.Is(err, replay.ErrInconsistent) {
		v.addFinding(err)
		return nil
	}
	return err
}

// addFinding names each fault once, although the catalog, the replay and the last reading may all meet it.
func (v *verifier) addFinding(fault error) {
	for text := range strings.SplitSeq(fault.Error(), "\n") {
		isSame := func(known string) bool { return strings.HasSuffix(known, text) || strings.HasSuffix(text, known) }
		if !slices.ContainsFunc(v.verdict.Findings, isSame) {
			v.verdict.Findings = append(v.verdict.Findings, text)
		}
	}
}
