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

	IsMove bool `v:"move" since:"feature.Deadlines" rare:"true"` // it has not said so: units were moved away from it
}

// Progress is how far a location has got with the units that the attempts up to one have reserved there.
type Progress struct {
	Attempt int64 `v:"attempt"`
	Ready   bool  `v:"ready"`

	ReadyAt state.Time `v:"ready_at" since:"feature.Deadlines" rare:"true"` // when the customer was told
	Shipped int64      `v:"shipped" since:"feature.Deadlines" rare:"true"`  // the order's attempt when the location last sent a part of it
	Blamed  int64      `v:"blamed" since:"feature.Deadlines" rare:"true"`   // the last attempt for which a missed deadline has lowered its score

	Rank int64 `v:"rank" since:"feature.ShortfallRanks" rare:"true"` // that the SKUs were told for the units of Attempt
}

// Verdict says how a shipment's promise has been counted for reports, under its location and its document. Only a late
// one has it, and one that counted although the order is or was a pickup. So most orders need no row.
type Verdict struct {
	IsMissed bool `v:"missed"`
}

// Version is the newest version of an order. Only an order that came in several has the row.
type Version struct {
	Time    state.Time `v:"time"`  // event time
	Goods   uint64     `v:"goods"` // this and the next: see [terms.Hashes]
	Content uint64     `v:"content"`
	Edits   int64      `v:"edits"`   // accepted so far
	Applied int64      `v:"applied"` // the last edit that took effect: later ones are parked

	Removed []RemovedPart `v:"removed" since:"feature.LargeShipments" rare:"true"` // at most [MaxRemovedParts]
}

const VersionKey = "version"

// Deliveries is a row with the dates of one decision. Few have more than one.
type Deliveries struct {
	List []event.Delivery `v:"list"`
}
