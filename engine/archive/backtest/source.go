package backtest

import (
	"context"

	"anabranch.dev/engine/archive/replay"
	"anabranch.dev/engine/core"
	"anabranch.dev/state"
	"anabranch.dev/state/memstate"
	"anabranch.dev/topology"
)

// Source has a snapshot and the logs after it. Package restore has the one for an archive.
type Source interface {
	// Locate chooses the snapshot for a period, of which either end may be 0. It is called first.
	Locate(start, to state.Time) (Extent, error)
	// OpenGroups opens the first count groups of the snapshot, of which so many copies will be made.
	OpenGroups(ctx context.Context, plan *topology.Plan, count, copies int) ([]replay.Group, error)
	// OpenLogs returns the log of each group.
	OpenLogs(ctx context.Context) []replay.Log
	// CopyGroup opens a copy of an open group as it is now.
	CopyGroup(ctx context.Context, plan *topology.Plan, group int) (replay.Group, error)
	// Close closes all stores.
	Close() error
}

// Extent is what a source has for a period.
type Extent struct {
	Sharding state.Sharding
	Groups   int
	Last     []uint64 // the last index of each log, or nil if that is unknown
	// MayBeginLate is set if the snapshot is after the start that was asked for, or has no time.
	MayBeginLate bool

	// Break is set if the cluster went on after this time, and the logs do not. BreakCause says why.
	Break      state.Time
	BreakCause string
}

// Memory is a [Source] whose stores are of package memstate. It leaves them unchanged, so it serves one backtest after another.
type Memory struct {
	Groups []replay.Group // their View is not used
	Logs   []replay.Log

	// Opened has the groups of the last backtest: history's, and then each trial's.
	Opened []replay.Group
}

// Locate implements [Source].
func (m *Memory) Locate(_, _ state.Time) (Extent, error) {
	return Extent{Sharding: m.Groups[0].Config.Sharding(), Groups: len(m.Groups)}, nil
}

// OpenGroups implements [Source].
func (m *Memory) OpenGroups(_ context.Context, plan *topology.Plan, count, _ int) ([]replay.Group, error) {
	m.Opened = nil
	for _, g := range m.Groups[:count] {
		if _, err := m.openCopy(g, plan); err != nil {
			return nil, err
		}
	}
	return m.Opened, nil
}

// OpenLogs implements [Source].
func (m *Memory) OpenLogs(context.Context) []replay.Log { return m.Logs }

// CopyGroup implements [Source].
func (m *Memory) CopyGroup(_ context.Context, plan *topology.Plan, group int) (replay.Group, error) {
	return m.openCopy(m.Opened[group], plan)
}

// Close implements [Source].
func (m *Memory) Close() error { return nil }

func (m *Memory) openCopy(g replay.Group, plan *topology.Plan) (replay.Group, error) {
	store, err := g.Store.(*memstate.Store).Reopen(core.Tables(plan))
	if err != nil {
		return g, err
	}
	g.Config.Plan, g.Store = plan, store
	g.View = func() (state.Reader, error) { return store.View(), nil }
	m.Opened = append(m.Opened, g)
	return g, nil
}
