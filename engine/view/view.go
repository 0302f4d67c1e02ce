// Package view reads the state of some or all groups in bulk, for lists and reports. It reads
// snapshots on disk, takes no lock that deciding needs, and starts no goroutine.
//
// Each shard is read from exactly one group, also while it moves. The groups' positions are not a consistent
// cut: a message between two groups may be under way.
//
// Start at [Open].
package view

import (
	"context"
	"errors"
	"fmt"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// Group is one group's part of a view.
type Group struct {
	Config core.Config
	Rows   state.Browser
}

// View implements [connectors.View].
type View struct {
	plan       *topology.Plan
	sharding   state.Sharding
	groups     []Group
	browsers   []*core.Browser  // by group; nil if the view lacks it
	placements []core.Placement // by shard; its group is [elsewhere] if the view lacks it
	applied    func() uint64
	throttle   *Throttle // of all calls of ScanKeys, since one may be too short to rest; nil before the first
}

// ErrShardMissing means that a shard has left one group's rows, and is not yet in the other's.
var ErrShardMissing = fmt.Errorf("%w: a shard is moving", connectors.ErrUnavailable)

const elsewhere = -1

// Open takes over the rows of some groups, and closes them if it fails. cluster is the configuration of any group.
// A view of all groups has all shards. applied grows whenever the node applies an entry.
func Open(cluster core.Config, groups []Group, applied func() uint64) (*View, error) {
	v := &View{plan: cluster.Plan, sharding: cluster.Sharding(), groups: groups, applied: applied,
		browsers: make([]*core.Browser, cluster.Groups), placements: make([]core.Placement, cluster.Shards)}
	if err := v.readPlacements(); err != nil {
		return nil, errors.Join(err, v.Close())
	}
	return v, nil
}

func (v *View) readPlacements() (err error) {
	defer recoverRead(&err)
	for _, g := range v.groups {
		v.browsers[g.Config.Group] = core.NewBrowser(g.Config, g.Rows)
	}
	for shard := range v.placements {
		newest := core.Placement{Group: elsewhere}
		for _, g := range v.groups {
			p := v.browsers[g.Config.Group].PlacementOf(state.Shard(shard))
			if p.Group == g.Config.Group && (newest.Group == elsewhere || p.Version > newest.Version) {
				newest = p
			}
		}
		if v.placements[shard] = newest; newest.Group == elsewhere && len(v.groups) == len(v.browsers) {
			return ErrShardMissing
		}
	}
	return nil
}

// recoverRead turns a fault of the store, or an operator's panic, into an error.
func recoverRead(err *error) {
	switch p := recover().(type) {
	case nil:
	case *state.Fault:
		*err = fmt.Errorf("%w: %w", connectors.ErrUnavailable, p)
	default:
		*err = fmt.Errorf("%s: %v", operators.CodeOperatorPanic, p)
	}
}

// Positions implements [connectors.View].
func (v *View) Positions() (list []connectors.Position) {
	for _, g := range v.groups {
		list = append(list, connectors.Position{Group: g.Config.Group, Index: g.Rows.Index(), LogTime: v.browsers[g.Config.Group].LogTime()})
	}
	return list
}

// HasShard reports whether one of the view's groups has a shard. No other may be read.
func (v *View) HasShard(shard state.Shard) bool { return v.placements[shard].Group != elsewhere }

// GroupOf returns the group that has a shard.
func (v *View) GroupOf(shard state.Shard) int { return v.placements[shard].Group }

// CountMoves returns how often a shard has moved.
func (v *View) CountMoves(shard state.Shard) uint64 { return v.placements[shard].Version }

// LogTimeOf returns the log time of the group that has a shard.
func (v *View) LogTimeOf(shard state.Shard) state.Time {
	return v.browsers[v.placements[shard].Group].LogTime()
}

// ReadKey implements [connectors.View].
func (v *View) ReadKey(stage, key string, fn func(r operators.Reader) error) (err error) {
	defer recoverRead(&err)
	s, shard := v.plan.Stage(stage), v.sharding.ShardOf(key, v.plan.IsTogether(stage))
	if s == nil {
		return fmt.Errorf("%w: stage %s", connectors.ErrNotFound, stage)
	}
	return fn(v.browsers[v.placements[shard].Group].ReadCell(state.CellID{Shard: shard, Stage: s.ID, Key: key}))
}

// ScanShard calls fn for the keys of a stage in one shard, until it fails.
func (v *View) ScanShard(stage string, shard state.Shard, fn func(r operators.Reader) error) (err error) {
	defer recoverRead(&err)
	s := v.plan.Stage(stage)
	if s == nil {
		return fmt.Errorf("%w: stage %s", connectors.ErrNotFound, stage)
	}
	v.browsers[v.placements[shard].Group].ScanCells(shard, s.ID, "", func(r operators.Reader) bool {
		err = fn(r)
		return err == nil
	})
	return err
}

// ScanStage implements [connectors.View].
func (v *View) ScanStage(ctx context.Context, stage string, progress func(done, shards int), fn func(r operators.Reader) error) error {
	throttle := NewThrottle(v.applied)
	for shard := range v.placements {
		err := v.ScanShard(stage, state.Shard(shard), func(r operators.Reader) error {
			if throttle.RestInScan(); ctx.Err() != nil {
				return ctx.Err()
			}
			return fn(r)
		})
		if err != nil {
			return err
		}
		if throttle.RestInScan(); progress != nil {
			progress(shard+1, len(v.placements))
		}
	}
	return nil
}

// FindShards implements [connectors.ShardView].
func (v *View) FindShards(stage string) (first state.Shard, count int) {
	return v.sharding.Range(v.plan.IsTogether(stage))
}

// ScanKeys implements [connectors.ShardView].
func (v *View) ScanKeys(ctx context.Context, stage string, shard state.Shard, from string, fn func(r operators.Reader) bool) (err error) {
	defer recoverRead(&err)
	s := v.plan.Stage(stage)
	if s == nil {
		return fmt.Errorf("%w: stage %s", connectors.ErrNotFound, stage)
	}
	if v.throttle == nil {
		v.throttle = NewThrottle(v.applied)
	}
	v.browsers[v.placements[shard].Group].ScanCells(shard, s.ID, from, func(r operators.Reader) bool {
		v.throttle.RestInScan()
		return ctx.Err() == nil && fn(r)
	})
	return ctx.Err()
}

// Close implements [connectors.View].
func (v *View) Close() error { return CloseGroups(v.groups) }

// CloseGroups closes the rows of groups that have not become a view.
func CloseGroups(groups []Group) (err error) {
	for _, g := range groups {
		err = errors.Join(err, g.Rows.Close())
	}
	return err
}
