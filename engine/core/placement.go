package core

import (
	"errors"

	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/state"
)

// placement is the part that records which group owns each shard, as far as this group
// knows, and the moves that this group takes part in. [mover] and [importer] drive them.
//
// Invariants: a shard's version only grows. A shard has at most one move here. The group
// serves a shard, that is applies messages to it, only while it owns it and it is not frozen.
type placement struct {
	*txn
	shards []placementRow // by shard, group shards included
	frozen []bool         // by shard: its move is in [PhaseFrozen]
	moves  map[state.Shard]*moveRow
}

var (
	tabPlacement = newTable[placementRow](groupStageName, "place") // row key: shard
	tabMove      = newTable[moveRow](groupStageName, "move")       // row key: shard
)

// placementRow is a shard's owner, and its last move to this group that was cancelled.
type placementRow struct {
	Group            uint64 `v:"group"`
	Version          uint64 `v:"version"`
	CancelledVersion uint64 `v:"barred_version"`
	CancelledMove    uint64 `v:"barred_move"`
}

// moveRow is the state of a move in its old or its new group.
type moveRow struct {
	Phase   string `v:"phase"`
	From    uint64 `v:"from"`
	To      uint64 `v:"to"`
	Move    uint64 `v:"move"`    // index of the entry that froze the shard, in the old group's log
	Version uint64 `v:"version"` // the shard's version after the move
	// The rest is set only in [PhaseImporting].
	Index uint64      `v:"index"` // entry that began the import
	Next  uint64      `v:"next"`  // number of the next piece
	Rows  uint64      `v:"rows"`  // imported so far
	Hi    uint64      `v:"hi"`    // with Lo, their checksum
	Lo    uint64      `v:"lo"`
	Holds []watermark `v:"holds"` // stand in for the shard's partitions until they are read here
}

// moveID identifies a move among those of one shard.
type moveID struct{ version, move uint64 }

func (m *moveRow) moveID() moveID { return moveID{m.Version, m.Move} }

func (a moveID) isBefore(b moveID) bool {
	return a.version < b.version || a.version == b.version && a.move < b.move
}

// Placement says which group owns a shard. Version counts its moves; the higher one wins.
type Placement struct {
	Shard   state.Shard
	Group   int
	Version uint64
}

// ErrElsewhere means that the shard belongs to another group, or is moving to one.
var ErrElsewhere = errors.New("shard belongs to another group")

func loadPlacement(t *txn) *placement {
	n := t.cfg.totalShards()
	p := &placement{t, make([]placementRow, n), make([]bool, n), map[state.Shard]*moveRow{}}
	for s := range p.shards {
		group := s - t.cfg.Shards
		if group < 0 {
			group = t.cfg.GroupOf(state.Shard(s))
		}
		p.shards[s].Group = uint64(group)
	}
	t.groupCell.Scan(tabPlacement, "", "", byShard(func(s state.Shard, row *placementRow) {
		if int(s) < t.cfg.Shards {
			p.shards[s] = *row
		}
	}))
	t.groupCell.Scan(tabMove, "", "", byShard(func(s state.Shard, m *moveRow) {
		p.moves[s], p.frozen[s] = m, m.Phase == PhaseFrozen
	}))
	return p
}

func (p *placement) groupOf(s state.Shard) int { return int(p.shards[s].Group) }

func (p *placement) versionOf(s state.Shard) uint64 { return p.shards[s].Version }

func (p *placement) describeShard(s state.Shard) Placement {
	return Placement{Shard: s, Group: p.groupOf(s), Version: p.versionOf(s)}
}

func (p *placement) ownsShard(s state.Shard) bool {
	return int(s) < len(p.shards) && p.groupOf(s) == p.cfg.Group
}

func (p *placement) servesShard(s state.Shard) bool {
	return p.ownsShard(s) && (!p.frozen[s] || planted.Is("core: frozen shard goes on"))
}

