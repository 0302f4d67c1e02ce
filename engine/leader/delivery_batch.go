package leader

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// This file is the part of [Delivery] that decides how large a transaction is and when it starts.

// cutBatch takes a batch from the head of the queue.
func (d *Delivery) cutBatch() Op {
	bytes := 0
	d.through = map[uint16]uint64{}
	for d.batch = 0; d.batch < min(len(d.queue), d.limits.BatchRecords); d.batch++ {
		r := d.queue[d.batch]
		bytes += recordBytes(r)
		if d.batch > 0 && bytes > d.batchLimit {
			break
		}
		d.through[uint16(r.Shard)] = r.Outbox
	}
	d.full = d.batch < len(d.queue)
	return Op{Kind: OpSend, Slot: d.slot, Records: slices.Clone(d.queue[:d.batch]), Through: d.through}
}

// recordBytes estimates a record's stored size. The core has measured its payload.
func recordBytes(r *operators.Record) int {
	c := &r.Cause
	return recordOverhead + int(r.Bytes) + len(r.Type) + len(r.Key) + len(r.ID) + len(c.Source) + len(c.ID) + len(c.Trace)
}

// A batch of safeBatchBytes passes a slow link or a low quota within the transaction's timeout.
// Batches grow beyond it only while they take less than quickSend, and any error ends that.
const (
	safeBatchBytes = 512 << 10
	quickSend      = state.Second
)

// growBatch doubles a batch limit that has held records back.
func (d *Delivery) growBatch(took, now state.Time) {
	most := d.limits.BatchBytes
	if took >= quickSend {
		most = min(most, safeBatchBytes)
	}
	if d.full && now >= d.growAt {
		d.batchLimit *= 2
	}
	d.batchLimit = min(d.batchLimit, most)
}

// chooseFillTime returns how long records may wait to fill a transaction, which writes markers, and
// progress for every shard. They wait only while so much is unread that decisions are late anyway.
func chooseFillTime(unread int64, replay bool) state.Time {
	switch {
	case unread < longBacklog:
		return 0
	case replay:
		return replayFillTime
	}
	return backlogFillTime
}

// nextSendAt returns when the next transaction may start.
func (d *Delivery) nextSendAt() state.Time {
	if d.fillFor > 0 && !d.full && len(d.queue) < d.limits.BatchRecords {
		return max(d.sendAt, d.sentAt+d.fillFor)
	}
	return d.sendAt
}

// pauseAfter returns the pause after a transaction: the rest of Config.SendInterval, and, if
// the transaction was not full, at least as long as it took. The broker needs about that long
// to write its markers after answering, so a trickle would keep it as busy as a flood.
func (d *Delivery) pauseAfter(took state.Time) state.Time {
	pause := max(0, d.interval-took)
	if d.slots > 1 && !d.full {
		pause = max(pause, took)
	}
	return min(pause, maxSendPause)
}

const (
	maxSendPause    = 2 * state.Millisecond
	backlogFillTime = 50 * state.Millisecond
	replayFillTime  = 500 * state.Millisecond
	longBacklog     = 2_000
)
