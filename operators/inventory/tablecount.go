package inventory

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// A count may be a row of a database's table. It differs from one that somebody has made in two ways. It is true until the row
// changes, however old it is. And it may be a step within a transaction, which no reader of the database ever saw.

// dateTableCount returns the time as of which a row applies. That is no earlier than the movements that are kept, unless the shelf has
// a later count which is not known to be this row's.
func dateTableCount(c operators.Context, sh *shelf, change *operators.Change) state.Time {
	if c.EventTime() < sh.row.Counted && !change.FollowsChange {
		return c.EventTime()
	}
	return max(c.EventTime(), c.LogTime()-MovementsKept+clockSlack)
}

// mustCountAgain reports whether a row counts although its document has been counted before. A reloaded row has to outlast
// the deletion of the old one, and a row that returns to an earlier document is still the table's last word.
func mustCountAgain(change *operators.Change) bool {
	return change != nil && (change.IsInsert || change.ChangesDocument)
}

// beginTableCount is [counter.beginCount] for a row. A row that would take reserved units waits until it has settled, and gives
// way to any later one. Further rows of that kind don't extend the wait, except one that empties the shelf: that may begin a reload.
func (ct *counter) beginTableCount(sh *shelf, k PendingCount, settles state.Time) {
	key := sh.at.Key()
	earlier, isPending := ct.o.pendingCounts.Get(ct.c, key)
	if isPending && k.isOlderThan(earlier.Time, earlier.Document) {
		return
	}
	if k.Quantity >= sh.row.Marks.Reserved {
		if isPending {
			ct.o.pendingCounts.Delete(ct.c, key)
			ct.o.countSteps.Clear(ct.c, key)
		}
		ct.beginCount(sh, k)
		return
	}
	k.Location, k.Pool, k.Book, k.Through, k.Settles = sh.at.Location, sh.at.Pool, k.Quantity, k.Time, settles
	if earlier.Settles != 0 {
		k.Settles = min(settles, earlier.Settles)
	}
	ct.o.pendingCounts.Set(ct.c, key, k)
	switch {
	case k.Quantity > 0 || earlier.Settles == 0:
		ct.o.countSteps.Set(ct.c, key, k.Settles)
	case earlier.Quantity > 0:
		ct.o.countSteps.Set(ct.c, key, settles)
	}
}
