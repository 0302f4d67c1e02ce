package journal

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Kept is for how long a page is kept once it is full.
//
// Limit (retention): The history of a shelf's movements. An SKU's last few stay until more follow.
// Beyond: The history says that older ones were dropped, and what they left on hand.
const Kept = 92 * state.Day

// Journal is the part of the inventory that has the movements.
type Journal struct {
	Moved operators.Out[event.StockMoved] `name:"stock.moved" topic:"stock-movements" since:"feature.ShelfHistory"` // key sku/location/pool

	open operators.Table[Page] `name:"open_journal_page" rows:"1"`
	full operators.Table[Page] `name:"journal_pages" lifetime:"Kept"` // by number
}

// Head says where a shelf's newest movement is, or the newest that is yet to be read.
type Head struct {
	Sequence uint64 // 0 if there is none
	Page     uint64
}

// Append stores a booking as its shelf's next movement, and returns the shelf's new head.
func (j *Journal) Append(c operators.Context, b *Booking, last Head) Head {
	page, _ := j.open.Get(c, "")
	var room [256]byte
	packed := packMovement(room[:0], c, b, last)
	if len(page.Packed) > 0 && len(page.Packed)+len(packed) > pageBytes {
		j.full.Set(c, operators.RowNumber(page.Number), page)
		page = Page{Number: page.Number + 1}
	}
	// This may extend the stored row's memory. That row ends before the new bytes, so nobody sees it change.
	page.Packed = append(page.Packed, packed...)
	j.open.Set(c, "", page)
	return Head{Sequence: last.Sequence + 1, Page: page.Number}
}

// Publish emits the record of a booking.
func (j *Journal) Publish(c operators.Context, key string, b *Booking, sequence uint64) {
	j.Moved.Emit(c, key, &event.StockMoved{
		SKU: c.Key(), Location: b.Place.Location, Pool: b.Place.Pool, Sequence: sequence, MovedAt: b.Time,
		Kind: b.Kind.String(), Document: showDocument(b.Kind, b.Document), Detail: b.Detail, Quantity: b.Quantity,
		Change: b.After.OnHand - b.Before.OnHand, OnHand: b.After.OnHand, Deficit: b.After.Deficit, Withheld: b.After.Withheld,
	})
}

// findPage returns nil if a page has expired.
func (j *Journal) findPage(r operators.Reader, number uint64) *Page {
	if open := j.open.Stored(r, ""); open != nil && open.Number == number {
		return open
	}
	return j.full.Stored(r, operators.RowNumber(number))
}
