package timerqueue

import (
	"maps"
	"slices"

	"anabranch.dev/engine/core/internal/blocklist"
	"anabranch.dev/engine/core/internal/duetime"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/state/packing"
)

// Queue is the timers of one stage in one group.
type Queue struct {
	store      state.Store
	codec      state.Codec
	groupShard state.Shard
	stage      string // its name is the key of the queue's cells

	first      state.Time // earliest due time of the timers that have not fired, 0 for none
	firstMoved bool       // first has moved on within its bucket, and has to be stored at the end of this entry
	open       []*Timer   // the first bucket's timers that have not fired, in order; empty if it is not open
	fired      state.Time // latest due time of the first bucket's timers that have fired, 0 for none

	pending      map[uint64]*blocklist.Batch // by bucket: added, and not stored yet
	pendingBytes int
	spare        []byte // for the next pending bucket
	arrivals     uint64 // the last number that was given to an open timer
	slab         operators.Slab[Timer]
	topicIDs     packing.TopicIDs
	buffer       []byte // reused by Add
}

var (
	tabQueued   = blocklist.NewTable("!queue", "timers")
	stageQueued = state.StageID(state.IDOf(tabQueued.Stage))
)

// Tables lists the tables that the package writes.
func Tables() []*state.Table { return []*state.Table{tabQueued} }

// Load returns the queue of a stage that is stored in a group's own shard.
func Load(store state.Store, codec state.Codec, groupShard state.Shard, stage string) *Queue {
	q := &Queue{store: store, codec: codec, groupShard: groupShard, stage: stage, pending: map[uint64]*blocklist.Batch{}}
	q.findFirst(0)
	q.PeekDue(q.first) // opens the first bucket, which may hold timers that have fired
	return q
}

// NextDue returns the time of the first timer, 0 for none. It reads no row.
func (q *Queue) NextDue() state.Time { return q.first }

func (q *Queue) cellIn(shard state.Shard) state.CellID {
	return state.CellID{Shard: shard, Stage: stageQueued, Key: q.stage}
}

func (q *Queue) listOf(shard state.Shard, bucket uint64) blocklist.List {
	return blocklist.New(q.store.Cell(q.cellIn(shard)), tabQueued, packing.NumberKey(bucket))
}

// findFirst looks for the earliest timer from a bucket on.
func (q *Queue) findFirst(bucket uint64) {
	blocklist.FindFirstDue(q.store.Cell(q.cellIn(q.groupShard)), tabQueued, bucket, &q.first)
	for _, p := range q.pending { // a minimum: the order of the map does not matter
		q.first = duetime.Earlier(q.first, p.First)
	}
}

func (q *Queue) addItem(due state.Time, item []byte) {
	bucket := bucketOf(due)
	switch {
	case due <= q.fired: // the clock has gone back, or a shard has come that is behind
		q.dropFired()
	case bucket < bucketOf(q.first): // a new first bucket; had any of the old one fired, the case above would hold
		q.open = nil
	case bucket == bucketOf(q.first) && len(q.open) > 0: // an open bucket is not read again
		visitTimers(bucket, item, q.insertTimer)
	}
	q.first = duetime.Earlier(q.first, due)
	p := q.pending[bucket]
	if p == nil {
		p, q.spare = &blocklist.Batch{Items: q.spare[:0]}, nil
		q.pending[bucket] = p
	}
	p.Items, p.First = append(p.Items, item...), duetime.Earlier(p.First, due)
	q.pendingBytes += len(item)
	if q.pendingBytes >= blocklist.MaxBatchBytes {
		q.storePending()
	}
}

func (q *Queue) storePending() {
	if len(q.pending) == 0 {
		return
	}
	for _, bucket := range slices.Sorted(maps.Keys(q.pending)) {
		p := q.pending[bucket]
		q.listOf(q.groupShard, bucket).Append(p.Items, p.First, 0)
		if cap(p.Items) > cap(q.spare) {
			q.spare = p.Items
		}
	}
	clear(q.pending)
	q.pendingBytes = 0
}

