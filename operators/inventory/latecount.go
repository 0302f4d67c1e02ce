package inventory

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/inventory/journal"
	"anabranch.dev/state"
)

// A count applies as of its event time, so the movements since then are added to it. A busy shelf may have had any number.
// From feature.SteppedScans on they are added in steps, and the book stays as it was until the last.
//
// Invariant: Book is the count plus all movements up to Through, also those that arrive between the steps.

// PendingCount is a count that has yet to be applied.
type PendingCount struct {
	Location   string     `v:"location"`
	Pool       string     `v:"pool"`
	Quantity   int64      `v:"quantity"`
	Time       state.Time `v:"time"` // event time
	Document   string     `v:"document"`
	IsImported bool       `v:"imported"` // it raises no alert
	Book       int64      `v:"book"`
	Through    state.Time `v:"through"` // event time
	Settles    state.Time `v:"settles"` // log time until which a table's row waits; see tablecount.go
}

// Limit (stock): Stock movements replayed per step to bring a late stock count up to date.
// Beyond (steps): The count takes effect after the last step.
const stepMovements = 512

// isOlderThan reports whether another count stands in its place. Of two at one time the greater document number does.
func (k *PendingCount) isOlderThan(at state.Time, document string) bool {
	return at != 0 && (k.Time < at || k.Time == at && k.Document < document)
}

// counter applies counts to shelves.
type counter struct{ *txn }

// beginCount applies a count that is not older than the shelf's last, at once or in steps.
func (ct *counter) beginCount(sh *shelf, k PendingCount) {
	k.Location, k.Pool, k.Book, k.Through = sh.at.Location, sh.at.Pool, k.Quantity, k.Time
	if isLeft := ct.addMovementsStep(sh, &k); !isLeft {
		ct.finishCount(sh, &k)
		return
	}
	if other, _ := ct.o.pendingCounts.Get(ct.c, sh.at.Key()); !k.isOlderThan(other.Time, other.Document) {
		ct.o.pendingCounts.Set(ct.c, sh.at.Key(), k)
		ct.o.countSteps.Start(ct.c, sh.at.Key())
	}
}

// continueCount takes the next step of a shelf's pending count, unless a newer one has overtaken it.
func (o *Operator) continueCount(c operators.Context, key string) (operators.Progress, error) {
	k, isPending := o.pendingCounts.Get(c, key)
	if !isPending {
		return operators.Done(), nil
	}
	o.pendingCounts.Delete(c, key)
	tx := o.beginTxn(c)
	sh := tx.loadShelf(hold.Place{Location: k.Location, Pool: k.Pool})
	if k.isOlderThan(sh.row.Counted, sh.row.CountDocument) {
		return operators.Done(), nil
	}
	if isLeft := tx.counter.addMovementsStep(sh, &k); isLeft {
		o.pendingCounts.Set(c, key, k)
		return operators.More(key), nil
	}
	tx.counter.finishCount(sh, &k)
	return operators.Done(), tx.commit()
}

// addMovementsStep adds one step of movements to a count, if more than that are left, and reports whether it has.
func (ct *counter) addMovementsStep(sh *shelf, k *PendingCount) bool {
	if k.Through >= sh.row.Moved || !ct.o.countSteps.IsStepped(ct.c) {
		return false
	}
	var sum int64
	seen, through, isLeft := 0, k.Through, false
	ct.o.movements.ScanFrom(ct.c, sh.at.Key(), movementKey(sh.at, k.Through+1), func(key string, m *Movement) bool {
		if isLeft = seen == ct.o.countSteps.Bound; !isLeft {
			seen, sum, through = seen+1, sum+m.Delta, parseMovementTime(key)
		}
		return !isLeft
	})
	if !isLeft {
		return false
	}
	for _, m := range ct.listPackedMovements(sh, k.Through) {
		if m.at <= through {
			sum += m.Delta
		}
	}
	k.Book, k.Through = k.Book+sum, through
	return true
}

// addToPendingCount keeps the invariant for a movement that is older than the shelf's latest.
func (ct *counter) addToPendingCount(sh *shelf, units int64, at state.Time) {
	if !ct.o.pendingCounts.HasRows(ct.c) {
		return
	}
	if k, isPending := ct.o.pendingCounts.Get(ct.c, sh.at.Key()); isPending && k.Time <= at && at <= k.Through {
		k.Book += units
		ct.o.pendingCounts.Set(ct.c, sh.at.Key(), k)
	}
}

// finishCount applies a count with the movements that are left, and alerts if it differs from the book.
func (ct *counter) finishCount(sh *shelf, k *PendingCount) {
	opening, before := neverStocked(&sh.row), sh.row.balance()
	why := journal.Cause{Kind: journal.Count, Document: k.Document}
	if k.IsImported {
		why = journal.Cause{Kind: journal.Import}
	}
	ct.applyCount(sh, k.Book, k.Time, k.Through, k.Document)
	ct.recorder.noteBooking(sh, before, k.Quantity, k.Time, why)
	consigner{ct.txn}.backdateArrivals(sh, k.Quantity)
	consigner{ct.txn}.restoreArrivals(sh)
	expected := k.Quantity - sh.row.Difference
	if ct.c.Level() >= feature.Deficits {
		expected = max(0, expected) // a deficit had its own alert
	}
	if expected != k.Quantity && !opening && !k.IsImported {
		ct.alertDiscrepancy(sh, expected, k.Quantity, k.Document)
	}
}
