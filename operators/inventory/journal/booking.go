package journal

import (
	"strings"

	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/state"
)

// Kind is what has moved stock.
type Kind uint8

// The kinds. Their numbers are stored, so a new one goes at the end.
const (
	Sale Kind = iota
	Return
	Shipment
	Void
	Receipt
	TransferOut
	TransferIn
	Adjustment
	Count
	Import
	RFID
	EPCIS
	Withheld
	Released
)

var kindNames = [...]string{
	Sale: "sale", Return: "return", Shipment: "shipment", Void: "void", Receipt: "receipt",
	TransferOut: "transfer_out", TransferIn: "transfer_in", Adjustment: "adjustment", Count: "count",
	Import: "import", RFID: "rfid", EPCIS: "epcis", Withheld: "withheld", Released: "released",
}

// String is the kind's name in answers and records.
func (k Kind) String() string { return kindNames[k] }

func (k Kind) isCount() bool { return k == Count || k == Import || k == RFID }

// Cause says why stock has moved.
type Cause struct {
	Kind     Kind
	Document string
	Detail   string
}

// showDocument returns a document as its sender knows it. Those of an order begin with its number and a slash, may
// have no number of their own, and may end in a suffix that tells several of one number apart.
func (c Cause) showDocument() string {
	switch c.Kind {
	case Shipment, Void, Return:
		return strings.TrimSuffix(intake.TrimDocument(c.Document), "/")
	case EPCIS: // the event's hash is followed by the step and the goods
		hash, _, _ := strings.Cut(c.Document, "/"+c.Detail+"/")
		return hash
	default:
		return c.Document
	}
}

// Balance is the figures of a shelf that movements change.
type Balance struct{ OnHand, Deficit, Withheld int64 }

// Booking is what one cause has done to one shelf in the current call.
type Booking struct {
	Cause
	Place         hold.Place
	Time          state.Time // event time
	Quantity      int64      // as reported
	Before, After Balance
}

// isIdle reports whether the booking is not worth a movement. A chain may count every shelf every night, and
// most of those counts only confirm the book.
func (b *Booking) isIdle() bool {
	return b.Before == b.After && (b.Quantity == 0 || b.Kind.isCount())
}

// Bookings are those of one call, in their order.
type Bookings []Booking

// Add adds a booking. One that continues its shelf's last is joined with it, since a shipment may have
// thousands of lines of one SKU.
func (list *Bookings) Add(b *Booking) {
	if b.isIdle() {
		return
	}
	last := list.findLast(b.Place)
	if last == nil || last.Cause != b.Cause || last.Time != b.Time || b.Kind.isCount() {
		*list = append(*list, *b)
		return
	}
	last.Quantity += b.Quantity
	last.After = b.After
}

func (list *Bookings) findLast(at hold.Place) *Booking {
	for i := len(*list) - 1; i >= 0; i-- {
		if b := &(*list)[i]; b.Place == at {
			return b
		}
	}
	return nil
}
