package event

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// Documents are numbered per type, SKU, location and pool, a transfer's per SKU: a repeat
// that says the same within 31 days is a duplicate. An empty pool is the location's first.
// Quantities are at most 1,000,000.

// StockCounted ("stock.counted") sets what is on hand as of the event's time.
type StockCounted struct {
	_ operators.Input `type:"stock.counted"`

	SKU      string `v:"sku" privacy:"shown" rules:"required,key"`                // the product
	Location string `v:"location" privacy:"shown" rules:"required,key"`           // the location
	Pool     string `v:"pool" privacy:"shown" rules:"key"`                        // default: the location's first pool, or `store`
	Quantity int64  `v:"quantity" privacy:"shown" rules:"required,quantity,zero"` // the units on hand, 0 or more
	Document string `v:"document" privacy:"shown" rules:"key"`                    // the document's number, by which the event is recognised if it is sent again with another `id`
}

// StockReceived ("stock.received") adds goods from a supplier or, if `transfer` is set, from
// transit. It may arrive before the transfer itself.
type StockReceived struct {
	_ operators.Input `type:"stock.received"`

	SKU      string `v:"sku" privacy:"shown" rules:"required,key"`           // the product
	Location string `v:"location" privacy:"shown" rules:"required,key"`      // the location
	Pool     string `v:"pool" privacy:"shown" rules:"key"`                   // default: the location's first pool, or `store`
	Quantity int64  `v:"quantity" privacy:"shown" rules:"required,quantity"` // above 0
	Document string `v:"document" privacy:"shown" rules:"key"`               // the document's number, by which the event is recognised if it is sent again with another `id`
	Transfer string `v:"transfer" privacy:"shown" rules:"key"`               // the `document` of the transfer that the goods come from, if any

	SupplierOrder string `v:"supplier_order" privacy:"shown" rules:"key" since:"feature.SupplierOrders" rare:"true"` // the number of the supplier order that the goods were delivered for, if any
}

// StockOrdered ("stock.ordered") says what a supplier will deliver to a place, and when. The version with
// the latest time holds.
type StockOrdered struct {
	_ operators.Input `type:"stock.ordered"`

	SKU           string     `v:"sku" privacy:"shown" rules:"required,key"`                // the product
	Location      string     `v:"location" privacy:"shown" rules:"required,key"`           // where the goods will be delivered
	Pool          string     `v:"pool" privacy:"shown" rules:"key"`                        // default: the location's first pool, or `store`
	SupplierOrder string     `v:"supplier_order" privacy:"shown" rules:"required,key"`     // the order's number, which its receipts name. A transfer with the same number is something else
	Quantity      int64      `v:"quantity" privacy:"shown" rules:"required,quantity,zero"` // all that is ordered for this place, including what has been received; 0 cancels
	Arrives       state.Time `v:"arrives"`                                                 // when the goods are expected, at most 3 years ahead; required unless `quantity` is 0
}

// StockTransferred ("stock.transferred") sends goods from one place to another;
// they are in transit until received.
type StockTransferred struct {
	_ operators.Input `type:"stock.transferred"`

	SKU      string     `v:"sku" privacy:"shown" rules:"required,key"`           // the product
	Location string     `v:"location" privacy:"shown" rules:"required,key"`      // the location that the goods leave
	Pool     string     `v:"pool" privacy:"shown" rules:"key"`                   // default: the location's first pool, or `store`
	To       string     `v:"to" privacy:"shown" rules:"required,key"`            // the location that they go to
	ToPool   string     `v:"to_pool" privacy:"shown" rules:"key"`                // the pool that they go to
	Quantity int64      `v:"quantity" privacy:"shown" rules:"required,quantity"` // above 0
	Document string     `v:"document" privacy:"shown" rules:"key"`               // receipts name it, so a transfer without one is rejected. One document can send an SKU to only one place
	Arrives  state.Time `v:"arrives"`                                            // when the goods are expected; with it, backorders may wait for them
}

