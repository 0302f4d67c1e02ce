package timerqueue

import (
	"anabranch.dev/engine/core/internal/blocklist"
	"anabranch.dev/engine/core/internal/duetime"
	"anabranch.dev/state"
	"anabranch.dev/state/packing"
)

// ExportShard moves a shard's timers into its own rows, where they don't fire. It rewrites all buckets.
func (q *Queue) ExportShard(shard state.Shard) {
	q.dropFired()
	q.storePending()
	for _, bucket := range q.listBuckets(q.groupShard, 0, duetime.Max) {
		for _, t := range q.takeBucket(q.groupShard, bucket) {
			if t.Shard == shard {
				q.listOf(shard, bucket).Append([]byte(t.item), t.Due, 0)
			} else {
				q.addItem(t.Due, []byte(t.item))
			}
		}
	}
	q.findFirst(0)
}

// ImportShard takes the timers out of a shard's own rows.
func (q *Queue) ImportShard(shard state.Shard) {
	for _, bucket := range q.listBuckets(shard, 0, duetime.Max) {
		for _, t := range q.takeBucket(shard, bucket) {
			q.addItem(t.Due, []byte(t.item))
		}
	}
}

func (q *Queue) takeBucket(shard state.Shard, bucket uint64) (timers []Timer) {
	q.listOf(shard, bucket).Take(func(items []byte) {
		visitTimers(bucket, items, func(t Timer) { timers = append(timers, t) })
	})
	return timers
}

// CopyFromGroup adds the timers of some shards that have not fired in another group, in their order of arrival. rows is
// a view of that group, and wanted is by shard. After each timer it calls added with its size; added may end the entry.
func (q *Queue) CopyFromGroup(rows state.Reader, groupShard state.Shard, wanted []bool, added func(bytes int)) error {
	var bucket uint64
	var open blocklist.Block // it is stored before the sealed blocks of its bucket, and is newer
	take := func(items []byte) {
		visitTimers(bucket, items, func(t Timer) {
			if wanted[t.Shard] && t.Due >= open.First {
				q.addItem(t.Due, []byte(t.item))
				added(len(t.item))
			}
		})
	}
	err := rows.Scan(q.cellIn(groupShard), tabQueued, "", "", func(row string, v state.Visitable) bool {
		if next, isOpen := packing.ParseNumberKey(row); isOpen {
			take(open.Items)
			bucket, open = next, *v.(*blocklist.Block)
		} else {
			take(v.(*blocklist.Block).Items)
		}
		return true
	})
	take(open.Items)
	return err
}
