package event

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// Location ("location") describes a store, warehouse or web shop.
type Location struct {
	_ operators.Input `type:"location"`

	Location string `v:"location" privacy:"shown" rules:"id,key"` // the location's id, which other events reference
	// The owner, for the `allocation` policy's `franchises` rules; empty for the retailer itself.
	Owner string `v:"owner" privacy:"kept"`
	// The type of location. A `web` location raises an alert when an SKU sells out.
	Kind   string `v:"kind" privacy:"kept" rules:"words=location_kind"`
	Format string `v:"format" privacy:"kept"` // the store format, for use in allocation rules
	// The location's sales channel. If omitted, visits to the location count as `own_store`. `own_online`,
	// `marketplace` and `social` locations raise an alert when an SKU sells out.
	Channel string        `v:"channel" privacy:"shown" rules:"channel"`
	Lat     state.Decimal `v:"lat"`                   // degrees north; if `lat` and `lon` are both 0, distances count as 0
	Lon     state.Decimal `v:"lon"`                   // degrees east
	Region  string        `v:"region" privacy:"kept"` // the region, for use in allocation rules
	City    string        `v:"city" privacy:"kept"`   // the city, for use in allocation rules
	Tier    int64         `v:"tier"`                  // the city tier, for use in allocation rules
	// The IANA time zone; default: UTC. A Windows name is converted to its IANA name, and an unknown name is rejected.
	Timezone string `v:"timezone" privacy:"kept"`
	// The local opening time, as `HH:MM`. A location without hours is open all day.
	Opens  string `v:"opens" privacy:"kept"`
	Closes string `v:"closes" privacy:"kept"` // the local closing time, as `HH:MM` up to `24:00`
	// The maximum parcels and pickups per day, up to 1,000,000; 0 means no limit. See
	// docs/reference/features/orders.md#capacity.
	DailyCapacity int64 `v:"daily_capacity"`
	// True if the location accepts returns. Exchanges are offered only at open locations that accept returns.
	TakesReturns bool `v:"takes_returns"`
	// The cost per unit, at most 500; added to the policy's `handling_per_unit`.
	HandlingCost state.Decimal `v:"handling_cost"`
	// The cost per parcel, at most 1,000,000; added to the policy's `shipping_per_parcel`.
	ShippingCost state.Decimal `v:"shipping_cost"`
	// Up to 64 distinct stock pools; the first is the default.
	Pools   []string `v:"pools" privacy:"kept" rules:"key"`
	Deleted bool     `v:"deleted"` // true deletes the record

	// The location's GLN, SGLN or other URI in EPCIS events; see docs/reference/features/epcis.md#tag-locations.
	GLN          string        `v:"gln" privacy:"kept" since:"feature.EPCIS"`
	Sublocations []Sublocation `v:"sublocations" since:"feature.EPCIS"` // up to 63 further GLNs, each with its zone

	// Up to 400 closing days, in local time: weekdays, such as `sun`, or dates, such as `2026-12-25`.
	Closed []string `v:"closed" privacy:"kept" rules:"lower" since:"feature.DeliveryServices" rare:"true"`
	// The currency of the location's costs; default: the `allocation` policy's `currency`. Ignored if that policy has
	// no currency.
	Currency string `v:"currency" privacy:"shown" rules:"currency" since:"feature.DeliveryServices" rare:"true"`

	// Up to 16 location groups that the location belongs to, such as `north` or `ships-online`.
	Groups []string `v:"groups" privacy:"kept" since:"feature.LocationGroups" rare:"true"`

	// The display name, at most 1,024 bytes.
	Name string `v:"name" privacy:"kept" since:"feature.DisplayNames" rare:"true"`
}

// ProductDescribed ("product.described", reference data → SKU) signals a changed product. Its
// broadcast may arrive slightly later.
type ProductDescribed struct {
	SKU      string `v:"sku"`
	Repriced bool   `v:"repriced" since:"feature.Proposals"` // only a price has changed
	Resent   bool   `v:"resent" since:"feature.Proposals"`   // it has the time of the version before
}

