package orderrow

import (
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Parcel is what one place of limited capacity sends for one attempt: it
// occupies one unit of the place's capacity for a day.
type Parcel struct {
	Attempt  int64  `v:"attempt"`
	Capacity string `v:"capacity"` // resource key
	Round    int64  `v:"round"`
	Reserved int64  `v:"reserved"` // units not shipped yet
	Shipped  bool   `v:"shipped"`
}

// Rejection says that a place could not serve this order.
type Rejection struct {
	Attempt int64  `v:"attempt"`
	Reason  string `v:"reason"`
}

// Progress is how far a location has got with the units that the attempts up to one have reserved there.
type Progress struct {
	Attempt int64 `v:"attempt"`
	Ready   bool  `v:"ready"`
}

// Version is the newest version of an order. Only an order that came in several has the row.
type Version struct {
	Time    state.Time `v:"time"`  // event time
	Goods   uint64     `v:"goods"` // this and the next: see [terms.Hashes]
	Content uint64     `v:"content"`
	Edits   int64      `v:"edits"`   // accepted so far
	Applied int64      `v:"applied"` // the last edit that took effect: later ones are parked
}

const VersionKey = "version"

// Deliveries is a row with the dates of one decision. Few have more than one.
type Deliveries struct {
	List []event.Delivery `v:"list"`
}
