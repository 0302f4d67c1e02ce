package event

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// Documents are numbered per type, SKU, location and pool, a transfer's per SKU: a repeat
// that says the same within 31 days is a duplicate. An empty pool is the location's first.
// Quantities are at most 1,000,000.

// StockCounted ("stock.counted") sets the on-hand quantity as of the event's `time`.
type StockCounted struct {
	_ operators.Input `type:"stock.counted"`

	SKU      string `v:"sku" privacy:"shown" rules:"required,key"`      // the product
	Location string `v:"location" privacy:"shown" rules:"required,key"` // the location
	// The stock pool; default: the location's first pool, or else `store`.
	Pool     string `v:"pool" privacy:"shown" rules:"key"`
	Quantity int64  `v:"quantity" privacy:"shown" rules:"required,quantity,zero"` // the units on hand, 0 or more
	// The document number, used to detect a duplicate that has a different `id`.
	Document string `v:"document" privacy:"shown" rules:"key"`
}

// StockReceived ("stock.received") adds goods from a supplier or, if `transfer` is set, from
// transit. It may arrive before the transfer itself.
type StockReceived struct {
	_ operators.Input `type:"stock.received"`

	SKU      string `v:"sku" privacy:"shown" rules:"required,key"`      // the product
	Location string `v:"location" privacy:"shown" rules:"required,key"` // the location
	// The stock pool; default: the location's first pool, or else `store`.
	Pool     string `v:"pool" privacy:"shown" rules:"key"`
	Quantity int64  `v:"quantity" privacy:"shown" rules:"required,quantity"` // the units, above 0
	// The document number, used to detect a duplicate that has a different `id`.
	Document string `v:"document" privacy:"shown" rules:"key"`
	Transfer string `v:"transfer" privacy:"shown" rules:"key"` // the `document` of the transfer that the goods come from, if any

	SupplierOrder string `v:"supplier_order" privacy:"shown" rules:"key" since:"feature.SupplierOrders" rare:"true"` // the number of the supplier order that the goods were delivered for, if any
}

// StockOrdered ("stock.ordered") creates or updates a supplier order (purchase order). The version with the latest
// `time` wins.
type StockOrdered struct {
	_ operators.Input `type:"stock.ordered"`

	SKU      string `v:"sku" privacy:"shown" rules:"required,key"`      // the product
	Location string `v:"location" privacy:"shown" rules:"required,key"` // where the goods will be delivered
	// The stock pool; default: the location's first pool, or else `store`.
	Pool string `v:"pool" privacy:"shown" rules:"key"`
	// The supplier order number, which `stock.received` references. It is independent of transfer numbers.
	SupplierOrder string `v:"supplier_order" privacy:"shown" rules:"required,key"`
	// The total units ordered for this stock pool, including units already received; 0 cancels the order.
	Quantity int64      `v:"quantity" privacy:"shown" rules:"required,quantity,zero"`
	Arrives  state.Time `v:"arrives"` // when the goods are expected, at most 3 years ahead; required unless `quantity` is 0
}

// StockTransferred ("stock.transferred") sends goods to another location or stock pool. They are in transit until
// received.
type StockTransferred struct {
	_ operators.Input `type:"stock.transferred"`

	SKU      string `v:"sku" privacy:"shown" rules:"required,key"`      // the product
	Location string `v:"location" privacy:"shown" rules:"required,key"` // the location that sends the goods
	// The sending stock pool; default: the location's first pool, or else `store`.
	Pool     string `v:"pool" privacy:"shown" rules:"key"`
	To       string `v:"to" privacy:"shown" rules:"required,key"`            // the location that receives the goods
	ToPool   string `v:"to_pool" privacy:"shown" rules:"key"`                // the receiving stock pool
	Quantity int64  `v:"quantity" privacy:"shown" rules:"required,quantity"` // the units, above 0
	// The transfer number, which `stock.received` references. A transfer without it is rejected. One document can send
	// an SKU to only one stock pool.
	Document string     `v:"document" privacy:"shown" rules:"key"`
	Arrives  state.Time `v:"arrives"` // the expected arrival time. If set, backorders may wait for these goods
}

// StockAdjusted ("stock.adjusted") corrects the on-hand quantity by a signed amount. The reason `inspected` moves
// returned goods from inspection to on hand.
type StockAdjusted struct {
	_ operators.Input `type:"stock.adjusted"`

	SKU      string `v:"sku" privacy:"shown" rules:"required,key"`      // the product
	Location string `v:"location" privacy:"shown" rules:"required,key"` // the location
	// The stock pool; default: the location's first pool, or else `store`.
	Pool     string `v:"pool" privacy:"shown" rules:"key"`
	Quantity int64  `v:"quantity" privacy:"shown" rules:"required,quantity,signed"` // positive to add units, negative to remove them
	// The document number, used to detect a duplicate that has a different `id`.
	Document string `v:"document" privacy:"shown" rules:"key"`
	Reason   string `v:"reason" privacy:"reason"` // a code, not free text; see docs/reference/topics/formats.md#codes-in-reason
}

