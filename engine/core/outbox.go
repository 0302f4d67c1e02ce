package core

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/state/packing"
	"anabranch.dev/topology"
)

// outbox is the part that keeps records for Kafka until their delivery is acknowledged. The
// records of an entry form a block in the group shard, which is deleted with the last of them; see block.go.
// outbox_head.go keeps each shard's numbers.
//
// Invariants: a shard's records are numbered from 1 without gaps, and all unacknowledged ones
// are stored. Positions order the records of all shards by emission.
type outbox struct {
	*txn
	placement *placement
	copies    *outboxCopies

	shards         []shardOutbox
	position       uint64 // of the last record
	progress       int64  // offset in the progress partition where a new leader starts reading
	unackedRecords int
	unackedBytes   int64

	open      []*operators.Record // not yet in a block; reused
	openBytes int64               // their estimated size
	openUse   *blockUse           // of the block that they will be

	heads        []byte        // of the [outboxHeads]
	changedHeads []state.Shard // whose heads this entry has yet to append to those
}

type shardOutbox struct {
	queueHead
	unacked []unackedRecord // oldest first
	changed bool            // it is in outbox.changedHeads
}

type unackedRecord struct {
	size  int64
	block *blockUse // nil if the record has a row of its own
}

// blockUse counts the unacknowledged records of a block.
type blockUse struct {
	row     string
	time    state.Time // of its first record
	unacked int
}

var (
	tabOutboxBlock = newTable[outboxBlock]("!outbox", "block", allowLargeRows) // row key: first position
	stageOutbox    = stageID(tabOutboxBlock.Stage)
)

// outboxBlock shares its records with the [Output].
type outboxBlock struct{ Records []*operators.Record }

func (b *outboxBlock) Visit(v state.Visitor) { state.VisitPointers(v, "records", &b.Records) }

// estimateSize returns the size of a record with its envelope.
func estimateSize(r *operators.Record) int64 { return 512 + int64(len(r.Key)) + int64(r.Bytes) }

func newOutbox(t *txn, p *placement, position uint64, progress int64) *outbox {
	o := &outbox{txn: t, placement: p, shards: make([]shardOutbox, t.cfg.totalShards()), position: position, progress: progress}
	o.copies = loadOutboxCopies(t)
	o.loadHeads()
	return o
}

func (o *outbox) cellOf(shard state.Shard) state.Cell { return o.openCell(shard, stageOutbox, "") }

func (o *outbox) loadShard(shard state.Shard) {
	cell, s := o.cellOf(shard), &o.shards[shard]
	if s.Next == 0 {
		s.queueHead = readQueueHead(cell, tabOutboxHead)
	}
	for _, r := range unackedRows[operators.Record](cell, tabOutbox, s.queueHead) {
		o.countRecord(s, r, nil)
	}
}

// loadBlocks must follow loadShard of all shards.
func (o *outbox) loadBlocks() {
	o.scanBlocks(func(row string, records []*operators.Record) {
		use := &blockUse{row: row, time: records[0].Time}
		for _, r := range records {
			if o.isUnacked(r) {
				o.countRecord(&o.shards[r.Shard], r, use)
			}
		}
	})
}

func (o *outbox) scanBlocks(fn func(row string, records []*operators.Record)) {
	o.cellOf(o.groupShard).Scan(tabOutboxBlock, "", "", func(row string, v state.Visitable) bool {
		fn(row, v.(*outboxBlock).Records)
		return true
	})
}

func (o *outbox) isUnacked(r *operators.Record) bool { return r.Outbox > o.shards[r.Shard].Acked }

// unloadShard forgets a shard that has left, and takes its records out of the blocks and the output. It has
// unacknowledged ones only in a recovered cluster in which two groups had the shard.
func (o *outbox) unloadShard(shard state.Shard) {
	o.closeBlock()
	s, cell := &o.shards[shard], o.cellOf(o.groupShard)
	o.releaseOldest(s, len(s.unacked))
	s.queueHead = queueHead{}
	if !o.inBlocks {
		return
	}
	o.markHeadChanged(shard)
	isOfShard := func(r *operators.Record) bool { return r.Shard == uint64(shard) }
	// A copy, because a halt restores the earlier output.
	o.out.Records = slices.DeleteFunc(slices.Clone(o.out.Records), isOfShard)
	var rows []string
	o.scanBlocks(func(row string, records []*operators.Record) {
		if slices.ContainsFunc(records, isOfShard) {
			rows = append(rows, row)
		}
	})
	for _, row := range rows {
		records := slices.DeleteFunc(slices.Clone(cell.Get(tabOutboxBlock, row).(*outboxBlock).Records), isOfShard)
		for i, r := range records {
			records[i] = o.copyDecoded(r)
		}
		cell.Set(tabOutboxBlock, row, &outboxBlock{records}, 0)
	}
}

// appendRecord numbers, stamps and keeps r. It is in the output after closeBlock.
func (o *outbox) appendRecord(shard state.Shard, r *operators.Record) {
	s := &o.shards[shard]
	o.position++
	r.Shard, r.Outbox, r.Position, r.Time = uint64(shard), s.Next, o.position, o.logTime
	s.Next++
	if !o.inBlocks {
		o.appendLegacyRecord(shard, r)
		return
	}
	if len(o.open) == 0 {
		o.openUse = &blockUse{row: packing.NumberKey(r.Position), time: r.Time}
	}
	o.open = append(o.open, r)
	o.countRecord(s, r, o.openUse)
	o.markHeadChanged(shard)
	o.openBytes += estimateSize(r)
	if o.openBytes >= maxBlockBytes {
		o.closeBlock()
	}
}

