package sim

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"anabranch.dev/engine/archive"
	"anabranch.dev/engine/archive/replay"
	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/state"
	"anabranch.dev/state/memstate"
)

// RestorePaths lists the rare paths that a set of runs with [Config.Restores] must cover.
var RestorePaths = []string{"object store failed", "reply of the object store lost", "follower ships", "gap in the archive",
	"restored to the end", "restored to an earlier time", "restored to before a gap", "restored to an earlier timeline",
	"restored in a move: " + core.PhaseFrozen, "restored in a move: " + core.PhaseImporting, "restored in a move: " + core.PhaseSweeping,
	"restored in a halt", "restored below the newest level", "cut held back by a cause", "digest compared in a restore",
	"command submitted again", "command not archived", "record told after the cut", "leader crashed", "move done"}

// RestoreChooser is implemented by workloads that say when the cluster is restored, and to what time.
// Only the state is restored then.
type RestoreChooser interface {
	// ChooseRestore is asked until it is ready and the archive has all erasures. The restore goes to the latest time
	// up to the given one that the archive has, or else to its earliest.
	ChooseRestore() (to state.Time, ready bool)
	// CheckRestored sees the groups before they run.
	CheckRestored(f *Final) []error
}

// restore is one loss of all nodes, and what `anabranch archive restore` and `snapshot restore` then do.
type restore struct {
	a        *archiver
	w        *world
	source   replay.Source
	to       state.Time
	chosen   *archive.Range
	snapshot *archive.Snapshot
	past     *timeline // of that snapshot
	stores   []*memstate.Store
	replay   *replay.Replay
}

// isRestoring reports whether a restore is still to come. a may be nil.
func (a *archiver) isRestoring() bool { return a != nil && a.restores > 0 }

func (a *archiver) scheduleRestore() {
	a.w.runAfter(a.w.randomTime(200*state.Millisecond, 5*state.Second), func() {
		a.isReading = true
		if err := (&restore{a: a, w: a.w}).restoreIfReady(context.Background()); err != nil {
			a.w.failf("V21: %w", err)
		}
		a.isReading = false
		if a.isRestoring() {
			a.scheduleRestore()
		}
	})
}

func (r *restore) restoreIfReady(ctx context.Context) error {
	reader, err := archive.OpenReader(ctx, r.a.config())
	if errors.Is(err, archive.ErrNoArchive) {
		return nil
	}
	if err != nil {
		return err
	}
	catalog, err := reader.ReadCatalog(ctx)
	if err != nil {
		return err
	}
	if err := errors.Join(catalog.Faults()...); err != nil || len(catalog.Ranges) == 0 {
		return err
	}
	r.to = r.chooseTime(catalog.Ranges)
	if r.to == 0 {
		return nil
	}
	r.chosen, r.snapshot, err = catalog.ChooseSnapshot(r.to)
	if err != nil {
		return err
	}
	r.source = replay.Source{Reader: reader, Catalog: catalog, Timeline: r.chosen.Timeline, Codec: r.w.codec}
	r.past = r.a.timelines[r.snapshot.Timeline.Incarnation-1]
	r.w.tracef("all nodes are lost, and %s is restored to %v", r.snapshot.Name, r.to)
	r.a.restores--
	r.stopCluster()
	if err := r.openSnapshot(ctx); err != nil {
		return err
	}
	cut, err := r.replayToCut(ctx)
	if err != nil {
		return err
	}
	if err := r.continueFromCut(ctx, cut); err != nil {
		return err
	}
	return r.startCluster()
}

// chooseTime returns 0 if the restore must wait.
func (r *restore) chooseTime(ranges []*archive.Range) state.Time {
	if chooser, ok := r.w.workload.(RestoreChooser); ok {
		wanted, ready := chooser.ChooseRestore()
		for _, s := range r.a.spools { // any will do: the order of the map does not matter
			ready = ready && len(s.erasures) == 0
		}
		if !ready {
			return 0
		}
		to := ranges[0].From
		for _, rg := range ranges {
			if rg.From <= wanted {
				to = min(wanted, rg.To)
			}
		}
		return to
	}
	if r.w.rng.IntN(4) == 0 {
		r.w.countPath("restored to the end")
		return archive.End
	}
	r.w.countPath("restored to an earlier time")
	rg := ranges[r.w.rng.IntN(len(ranges))]
	return r.w.randomTime(rg.From, rg.To)
}

