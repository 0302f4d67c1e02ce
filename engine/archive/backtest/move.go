package backtest

import (
	"fmt"
	"math"
	"slices"

	"anabranch.dev/engine/core"
	"anabranch.dev/state"
)

// A trial's shard moves when history's did, because the logs have its events in the group that served it. It takes
// the trial's rows along. One from a group that is not replayed brings the recorded rows.

func (g *group) noteMoves(out *core.Output, recordedIndex uint64) {
	for _, m := range out.Moved {
		switch m.Change {
		case core.ShardFrozen:
			g.freezes[m.Shard] = recordedIndex
		case core.ShardArrived, core.ShardRefused:
			delete(g.imports, m.Shard)
		}
	}
}

// translateMoveID returns the trial's id for a move of history. That is the index of the entry that froze the shard.
func (g *group) translateMoveID(shard, recorded uint64) uint64 {
	m, isMoving := g.core.MoveOf(state.Shard(shard))
	if isMoving && m.From == g.Config.Group && g.freezes[m.Shard] == recorded {
		return m.Move
	}
	return recorded
}

// translateMoveControl leaves other controls as they are.
func (c *cluster) translateMoveControl(g *group, k core.Control) *core.Control {
	switch {
	case k.Kind == core.ControlThaw, k.Kind == core.ControlPlaced:
		k.Move = g.translateMoveID(k.Shard, k.Move)
	case k.Kind == core.ControlMove && !c.history.hasChanged(state.Shard(k.Shard), core.ShardFrozen):
		k.Kind = "" // it is refused, as history's was
	}
	return &k
}

// translateImport puts all of the trial's rows into the first piece, and none into the others.
func (c *cluster) translateImport(g *group, piece core.Import) (*core.Import, error) {
	shard := state.Shard(piece.Shard)
	old := c.findLeaving(&piece)
	if old != nil && piece.Number == 1 && !piece.Cancel {
		if err := c.loadOwnRows(g, old, &piece); err != nil {
			return nil, err
		}
	} else if old != nil {
		piece.Rows, piece.Hi, piece.Lo = nil, 0, 0
	}
	if piece.Last == nil {
		return &piece, nil
	}

	// The recorded broadcast numbers and watermarks say nothing about the trial's, so history alone decides when it is time.
	end := core.ImportEnd{Rows: piece.Last.Rows, Hi: piece.Last.Hi, Lo: piece.Last.Lo}
	if own := g.imports[shard]; old != nil && own != nil {
		end = *own
	}
	end.LogTime = piece.Last.LogTime
	if !c.history.hasChanged(shard, core.ShardArrived) {
		end.LogTime = math.MaxInt64
	}
	piece.Last = &end
	return &piece, nil
}

// findLeaving returns the group in which the trial has frozen a piece's shard for that move. It is nil if the recorded
// rows will do: the group is not replayed, the shard was frozen before the fork, or the move is over.
func (c *cluster) findLeaving(piece *core.Import) *group {
	if piece.From >= uint64(len(c.groups)) {
		return nil
	}
	old, shard := c.groups[piece.From], state.Shard(piece.Shard)
	if !old.core.IsFrozen(shard) || old.freezes[shard] != piece.Move {
		return nil
	}
	return old
}

func (c *cluster) loadOwnRows(g, old *group, piece *core.Import) error {
	shard := state.Shard(piece.Shard)
	if m, _ := old.core.MoveOf(shard); m.Records+m.Messages > 0 {
		c.applyOwnEntry(old, 0) // it has the last acknowledgements
	}
	sum := &core.ImportEnd{}
	piece.Rows = nil
	err := old.visitStored(shard, func(r state.StoredRow) {
		row := core.ImportRow{Stage: uint64(r.Cell.Stage), Key: r.Cell.Key, Table: uint64(r.Table), Row: r.Row, Expires: r.Expires, Value: slices.Clone(r.Value)}
		sum.AddRow(&row)
		piece.Rows = append(piece.Rows, row)
	})
	piece.Hi, piece.Lo = sum.Hi, sum.Lo
	g.imports[shard] = sum
	return err
}

// translateSweep lets the last sweep delete the rows that only the trial has. They would be in the way if the shard came back.
func (g *group) translateSweep(sweep core.Sweep) (*core.Sweep, error) {
	sweep.Move = g.translateMoveID(sweep.Shard, sweep.Move)
	if !sweep.Last {
		return &sweep, nil
	}
	sweep.Rows = slices.Clone(sweep.Rows)
	err := g.visitStored(state.Shard(sweep.Shard), func(r state.StoredRow) {
		sweep.Rows = append(sweep.Rows, core.RowName{Stage: uint64(r.Cell.Stage), Key: r.Cell.Key, Table: uint64(r.Table), Row: r.Row})
	})
	return &sweep, err
}

// checkMoves ends a trial whose group would miss the events of a shard, or apply them twice.
func (c *cluster) checkMoves(g *group) error {
	recorded := c.history.cores[c.history.group]
	for _, m := range c.history.out.Moved {
		if g.core.ServesShard(m.Shard) != recorded.ServesShard(m.Shard) {
			return fmt.Errorf("group %d cannot replay the move of shard %d at %s; "+
				"choose a period before or after the move", g.Config.Group, m.Shard, recorded.LogTime())
		}
	}
	return nil
}
