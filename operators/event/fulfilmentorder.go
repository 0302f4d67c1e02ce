package event

import "anabranch.dev/state"

// FulfilmentOrder ("fulfilment_order.state") is everything that one location must now do for one order. It replaces
// all earlier records with its key.
type FulfilmentOrder struct {
	Order    string `v:"order"`    // the order number
	Location string `v:"location"` // the location that must do the work
	// `open`, `in_progress`, `awaiting_goods`, `ready`, `on_hold`, `closed` or `cancelled`; see
	// docs/reference/topics/fulfilment-orders.md#statuses.
	Status string `v:"status"`
	// `ship` to the customer, `ship_to_store` to the pickup store, or `pickup` at this location. Empty once the
	// status is `closed` or `cancelled`.
	Method string           `v:"method"`
	Lines  []FulfilmentLine `v:"lines"` // the units that have not left yet, by line and stock pool
	// How many entries of `lines` did not fit into the record. They appear as the listed units leave.
	OmittedLines int64 `v:"omitted_lines"`

	Hold      *FulfilmentHold      `v:"hold"`      // why the location must stop work; null unless the status is `on_hold`
	Deadlines []FulfilmentDeadline `v:"deadlines"` // the location's open deadlines, earliest first
	Expires   state.Time           `v:"expires"`   // when the first of the reserved units is released unless it has left

	Service     string       `v:"service"`      // the delivery service, if any
	ShipsBy     state.Time   `v:"ships_by"`     // the shipping cut-off of that service, if any
	PromisedBy  state.Time   `v:"promised_by"`  // the date that was promised to the customer, if any
	Destination *Destination `v:"destination"`  // where the customer is; null if the order gives no destination
	PickupStore string       `v:"pickup_store"` // where the customer collects the order, or empty for a delivery

	Origin Origin     `v:"origin"` // where the order was taken
	Placed state.Time `v:"placed"` // when the order was placed
}

// FulfilmentLine is the units of one order line in one stock pool.
type FulfilmentLine struct {
	Line     int64  `v:"line"`     // the line's number
	SKU      string `v:"sku"`      // the product
	Pool     string `v:"pool"`     // the stock pool
	Quantity int64  `v:"quantity"` // the units that must still be shipped or handed over
	// Of `quantity`, the units for which the location has reported `order.picking` or `order.ready`. At the pickup
	// store of a ship-to-store order, only `order.ready` counts.
	Started   int64   `v:"started"`
	InTransit int64   `v:"in_transit"` // of `quantity`, the units that are on their way to this pickup store
	Decimals  int64   `v:"decimals"`   // 0, or 3 for weighed goods, whose quantities are in thousandths
	Bundle    *Bundle `v:"bundle"`     // the bundle, if the line is a bundle component
}

// FulfilmentHold says who has put an order on hold.
type FulfilmentHold struct {
	Author string     `v:"author"` // the person who put the order on hold
	Reason string     `v:"reason"` // the reason that the person gave
	Since  state.Time `v:"since"`  // when the hold began

	// The authenticated identity that put the order on hold; absent if none was verified.
	VerifiedAuthor *VerifiedAuthor `v:"verified_author" since:"feature.VerifiedAuthors" rare:"true"`
}

// FulfilmentDeadline says by when a step must be done.
type FulfilmentDeadline struct {
	Step string     `v:"step"` // `accept`, `ship`, `ready` or `collect`; see docs/reference/features/deadlines.md
	Due  state.Time `v:"due"`  // when the step is overdue
}

// The statuses of a [FulfilmentOrder].
const (
	FulfilmentOpen          = "open"
	FulfilmentInProgress    = "in_progress"
	FulfilmentAwaitingGoods = "awaiting_goods"
	FulfilmentReady         = "ready"
	FulfilmentOnHold        = "on_hold"
	FulfilmentClosed        = "closed"
	FulfilmentCancelled     = "cancelled"
)

// The methods of a [FulfilmentOrder].
const (
	MethodShip        = "ship"
	MethodShipToStore = "ship_to_store"
	MethodPickup      = "pickup"
)
