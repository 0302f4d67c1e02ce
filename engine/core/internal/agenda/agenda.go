package agenda

import (
	"slices"

	"anabranch.dev/engine/core/internal/blocklist"
	"anabranch.dev/engine/core/internal/duetime"
	"anabranch.dev/state"
	"anabranch.dev/state/packing"
)

// Agenda is the reminders of one group. A parameter named now is the log time.
type Agenda struct {
	store  state.Store
	cellID state.CellID

	taken        state.Time   // the reminders in the buckets of time have been returned up to this time
	takenChanged bool         // taken has to be stored at the end of this entry
	current      reminderHeap // the reminders after taken in its bucket, stored or pending
	later        state.Time   // of the first reminder in a later bucket, 0 for none
	overdue      state.Time   // of the first reminder in the overdue bucket, 0 for none

	pending      map[uint64]*blocklist.Batch // by bucket: added, and not stored yet
	pendingBytes int
	spare        []*blocklist.Batch // stored ones, for reuse
}

const stageName = "!agenda"

var (
	tabReminders = blocklist.NewTable(stageName, "reminders")
	tabTaken     = state.NewTable(stageName, "taken", func() state.Visitable { return new(takenRow) })
)

type takenRow struct {
	Time state.Time `v:"time"`
}

// Tables lists the tables that the package writes.
func Tables() []*state.Table { return []*state.Table{tabReminders, tabTaken} }

func cellIn(groupShard state.Shard) state.CellID {
	return state.CellID{Shard: groupShard, Stage: state.StageID(state.IDOf(stageName))}
}

// Load returns the agenda that is stored in a group's own shard.
func Load(store state.Store, groupShard state.Shard) *Agenda {
	a := &Agenda{store: store, cellID: cellIn(groupShard), pending: map[uint64]*blocklist.Batch{}}
	if row, ok := a.cell().Get(tabTaken, "").(*takenRow); ok {
		a.taken = row.Time
	}
	a.overdue = a.listOf(overdueBucket).ReadOpen().First
	a.loadCurrent()
	return a
}

func (a *Agenda) cell() state.Cell { return a.store.Cell(a.cellID) }

func (a *Agenda) listOf(bucket uint64) blocklist.List {
	return blocklist.New(a.cell(), tabReminders, packing.NumberKey(bucket))
}

func (a *Agenda) loadCurrent() {
	a.current = nil
	a.pushBucket(bucketOf(a.taken))
	a.findLater(bucketOf(a.taken))
}

// pushBucket adds to the heap the stored reminders of a bucket that were not returned yet.
func (a *Agenda) pushBucket(bucket uint64) {
	a.listOf(bucket).Visit(func(_ string, items []byte) {
		visitReminders(bucket, items, func(r Reminder) {
			if r.Due > a.taken {
				a.current.pushReminder(r)
			}
		})
	})
}

// findLater looks for the first reminder after a bucket. It reads only rows, so nothing must be pending.
func (a *Agenda) findLater(bucket uint64) {
	blocklist.FindFirstDue(a.cell(), tabReminders, bucket+1, &a.later)
}

// NextDue returns the time of the first reminder that is not parked, 0 for none. It reads no row.
func (a *Agenda) NextDue() state.Time {
	if len(a.current) > 0 {
		return duetime.Earlier(a.overdue, a.current[0].Due)
	}
	return duetime.Earlier(a.overdue, a.later)
}

// Add adds a reminder. It must not be called during an operator's call, which may be rolled back.
func (a *Agenda) Add(r Reminder, now state.Time) {
	bucket := bucketOf(r.Due)
	switch {
	case r.Due <= max(now, a.taken):
		bucket, a.overdue = overdueBucket, duetime.Earlier(a.overdue, r.Due)
	case bucket == bucketOf(a.taken):
		a.current.pushReminder(r) // this bucket is read again only after a restart or a rewind
	default:
		a.later = duetime.Earlier(a.later, r.Due)
	}
	a.appendPending(bucket, r)
}

// Park keeps a reminder that has come until [Agenda.ResumeParked].
func (a *Agenda) Park(r Reminder) { a.appendPending(parkedBucket, r) }

// ResumeParked makes all parked reminders due at once.
func (a *Agenda) ResumeParked(now state.Time) {
	for _, r := range a.takeBucket(nil, parkedBucket) {
		r.Due = max(now, 1) // 0 means none
		a.Add(r, now)
	}
}

func (a *Agenda) appendPending(bucket uint64, r Reminder) {
	p := a.pending[bucket]
	if p == nil {
		if n := len(a.spare); n > 0 {
			p, a.spare = a.spare[n-1], a.spare[:n-1]
		} else {
			p = &blocklist.Batch{}
		}
		p.Items, p.First, a.pending[bucket] = p.Items[:0], 0, p
	}
	items := appendReminder(p.Items, bucket, &r)
	a.pendingBytes += len(items) - len(p.Items)
	p.Items, p.First = items, duetime.Earlier(p.First, r.Due)
	if a.pendingBytes >= blocklist.MaxBatchBytes {
		a.storePending()
	}
}

func (a *Agenda) storePending() {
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
		a.listOf(bucket).Append(p.Items, p.First, 0)
		a.spare = append(a.spare, p)
	}
	clear(a.pending)
	a.pendingBytes = 0
}

// FlushEntry stores what the entry has changed. It must precede each commit.
func (a *Agenda) FlushEntry() {
	a.storePending()
	if a.takenChanged {
		a.takenChanged = false
		a.cell().Set(tabTaken, "", &takenRow{a.taken}, 0)
	}
}

// RewindTo follows log time back. The reminders after that time that were taken, and are still stored, come again.
func (a *Agenda) RewindTo(to state.Time) {
	if a.taken > to {
		a.storePending()
		a.taken, a.takenChanged = to, true
		a.loadCurrent()
	}
}
