package backtest

import (
	"errors"
	"fmt"

	"anabranch.dev/engine/archive/replay"
	"anabranch.dev/engine/core"
	"anabranch.dev/state"
)

// group is one group of a trial. Its Index is that of its last entry. It has more entries than history's, and is never behind.
type group struct {
	replay.Group
	core  *core.Core
	items []core.Item // of its next entry
	halts int

	acks    map[uint64]*core.Ack            // by shard; reused by acknowledgeRecords
	freezes map[state.Shard]uint64          // the index at which history last froze a shard
	imports map[state.Shard]*core.ImportEnd // count and checksum of the trial's own rows, for a shard that is arriving
}

func openGroup(copied replay.Group) (g *group, err error) {
	g = &group{Group: copied, acks: map[uint64]*core.Ack{}, freezes: map[state.Shard]uint64{}, imports: map[state.Shard]*core.ImportEnd{}}
	g.Index = g.Store.Applied()
	g.core, err = core.New(g.Config, g.Store)
	if err != nil {
		return nil, err
	}
	for _, shard := range g.core.Shards() {
		if acked, end := g.core.OutboxRange(shard); acked < end {
			g.items = append(g.items, core.Item{Ack: &core.Ack{Shard: uint64(shard), Through: end}})
		}
	}
	return g, nil
}

// applyItems applies the items as an entry with the level and times of e. It skips the messages that halt the
// group, as its administrator would have to.
func (g *group) applyItems(e core.Entry) *core.Output {
	e.Items = g.items
	g.Index++
	out := g.core.Apply(g.Index, &e)
	for out.Halt != nil {
		skip := &core.Control{Kind: core.ControlSkip, Index: out.Halt.Index, Message: out.Halt.Message}
		g.halts++
		g.Index++
		next := g.core.Apply(g.Index, &core.Entry{Level: e.Level, Present: e.Present, Reached: e.Reached, Items: []core.Item{{Control: skip}}})
		out.Halt = next.Halt
		out.Records = append(out.Records, next.Records...)
		out.Replies = append(out.Replies, next.Replies...)
		out.Lanes = append(out.Lanes, next.Lanes...)
		out.LaneAcks = append(out.LaneAcks, next.LaneAcks...)
		out.Moved = append(out.Moved, next.Moved...)
	}
	clear(g.items)
	g.items = g.items[:0]
	g.acknowledgeRecords(out)
	return out
}

// acknowledgeRecords has the next entry empty the outbox. No decision depends on when that happens.
func (g *group) acknowledgeRecords(out *core.Output) {
	clear(g.acks)
	for _, r := range out.Records {
		ack := g.acks[r.Shard]
		if ack == nil {
			ack = &core.Ack{Shard: r.Shard}
			g.acks[r.Shard] = ack
			g.items = append(g.items, core.Item{Ack: ack})
		}
		ack.Through = r.Outbox
	}
}

// broadcastKey is the stored key under which a core keeps the broadcast tables of a stage.
const broadcastKey = "!broadcast"

// storeBroadcastRows writes to the store, and restarts the core on it. As messages the rows would each be preceded by a pass
// over the timers that history did not make, and could change a decision although they equal the old ones.
func (g *group) storeBroadcastRows(rows []Row) (err error) {
	if len(rows) == 0 {
		return nil
	}
	shard := core.GroupShard(g.Config.Shards, g.Config.Group)
	g.Store.SetLevel(uint8(g.core.Level()))
	for _, row := range rows {
		cell := g.Store.Cell(state.CellID{Shard: shard, Stage: g.Config.Plan.Stage(row.Table.Stage).ID, Key: broadcastKey})
		if row.Value == nil {
			cell.Delete(row.Table, row.Key)
		} else {
			cell.Set(row.Table, row.Key, row.Value, 0)
		}
	}
	g.Index++
	g.Store.Commit(g.Index)
	g.core, err = core.New(g.Config, g.Store)
	return err
}

// visitStored visits the rows of a shard.
func (g *group) visitStored(shard state.Shard, visit func(state.StoredRow)) error {
	view, err := g.View()
	if err == nil {
		err = view.Stored(shard, func(row state.StoredRow) bool {
			visit(row)
			return true
		})
		err = errors.Join(err, view.Close())
	}
	if err != nil {
		return fmt.Errorf("group %d: read shard %d: %w", g.Config.Group, shard, err)
	}
	return nil
}