// StockAdjusted ("stock.adjusted") corrects what is on hand by a signed amount. The reason
// `inspected` puts returned goods on hand that waited for inspection.
type StockAdjusted struct {
	_ operators.Input `type:"stock.adjusted"`

	SKU      string `v:"sku" privacy:"shown" rules:"required,key"`                  // the product
	Location string `v:"location" privacy:"shown" rules:"required,key"`             // the location
	Pool     string `v:"pool" privacy:"shown" rules:"key"`                          // default: the location's first pool, or `store`
	Quantity int64  `v:"quantity" privacy:"shown" rules:"required,quantity,signed"` // positive to add units, negative to remove them
	Document string `v:"document" privacy:"shown" rules:"key"`                      // the document's number, by which the event is recognised if it is sent again with another `id`
	Reason   string `v:"reason" privacy:"reason"`                                   // a code, not free text; see docs/reference/topics/formats.md#codes-in-reason
}

// StockWithheld ("stock.withheld") keeps units back from being promised.
type StockWithheld struct {
	_ operators.Input `type:"stock.withheld"`

	SKU      string `v:"sku" privacy:"shown" rules:"required,key"`           // the product
	Location string `v:"location" privacy:"shown" rules:"required,key"`      // the location
	Pool     string `v:"pool" privacy:"shown" rules:"key"`                   // default: the location's first pool, or `store`
	Quantity int64  `v:"quantity" privacy:"shown" rules:"required,quantity"` // above 0
	Document string `v:"document" privacy:"shown" rules:"key"`               // the document's number, by which the event is recognised if it is sent again with another `id`
}

// StockReleased ("stock.released") frees withheld units.
type StockReleased struct {
	_ operators.Input `type:"stock.released"`

	SKU      string `v:"sku" privacy:"shown" rules:"required,key"`           // the product
	Location string `v:"location" privacy:"shown" rules:"required,key"`      // the location
	Pool     string `v:"pool" privacy:"shown" rules:"key"`                   // default: the location's first pool, or `store`
	Quantity int64  `v:"quantity" privacy:"shown" rules:"required,quantity"` // above 0, and at most what is withheld
	Document string `v:"document" privacy:"shown" rules:"key"`               // the document's number, by which the event is recognised if it is sent again with another `id`
}

// StockAsked ("stock.asked") reports an enquiry for an SKU at a location, by a store associate or in a
// web shop.
type StockAsked struct {
	_ operators.Input `type:"stock.asked"`

	SKU      string       `v:"sku" privacy:"shown" rules:"required,key"`      // the product
	Location string       `v:"location" privacy:"shown" rules:"required,key"` // where it was asked for; its `timezone` (default UTC) defines the calendar day on which the event counts
	Pool     string       `v:"pool" privacy:"shown" rules:"key"`              // default: any of the location's pools
	Quantity int64        `v:"quantity" privacy:"shown" rules:"quantity"`     // default: 1
	Channel  string       `v:"channel" privacy:"shown" rules:"channel"`       // the sales channel
	Staff    string       `v:"staff" privacy:"kept" rules:"key"`              // who asked; the alert repeats it
	Customer []Identifier `v:"customer"`                                      // the customer
}

// StockAwaited ("stock.awaited", customer → SKU) subscribes to a restock notice.
type StockAwaited struct {
	Customer string `v:"customer"`
	Gone     bool   `v:"gone"` // unsubscribes
}

// StockReplenished ("stock.returned", SKU → customer) is the restock notice.
type StockReplenished struct {
	SKU     string `v:"sku"`
	Already bool   `v:"already"` // in stock on subscription: no further notice follows
	Via     string `v:"via"`     // alias that forwarded it
}

// StockRequested ("stock.sought", customer → SKU) requests the stock at and near a customer's
// location.
type StockRequested struct {
	Customer string        `v:"customer"`
	Number   int64         `v:"number"` // of the question
	SKU      string        `v:"sku"`
	Location string        `v:"location"` // the customer's, if any
	Lat      state.Decimal `v:"lat"`      // origin of distances; 0, 0: the location
	Lon      state.Decimal `v:"lon"`
	Returns  bool          `v:"returns"` // only places that are open and take returns

	OpenFirst bool `v:"open_first" since:"feature.DeliveryServices" rare:"true"` // list open stores before all other places
}

