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

	// Joins is the earlier attempt whose parcel has this attempt's units. The other fields are then empty.
	Joins int64 `v:"joins" since:"feature.WholeOrders" rare:"true"`
}

// Rejection says that a place could not serve this order.
type Rejection struct {
	Attempt int64  `v:"attempt"`
	Reason  string `v:"reason"`

	IsMove bool `v:"move" since:"feature.Deadlines" rare:"true"` // it has not said so: units were moved away from it

	SKUs []string `v:"skus" since:"feature.WholeOrders" rare:"true"` // it has rejected only these
}

// IsOfWholeOrder reports whether the place has rejected the order, whatever its goods.
func (r *Rejection) IsOfWholeOrder() bool { return !r.IsMove && len(r.SKUs) == 0 }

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

	// The missed promise was not counted at the shipment's location but at Blamed, which may be empty.
	IsPassedOn bool   `v:"passed_on" since:"feature.BrokenPromises" rare:"true"`
	Blamed     string `v:"blamed" since:"feature.BrokenPromises" rare:"true"`
}

// Delay is the location that answers for the delay of a line, because it gave up the units or sent them late.
type Delay struct {
	Promise  state.Time `v:"promise"` // the row is void once the order has another promise
	Location string     `v:"location"`
	Attempt  int64      `v:"attempt"`  // that had reserved the units there
	WasLate  bool       `v:"was_late"` // the units were overdue by then
}

// Lapse says that a broken promise has been counted for units of a line that ended without a shipment.
type Lapse struct {
	Promise state.Time `v:"promise"` // the row is void once the order has another promise
	At      state.Time `v:"at"`
	Holder  string     `v:"holder"` // where the units were. The rows with one time and holder are one promise
	Blamed  string     `v:"blamed"` // where the promise was counted
	Brand   string     `v:"brand"`
	Line    int64      `v:"line"`
	Lost    int64      `v:"lost"` // the line's failed, expired and cancelled units afterwards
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