// FlushEntry stores what the entry has changed. It must precede each commit.
func (q *Queue) FlushEntry() {
	q.storePending()
	// This comes second: timers that were added and fired in this entry have just lowered the list's due time.
	if q.firstMoved {
		q.firstMoved = false
		q.listOf(q.groupShard, bucketOf(q.first)).SetFirst(q.first)
	}
}

// PeekDue returns the first timer if it is due by now, or else nil.
func (q *Queue) PeekDue(now state.Time) *Timer {
	if !duetime.ComesBy(q.first, now) {
		return nil
	}
	if len(q.open) == 0 {
		bucket := bucketOf(q.first)
		q.listOf(q.groupShard, bucket).Visit(func(_ string, items []byte) { q.readItems(bucket, items) })
		if p := q.pending[bucket]; p != nil {
			q.readItems(bucket, p.Items)
		}
		slices.SortFunc(q.open, compareTimers)
	}
	return q.open[0]
}

// readItems adds packed timers to the open bucket, unless they have fired.
func (q *Queue) readItems(bucket uint64, items []byte) {
	visitTimers(bucket, items, func(t Timer) {
		if t.Due < q.first {
			q.fired = max(q.fired, t.Due)
		} else {
			q.open = append(q.open, q.numberTimer(t))
		}
	})
}

func (q *Queue) insertTimer(t Timer) {
	numbered := q.numberTimer(t)
	at, _ := slices.BinarySearchFunc(q.open, numbered, compareTimers)
	q.open = slices.Insert(q.open, at, numbered)
}

// numberTimer returns a copy with the next arrival.
func (q *Queue) numberTimer(t Timer) *Timer {
	numbered := q.slab.New()
	q.arrivals++
	*numbered, numbered.arrival = t, q.arrivals
	return numbered
}

// DropFirst removes the timer that [Queue.PeekDue] has returned. Timers that are due at the same time
// must all be removed in one entry.
func (q *Queue) DropFirst() {
	t := q.open[0]
	q.open = q.open[1:]
	if len(q.open) > 0 {
		q.first, q.fired, q.firstMoved = q.open[0].Due, t.Due, true
		return
	}
	q.deleteFirstBucket()
	q.findFirst(bucketOf(t.Due) + 1)
}

// deleteFirstBucket deletes the first bucket's timers, stored and pending. It leaves first as it is.
func (q *Queue) deleteFirstBucket() {
	bucket := bucketOf(q.first)
	q.listOf(q.groupShard, bucket).Take(func([]byte) {})
	if p := q.pending[bucket]; p != nil {
		q.pendingBytes -= len(p.Items)
		delete(q.pending, bucket)
	}
	q.open, q.fired, q.firstMoved = nil, 0, false
}

// dropFired closes the first bucket, and stores it anew without the timers that have fired.
func (q *Queue) dropFired() {
	left := q.open
	q.open = nil
	if q.fired == 0 {
		return // it may be open on some replicas only, so its rows must stay as they are
	}
	q.deleteFirstBucket()
	for _, t := range left {
		q.addItem(t.Due, []byte(t.item))
	}
}

// VisitUpcoming visits the stored timers that are due from one time up to another, in no order and without taking
// them. Some may have fired.
func (q *Queue) VisitUpcoming(from, until state.Time, fn func(ref Ref)) {
	for _, bucket := range q.listBuckets(q.groupShard, from, until) {
		q.listOf(q.groupShard, bucket).Visit(func(_ string, items []byte) {
			visitTimers(bucket, items, func(t Timer) {
				if t.Due >= from && t.Due <= until {
					fn(t.Ref)
				}
			})
		})
	}
}

// listBuckets returns a shard's stored buckets that overlap a span of time.
func (q *Queue) listBuckets(shard state.Shard, from, until state.Time) []uint64 {
	return blocklist.ListBuckets(q.store.Cell(q.cellIn(shard)), tabQueued, bucketOf(max(from, 0)), until)
}