// Product ("product") describes an SKU.
type Product struct {
	_ operators.Input `type:"product"`

	SKU      string `v:"sku" privacy:"shown" rules:"id,key"` // the product's code, which other events reference
	GTIN     string `v:"gtin" privacy:"kept" rules:"gtin"`   // 8, 12, 13 or 14 digits with a valid check digit; it maps RFID tags to the SKU
	Brand    string `v:"brand" privacy:"kept"`               // the brand, used in rules and customer preferences
	Category string `v:"category" privacy:"kept"`            // the category, used in rules and customer preferences
	// Up to 1,000 attributes. A customer's profile shows the attributes that their preferred products share.
	Attributes []Attribute `v:"attributes"`
	// The price, at most 10,000,000,000. Proposals use it if the SKU has no channel price.
	Price      state.Decimal `v:"price" privacy:"shown"`
	Currency   string        `v:"currency" privacy:"shown" rules:"currency"` // the currency of `price`
	ReturnDays int64         `v:"return_days"`                               // the return period in days; 0 uses the `allocation` policy's value
	// The warranty in days from purchase, for reminders; at most 36,525, and 0 means unknown.
	WarrantyDays int64 `v:"warranty_days"`
	// The units per stock pool that are never promised, at most 1,000,000; 0 uses the `allocation` policy's value.
	SafetyStock int64 `v:"safety_stock"`
	Deleted     bool  `v:"deleted"` // true deletes the record
	// The decimal places of quantities: 0, or 3 for weighed goods, counted in thousandths. It cannot be changed; see
	// docs/reference/topics/formats.md#weighed-goods.
	Decimals int64 `v:"decimals" since:"feature.Decimals"`

	// True for a non-stock product, such as a fee, service or bag, which is sold but never reserved or deducted from
	// stock.
	WithoutStock bool `v:"without_stock" since:"feature.Bundles" rare:"true"`
	// Up to 64 components that make the product a bundle, which is reserved and sold as its components; see
	// docs/reference/features/orders.md#bundles.
	Parts []BundlePart `v:"parts" since:"feature.Bundles" rare:"true"`

	// The article's size run: up to 64 SKUs, including this SKU, smallest first. Needed only if `style` and `variant`
	// do not determine the sizes; see docs/reference/features/products.md#sizes.
	Sizes []string `v:"sizes" privacy:"kept" rules:"key" since:"feature.Exchanges" rare:"true"`

	// The display name, at most 1,024 bytes.
	Name string `v:"name" privacy:"kept" since:"feature.ProductNames" rare:"true"`
	// The style (article) that this SKU is a variant of. Each brand has its own styles.
	Style string `v:"style" privacy:"kept" rules:"key" since:"feature.ProductNames" rare:"true"`
	// Up to 8 options that distinguish the SKU within its style, such as `size` and `colour`; see
	// docs/reference/features/products.md.
	Variant []Attribute `v:"variant" since:"feature.ProductNames" rare:"true"`

	// True keeps the stored `name`, for senders that do not know the name.
	KeepName    bool `v:"keep_name" since:"feature.KeptNames" rare:"true"`
	KeepStyle   bool `v:"keep_style" since:"feature.KeptNames" rare:"true"`   // true keeps the stored `style`
	KeepVariant bool `v:"keep_variant" since:"feature.KeptNames" rare:"true"` // true keeps the stored `variant`
}

// BundlePart is a product in a bundle.
type BundlePart struct {
	SKU      string `v:"sku" privacy:"shown" rules:"required,key"`           // the component, which must not be a weighed product
	Quantity int64  `v:"quantity" privacy:"shown" rules:"required,quantity"` // the component's units per bundle
}

// Attribute is one named property of a product.
type Attribute struct {
	Name  string `v:"name" privacy:"kept"`  // the attribute's name, such as `colour`
	Value string `v:"value" privacy:"kept"` // the attribute's value
}