func (r *restore) stopCluster() {
	w, ending := r.w, r.a.timelines[len(r.a.timelines)-1]
	if r.past != ending {
		w.countPath("restored to an earlier timeline")
	}
	if r.chosen.EndsInGap {
		w.countPath("restored to before a gap")
	}
	w.incarnation++
	for _, g := range w.groups {
		g.retire()
	}
	ending.records, ending.writers = w.kafka.records, w.kafka.writers
	for _, q := range w.clients.waiting {
		q.outcome, q.answer = "", "" // they ask the new cluster
	}
}

func (r *restore) openSnapshot(ctx context.Context) (err error) {
	var groups []replay.Group
	for id, part := range r.snapshot.Groups {
		var name strings.Builder
		if err := r.source.Reader.CopyFile(ctx, &name, part.Files[0]); err != nil {
			return err
		}
		store, err := r.a.copies[name.String()].Reopen(r.w.tables)
		if err != nil {
			return err
		}
		r.stores = append(r.stores, store)
		groups = append(groups, replay.Group{Config: r.w.coreConfig(id, r.snapshot.Timeline.Incarnation, feature.Newest), Store: store,
			Index: part.Index, View: func() (state.Reader, error) { return store.View(), nil }})
	}
	r.replay, err = replay.New(groups)
	return err
}

// replayToCut requires of each entry the ids and the state that it once gave, and of the cut that it is the latest.
func (r *restore) replayToCut(ctx context.Context) ([]int, error) {
	w := r.w
	r.replay.OnApplied = func(id int, out *core.Output) {
		r.past.groups[id].checkResult(int(out.Index), applyResult{w.digestOf(r.stores[id]), outputHash(out), out.Time}, out)
	}
	cut, err := r.replay.ApplyLogs(ctx, r.source.OpenLogs(ctx), replay.Bound{Time: r.to})
	if err != nil {
		return nil, err
	}
	w.report.Counts["digest compared in a restore"] += int64(cut.Digests)
	var first, got []int
	for id, g := range cut.Groups {
		first = append(first, int(r.snapshot.Groups[id].Index))
		got = append(got, int(g.Index))
		r.countPaths(g, r.replay.Core(id))
	}
	if want := r.past.findLatestCut(first, r.chosen.Last, r.to); !slices.Equal(got, want) {
		return nil, fmt.Errorf("the cut is at %v, and the latest consistent one at %v", got, want)
	}
	return got, nil
}

func (r *restore) countPaths(g replay.GroupCut, c *core.Core) {
	if g.Waits {
		r.w.countPath("cut held back by a cause")
	}
	if g.Halt != nil {
		r.w.countPath("restored in a halt")
	}
	if c.Level() < feature.Newest {
		r.w.countPath("restored below the newest level")
	}
	for _, m := range c.Moves() {
		r.w.countPath("restored in a move: " + m.Phase)
	}
}

func (r *restore) startCluster() error {
	w := r.w
	w.groups, w.kafka.outputs = nil, nil
	for id := range r.stores {
		for s, p := range r.replay.Core(id).Placements() {
			if id == 0 || p.Version > w.placements[s].Version {
				w.placements[s], w.previousGroup[s] = p, -1
			}
		}
	}
	f := &Final{Config: w.cfg, Plan: w.plan, GroupOf: w.groupOf, Counts: w.report.Counts}
	for id, store := range r.stores {
		w.openCore(id, w.incarnation, store).BeginIncarnation(store.Applied()+1, core.LanesContinue)
		w.startGroup(id, store)
		f.Groups = append(f.Groups, FinalGroup{w.openCore(id, w.incarnation, store.Clone()), core.WithInlineRows(store.View(), w.plan, w.codec)})
	}
	r.a.beginTimeline()
	var errs []error
	if chooser, ok := w.workload.(RestoreChooser); ok {
		errs = chooser.CheckRestored(f)
	}
	for _, g := range f.Groups {
		errs = append(errs, g.View.Close())
	}
	return errors.Join(errs...)
}