// closeBlock stores the records appended so far, and adds them to the output.
func (o *outbox) closeBlock() {
	if len(o.open) == 0 {
		return
	}
	records := slices.Clone(o.open)
	clear(o.open)
	o.open, o.openBytes = o.open[:0], 0
	o.cellOf(o.groupShard).Set(tabOutboxBlock, o.openUse.row, &outboxBlock{records}, 0)
	o.copies.addBlock(records)
	o.out.Records = append(o.out.Records, records...)
}

// applyAck releases the records that are known to be in Kafka.
func (o *outbox) applyAck(a *Ack) {
	shard := state.Shard(a.Shard)
	if !o.placement.ownsShard(shard) {
		return // the shard left after everything was acknowledged
	}
	s := &o.shards[shard]
	if a.Through >= s.Next {
		o.haltUnlessSkipped("ack_beyond_outbox")
		return
	}
	o.progress = max(o.progress, a.Progress)
	if a.Through <= s.Acked {
		return
	}
	o.closeBlock() // releaseOldest may delete the open block, and must find it stored
	count := int(a.Through - s.Acked)
	o.deleteLegacyRecords(shard, count)
	if planted.Is("core: acknowledgement trims one too many") && count < len(s.unacked) {
		o.deleteLegacyRecords(shard, count+1)
		if next := s.unacked[count].block; next != nil {
			o.cellOf(o.groupShard).Delete(tabOutboxBlock, next.row)
		}
	}
	if count <= len(s.unacked) && s.unacked[count-1].block != nil {
		o.copies.trimBehind(s.unacked[count-1].block.time, count)
	}
	o.releaseOldest(s, count)
	s.Acked = a.Through
	if o.inBlocks {
		o.markHeadChanged(shard)
	}
	if !o.inBlocks || o.placement.frozen[shard] {
		o.storeShardHead(shard)
	}
	o.out.Trimmed = append(o.out.Trimmed, *a)
}

func (o *outbox) resetProgress() { o.progress = 0 }

func (o *outbox) countRecord(s *shardOutbox, r *operators.Record, block *blockUse) {
	size := estimateSize(r)
	s.unacked = append(s.unacked, unackedRecord{size, block})
	o.unackedRecords++
	o.unackedBytes += size
	if block != nil {
		block.unacked++
	}
}

// releaseOldest uncounts a shard's oldest records, and deletes the blocks that have no others.
func (o *outbox) releaseOldest(s *shardOutbox, records int) {
	records = min(records, len(s.unacked))
	for _, r := range s.unacked[:records] {
		o.unackedBytes -= r.size
		if r.block == nil {
			continue
		}
		r.block.unacked--
		if r.block.unacked == 0 {
			o.cellOf(o.groupShard).Delete(tabOutboxBlock, r.block.row)
		}
	}
	o.unackedRecords -= records
	s.unacked = s.unacked[:copy(s.unacked, s.unacked[records:])]
}

// hasUnacked reports whether a record emitted up to a log time may still be stored.
func (o *outbox) hasUnacked(upTo state.Time) bool {
	for shard := range o.placement.ownedShards {
		unacked := o.shards[shard].unacked
		if i := slices.IndexFunc(unacked, func(r unackedRecord) bool { return r.block != nil }); i >= 0 && unacked[i].block.time <= upTo {
			return true
		}
		for _, oldest := range o.legacyRecords(shard) {
			if oldest.Time <= upTo {
				return true
			}
			break
		}
	}
	return false
}

func (o *outbox) visitUnacked(fn func(*operators.Record) bool) {
	var all []*operators.Record
	for shard := range o.placement.ownedShards {
		for _, r := range o.legacyRecords(shard) {
			all = append(all, r)
		}
	}
	slices.SortFunc(all, func(a, b *operators.Record) int { return cmp.Compare(a.Position, b.Position) })
	o.scanBlocks(func(_ string, records []*operators.Record) {
		for _, r := range records {
			if o.isUnacked(r) {
				all = append(all, r)
			}
		}
	})
	for _, stored := range all {
		if !fn(o.copyDecoded(stored)) {
			return
		}
	}
}

// copyDecoded returns a copy of a stored record, with its payload decoded. Only such a copy may be
// stored again: bytes read after a restart would keep their old level, unlike on other replicas.
func (o *outbox) copyDecoded(stored *operators.Record) *operators.Record {
	r := new(*stored)
	o.decodePayload(&r.Payload, func() state.Visitable { return NewPayload(o.cfg.Plan, r) })
	return r
}

// NewPayload returns an empty payload for r, or nil if the plan no longer has its port.
func NewPayload(plan *topology.Plan, r *operators.Record) state.Visitable {
	if r.Topic == DeadLetterTopic {
		return &operators.DeadLetter{}
	}
	if out := plan.Out(uint32(r.Port)); out != nil {
		return out.New()
	}
	return nil
}
