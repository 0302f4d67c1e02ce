package event

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// ReservationPlaced ("reservation.placed") holds stock without a sale, or changes the reservation of its number.
type ReservationPlaced struct {
	_ operators.Input `type:"reservation.placed"`

	Reservation string       `v:"reservation" privacy:"shown" rules:"required,key"` // its number, such as that of a cart, of at most 500 bytes
	Owner       string       `v:"owner" privacy:"kept" rules:"required"`            // the shop, marketplace or partner that holds it, never a person; only it may change or cancel the reservation
	Expires     state.Time   `v:"expires" rules:"required"`                         // when what no order has taken over is released; within 365 days
	Channel     string       `v:"channel" privacy:"shown" rules:"required,channel"` // the sales channel
	Location    string       `v:"location" privacy:"shown" rules:"key"`             // where it was taken, as for an order
	Destination *Destination `v:"destination"`                                      // as for an order
	Pickup      *Pickup      `v:"pickup"`                                           // as for an order
	Lines       []Line       `v:"lines" rules:"required"`                           // the goods to hold
}

// ReservationCancelled ("reservation.cancelled") gives up a reservation before it expires.
type ReservationCancelled struct {
	_ operators.Input `type:"reservation.cancelled"`

	Reservation string `v:"reservation" privacy:"shown" rules:"required,key"` // the reservation's number
	Owner       string `v:"owner" privacy:"kept" rules:"required"`            // the one that holds it
}

// ReservationDecided ("reservation.decided") says what an attempt holds for a reservation, which may be nothing.
type ReservationDecided struct {
	Reservation string        `v:"reservation"` // the reservation's number
	Owner       string        `v:"owner"`       // the reservation's `owner`
	Expires     state.Time    `v:"expires"`     // when the reservation expires
	Attempt     int64         `v:"attempt"`     // the attempt's number, from 1
	Lines       []DecidedLine `v:"lines"`       // the lines that this attempt is about
	Because     string        `v:"because"`     // a short explanation for people to read

	More bool  `v:"more" since:"feature.LargeShipments" rare:"true"` // true if the attempt is too large for one record, and the next record has further lines
	Page int64 `v:"page" since:"feature.LargeShipments" rare:"true"` // how many records of the attempt come before this one
}

// Outcome is what became of the reservation; see [AllocationDecided.Outcome].
func (e *ReservationDecided) Outcome() string {
	return (&AllocationDecided{Lines: e.Lines, Page: e.Page}).Outcome()
}

// ReservationReleased ("reservation.released") says that a reservation no longer holds some units.
type ReservationReleased struct {
	Reservation string         `v:"reservation"` // the reservation's number
	Owner       string         `v:"owner"`       // the reservation's `owner`
	Attempt     int64          `v:"attempt"`     // the attempt that had reserved the units
	Reason      string         `v:"reason"`      // `taken_over` by an order, or a reason of docs/reference/topics/allocations.md#allocationreleased
	Order       string         `v:"order"`       // the order that has taken the units over
	Lines       []ReleasedLine `v:"lines"`       // the lines that lose units
}

// HandoverRequested ("handover.asked", order → reservation) asks for up to so many units of each SKU.
type HandoverRequested struct {
	Order string `v:"order"`
	Lines []Line `v:"lines"`
}

// HandedOver ("handover.answered", reservation → order) lists the holds that are now the order's to keep or release.
type HandedOver struct {
	Reservation string       `v:"reservation"` // its key
	Parts       []HandedPart `v:"parts"`
	Because     string       `v:"because"` // why there are none
}

// HandedPart is a part of a reservation's claim.
type HandedPart struct {
	SKU     string   `v:"sku"`
	Attempt int64    `v:"attempt"`
	Round   int64    `v:"round"`
	Part    HoldPart `v:"part"`
	Line    int64    `v:"line"` // of the order, once that has chosen one
}

// HoldMoved ("hold.moved", order → SKU) makes parts of a reservation's claims one claim of the order, in
// one step, so that they are never free. For units that were reclaimed meanwhile the order gets a shortfall.
type HoldMoved struct {
	From    string       `v:"from"`
	Order   string       `v:"order"`
	Attempt int64        `v:"attempt"`
	Round   int64        `v:"round"`
	Parts   []HandedPart `v:"parts"`
}
