package journal

import "anabranch.dev/state"

// Kind says what an [Entry] tells of. The numbers are stored.
type Kind uint8

// Kinds of entries.
const (
	Sold     Kind = 1 // goods have left. A correction has negative lines
	Returned Kind = 2 // goods have come back
	Decided  Kind = 3 // a decision has reserved units, or could not
	Rejected Kind = 4 // a location has given units back
	Promised Kind = 5 // an order's promise was kept or missed. Its lines have 1 unit, or -1 if that is taken back
)

// IsAboutFulfilment says which of the two journals has the entries of a kind.
func (k Kind) IsAboutFulfilment() bool { return k >= Decided }

// Marks say more about an [Entry]. The numbers are stored.
type Marks uint8

// Marks of entries.
const (
	Imported  Marks = 1 << 0 // it is history, which a later row may move elsewhere
	Unmatched Marks = 1 << 1 // a return that came while sales were not counted
	Later     Marks = 1 << 2 // a decision that is not the order's first
	Split     Marks = 1 << 3 // a decision that uses several locations
)

// Entry is one event about an order or a receipt, without its lines.
type Entry struct {
	Origin   string // where the sale was taken
	Day      int64  // there, counted from 1970
	Channel  string // of the sale
	Currency string

	Kind  Kind
	Marks Marks
	Area  Area // where the order goes
	// Serial is 0 unless the lines fill several entries. These then share it.
	Serial uint64

	// Of a return.
	Reason        string
	ReturnChannel string // that has taken the goods back
}

// Line is a part of an [Entry]. In entries about fulfilment, the lines of a location follow each other.
// Those are one parcel: its served lines have the same amount and, in a promise, the same units.
type Line struct {
	Location string // where the goods leave or come back; empty if nowhere
	Day      int64  // there, or else at the origin

	// What the product was when it was counted. Entries about fulfilment have only its brand, unless there is unmet demand.
	SKU, Brand, Category, Style string

	Units    int64         // whole ones
	Amount   state.Decimal // paid, or paid back. In a decision: the cost of all that the location sends
	Discount state.Decimal // by how much a sale's amount is below its price

	IsUnserved  bool  // the units were not reserved, or the promise was missed
	Unmet       int64 // units that have failed for the first time
	HadFailed   bool  // others of their order line have failed before
	IsAnonymous bool  // their order has no identifier of its buyer
}
