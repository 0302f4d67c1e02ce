package core

import (
	"strconv"

	"anabranch.dev/engine/core/internal/blocklist"
	"anabranch.dev/engine/core/internal/keymeta"
	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// dealer is the half of [Regrouping] that streams an old group's rows into a new one.
type dealer struct {
	*txn
	outbox      *outbox
	timers      *timers
	conflater   *conflater
	decisions   *decisions
	outcomes    *outcomes
	deadLetters *deadLetters
	commitEntry func()

	entryBytes    int
	hasBroadcasts bool
}

const (
	// dealEntryBytes is about how much is written between two commits.
	dealEntryBytes = 256 << 10
	// dealRowBytes is what a row counts besides its keys and value.
	dealRowBytes = 64
)

// countBytes ends the entry if it is full. Cells must be opened anew afterwards.
func (d *dealer) countBytes(n int) {
	if d.entryBytes += n + dealRowBytes; d.entryBytes < dealEntryBytes {
		return
	}
	d.commitEntry()
	d.out, d.entryBytes = &Output{}, 0
	d.beginEntry(d.index + 1)
}

// takeShards takes some shards of an old group, with their part of the group's blocks.
func (d *dealer) takeShards(old *Core, rows state.Reader, shards []state.Shard) error {
	taken := make([]bool, old.txn.cfg.totalShards())
	if !d.hasBroadcasts && !planted.Is("core: a new group gets no broadcast tables") {
		if err := d.copyBroadcasts(rows, old.txn.groupShard); err != nil {
			return err
		}
	}
	for _, s := range shards {
		if err := d.copyShard(rows, s); err != nil {
			return err
		}
		taken[s] = true
		d.outbox.continueShard(s, old.outbox.shards[s].Acked)
		d.conflater.loadLegacyShard(s)
	}
	old.VisitPendingRecords(func(r *operators.Record) bool {
		if taken[r.Shard] && !planted.Is("core: a regrouping forgets undelivered records") {
			d.appendRecord(state.Shard(r.Shard), r)
		}
		return true
	})
	d.conflater.scheduleBacklog()
	for _, q := range old.conflater.queue {
		if taken[q.shard] {
			d.conflater.keepLatest(state.CellID{Shard: state.Shard(q.shard), Stage: state.StageID(q.stage), Key: q.key}, new(*q.record))
		}
	}
	for _, q := range d.timers.queues {
		if err := q.CopyFromGroup(rows, old.txn.groupShard, taken, d.countBytes); err != nil {
			return err
		}
	}
	return d.takeDecisions(rows, old.txn.groupShard, taken)
}

func (d *dealer) putRow(r state.StoredRow) {
	d.store.Put(r)
	if r.Table == keymeta.TabCell.ID && !planted.Is("core: a regrouped cell gets no reminder") {
		d.timers.remindOfImport(r.Cell)
	}
	d.countBytes(len(r.Cell.Key) + len(r.Row) + len(r.Value))
}

func (d *dealer) copyBroadcasts(rows state.Reader, from state.Shard) error {
	d.hasBroadcasts = true
	return rows.Stored(from, func(r state.StoredRow) bool {
		if r.Cell.Key == broadcastKey {
			r.Cell.Shard = d.groupShard
			d.putRow(r)
		}
		return true
	})
}

// copyShard leaves out the lanes, which are empty and begin anew, and the outbox, whose records get other positions.
func (d *dealer) copyShard(rows state.Reader, s state.Shard) error {
	return rows.Stored(s, func(r state.StoredRow) bool {
		switch r.Cell.Stage {
		case stageLane, stageInbox, stagePublished, stageOutbox:
		default:
			d.putRow(r)
		}
		return true
	})
}

// continueShard makes a shard's empty outbox go on after a number.
func (o *outbox) continueShard(s state.Shard, acked uint64) {
	if o.shards[s].queueHead = (queueHead{Next: acked + 1, Acked: acked}); o.inBlocks {
		o.markHeadChanged(s)
	} else {
		o.storeShardHead(s)
	}
}

// appendRecord adds a copy of an undelivered record to the outbox. All that its consumers see stays the same.
func (d *dealer) appendRecord(s state.Shard, r *operators.Record) {
	now := d.logTime
	d.logTime = r.Time // the outbox stamps the record with it
	d.outbox.appendRecord(s, new(*r))
	d.logTime = now
	d.countBytes(int(estimateSize(r)))
}

// takeDecisions gives some shards their ids from an old group's lists, which are bounded.
func (d *dealer) takeDecisions(rows state.Reader, from state.Shard, taken []bool) error {
	var keys []string
	if err := rows.Cells(from, stageDecision, "", func(key string) bool { keys = append(keys, key); return true }); err != nil {
		return err
	}
	for _, key := range keys {
		hour, err := strconv.ParseInt(key, 16, 64)
		if err != nil {
			return err
		}
		shares := make([][]byte, len(taken))
		err = rows.Scan(hourCellID(from, hour), tabDecisionBlock, "", "", func(_ string, v state.Visitable) bool {
			visitDecisions(v.(*blocklist.Block).Items, func(it indexedDecision) { shares[it.shard] = append(shares[it.shard], it.item...) })
			return true
		})
		if err != nil {
			return err
		}
		for s, share := range shares {
			if taken[s] && share != nil {
				d.decisions.appendToHour(state.Shard(s), hour, share)
				d.countBytes(len(share))
			}
		}
	}
	return nil
}

// inheritGroup takes what belongs to an old group and to none of its shards. An id of a dead letter
// names the group's shard, so it is kept only by the group of the same number.
func (d *dealer) inheritGroup(g *oldGroup, sameNumber bool) {
	own := d.groupShard
	for _, old := range g.counters {
		k := d.outcomes.ensureCounter(old.origin)
		k.counterRow = counterRow{k.Applied + old.Applied, k.Duplicates + old.Duplicates, k.DeadLetters + old.DeadLetters}
		k.Ignored += old.Ignored
		d.outcomes.dirty = append(d.outcomes.dirty, k)
	}
	d.outcomes.flushCounters()
	for _, l := range g.letters {
		if l = new(*l); !sameNumber {
			l.ID = ""
		}
		d.deadLetters.storeLetter(own, l)
	}
	for _, r := range g.ownRecords {
		d.appendRecord(own, r)
	}
}
