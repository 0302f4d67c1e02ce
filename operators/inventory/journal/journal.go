package journal

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Kept is for how long a page is kept once it is full.
//
// Limit (retention): Stock movement history. An SKU's last few movements are kept longer, until the SKU has new
// movements.
// Beyond: The history shows that older movements were deleted, and the on-hand quantity after the last deleted
// movement.
const Kept = 92 * state.Day

// Journal is the part of the inventory that has the movements.
type Journal struct {
	Moved operators.Out[event.StockMoved] `name:"stock.moved" topic:"stock-movements" since:"feature.ShelfHistory"` // key sku/location/pool

	full operators.Table[Page] `name:"journal_pages" lifetime:"Kept" opts:"piecemeal"` // by number

	// IsIdle makes it keep nothing. Only the trials of a backtest set it.
	IsIdle bool
}

// Head says where a shelf's newest movement is, or the newest that is yet to be read.
type Head struct {
	Sequence uint64 // 0 if there is none
	Page     uint64
}

// Append adds a booking after its shelf's last movement. It returns the open page, which the caller must store
// in place of the old one, and the shelf's new head. An SKU begins with a nil page.
func (j *Journal) Append(c operators.Context, open *Page, b *Booking, last Head) (*Page, Head) {
	if j.IsIdle {
		return open, last
	}
	var room [256]byte
	packed, page := packMovement(room[:0], c, b, last), new(Page)
	switch {
	case open == nil:
	case len(open.Packed)+len(packed) <= pageBytes:
		*page = *open
	default:
		j.full.Put(c, operators.RowNumber(open.Number), open)
		page.Number = open.Number + 1
	}
	// The old page is copied, since an import's rehearsal or a copy of the state may append to it too.
	page.Packed = slices.Concat(page.Packed, packed)
	return page, Head{Sequence: last.Sequence + 1, Page: page.Number}
}

// Publish emits the record of a booking.
func (j *Journal) Publish(c operators.Context, key string, b *Booking, sequence uint64) {
	j.Moved.Emit(c, key, &event.StockMoved{
		SKU: c.Key(), Location: b.Place.Location, Pool: b.Place.Pool, Sequence: sequence, MovedAt: b.Time,
		Kind: b.Kind.String(), Document: b.showDocument(), Detail: b.Detail, Sender: c.Cause().Source, Quantity: b.Quantity,
		Change: b.After.OnHand - b.Before.OnHand, OnHand: b.After.OnHand, Deficit: b.After.Deficit, Withheld: b.After.Withheld,
	})
}

// findPage returns nil if a page has expired.
func (j *Journal) findPage(r operators.Reader, open *Page, number uint64) *Page {
	if open != nil && open.Number == number {
		return open
	}
	return j.full.Stored(r, operators.RowNumber(number))
}
