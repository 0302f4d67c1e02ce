package event

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// DeliveryService ("delivery_service") defines a parcel service: its coverage, transit time and price.
type DeliveryService struct {
	_ operators.Input `type:"delivery_service"`

	Service string `v:"service" privacy:"shown" rules:"id,key"` // the service's name
	// The `destination.region` values that the service delivers to; default: all.
	Regions []string `v:"regions" privacy:"kept"`
	// The locations that the service collects from; default: all.
	Locations []string `v:"locations" privacy:"kept" rules:"key"`
	// The daily cut-off, as `HH:MM` at the shipping location. Orders sourced later ship the next day; default: `24:00`.
	Cutoff string `v:"cutoff" privacy:"kept"`
	Days   int64  `v:"days"` // the transit time in days, excluding `closed` days; 0 to 365
	// The latest delivery time on the day of arrival, as `HH:MM`; default: `24:00`.
	DeliversBy string `v:"delivers_by" privacy:"kept"`
	Timezone   string `v:"timezone" privacy:"kept"` // the time zone of `delivers_by`; default: the shipping location's
	// Up to 400 days without service: weekdays, such as `sun`, or dates, such as `2026-12-25`.
	Closed []string `v:"closed" privacy:"kept" rules:"lower"`
	// The price per parcel, at most 1,000,000. It replaces the `allocation` policy's `shipping_per_parcel`.
	Price state.Decimal `v:"price" privacy:"shown"`
	// The currency of `price`; default: the `allocation` policy's currency.
	Currency string `v:"currency" privacy:"shown" rules:"currency"`
	Deleted  bool   `v:"deleted"` // true deletes the record
}

// Pickup says that the customer collects the goods at a store.
type Pickup struct {
	// The pickup store; default: the store nearest to `destination` that has all the goods.
	Location string `v:"location" privacy:"shown" rules:"key"`

	// True lets other locations ship missing goods to the pickup store. Requires `pickup.location`; see
	// docs/reference/features/orders.md#ship-to-store.
	ShipToStore bool `v:"ship_to_store" since:"feature.ShipToStore" rare:"true"`
}

// MayBeShipped reports whether there is a pickup, and other places may send goods to its store.
func (p *Pickup) MayBeShipped() bool { return p != nil && p.ShipToStore }

// Delivery says how and when the goods of one place reach the customer.
type Delivery struct {
	Location    string        `v:"location"`    // the fulfilling location
	Service     string        `v:"service"`     // the delivery service, or empty for a pickup
	Price       state.Decimal `v:"price"`       // the service's price
	Currency    string        `v:"currency"`    // the currency of `price`
	ShipsBy     state.Time    `v:"ships_by"`    // the parcel's shipping cut-off
	ArrivesBy   state.Time    `v:"arrives_by"`  // when the parcel arrives at the latest
	ReadyAt     state.Time    `v:"ready_at"`    // when a pickup is ready
	Backordered bool          `v:"backordered"` // true if this delivery is for backordered goods
}
