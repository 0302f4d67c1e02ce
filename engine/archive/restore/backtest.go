package restore

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"path/filepath"

	"anabranch.dev/engine/archive"
	"anabranch.dev/engine/archive/backtest"
	"anabranch.dev/engine/archive/replay"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// BacktestSource returns the archive as the source of one backtest. Its states lie in the folder, and share twice the
// node's memory. The workspace's Progress is not used.
func (w *Workspace) BacktestSource() backtest.Source { return &backtestSource{Workspace: w} }

// backtestSource implements [backtest.Source], which documents its exported methods.
type backtestSource struct {
	*Workspace
	timeline *archive.Timeline
	snapshot *archive.Snapshot
	sharding state.Sharding
	config   *node.Config

	stores  []group.Store // history's come first, by group
	closers []func() error
}

func (s *backtestSource) Locate(start, to state.Time) (extent backtest.Extent, err error) {
	chosen, snapshot, err := choosePeriod(s.Catalog, start, to)
	if err != nil {
		return extent, err
	}
	if err := s.checkSnapshot(snapshot); err != nil {
		return extent, err
	}
	s.timeline, s.snapshot, s.config = chosen.Timeline, snapshot, s.deriveNodeConfig(snapshot)
	s.sharding, err = node.FindSharding(s.config, snapshot.Origin)
	extent = backtest.Extent{Sharding: s.sharding, Groups: len(snapshot.Groups), Last: chosen.Last}
	extent.MayBeginLate = start < snapshot.Time || snapshot.Time == 0
	if cause := describeBreak(s.Catalog, chosen); cause != "" {
		extent.Break, extent.BreakCause = chosen.To, cause
	}
	return extent, err
}

func (s *backtestSource) OpenLogs(ctx context.Context) []replay.Log {
	return s.openSource(s.timeline).OpenLogs(ctx)
}

func (s *backtestSource) OpenGroups(ctx context.Context, plan *topology.Plan, count, copies int) (groups []replay.Group, err error) {
	// With less memory than its node had, a run reads its busiest rows again and again. So only more than two runs share it.
	perRun := min(s.config.HotMemory, 2*s.config.HotMemory/int64(1+copies))
	s.config.HotMemory = perRun / int64(count) * int64(s.config.Groups) // A node divides it by the groups of the cluster.
	for g, part := range s.snapshot.Groups[:count] {
		if err := s.Reader.DownloadGroup(ctx, part, s.stateDir(g)); err != nil {
			return nil, err
		}
		opened, err := s.openState(ctx, plan, g, s.stateDir(g))
		if err != nil {
			return nil, fmt.Errorf("group %d: %w", g, err)
		}
		groups = append(groups, opened)
	}
	return groups, nil
}

func (s *backtestSource) CopyGroup(ctx context.Context, plan *topology.Plan, g int) (replay.Group, error) {
	dir := filepath.Join(s.Dir, fmt.Sprintf("copy-%d", len(s.stores)))
	wait, err := s.stores[g].BeginCheckpoint(dir)
	if err != nil {
		return replay.Group{}, err
	}
	if _, err := wait(ctx); err != nil {
		return replay.Group{}, err
	}
	return s.openState(ctx, plan, g, dir)
}

func (s *backtestSource) openState(ctx context.Context, plan *topology.Plan, g int, dir string) (replay.Group, error) {
	cfg := *s.config
	cfg.Plan = plan
	coreConfig := cfg.CoreConfig(g, s.timeline.ID.Incarnation, s.sharding)

	// A saved state is open only during a call, which is therefore suspended until Close.
	var err error
	open, resume := iter.Pull(func(suspend func(group.Store) bool) {
		err = group.UseSaved(coreConfig, cfg.StoreOpener(g), dir, func(_ *core.Core, store group.Store) error {
			suspend(store)
			return nil
		})
	})
	store, isOpen := open()
	if !isOpen {
		return replay.Group{}, err
	}
	s.stores = append(s.stores, store)
	s.closers = append(s.closers, func() error {
		resume()
		return err
	})
	view := func() (state.Reader, error) { return store.View(ctx) }
	return replay.Group{Config: coreConfig, Store: store, View: view, Index: s.snapshot.Groups[g].Index}, nil
}

func (s *backtestSource) Close() (err error) {
	for _, closeStore := range s.closers {
		err = errors.Join(err, closeStore())
	}
	s.stores, s.closers = nil, nil
	return err
}
