package inventory

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// A backtest compares the books of its runs through this file, from within the calls of this stage.

// FindShelf returns a shelf, which must not be changed, or nil. An empty pool is the location's first.
func (o *Operator) FindShelf(r operators.Reader, location, pool string) *Shelf {
	return o.shelves.Find(r, o.resolvePlace(r, location, pool))
}

// ReadBook returns what a count at an event time would have to find in order to correct nothing. A deficit makes that
// negative. A count that is still pending is taken as applied.
func (o *Operator) ReadBook(c operators.Context, location, pool string, at state.Time) int64 {
	tx := o.beginRead(c)
	sh := tx.resolveShelf(location, pool)
	sumSince := func(t state.Time) int64 {
		if t >= sh.row.Moved {
			return 0
		}
		came, left := tx.sumMovements(tx.shelves, t)
		return came - left
	}
	if change := operators.ChangeOf(c); change != nil {
		at = dateTableCount(c, sh, change)
	}
	book := sh.row.OnHand - sh.row.Found
	if k, isPending := o.pendingCounts.Get(c, sh.at.Key()); isPending && !k.isOlderThan(sh.row.Counted, sh.row.CountDocument) {
		book = k.Book + sumSince(k.Through)
	}
	return book - sumSince(at)
}