// StockWithheld ("stock.withheld") blocks units from being promised to orders.
type StockWithheld struct {
	_ operators.Input `type:"stock.withheld"`

	SKU      string `v:"sku" privacy:"shown" rules:"required,key"`      // the product
	Location string `v:"location" privacy:"shown" rules:"required,key"` // the location
	// The stock pool; default: the location's first pool, or else `store`.
	Pool     string `v:"pool" privacy:"shown" rules:"key"`
	Quantity int64  `v:"quantity" privacy:"shown" rules:"required,quantity"` // the units, above 0
	// The document number, used to detect a duplicate that has a different `id`.
	Document string `v:"document" privacy:"shown" rules:"key"`
}

// StockReleased ("stock.released") makes withheld units available again.
type StockReleased struct {
	_ operators.Input `type:"stock.released"`

	SKU      string `v:"sku" privacy:"shown" rules:"required,key"`      // the product
	Location string `v:"location" privacy:"shown" rules:"required,key"` // the location
	// The stock pool; default: the location's first pool, or else `store`.
	Pool string `v:"pool" privacy:"shown" rules:"key"`
	// The units to release: above 0, at most the withheld quantity.
	Quantity int64 `v:"quantity" privacy:"shown" rules:"required,quantity"`
	// The document number, used to detect a duplicate that has a different `id`.
	Document string `v:"document" privacy:"shown" rules:"key"`
}

