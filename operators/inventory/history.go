package inventory

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/inventory/journal"
	"anabranch.dev/state"
)

// recorder collects a call's bookings for the journal.
type recorder struct {
	*txn
	bookings journal.Bookings
}

func (s *Shelf) balance() journal.Balance {
	return journal.Balance{OnHand: s.OnHand, Deficit: s.Found, Withheld: s.Withheld}
}

func (s *Shelf) journalHead() journal.Head {
	return journal.Head{Sequence: s.JournalSequence, Page: s.JournalPage}
}

// noteBooking must follow each change of a shelf's balance.
func (rc *recorder) noteBooking(sh *shelf, before journal.Balance, quantity int64, at state.Time, why journal.Cause) {
	if rc.c.Level() >= feature.ShelfHistory {
		rc.bookings.Add(&journal.Booking{Cause: why, Place: sh.at, Time: at, Quantity: quantity, Before: before, After: sh.row.balance()})
	}
}

// bookWithheld withholds units, or releases them if negative.
func (rc *recorder) bookWithheld(sh *shelf, units int64, why journal.Cause) {
	before := sh.row.balance()
	sh.row.Withheld += units
	rc.noteBooking(sh, before, max(units, -units), rc.c.EventTime(), why)
}

// storeBookings changes the accounts' row and the shelves, so it must run before they are stored.
func (rc *recorder) storeBookings() {
	for i := range rc.bookings {
		b := &rc.bookings[i]
		row := &rc.loadedShelf(b.Place).row
		page, head := rc.o.Journal.Append(rc.c, rc.accounts.OpenPage, b, row.journalHead())
		rc.accounts.OpenPage = page
		row.JournalSequence, row.JournalPage = head.Sequence, head.Page
		if rc.publishesMovements {
			rc.o.Journal.Publish(rc.c, RecordKey(rc.c.Key(), b.Place), b, head.Sequence)
		}
	}
}

func (o *Operator) answerHistory(r operators.Reader, q *journal.Question) (*journal.Answer, error) {
	if !o.shelves.HasRows(r) {
		return nil, nil
	}
	var row *Shelf
	a := &journal.Answer{}
	o.shelves.ScanFrom(r, q.Prefix, max(q.Prefix, q.From), func(key string, s *Shelf) bool {
		if row != nil {
			a.NextShelf = key
			return false
		}
		row = s
		return true
	})
	if row != nil {
		a.Shelf = o.beginQuery(r).finder.explainFigures(row)
		accounts, _ := o.accounts.Get(r, "")
		o.Journal.ReadHistory(r, q, accounts.OpenPage, row.journalHead(), a)
	}
	return a, nil
}
