package agenda

import (
	"cmp"
	"slices"

	"anabranch.dev/engine/core/internal/blocklist"
	"anabranch.dev/engine/core/internal/duetime"
	"anabranch.dev/state"
)

// TakeDue removes the reminders that log time has reached, and appends them to due. Their order may
// differ between replicas, because a heap that was loaded breaks ties otherwise than one that has grown.
func (a *Agenda) TakeDue(due []Reminder, now state.Time) []Reminder {
	if a.overdue != 0 {
		due, a.overdue = a.takeBucket(due, overdueBucket), 0
	}
	return a.takeTimely(due, now)
}

// takeTimely is TakeDue without the overdue bucket.
func (a *Agenda) takeTimely(due []Reminder, now state.Time) []Reminder {
	// A replica may ask when another does not. So asking in vain must change no row, not even taken.
	if !duetime.ComesBy(a.NextDue(), now) {
		return due
	}
	before, reached := bucketOf(a.taken), bucketOf(now)
	for a.later != 0 && bucketOf(a.later) <= reached {
		a.storePending()
		bucket := bucketOf(a.later)
		if bucket < reached {
			due = a.takeBucket(due, bucket) // all of it is due, so it needs no heap
		} else {
			a.pushBucket(bucket)
		}
		a.findLater(bucket)
	}
	for len(a.current) > 0 && a.current[0].Due <= now {
		due = append(due, a.current.popReminder())
	}
	// A bucket whose reminders went through the heap is deleted once they have all left it.
	if before != reached {
		a.deleteBucket(before, func([]byte) {})
	}
	if len(a.current) == 0 {
		a.deleteBucket(reached, func([]byte) {})
	}
	a.taken, a.takenChanged = now, true
	return due
}

// stepBytes is how much one step takes: about a thousand reminders, and more than any block holds.
const stepBytes = 32 << 10

// TakeStep is [Agenda.TakeDue] for about a thousand reminders at most. It reports whether more are due.
func (a *Agenda) TakeStep(due []Reminder, now state.Time) (_ []Reminder, more bool) {
	if !duetime.ComesBy(a.NextDue(), now) { // as in takeTimely
		return due, false
	}
	// All that have come move to the overdue bucket, which is taken from its end. So the earliest go in last. The
	// order is stored, and must therefore leave no ties to the heap.
	come := a.takeTimely(nil, now)
	slices.SortFunc(come, func(x, y Reminder) int {
		return cmp.Or(cmp.Compare(y.Due, x.Due), cmp.Compare(x.Cell.Key, y.Cell.Key), cmp.Compare(x.Cell.Stage, y.Cell.Stage),
			cmp.Compare(x.Cell.Shard, y.Cell.Shard), cmp.Compare(x.Next, y.Next))
	})
	for _, r := range come {
		a.Add(r, now)
	}
	a.storePending()
	more = a.listOf(overdueBucket).TakeLast(stepBytes, func(items []byte) {
		visitReminders(overdueBucket, items, func(r Reminder) { due = append(due, r) })
	})
	if !more {
		a.overdue = 0
	}
	return due, more
}

// deleteBucket passes the bucket's packed reminders to fn, stored and pending, and deletes them.
func (a *Agenda) deleteBucket(bucket uint64, fn func(items []byte)) {
	a.listOf(bucket).Take(fn)
	if p := a.pending[bucket]; p != nil {
		fn(p.Items)
		a.pendingBytes, a.spare = a.pendingBytes-len(p.Items), append(a.spare, p)
		delete(a.pending, bucket)
	}
}

func (a *Agenda) takeBucket(list []Reminder, bucket uint64) []Reminder {
	a.deleteBucket(bucket, func(items []byte) {
		visitReminders(bucket, items, func(r Reminder) { list = append(list, r) })
	})
	return list
}

// VisitUpcoming visits the cells of the reminders after one time and up to another, in no order and without taking
// them. It may miss those that the current entry has added.
func (a *Agenda) VisitUpcoming(after, until state.Time, fn func(id state.CellID)) {
	visit := func(r Reminder) {
		if r.Due > after && r.Due <= until {
			fn(r.Cell)
		}
	}
	a.current.visitUntil(0, until, visit)
	if !duetime.ComesBy(a.later, until) {
		return
	}
	for _, bucket := range blocklist.ListBuckets(a.cell(), tabReminders, bucketOf(max(a.later, after)), until) {
		a.listOf(bucket).Visit(func(_ string, items []byte) { visitReminders(bucket, items, visit) })
	}
}

// VisitStored visits the reminders in a view of a group's rows that are yet to be returned, parked ones too.
func VisitStored(rows state.Reader, groupShard state.Shard, fn func(r Reminder)) error {
	id := cellIn(groupShard)
	row, err := rows.Get(id, tabTaken, "")
	if err != nil {
		return err
	}
	var taken state.Time
	if row != nil {
		taken = row.(*takenRow).Time
	}
	return rows.Scan(id, tabReminders, "", "", func(row string, v state.Visitable) bool {
		bucket := blocklist.BucketOfRow(row)
		visitReminders(bucket, v.(*blocklist.Block).Items, func(r Reminder) {
			if bucket < firstTimeBucket || r.Due > taken {
				fn(r)
			}
		})
		return true
	})
}