// Price ("price") sets an SKU's price in one channel for a period.
type Price struct {
	_ operators.Input `type:"price"`

	SKU     string        `v:"sku" privacy:"shown" rules:"id,key"`         // the product
	Channel string        `v:"channel" privacy:"shown" rules:"id,channel"` // the sales channel
	Price   state.Decimal `v:"price" privacy:"shown"`                      // the price, at most 10,000,000,000
	// The currency of `price`; required unless `deleted` is true.
	Currency string     `v:"currency" privacy:"shown" rules:"currency"`
	From     state.Time `v:"from"`    // when the price takes effect
	Until    state.Time `v:"until"`   // when the price expires, after `from`; default: never
	Deleted  bool       `v:"deleted"` // true deletes the record
}

// Staff ("staff") describes an employee.
type Staff struct {
	_ operators.Input `type:"staff"`

	Staff    string       `v:"staff" privacy:"kept" rules:"id,key"`          // the employee's id
	Role     string       `v:"role" privacy:"kept" rules:"words=staff_role"` // `guide` for store associates; `store`, `area`, `supervisor`, `operations` or `merchandise` for their superiors
	Manager  string       `v:"manager" privacy:"kept" rules:"key"`           // the manager's employee id
	Location string       `v:"location" privacy:"shown" rules:"key"`         // where the employee works
	Own      []Identifier `v:"own"`                                          // the employee's personal devices and cards, which are excluded from customer profiles
	Deleted  bool         `v:"deleted"`                                      // true deletes the record

	// The department that the employee's sales are attributed to; default: `location`. See
	// docs/reference/features/attribution.md#accounts.
	Department string `v:"department" privacy:"kept" rules:"key" since:"feature.Credits" rare:"true"`

	// The display name, at most 1,024 bytes. It is personal data; see docs/operate/privacy.md#staff-names.
	Name string `v:"name" privacy:"kept" since:"feature.DisplayNames" rare:"true"`
}

// Reader ("reader") assigns an RFID reader's antenna to a location and zone.
type Reader struct {
	_ operators.Input `type:"reader"`

	Reader   string `v:"reader" privacy:"shown" rules:"id,key"`                              // the RFID reader
	Antenna  int64  `v:"antenna" privacy:"shown" rules:"id"`                                 // the antenna number
	Location string `v:"location" privacy:"shown" rules:"key"`                               // the reader's location; required unless `deleted` is true
	Zone     string `v:"zone" privacy:"kept"`                                                // the zone that the antenna covers
	Role     string `v:"role" privacy:"kept" rules:"words=reader_role"`                      // what the antenna monitors; default: `shelf`
	Deleted  bool   `v:"deleted"`                                                            // true deletes the record
	Pool     string `v:"pool" privacy:"shown" rules:"key" since:"feature.ShelfObservations"` // the pool that the zone's goods belong to; default: the location as a whole
}

// Roles of antennas: what happens where they look.
const (
	RoleShelf   = "shelf"
	RoleFitting = "fitting"
	RoleTill    = "till"
	RoleExit    = "exit"
	RoleDock    = "dock"
)

// Beacon ("beacon") registers where a beacon is installed.
type Beacon struct {
	_ operators.Input `type:"beacon"`

	// The id that the beacon broadcasts: `uuid/major/minor` or `namespace/instance`.
	Beacon string `v:"beacon" privacy:"kept" rules:"id,key,beacon"`
	// The beacon's location; `location` or `district` is required.
	Location string        `v:"location" privacy:"shown" rules:"key"`
	Zone     string        `v:"zone" privacy:"kept"`                 // the beacon's zone
	District string        `v:"district" privacy:"kept" rules:"key"` // the beacon's district
	Deleted  bool          `v:"deleted"`                             // true deletes the record
	Enter    state.Decimal `v:"enter_dbm"`                           // the signal strength at which a device enters the beacon's area; default: −70
	// The signal strength at which a device leaves the area, at least 4 dBm below `enter_dbm`; default: −76.
	Exit state.Decimal `v:"exit_dbm"`
}