// StockAsked ("stock.asked") reports an enquiry for an SKU at a location, by a store associate or in a
// web shop.
type StockAsked struct {
	_ operators.Input `type:"stock.asked"`

	SKU string `v:"sku" privacy:"shown" rules:"required,key"` // the product
	// The location of the enquiry. Its `timezone` (default UTC) determines the enquiry's date.
	Location string       `v:"location" privacy:"shown" rules:"required,key"`
	Pool     string       `v:"pool" privacy:"shown" rules:"key"`          // the stock pool; default: any pool at the location
	Quantity int64        `v:"quantity" privacy:"shown" rules:"quantity"` // the requested units; default: 1
	Channel  string       `v:"channel" privacy:"shown" rules:"channel"`   // the sales channel
	Staff    string       `v:"staff" privacy:"kept" rules:"key"`          // the enquiring employee; copied to any resulting alert
	Customer []Identifier `v:"customer"`                                  // the customer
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

// AvailabilityChanged ("availability.changed", key sku/location group) reports that an SKU has gone in or out of stock
// in a location group listed in the `stock` policy's `followed_groups`.
type AvailabilityChanged struct {
	SKU           string `v:"sku"`            // the product
	LocationGroup string `v:"location_group"` // the location group
	InStock       bool   `v:"in_stock"`       // true if the SKU is available to promise anywhere in the group
	// The group's total units available to promise at this moment. Quantity changes alone are not published.
	ATP int64 `v:"atp"`
}

// StockMoved ("stock.moved", key sku/location/pool) is one stock movement of an SKU in a stock pool. It is published if
// the `stock` policy sets `publish_movements`.
type StockMoved struct {
	SKU      string `v:"sku"`      // the product
	Location string `v:"location"` // the location
	Pool     string `v:"pool"`     // the stock pool
	// The movement's number for this SKU and stock pool, from 1. Unlike `number`, it also counts movements made while
	// publishing was disabled.
	Sequence uint64     `v:"sequence"`
	MovedAt  state.Time `v:"moved_at"` // when the goods moved or were counted
	Kind     string     `v:"kind"`     // the cause of the movement; see docs/reference/features/stock-history.md#causes
	Document string     `v:"document"` // the receipt, shipment, delivery, transfer or count number, if any
	Detail   string     `v:"detail"`   // detail that depends on `kind`, such as an adjustment's reason
	Sender   string     `v:"sender"`   // the `source` of the event that caused the movement
	Quantity int64      `v:"quantity"` // the units that were reported as moved, counted, withheld or released; negative if they left
	Change   int64      `v:"change"`   // the change in `on_hand`
	OnHand   int64      `v:"on_hand"`  // the units on hand after the movement
	Deficit  int64      `v:"deficit"`  // how far system inventory would be below zero after the movement
	Withheld int64      `v:"withheld"` // the withheld units after the movement
}

// StockLevel ("stock.level", compacted, key sku/location/pool) gives the current
// stock of one SKU in one pool of one location.
type StockLevel struct {
	SKU         string `v:"sku"`          // the product
	Location    string `v:"location"`     // the location
	Pool        string `v:"pool"`         // the stock pool
	OnHand      int64  `v:"on_hand"`      // the units physically in stock
	Reserved    int64  `v:"reserved"`     // the units reserved for orders and reservations
	Withheld    int64  `v:"withheld"`     // the units blocked by `stock.withheld`
	InTransit   int64  `v:"in_transit"`   // the units in transit to this stock pool
	SafetyStock int64  `v:"safety_stock"` // the units that are never promised to orders
	// Available to promise: `on_hand` − `reserved` − `withheld` − `safety_stock`, and at least 0. It is 0 while
	// `confidence` is below the `allocation` policy's `confidence_floor`. Units with missing RFID tags are also
	// subtracted; see docs/reference/features/rfid.md#compare-with-system-inventory.
	ATP int64 `v:"atp"`
	// How far `on_hand` can be trusted, from 0 to 1. It falls by 0.25 with each `discrepancy` alert, and each time the
	// location rejects an order. A count restores it.
	Confidence state.Decimal `v:"confidence"`
}

// StockAlert ("stock.alert") reports that an SKU needs attention at a location. Fields that do not apply to the alert's
// `kind` are 0, empty or null.
type StockAlert struct {
	Kind     string `v:"kind"`     // the type of alert; see docs/reference/topics/alerts.md#stockalert
	SKU      string `v:"sku"`      // the product. In an `unsold_exit`, it is set only if all its `gate.tags` are of one SKU
	Location string `v:"location"` // the location, for all kinds but `price_diverges`
	Pool     string `v:"pool"`     // the stock pool. RFID alerts set it only if the tags' pool is unambiguous
	// For `discrepancy` and `delivery_mismatch`, the quantity according to system inventory or the document. For
	// `supply_*` alerts, the backordered units. For `count_incomplete`, the tags that the count should have read.
	Expected int64 `v:"expected"`
	// For `discrepancy` and `delivery_mismatch`, the actual quantity. For `supply_*` alerts, the backordered units that
	// scheduled deliveries still cover. For `misplaced` and `unsold_exit`, the number of tags. If an `unsold_exit` has
	// over 500 tags, the rest follow in `alert.extended`. For `count_incomplete`, the tags that the count read. For
	// `pos_offline`, the unpaid departures since the last sale.
	Found int64 `v:"found"`
	// For `discrepancy` and `delivery_mismatch`, the count, transfer or delivery number, if any. For `supply_*` alerts,
	// the supplier order number. Return alerts have `ORDER/DOCUMENT` for a return with an order, the return's
	// `document` for a return without an order, and `receipt/RECEIPT` for goods returned on a POS receipt. For
	// `count_incomplete`, the count session.
	Document string `v:"document"`
	// For `out_of_stock`, `below_safety`, `bundle_stock`, `replenish` and `slow_seller`, the free units in this stock
	// pool.
	Here        int64        `v:"here"`
	SafetyStock int64        `v:"safety_stock"` // for `below_safety`, the safety stock
	Elsewhere   int64        `v:"elsewhere"`    // for `out_of_stock`, the units available to promise elsewhere
	Places      []StockThere `v:"places"`       // for `out_of_stock`, the 16 stock pools with the most available units
	Staff       string       `v:"staff"`        // for `out_of_stock`, the employee who enquired, if any
	// For RFID alerts, the zone to search, or the exit or dock door that the tags passed.
	Zone string `v:"zone" since:"feature.ShelfObservations"`
	Home string `v:"home" since:"feature.ShelfObservations"` // for `misplaced`, the zone where the units belong

	// For `unsold_exit` and `delivery_mismatch`, the RFID reads at the exit or dock door.
	Gate *GateReport `v:"gate" since:"feature.Gates"`

	// For `replenish`, the units to order. For `supply_*` alerts, the supplier order's cut or late units. For return
	// alerts, the returned units.
	Quantity int64          `v:"quantity" since:"feature.Proposals"`
	Outlook  *Outlook       `v:"outlook" since:"feature.Proposals"` // for `replenish` and `slow_seller`, the forecast
	Prices   []ChannelPrice `v:"prices" since:"feature.Proposals"`  // for `price_diverges`, the channels' prices, the lowest first

	// For a missed order deadline, the due time. `document` is then the order number.
	Due state.Time `v:"due" since:"feature.Deadlines" rare:"true"`

	Name string `v:"name" since:"feature.ProductNames" rare:"true"` // the product's name
	// The product's options, such as size and colour.
	Variant []Attribute `v:"variant" since:"feature.ProductNames" rare:"true"`
}

// StockThere is a place and pool that has what another one lacks.
type StockThere struct {
	Location string `v:"location"` // the location
	Pool     string `v:"pool"`     // the stock pool
	ATP      int64  `v:"atp"`      // the units available to promise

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
	AlertReturnUnclear   = "return_unclear"    // the signs on a receipt do not show whether goods came back

	AlertSupplyReduced = "supply_reduced" // a supplier order was cut, and backorders wait for more than is due
	AlertSupplyDelayed = "supply_delayed" // a supplier order was postponed while backorders wait
	AlertSupplyOverdue = "supply_overdue" // a supplier order has missed its date
)
