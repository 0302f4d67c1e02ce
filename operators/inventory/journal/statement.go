package journal

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/hold"
	"anabranch.dev/state"
)

// Question ("history") asks for the statement of one shelf, so that orders can pass before the next is asked for.
type Question struct {
	Prefix string `v:"prefix"` // of the row keys of the shelves that are wanted
	From   string `v:"from"`   // the NextShelf of the answer before
	Cursor string `v:"cursor"` // empty for the newest movements
	Limit  int64  `v:"limit"`  // of movements
}

// Answer answers a [Question].
type Answer struct {
	Shelf       *Statement `v:"shelf"`      // nil if none is wanted
	NextShelf   string     `v:"next_shelf"` // the row key of the next wanted shelf, if there is one
	IsBadCursor bool       `v:"bad_cursor"`
}

// Statements are those of some shelves of an SKU, by location and pool.
type Statements struct {
	SKU     string      `v:"sku"`
	Shelves []Statement `v:"shelves"`      // the stock and its history in each pool
	HasMore bool        `v:"more_shelves"` // the list is cut

	HidesOrders bool `v:"orders_hidden"` // whether order and receipt numbers are omitted, because the token may see only stock
}

// HideOrders takes out what names an order or a receipt, for a reader who may see only stock.
func (all *Statements) HideOrders() {
	all.HidesOrders = true
	for i := range all.Shelves {
		s := &all.Shelves[i]
		s.ReservedFor = nil
		for j := range s.History.Movements {
			switch m := &s.History.Movements[j]; m.Cause {
			case Sale.String(), Shipment.String(), Void.String(), Return.String():
				m.Document, m.EventID = "", ""
			case RFID.String():
				if m.Document == "" { // a timer has booked it, which a sale or a shipment may have set
					m.EventID = ""
				}
			}
		}
	}
}

// Statement explains a shelf's figures. Its history leads to OnHand, and ATP is what the four figures
// after that leave of it, if anything.
type Statement struct {
	Location    string `v:"location"`
	Pool        string `v:"pool"`
	OnHand      int64  `v:"on_hand"`
	Reserved    int64  `v:"reserved"` // the reserved units
	Withheld    int64  `v:"withheld"`
	SafetyStock int64  `v:"safety_stock"`
	Blocked     int64  `v:"blocked"` // the units that are not promised, for the reasons in BlockedBy
	ATP         int64  `v:"atp"`

	BlockedBy   []string      `v:"blocked_by"`   // what blocks the units
	ReservedFor []Holder      `v:"reserved_for"` // who has reserved the units; may be incomplete if the SKU has many reservations
	Confidence  state.Decimal `v:"confidence"`   // the confidence in the stock figure, from 0 to 1
	InTransit   int64         `v:"in_transit"`
	Deficit     int64         `v:"deficit"` // the units that were taken beyond those on hand

	// The last count, which is no movement if it has only confirmed the book.
	Counted       state.Time `v:"counted"`
	CountDocument string     `v:"count_document"` // the number of the latest count

	History History `v:"history"` // one page of the pool's movements
}

// Position counts all blocked units as in doubt. A statement does not say how many of them were not found.
func (s *Statement) Position() *hold.Position {
	return &hold.Position{OnHand: s.OnHand, Reserved: s.Reserved, Withheld: s.Withheld, SafetyStock: s.SafetyStock,
		InDoubt: s.Blocked}
}

// Blockers say what may keep a shelf's free units from being promised.
type Blockers struct{ IsDeleted, IsBundle, HasUnfound, HasMissingTags, IsDoubted bool }

// ExplainBlocked names the reasons for Blocked, which is what the other figures leave unexplained.
func (s *Statement) ExplainBlocked(b Blockers) {
	addReason := func(applies bool, reason string) {
		if applies && s.Blocked > 0 {
			s.BlockedBy = append(s.BlockedBy, reason)
		}
	}
	addReason(b.IsDeleted, "location_deleted")
	addReason(b.IsBundle, "bundle")
	addReason(b.HasUnfound, "not_found")
	addReason(b.HasMissingTags, "tags_missing")
	addReason(b.IsDoubted && !b.IsBundle, "low_confidence")
}

// ReadHistory completes an answer's statement with the movements that the question asks for. head is that of its shelf.
func (j *Journal) ReadHistory(r operators.Reader, q *Question, open *Page, head Head, a *Answer) {
	from, isValid := cursor{head, a.Shelf.OnHand}, true
	if q.Cursor != "" {
		from, isValid = parseCursor(q.Cursor)
	}
	if !isValid || from.Sequence > head.Sequence || from.Page > head.Page {
		a.IsBadCursor = true
		return
	}
	history, isOwn := j.readMovements(r, open, a.Shelf, from, q.Limit)
	a.Shelf.History, a.IsBadCursor = history, !isOwn
}

// Holder is an order or a reservation that has reserved units of a shelf.
type Holder struct {
	Order    string `v:"order"` // its key
	Quantity int64  `v:"quantity"`
}

// maxScannedClaims bounds the search for holders, since claims are stored by order and not by shelf.
//
// Limit (api): Open orders per SKU scanned to list reservations in the stock history.
// Beyond (refusal): The `reserved_for` list is incomplete, so it sums to less than `reserved`. The `orders` list still
// shows every order.
const maxScannedClaims = 512

// ListHolders returns who has reserved a shelf's units, by key, as far as the SKU's first claims tell.
func ListHolders(r operators.Reader, book *hold.Book, at hold.Place) (holders []Holder) {
	for _, claim := range book.ListClaims(r, maxScannedClaims) {
		if len(holders) == 0 || holders[len(holders)-1].Order != claim.Order { // an order's attempts are adjacent
			holders = append(holders, Holder{Order: claim.Order})
		}
		for _, p := range claim.Parts {
			if claim.State != hold.Queued && p.Location == at.Location && p.Pool == at.Pool {
				holders[len(holders)-1].Quantity += p.Quantity
			}
		}
	}
	return slices.DeleteFunc(holders, func(h Holder) bool { return h.Quantity == 0 })
}
