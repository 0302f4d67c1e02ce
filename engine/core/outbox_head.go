package core

import (
	"encoding/binary"
	"slices"

	"anabranch.dev/state"
	"anabranch.dev/state/packing"
)

// This file is the half of [outbox] that stores the heads of the shards' outboxes. They share
// a row of the group shard, which overrides the head in a shard's own rows. That one is kept
// up to date only while the shard is frozen, and takes the numbers to the next group.

var (
	tabOutboxHeads = newTable[outboxHeads]("!outbox", "heads")
	tabOutboxHead  = newTable[queueHead]("!outbox", "head")
)

// outboxHeads is a journal, so that an entry only appends the heads that it has changed. A row for each shard would
// cost a write for each that has emitted. The row exists from the group's first entry at feature.Blocks.
type outboxHeads struct {
	// Changes is packed, and a shard's last item counts. Next is 0 once the shard has left.
	//
	//	shard (uvarint) | next (uvarint) | next less acked (uvarint)
	Changes []byte `v:"changes"`
}

// journalBytesPerShard bounds the journal. It is at least twice what one head can take.
const journalBytesPerShard = 48

func (h *outboxHeads) visitChanges(fn func(shard state.Shard, head queueHead)) {
	for u := packing.NewReader(string(h.Changes)); u.HasMore(); {
		shard, next := state.Shard(u.ReadUint()), u.ReadUint()
		fn(shard, queueHead{Next: next, Acked: next - u.ReadUint()})
	}
}

func (o *outbox) loadHeads() {
	row, ok := o.cellOf(o.groupShard).Get(tabOutboxHeads, "").(*outboxHeads)
	o.inBlocks = ok
	if ok {
		o.heads = slices.Clip(row.Changes) // the first append copies, because the array is the store's
		row.visitChanges(func(shard state.Shard, head queueHead) { o.shards[shard].queueHead = head })
	}
}

// beginBlocks switches the group to blocks for good, even for a late entry of a lower level.
func (o *outbox) beginBlocks() {
	o.inBlocks = true
	o.markHeadChanged(o.groupShard)
}

func (o *outbox) markHeadChanged(shard state.Shard) {
	if s := &o.shards[shard]; !s.changed {
		s.changed, o.changedHeads = true, append(o.changedHeads, shard)
	}
}

func (o *outbox) storeShardHead(shard state.Shard) {
	o.cellOf(shard).Set(tabOutboxHead, "", new(o.shards[shard].queueHead), 0)
}

// flushEntry stores the entry's records and heads. It extends the journal in place, as
// [blocklist.List.Append] does.
func (o *outbox) flushEntry() {
	o.closeBlock()
	if len(o.changedHeads) == 0 {
		return
	}
	// A full journal begins anew, with the heads of all shards.
	if limit := journalBytesPerShard * len(o.shards); len(o.heads) > limit {
		o.heads = make([]byte, 0, limit+limit/4)
		for shard := range o.placement.ownedShards {
			o.markHeadChanged(shard)
		}
	}
	heads := o.heads
	for _, shard := range o.changedHeads {
		s := &o.shards[shard]
		s.changed = false
		heads = binary.AppendUvarint(binary.AppendUvarint(binary.AppendUvarint(heads, uint64(shard)), s.Next), s.Next-s.Acked)
	}
	o.heads, o.changedHeads = heads, o.changedHeads[:0]
	o.cellOf(o.groupShard).Set(tabOutboxHeads, "", &outboxHeads{heads}, 0)
}
