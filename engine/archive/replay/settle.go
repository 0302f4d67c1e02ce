package replay

import (
	"context"
	"fmt"

	"anabranch.dev/engine/core"
	"anabranch.dev/engine/leader"
	"anabranch.dev/state"
)

// settleGroups ends the raise and the moves that were under way at the cut. A frozen shard would take no erasure, and
// its copy in another group would keep the erased rows.
func (c *cluster) settleGroups(ctx context.Context) error {
	for _, g := range c.groups {
		c.raiseLevel(g.core.Level())
	}
	for _, g := range c.groups {
		for _, m := range g.core.Moves() {
			if m.Phase != core.PhaseSweeping {
				c.endMove(m)
			}
		}
	}
	if err := c.drainLanes(ctx); err != nil {
		return err
	}
	for id, g := range c.groups {
		for _, m := range g.core.Moves() {
			if err := c.sweepShard(g, m); err != nil {
				return err
			}
		}
		if left := g.core.Moves(); len(left) > 0 {
			return fmt.Errorf("%w: a shard move can't be finished or cancelled: shard %d stays %s in group %d",
				ErrInconsistent, left[0].Shard, left[0].Phase, id)
		}
	}
	return c.drainLanes(ctx)
}

// endMove cancels a move, unless the new group has taken the shard over.
func (c *cluster) endMove(m core.Move) {
	end := &core.Control{Kind: core.ControlPlaced, Shard: uint64(m.Shard), Move: m.Move}
	if c.groups.findPlacement(m.Shard).Version < m.Version {
		cancel := &core.Import{Shard: uint64(m.Shard), From: uint64(m.From), Move: m.Move, Version: m.Version, Cancel: true}
		c.applyItems(c.groups[m.To], 0, core.Item{Import: cancel})
		end.Kind = core.ControlThaw
	}
	c.applyItems(c.groups[m.From], 0, core.Item{Control: end})
}

// sweepShard deletes a group's rows of a shard that it does not own.
func (c *cluster) sweepShard(g *group, m core.Move) error {
	var rows []state.StoredRow
	err := g.readStore(func(view state.Reader) error {
		return view.Stored(m.Shard, func(row state.StoredRow) bool {
			row.Value = nil
			rows = append(rows, row)
			return true
		})
	})
	if err != nil {
		return fmt.Errorf("read what is left of shard %d: %w", m.Shard, err)
	}
	for _, sweep := range leader.SplitSweeps(m, rows) {
		c.applyItems(g, 0, core.Item{Sweep: sweep})
	}
	return nil
}
