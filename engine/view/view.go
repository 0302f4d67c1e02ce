// Package view reads the state of all groups of a node in bulk, for lists and reports. It reads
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
	"time"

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
	groups     []Group
	browsers   []*core.Browser  // by group
	placements []core.Placement // by shard
	applied    func() uint64
}

// ErrShardMissing means that a shard has left one group's rows, and is not yet in the other's.
var ErrShardMissing = fmt.Errorf("%w: a shard is moving", connectors.ErrUnavailable)

// Open takes over the rows of all groups, and closes them if it fails. applied grows whenever the node applies an entry.
func Open(groups []Group, applied func() uint64) (*View, error) {
	v := &View{plan: groups[0].Config.Plan, groups: groups, applied: applied}
	if err := v.readPlacements(); err != nil {
		return nil, errors.Join(err, v.Close())
	}
	return v, nil
}

func (v *View) readPlacements() (err error) {
	defer recoverRead(&err)
	for _, g := range v.groups {
		v.browsers = append(v.browsers, core.NewBrowser(g.Config, g.Rows))
	}
	v.placements = make([]core.Placement, v.groups[0].Config.Shards)
	for shard := range v.placements {
		found := false
		for group, b := range v.browsers {
			if p := b.PlacementOf(state.Shard(shard)); p.Group == group && (!found || p.Version > v.placements[shard].Version) {
				v.placements[shard], found = p, true
			}
		}
		if !found {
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
	for i, b := range v.browsers {
		list = append(list, connectors.Position{Group: i, Index: v.groups[i].Rows.Index(), LogTime: b.LogTime()})
	}
	return list
}

// CountMoves returns how often a shard has moved.
func (v *View) CountMoves(shard state.Shard) uint64 { return v.placements[shard].Version }

// LogTimeOf returns the log time of the group that has a shard.
func (v *View) LogTimeOf(shard state.Shard) state.Time {
	return v.browsers[v.placements[shard].Group].LogTime()
}

// ReadKey implements [connectors.View].
func (v *View) ReadKey(stage, key string, fn func(r operators.Reader) error) (err error) {
	defer recoverRead(&err)
	s, shard := v.plan.Stage(stage), state.ShardOf(key, len(v.placements))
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

// scanRest leaves a scan about a sixth of a processor.
const scanRest = 800 * time.Microsecond

// ScanStage implements [connectors.View].
func (v *View) ScanStage(ctx context.Context, stage string, progress func(done, shards int), fn func(r operators.Reader) error) error {
	throttle := NewThrottle(v.applied)
	for shard := range v.placements {
		err := v.ScanShard(stage, state.Shard(shard), func(r operators.Reader) error {
			if throttle.RestIfDue(scanRest, scanRest); ctx.Err() != nil {
				return ctx.Err()
			}
			return fn(r)
		})
		if err != nil {
			return err
		}
		if throttle.RestIfDue(scanRest, scanRest); progress != nil {
			progress(shard+1, len(v.placements))
		}
	}
	return nil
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
