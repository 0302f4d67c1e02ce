package core

import (
	"container/heap"
	"encoding/binary"
	"slices"
	"strings"

	"anabranch.dev/state"
)

// agenda is the part that keeps reminders to look into cells at their due times. A reminder is
// never moved or withdrawn: the cell's [keyMeta] says what is due when it comes. Each bucket of
// log time is a [blockList] in the group shard, and only the current one is in memory.
//
// Invariants: a reminder is returned once, by the first takeDue at or after its time; only a
// rewind repeats some. What is in memory between entries follows from the rows.
type agenda struct {
	*txn

	taken        state.Time   // reminders in buckets up to this time have been returned
	takenChanged bool         // in this entry
	current      reminderHeap // the others in the bucket of taken
	later        state.Time   // of the first reminder in a later bucket, 0 for none
	overdue      state.Time   // of the first reminder in overdueBucket, 0 for none

	pending      map[uint64]*pendingBucket // not stored yet
	pendingBytes int
	spare        []*pendingBucket
}

// reminder says that something may be due in a cell.
type reminder struct {
	id  state.CellID
	due state.Time
	// next is a time by which another reminder of the cell comes, 0 if none is known. Without it,
	// a cell would be listed for its distant expiry again after each of its short timers.
	next state.Time
}

type pendingBucket struct {
	items []byte // packed: offset of due in the bucket, shard, stage, key, next
	first state.Time
}

var (
	tabReminders = newTable[packedBlock]("!agenda", "reminders", allowLargeRows) // list name: bucket
	tabTaken     = newTable[floorRow]("!agenda", "taken")
	stageAgenda  = stageID(tabReminders.Stage)
)

const (
	overdueBucket   = 0 // reminders that were due when they were added
	parkedBucket    = 1 // reminders that came while their shard was moving
	firstTimeBucket = 2
	bucketBits      = 24 // a bucket spans 2²⁴ µs, about 17 s
)

func bucketOf(t state.Time) uint64 { return uint64(max(t, 0))>>bucketBits + firstTimeBucket }

// visitReminders unpacks a block. Reminders in the two special buckets are due at 0.
func visitReminders(bucket uint64, items []byte, fn func(r reminder)) {
	start := state.Time(max(bucket, firstTimeBucket)-firstTimeBucket) << bucketBits
	for u := (unpacker{packed: string(items)}); u.hasMore(); {
		due := start + state.Time(u.readUint())
		id := state.CellID{Shard: state.Shard(u.readUint()), Stage: state.StageID(u.readID()), Key: strings.Clone(u.readString())}
		fn(reminder{id, due, u.readTime(0)})
	}
}

func loadAgenda(t *txn) *agenda {
	a := &agenda{txn: t, pending: map[uint64]*pendingBucket{}}
	a.taken = rowOr(a.cell(), tabTaken, "", floorRow{}).Time
	a.overdue = rowOr(a.cell(), tabReminders, numberKey(overdueBucket), packedBlock{}).First
	a.loadCurrent()
	return a
}

func (a *agenda) cell() state.Cell { return a.openCell(a.groupShard, stageAgenda, "") }

func (a *agenda) listOf(bucket uint64) blockList {
	return blockList{a.cell(), tabReminders, numberKey(bucket)}
}

func (a *agenda) loadCurrent() {
	a.current = nil
	a.pushBucket(bucketOf(a.taken))
	a.findLater(bucketOf(a.taken))
}

// pushBucket adds to the heap the reminders of a bucket that were not returned yet.
func (a *agenda) pushBucket(bucket uint64) {
	a.listOf(bucket).visitBlocks(func(_ string, items []byte) {
		visitReminders(bucket, items, func(r reminder) {
			if r.due > a.taken {
				a.current.pushReminder(r)
			}
		})
	})
}

// findLater looks for the first reminder after a bucket. Nothing must be pending.
func (a *agenda) findLater(bucket uint64) {
	a.later = 0
	a.cell().Scan(tabReminders, "", numberKey(bucket+1), func(_ string, open state.Visitable) bool {
		a.later = open.(*packedBlock).First
		return false
	})
}

// nextDue returns the time of the first reminder, 0 for none.
func (a *agenda) nextDue() state.Time {
	if len(a.current) > 0 {
		return earlierOf(a.overdue, a.current[0].due)
	}
	return earlierOf(a.overdue, a.later)
}

// addReminder must not be called during an operator's call, which may be rolled back.
func (a *agenda) addReminder(r reminder) {
	bucket := bucketOf(r.due)
	switch {
	case r.due <= max(a.logTime, a.taken):
		bucket, a.overdue = overdueBucket, earlierOf(a.overdue, r.due)
	case bucket == bucketOf(a.taken):
		a.current.pushReminder(r)
	default:
		a.later = earlierOf(a.later, r.due)
	}
	a.appendPending(bucket, r)
}

// parkReminder keeps a reminder until resumeParked.
func (a *agenda) parkReminder(r reminder) { a.appendPending(parkedBucket, r) }