// Survey ("survey") supplies a beacon site survey: the signal strengths measured in a location's zones. Without a
// survey, a device is assigned to the strongest beacon's zone.
type Survey struct {
	_ operators.Input `type:"survey"`

	Location string       `v:"location" privacy:"shown" rules:"id,key"` // the location
	Spots    []SurveySpot `v:"spots"`                                   // the measured points; spots × beacons is at most 8,192
	Deleted  bool         `v:"deleted"`                                 // true deletes the record
}

// SurveySpot is a spot of a survey; there are several in a zone.
type SurveySpot struct {
	Zone  string        `v:"zone" privacy:"kept"` // the zone that the spot is in
	Heard []BeaconHeard `v:"heard"`               // the beacons received at the spot
}

// BeaconHeard is how strongly a beacon is heard at a spot, on average.
type BeaconHeard struct {
	Beacon string        `v:"beacon" privacy:"kept" rules:"key,beacon"` // the beacon's id, as in the `beacon` event
	RSSI   state.Decimal `v:"rssi_dbm"`                                 // the mean signal strength
}

// District ("district") describes a neighbourhood: a mall, a street, a quarter.
type District struct {
	_ operators.Input `type:"district"`

	District string        `v:"district" privacy:"kept" rules:"id,key"` // the district's id
	Name     string        `v:"name" privacy:"kept"`                    // the display name
	Region   string        `v:"region" privacy:"kept"`                  // the region
	City     string        `v:"city" privacy:"kept"`                    // the city
	Lat      state.Decimal `v:"lat"`                                    // the centre's latitude, in degrees north
	Lon      state.Decimal `v:"lon"`                                    // the centre's longitude, in degrees east
	// The radius in metres. The district's campaigns also apply at locations within this radius.
	Radius  int64 `v:"radius_m"`
	Deleted bool  `v:"deleted"` // true deletes the record
}

// Campaign ("campaign") defines a campaign and its coupon budget.
type Campaign struct {
	_ operators.Input `type:"campaign"`

	Campaign string   `v:"campaign" privacy:"shown" rules:"id"` // the campaign's id
	Name     string   `v:"name" privacy:"kept"`                 // the display name
	Brands   []string `v:"brands" privacy:"kept"`               // the campaign's brands; default: all
	// The campaign's locations. Without `locations` and `districts`, the campaign applies everywhere.
	Locations []string   `v:"locations" privacy:"kept" rules:"key"`
	Districts []string   `v:"districts" privacy:"kept" rules:"key"` // the campaign's districts
	From      state.Time `v:"from"`                                 // when the campaign starts
	Until     state.Time `v:"until"`                                // when the campaign ends, after `from`. Stock proposals ignore a campaign without an end
	Budget    int64      `v:"budget"`                               // the total number of coupons, if `coupons` is true
	PerPerson int64      `v:"per_person"`                           // coupons per person, at most 100; default: 1
	Deleted   bool       `v:"deleted"`                              // true deletes the record

	// True lets Anabranch grant the campaign's coupons; see docs/reference/features/coupons.md.
	Coupons bool `v:"coupons" since:"feature.Coupons" rare:"true"`

	// A coupon's value as a percentage, at most 100, instead of `discount_amount`.
	DiscountPercent state.Decimal `v:"discount_percent" since:"feature.CouponValues" rare:"true"`
	// A coupon's value as an amount, at most 10,000,000,000; see docs/reference/features/coupons.md#values.
	DiscountAmount state.Decimal `v:"discount_amount" since:"feature.CouponValues" rare:"true"`
	// The currency of `discount_amount`; required with it.
	Currency string `v:"currency" privacy:"shown" rules:"currency" since:"feature.CouponValues" rare:"true"`
}