// StockFound ("stock.found", SKU → customer) answers [StockRequested].
type StockFound struct {
	Customer  string      `v:"customer"`
	Number    int64       `v:"number"`
	SKU       string      `v:"sku"`
	Fault     string      `v:"fault"`     // code if the question could not be processed
	Here      int64       `v:"here"`      // units to promise at the location
	Elsewhere int64       `v:"elsewhere"` // at other places
	Places    []StockNear `v:"places"`    // some of those, nearest first, unknown distances last
}

// AvailabilityChanged ("availability.changed", key sku/location group) says that an SKU has come into stock, or gone out of it,
// in a location group that the stock policy follows.
type AvailabilityChanged struct {
	SKU           string `v:"sku"`            // the product
	LocationGroup string `v:"location_group"` // the location group
	InStock       bool   `v:"in_stock"`       // true if any location of the group can promise something
	ATP           int64  `v:"atp"`            // what they can promise together at this moment; later changes are not published
}

// StockMoved ("stock.moved", key sku/location/pool) is one movement of a shelf. It is published if the stock policy has
// `publish_movements`.
type StockMoved struct {
	SKU      string     `v:"sku"`      // the product
	Location string     `v:"location"` // the location
	Pool     string     `v:"pool"`     // the pool
	Sequence uint64     `v:"sequence"` // its number in the shelf's history, from 1. Unlike `number`, it also counts movements while the topic is off
	MovedAt  state.Time `v:"moved_at"` // when the goods moved or were counted
	Kind     string     `v:"kind"`     // what has moved them; see docs/reference/features/stock-history.md#causes
	Document string     `v:"document"` // the number of the receipt, shipment, delivery, transfer or count, if it has one
	Detail   string     `v:"detail"`   // depends on the kind, such as the reason of an adjustment
	Sender   string     `v:"sender"`   // the `source` of the event that led to it
	Quantity int64      `v:"quantity"` // the units that were reported as moved, counted, withheld or released; negative if they left
	Change   int64      `v:"change"`   // by how much `on_hand` has changed
	OnHand   int64      `v:"on_hand"`  // the units on hand afterwards
	Deficit  int64      `v:"deficit"`  // afterwards, the units that were taken beyond the book
	Withheld int64      `v:"withheld"` // the units that are withheld afterwards
}

// StockLevel ("stock.level", compacted, key sku/location/pool) gives the current
// stock of one SKU in one pool of one location.
type StockLevel struct {
	SKU         string `v:"sku"`          // the product
	Location    string `v:"location"`     // the location
	Pool        string `v:"pool"`         // the pool
	OnHand      int64  `v:"on_hand"`      // the units that are there
	Reserved    int64  `v:"reserved"`     // the units that are held for orders and reservations
	Withheld    int64  `v:"withheld"`     // the units that are kept back by `stock.withheld`
	InTransit   int64  `v:"in_transit"`   // the units that are on their way to this place
	SafetyStock int64  `v:"safety_stock"` // the units that are never promised to orders
	// Available to promise: `on_hand` − `reserved` − `withheld` − `safety_stock`, and at least 0. It is 0 while
	// `confidence` is below the allocation policy's `confidence_floor`. Units whose tags are missing are taken off
	// too; see docs/reference/features/rfid.md#compare-with-the-book.
	ATP int64 `v:"atp"`
	// How far `on_hand` can be trusted, from 0 to 1. It falls by 0.25 with each `discrepancy` alert, and each time the
	// location rejects an order. A count restores it.
	Confidence state.Decimal `v:"confidence"`
}

