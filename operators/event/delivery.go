package event

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// DeliveryService ("delivery_service") describes a way to send parcels: from where to where, how fast and at what price.
type DeliveryService struct {
	_ operators.Input `type:"delivery_service"`

	Service    string        `v:"service" privacy:"shown" rules:"id,key"`    // the service's name
	Regions    []string      `v:"regions" privacy:"kept"`                    // the values of `destination.region` that it delivers to; default: all
	Locations  []string      `v:"locations" privacy:"kept" rules:"key"`      // the locations that it collects from; default: all
	Cutoff     string        `v:"cutoff" privacy:"kept"`                     // `HH:MM` at the sending location: what is decided later leaves on the next day; default: `24:00`
	Days       int64         `v:"days"`                                      // 0 to 365: how many days after it has left a parcel arrives, not counting those in `closed`
	DeliversBy string        `v:"delivers_by" privacy:"kept"`                // `HH:MM` on the day of arrival; default: `24:00`
	Timezone   string        `v:"timezone" privacy:"kept"`                   // of `delivers_by`; default: that of the sending location
	Closed     []string      `v:"closed" privacy:"kept" rules:"lower"`       // up to 400 days on which it does not run: weekdays, such as `sun`, or dates, such as `2026-12-25`
	Price      state.Decimal `v:"price" privacy:"shown"`                     // per parcel, at most 1,000,000; it takes the place of the policy's `shipping_per_parcel`
	Currency   string        `v:"currency" privacy:"shown" rules:"currency"` // of `price`; default: that of the policy's costs
	Deleted    bool          `v:"deleted"`                                   // true deletes the reference record
}

// Pickup says that the customer collects the goods at a store.
type Pickup struct {
	Location string `v:"location" privacy:"shown" rules:"key"` // the store; default: the one nearest to `destination` that has everything

	ShipToStore bool `v:"ship_to_store" since:"feature.ShipToStore" rare:"true"` // true lets other places send the store what it lacks. It needs `location`; see docs/reference/features/orders.md#ship-to-store
}

// MayBeShipped reports whether there is a pickup, and other places may send goods to its store.
func (p *Pickup) MayBeShipped() bool { return p != nil && p.ShipToStore }

// Delivery says how and when the goods of one place reach the customer.
type Delivery struct {
	Location    string        `v:"location"`    // the location that serves these goods
	Service     string        `v:"service"`     // the delivery service, or empty for a pickup
	Price       state.Decimal `v:"price"`       // the service's price
	Currency    string        `v:"currency"`    // the currency of `price`
	ShipsBy     state.Time    `v:"ships_by"`    // the cut-off that the parcel must make
	ArrivesBy   state.Time    `v:"arrives_by"`  // when the parcel arrives at the latest
	ReadyAt     state.Time    `v:"ready_at"`    // when a pickup is ready
	Backordered bool          `v:"backordered"` // true if these are the dates of goods that are yet to come
}
