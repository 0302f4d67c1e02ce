package event

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// ReservationPlaced ("reservation.placed") reserves stock without an order, or edits the existing reservation with the
// same number.
type ReservationPlaced struct {
	_ operators.Input `type:"reservation.placed"`

	// The reservation number, such as a cart id; at most 500 bytes.
	Reservation string `v:"reservation" privacy:"shown" rules:"required,key"`
	// The shop, marketplace or partner that owns the reservation, never a person. Only the owner may edit or cancel it.
	Owner string `v:"owner" privacy:"kept" rules:"required"`
	// When the units are released unless an order has taken them over; within 365 days.
	Expires     state.Time   `v:"expires" rules:"required"`
	Channel     string       `v:"channel" privacy:"shown" rules:"required,channel"` // the sales channel
	Location    string       `v:"location" privacy:"shown" rules:"key"`             // the location that took the reservation
	Destination *Destination `v:"destination"`                                      // the delivery destination, as in `order.placed`
	Pickup      *Pickup      `v:"pickup"`                                           // requests store pickup, as in `order.placed`
	Lines       []Line       `v:"lines" rules:"required"`                           // the goods to reserve
}

// ReservationCancelled ("reservation.cancelled") cancels a reservation before it expires.
type ReservationCancelled struct {
	_ operators.Input `type:"reservation.cancelled"`

	Reservation string `v:"reservation" privacy:"shown" rules:"required,key"` // the reservation's number
	Owner       string `v:"owner" privacy:"kept" rules:"required"`            // the reservation's `owner`
}

// ReservationDecided ("reservation.decided") reports which units, if any, a sourcing attempt has reserved for a
// reservation.
type ReservationDecided struct {
	Reservation string        `v:"reservation"` // the reservation's number
	Owner       string        `v:"owner"`       // the reservation's `owner`
	Expires     state.Time    `v:"expires"`     // when the reservation expires
	Attempt     int64         `v:"attempt"`     // the sourcing attempt, from 1
	Lines       []DecidedLine `v:"lines"`       // the lines sourced in this attempt
	Because     string        `v:"because"`     // a human-readable explanation

	// True if the attempt is too large for one record, and its lines continue in the next record.
	More bool  `v:"more" since:"feature.LargeShipments" rare:"true"`
	Page int64 `v:"page" since:"feature.LargeShipments" rare:"true"` // the record's page number within the attempt, from 0
}

// Outcome is what became of the reservation; see [AllocationDecided.Outcome].
func (e *ReservationDecided) Outcome() string {
	return (&AllocationDecided{Lines: e.Lines, Page: e.Page}).Outcome()
}

// ReservationReleased ("reservation.released") reports that units were released from a reservation.
type ReservationReleased struct {
	Reservation string `v:"reservation"` // the reservation's number
	Owner       string `v:"owner"`       // the reservation's `owner`
	Attempt     int64  `v:"attempt"`     // the attempt that had reserved the units
	// Why the units are released: `taken_over` by an order, or a reason listed under
	// docs/reference/topics/allocations.md#allocationreleased.
	Reason string         `v:"reason"`
	Order  string         `v:"order"` // the order that has taken the units over
	Lines  []ReleasedLine `v:"lines"` // the lines with released units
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
