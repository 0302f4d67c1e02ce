package core

import (
	"iter"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// Below [BlockLevel] each record is a row of its shard. They precede the shard's records in blocks.

var tabOutbox = newTable[operators.Record]("!outbox", "outbox", allowLargeRows) // row key: number

func (o *outbox) appendLegacyRecord(shard state.Shard, r *operators.Record) {
	o.cellOf(shard).Set(tabOutbox, numberKey(r.Outbox), r, 0)
	o.storeShardHead(shard)
	o.countRecord(&o.shards[shard], r, nil)
	o.out.Records = append(o.out.Records, r)
}

func (s *shardOutbox) hasLegacyRecords() bool { return len(s.unacked) > 0 && s.unacked[0].block == nil }

// deleteLegacyRecords deletes the rows of a shard's oldest records.
func (o *outbox) deleteLegacyRecords(shard state.Shard, count int) {
	if s := &o.shards[shard]; s.hasLegacyRecords() {
		cell := o.cellOf(shard)
		for n := range uint64(count) {
			cell.Delete(tabOutbox, numberKey(s.Acked+1+n))
		}
	}
}

func (o *outbox) legacyRecords(shard state.Shard) iter.Seq2[uint64, *operators.Record] {
	if s := &o.shards[shard]; s.hasLegacyRecords() {
		return unackedRows[operators.Record](o.cellOf(shard), tabOutbox, s.queueHead)
	}
	return func(func(uint64, *operators.Record) bool) {}
}
