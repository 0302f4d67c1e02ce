package leader

import (
	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/state"
)

// applyShardChanges updates the machines when shards freeze, thaw, arrive or leave. It runs before
// the rest of an entry is handled, so that a frozen shard's sources are gone when the core
// rejects their ranges in flight.
func (t *Leadership) applyShardChanges(changes []core.ShardChange) {
	for i := range changes {
		switch ch := &changes[i]; ch.Change {
		case core.ShardFrozen:
			t.Intake.removeShard(ch.Shard)
			t.Proposer.frozen[ch.Shard] = true
			t.Proposer.blockShard(ch.Shard)
		case core.ShardThawed:
			delete(t.Proposer.frozen, ch.Shard)
			delete(t.Proposer.away, ch.Shard)
			t.Lanes.resendTo(ch.Shard)
		case core.ShardArrived:
			delete(t.Proposer.away, ch.Shard)
			t.Delivery.shards[uint64(ch.Shard)] = &Outbox{Shard: uint64(ch.Shard), Acked: ch.Acked, End: ch.End}
		case core.ShardLeft:
			delete(t.Proposer.frozen, ch.Shard)
			delete(t.Delivery.shards, uint64(ch.Shard))
			t.Proposer.blockShard(ch.Shard)
			t.Lanes.dropFrom(ch.Shard)
		case core.ShardPlaced:
			t.Delivery.moved[uint64(ch.Shard)] = true
			t.Lanes.resendTo(ch.Shard)
		}
	}
}

// removeShard stops reading the partitions of a shard.
func (in *Intake) removeShard(s state.Shard) {
	for i := len(in.sources) - 1; i >= 0 && !planted.Is("leader: sources of a frozen shard go on"); i-- {
		if p := in.sources[i].partition; core.PartitionShard(p, in.plan, in.sharding) == s {
			in.RemoveSource(p)
		}
	}
}

// blockShard keeps messages for a shard out of the log, until the shard is served here
// again.
func (p *Proposer) blockShard(s state.Shard) {
	p.away[s] = true
	p.lanes.deleteFunc(func(l *core.Lane) bool { return state.Shard(l.To) == s })
}

// dropFrom forgets the lanes of a shard that has left, with all acknowledged. It may
// come back with higher numbers.
func (l *Lanes) dropFrom(from state.Shard) {
	for id, n := range l.lanes { // it only subtracts: the order of the map does not matter
		if id.from == from {
			l.releaseMessages(n.messages)
			n.messages = nil
			delete(l.lanes, id)
		}
	}
}

// resendTo resends a shard's messages at once, because it has a new owner or was thawed.
// Groups that do not learn of a thaw rely on their next retry.
func (l *Lanes) resendTo(to state.Shard) {
	for _, n := range l.lanes { // unsent is sorted before use: the order of the map does not matter
		if n.to == to {
			n.next, l.unsent = n.first, append(l.unsent, n)
		}
	}
}

// pieceBytes is the approximate size of one import, which blocks the group while it is
// applied.
const pieceBytes = 64 << 10

// SplitImports splits a moving shard's rows into imports for its new group. The last import has
// no rows; it carries the count and checksum of all.
func SplitImports(m core.Move, c core.Departure, rows []state.StoredRow) []*core.Import {
	var all []*core.Import
	next := func() *core.Import {
		im := &core.Import{Shard: uint64(m.Shard), From: uint64(m.From), Move: m.Move, Version: m.Version, Number: uint64(len(all) + 1)}
		all = append(all, im)
		return im
	}
	im, size, end, piece := next(), 0, c.End, core.ImportEnd{}
	im.Holds = c.Holds
	for i := range rows {
		r := &rows[i]
		row := core.ImportRow{Stage: uint64(r.Cell.Stage), Key: r.Cell.Key, Table: uint64(r.Table), Row: r.Row, Expires: r.Expires, Value: r.Value}
		end.AddRow(&row)
		if size > pieceBytes {
			im, size, piece = next(), 0, core.ImportEnd{}
		}
		im.Rows = append(im.Rows, row)
		piece.AddRow(&row)
		im.Hi, im.Lo = piece.Hi, piece.Lo
		size += rowOverhead + len(row.Key) + len(row.Row) + len(row.Value)
	}
	next().Last = &end
	return all
}

const rowOverhead = 32

// SplitSweeps splits the rows of a shard that has left into batches for deletion.
func SplitSweeps(m core.Move, rows []state.StoredRow) []*core.Sweep {
	var all []*core.Sweep
	for len(all) == 0 || len(rows) > 0 {
		w := &core.Sweep{Shard: uint64(m.Shard), Move: m.Move}
		n := min(len(rows), sweepRows)
		for i := range rows[:n] {
			r := &rows[i]
			w.Rows = append(w.Rows, core.RowName{Stage: uint64(r.Cell.Stage), Key: r.Cell.Key, Table: uint64(r.Table), Row: r.Row})
		}
		rows, all = rows[n:], append(all, w)
	}
	all[len(all)-1].Last = true
	return all
}

const sweepRows = 500