// checkServed returns why a shard is not served here, or "" if it is.
func (p *placement) checkServed(s state.Shard) (code string) {
	switch {
	case !p.ownsShard(s):
		return CodeOtherGroup
	case !p.servesShard(s):
		return CodeShardMoving
	}
	return ""
}

// ownedShards yields this group's shards in order, the group shard last.
func (p *placement) ownedShards(yield func(state.Shard) bool) {
	for s := range p.shards {
		if p.ownsShard(state.Shard(s)) && !yield(state.Shard(s)) {
			return
		}
	}
}

func (p *placement) setOwner(s state.Shard, group, version uint64) {
	p.shards[s].Group, p.shards[s].Version = group, version
	p.groupCell.Set(tabPlacement, shardKey(s), new(p.shards[s]), 0)
	p.addShardChange(ShardChange{Shard: s, Change: ShardPlaced, Group: int(group), Version: version})
}

func (p *placement) lastCancelled(s state.Shard) moveID {
	return moveID{p.shards[s].CancelledVersion, p.shards[s].CancelledMove}
}

func (p *placement) setLastCancelled(s state.Shard, id moveID) {
	p.shards[s].CancelledVersion, p.shards[s].CancelledMove = id.version, id.move
	p.groupCell.Set(tabPlacement, shardKey(s), new(p.shards[s]), 0)
}

// findMove returns a shard's move if it is in the given phase. The row must not be changed.
func (p *placement) findMove(s state.Shard, phase string) *moveRow {
	if m := p.moves[s]; m != nil && m.Phase == phase {
		return m
	}
	return nil
}

func (p *placement) setMove(s state.Shard, m moveRow) {
	p.moves[s], p.frozen[s] = &m, m.Phase == PhaseFrozen
	p.groupCell.Set(tabMove, shardKey(s), &m, 0)
}

func (p *placement) deleteMove(s state.Shard) {
	delete(p.moves, s)
	p.frozen[s] = false
	p.groupCell.Delete(tabMove, shardKey(s))
}

func (p *placement) countFrozen() (n int) {
	for _, frozen := range p.frozen {
		if frozen {
			n++
		}
	}
	return n
}

// ReadPlacements reads from a group's rows the placement of the shards that have moved.
func ReadPlacements(r state.Reader, shards, group int) (moved []Placement, err error) {
	err = r.Scan(groupCellID(shards, group), tabPlacement, "", "", byShard(func(s state.Shard, p *placementRow) {
		if p.Version > 0 {
			moved = append(moved, Placement{Shard: s, Group: int(p.Group), Version: p.Version})
		}
	}))
	return moved, err
}

// ReadServed reads which shards a group serves, the group shard last. groupOf is [Config.GroupOf].
func ReadServed(r state.Reader, shards, group int, groupOf func(s state.Shard) int) (served []state.Shard, err error) {
	id, here := groupCellID(shards, group), map[state.Shard]bool{}
	for s := range state.Shard(shards) {
		here[s] = groupOf(s) == group
	}
	err = errors.Join(
		r.Scan(id, tabPlacement, "", "", byShard(func(s state.Shard, p *placementRow) { here[s] = p.Group == uint64(group) })),
		r.Scan(id, tabMove, "", "", byShard(func(s state.Shard, m *moveRow) { here[s] = here[s] && m.Phase != PhaseFrozen })))
	for s := range state.Shard(shards) {
		if here[s] {
			served = append(served, s)
		}
	}
	return append(served, id.Shard), err
}

// ReadPartialShards reads which shards a group holds in part: those being imported or swept.
func ReadPartialShards(r state.Reader, shards, group int) (map[state.Shard]bool, error) {
	partial := map[state.Shard]bool{}
	return partial, r.Scan(groupCellID(shards, group), tabMove, "", "", byShard(func(s state.Shard, m *moveRow) {
		if m.Phase != PhaseFrozen {
			partial[s] = true
		}
	}))
}