// StockAlert ("stock.alert") says that an SKU needs attention at a place. A field that does not
// apply to the alert's kind is 0, empty or null.
type StockAlert struct {
	Kind     string `v:"kind"`     // what needs attention; see docs/reference/topics/alerts.md#stockalert
	SKU      string `v:"sku"`      // the product. In an `unsold_exit`, it is set only if all its `gate.tags` are of one SKU
	Location string `v:"location"` // the location, for all kinds but `price_diverges`
	Pool     string `v:"pool"`     // the pool. In alerts about tags, it is set only if the tags can belong to just one pool
	// For `discrepancy` and `delivery_mismatch`, the quantity by the book or the document. In alerts about supply, the
	// units that backorders wait for.
	Expected int64 `v:"expected"`
	// For `discrepancy` and `delivery_mismatch`, the actual quantity. In alerts about supply, how many of the
	// `expected` units dated supply still covers. For `misplaced` and `unsold_exit`, the number of tags;
	// those of an `unsold_exit` beyond 500 follow in `alert.extended`.
	Found int64 `v:"found"`
	// For `discrepancy` and `delivery_mismatch`, the number of the count, transfer or delivery, if there is one. In
	// alerts about supply, the supplier order's number. In alerts about returns, the return's `document`, after its
	// order and a slash if it names one, or `receipt/` and the receipt on which the goods came back.
	Document    string       `v:"document"`
	Here        int64        `v:"here"`                                   // for `out_of_stock`, `below_safety`, `bundle_stock`, `replenish` and `slow_seller`, the units that are free at this place
	SafetyStock int64        `v:"safety_stock"`                           // for `below_safety`, the safety stock
	Elsewhere   int64        `v:"elsewhere"`                              // for `out_of_stock`, the units that other places can promise
	Places      []StockThere `v:"places"`                                 // for `out_of_stock`, the 16 places that can promise most
	Staff       string       `v:"staff"`                                  // for `out_of_stock`, the employee who asked for the item, if one did
	Zone        string       `v:"zone" since:"feature.ShelfObservations"` // in alerts about tags, where to look, or which exit or door the tags passed
	Home        string       `v:"home" since:"feature.ShelfObservations"` // for `misplaced`, the zone where the units belong

	Gate *GateReport `v:"gate" since:"feature.Gates"` // for `unsold_exit` and `delivery_mismatch`, what the exit or dock door saw

	Quantity int64          `v:"quantity" since:"feature.Proposals"` // for `replenish`, the units to order. In alerts about supply, the supplier order's units that were cut or are late. In alerts about returns, the units that came back
	Outlook  *Outlook       `v:"outlook" since:"feature.Proposals"`  // for `replenish` and `slow_seller`, the forecast
	Prices   []ChannelPrice `v:"prices" since:"feature.Proposals"`   // for `price_diverges`, the channels' prices, the lowest first

	Due state.Time `v:"due" since:"feature.Deadlines" rare:"true"` // for a missed deadline, when the step was due. `document` is then the order

	Name    string      `v:"name" since:"feature.ProductNames" rare:"true"`    // the product's name
	Variant []Attribute `v:"variant" since:"feature.ProductNames" rare:"true"` // its options, such as its size and colour
}

// StockThere is a place and pool that has what another one lacks.
type StockThere struct {
	Location string `v:"location"` // the location
	Pool     string `v:"pool"`     // the pool
	ATP      int64  `v:"atp"`      // the units that are available to promise there

	Closed bool `v:"closed" since:"feature.DeliveryServices" rare:"true"` // true if a `stock.asked` raised the alert and the location is closed at that moment
}

// Outcome is [Oversold] if more is reserved than on hand. Lost goods are reclaimed from orders in
// the same entry, so this lasts only until their groups answer.
func (e *StockLevel) Outcome() string {
	if e.Reserved > e.OnHand {
		return Oversold
	}
	return ""
}

// Kinds of stock alerts.
const (
	AlertDiscrepancy = "discrepancy"  // book and reality differ
	AlertOutOfStock  = "out_of_stock" // nothing to promise here, but elsewhere
	AlertMisplaced   = "misplaced"    // tags lie in a zone where they don't belong
	AlertBelowSafety = "below_safety" // what is free has fallen below the safety stock
	AlertBundleStock = "bundle_stock" // a product with stock has become a bundle

	AlertReturnLate      = "return_late"       // goods came back after their return period
	AlertReturnsNotTaken = "returns_not_taken" // goods came back at a location that takes no returns

	AlertSupplyReduced = "supply_reduced" // a supplier order was cut, and backorders wait for more than is due
	AlertSupplyDelayed = "supply_delayed" // a supplier order was postponed while backorders wait
	AlertSupplyOverdue = "supply_overdue" // a supplier order has missed its date
)