func (a *agenda) resumeParked() {
	for _, r := range a.takeBucket(nil, parkedBucket) {
		r.due = max(a.logTime, 1)
		a.addReminder(r)
	}
}

func (a *agenda) appendPending(bucket uint64, r reminder) {
	p := a.pending[bucket]
	if p == nil {
		if n := len(a.spare); n > 0 {
			p, a.spare = a.spare[n-1], a.spare[:n-1]
		} else {
			p = &pendingBucket{}
		}
		p.items, p.first, a.pending[bucket] = p.items[:0], 0, p
	}
	var offset uint64
	if bucket >= firstTimeBucket {
		offset = uint64(r.due) & (1<<bucketBits - 1)
	}
	b := binary.AppendUvarint(binary.AppendUvarint(p.items, offset), uint64(r.id.Shard))
	b = packTime(packString(binary.BigEndian.AppendUint32(b, uint32(r.id.Stage)), r.id.Key), r.next, 0)
	a.pendingBytes += len(b) - len(p.items)
	if p.items, p.first = b, earlierOf(p.first, r.due); a.pendingBytes >= maxPendingBytes {
		a.storePending()
	}
}

func (a *agenda) storePending() {
	if len(a.pending) == 0 {
		return
	}
	buckets := make([]uint64, 0, 16)
	for bucket := range a.pending { // the order of the map does not matter: they are sorted below
		buckets = append(buckets, bucket)
	}
	slices.Sort(buckets)
	for _, bucket := range buckets {
		p := a.pending[bucket]
		a.listOf(bucket).appendItems(p.items, p.first, 0)
		a.spare = append(a.spare, p)
	}
	clear(a.pending)
	a.pendingBytes = 0
}

func (a *agenda) flushEntry() {
	if a.storePending(); a.takenChanged {
		a.takenChanged = false
		a.cell().Set(tabTaken, "", &floorRow{a.taken}, 0)
	}
}

// deleteBucket passes the bucket's packed reminders to fn, and deletes them.
func (a *agenda) deleteBucket(bucket uint64, fn func(items []byte)) {
	a.listOf(bucket).takeBlocks(fn)
	if p := a.pending[bucket]; p != nil {
		fn(p.items)
		a.pendingBytes, a.spare = a.pendingBytes-len(p.items), append(a.spare, p)
		delete(a.pending, bucket)
	}
}

func (a *agenda) takeBucket(list []reminder, bucket uint64) []reminder {
	a.deleteBucket(bucket, func(items []byte) {
		visitReminders(bucket, items, func(r reminder) { list = append(list, r) })
	})
	return list
}

// takeDue appends the reminders that log time has reached.
func (a *agenda) takeDue(due []reminder) []reminder {
	if a.overdue != 0 {
		due, a.overdue = a.takeBucket(due, overdueBucket), 0
	}
	return a.takeTimely(due)
}

// takeTimely is takeDue without the overdue bucket.
func (a *agenda) takeTimely(due []reminder) []reminder {
	if first := a.nextDue(); first == 0 || first > a.logTime {
		return due
	}
	before, now := bucketOf(a.taken), bucketOf(a.logTime)
	for a.later != 0 && bucketOf(a.later) <= now {
		a.storePending()
		bucket := bucketOf(a.later)
		if bucket < now {
			due = a.takeBucket(due, bucket)
		} else {
			a.pushBucket(bucket)
		}
		a.findLater(bucket)
	}
	for len(a.current) > 0 && a.current[0].due <= a.logTime {
		due = append(due, a.current.popReminder())
	}
	if before != now {
		a.deleteBucket(before, func([]byte) {})
	}
	if len(a.current) == 0 {
		a.deleteBucket(now, func([]byte) {})
	}
	a.taken, a.takenChanged = a.logTime, true
	return due
}

func (a *agenda) rewindTo(to state.Time) {
	if a.taken > to {
		a.storePending()
		a.taken, a.takenChanged = to, true
		a.loadCurrent()
	}
}

// reminderHeap has the earliest reminder first. No reminder passes through an interface, which would allocate.
type reminderHeap []reminder

func (h *reminderHeap) pushReminder(r reminder) {
	*h = append(*h, r)
	heap.Fix(h, len(*h)-1)
}

func (h *reminderHeap) popReminder() reminder {
	first := (*h)[0]
	heap.Pop(h)
	return first
}

func (h *reminderHeap) Len() int           { return len(*h) }
func (h *reminderHeap) Less(i, j int) bool { return (*h)[i].due < (*h)[j].due }
func (h *reminderHeap) Swap(i, j int)      { (*h)[i], (*h)[j] = (*h)[j], (*h)[i] }
func (h *reminderHeap) Push(r any)         { *h = append(*h, r.(reminder)) }

func (h *reminderHeap) Pop() any {
	*h = slices.Delete(*h, len(*h)-1, len(*h))
	return nil
}
