package core

import (
	"fmt"

	"github.com/zeebo/xxh3"

	"anabranch.dev/engine/core/internal/agenda"
	"anabranch.dev/engine/core/internal/blocklist"
	"anabranch.dev/engine/core/internal/keymeta"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/state/packing"
)

// This file is the half of [Inspect] that checks the group's blocks against the shards' rows.

// shardInBlocks is what the group's blocks hold about one shard.
type shardInBlocks struct {
	head      queueHead // Next is 0 if the shard's own row counts
	records   []*operators.Record
	reminders []hashedReminder
}

// hashedReminder is small, because those of the whole group are held at once.
type hashedReminder struct {
	cell uint64
	due  state.Time
}

func hashCell(id state.CellID) uint64 { return xxh3.HashStringSeed(id.Key, uint64(id.Stage)) }

func (n *inspector) blocksOf(shard state.Shard) *shardInBlocks {
	if n.inBlocks[shard] == nil {
		n.inBlocks[shard] = &shardInBlocks{}
	}
	return n.inBlocks[shard]
}

func (n *inspector) readBlocks() error {
	n.shard, n.inBlocks = GroupShard(n.cfg.Shards, n.cfg.Group), map[state.Shard]*shardInBlocks{}
	if err := n.readOutboxBlocks(); err != nil {
		return err
	}
	return agenda.VisitStored(n.reader, n.shard, func(r agenda.Reminder) {
		b := n.blocksOf(r.Cell.Shard)
		b.reminders = append(b.reminders, hashedReminder{hashCell(r.Cell), r.Due})
	})
}

func (n *inspector) readOutboxBlocks() error {
	id := state.CellID{Shard: n.shard, Stage: stageOutbox}
	heads, err := n.reader.Get(id, tabOutboxHeads, "")
	if err != nil {
		return err
	}
	if heads != nil {
		heads.(*outboxHeads).visitChanges(func(shard state.Shard, head queueHead) { n.blocksOf(shard).head = head })
	}
	return n.reader.Scan(id, tabOutboxBlock, "", "", func(row string, v state.Visitable) bool {
		records, needed := v.(*outboxBlock).Records, false
		for _, r := range records {
			if !n.ownsShard(state.Shard(r.Shard)) {
				n.faultf("outbox block %x holds a record of shard %d, which is not one of group %d's", row, r.Shard, n.cfg.Group)
			}
			if b := n.blocksOf(state.Shard(r.Shard)); r.Outbox > b.head.Acked {
				b.records, needed = append(b.records, r), true
			}
		}
		if !needed {
			n.faultf("outbox block %x holds only acknowledged records", row)
		}
		return true
	})
}

// beginShardInBlocks must precede the shard's rows.
func (n *inspector) beginShardInBlocks() {
	n.remindedAt = map[uint64]state.Time{}
	for _, r := range n.blocksOf(n.shard).reminders {
		if at, ok := n.remindedAt[r.cell]; !ok || r.due < at {
			n.remindedAt[r.cell] = r.due
		}
	}
}

// endShardInBlocks adds the records that follow those in the shard's rows.
func (n *inspector) endShardInBlocks() {
	b := n.blocksOf(n.shard)
	for _, r := range b.records {
		n.checkRecord(packing.NumberKey(r.Outbox), r)
	}
	if b.head.Next != 0 {
		n.outbox.queueHead = b.head
	}
}

func (n *inspector) checkCellRow(id state.CellID, row *keymeta.CellRow) {
	unpacked := n.meta.Unpack(row)
	due, l := unpacked.NextDue(), row.ReadListing()
	for _, at := range []state.Time{l.Indexed.First, l.Indexed.Second} {
		if at != 0 {
			n.wanted[indexRow{logClockKey, timerRef{CellID: id, port: portMeta}.dueKey(at)}] = fmt.Sprintf("register of %q", id.Key)
		}
	}
	switch at, ok := n.remindedAt[hashCell(id)]; {
	case due != l.Due:
		n.faultf("register of %q is due at %s, and says %s", id.Key, due, l.Due)
	case due == 0, l.Indexed.ComesBy(due):
	case !ok || at > due:
		n.faultf("register of %q is not in the index of timers, for %s", id.Key, due)
	}
	for _, r := range row.Inline {
		switch t := findInlineTable(n.cfg.Plan, r.Table); {
		case t == nil:
		case !t.Inline:
			n.faultf("%q has an inline row of %s, which is no longer declared inline", id.Key, t)
		case r.Expires != 0:
			n.expiry.table = t
		}
	}
	n.timersCounted[id] = unpacked.TimerRows
	n.expiry.isScheduled = unpacked.Expiry != 0
}

// expiryCheck collects whether the current cell has rows with a lifetime, and will delete them.
type expiryCheck struct {
	id          state.CellID
	table       *state.Table
	isScheduled bool
}

// enterCell finishes the previous cell if this is another.
func (n *inspector) enterCell(id state.CellID) {
	if e := &n.expiry; id != e.id {
		if e.table != nil && !e.isScheduled {
			n.faultf("%q has rows of %s, and no register that lets them expire", e.id.Key, e.table)
		}
		*e = expiryCheck{id: id}
	}
}

// checkSealed checks that a list's sealed blocks, which follow its open one, have no gaps.
func (n *inspector) checkSealed(row string, b *blocklist.Block) {
	const nameBytes = 8
	if len(row) == nameBytes {
		n.endBlockList()
		n.list.sealed = b.Sealed
		return
	}
	if offset, _ := packing.ParseNumberKey(row[nameBytes:]); offset != n.list.found {
		n.faultf("block %x follows %d bytes of its list", row, n.list.found)
	}
	n.list.found += uint64(len(b.Items))
}

type blockListCheck struct{ sealed, found uint64 }

func (n *inspector) endBlockList() {
	if n.list.found != n.list.sealed {
		n.faultf("a list of blocks counts %d bytes, %d are there", n.list.sealed, n.list.found)
	}
	n.list = blockListCheck{}
}
