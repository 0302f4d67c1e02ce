package event

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// Location ("location") describes a store, warehouse or web shop.
type Location struct {
	_ operators.Input `type:"location"`

	Location      string        `v:"location" privacy:"shown" rules:"id,key"`         // the location's name
	Owner         string        `v:"owner" privacy:"kept"`                            // empty for the retailer itself; the policy's owner rules name it
	Kind          string        `v:"kind" privacy:"kept" rules:"words=location_kind"` // a `web` place raises an alert when it sells out
	Format        string        `v:"format" privacy:"kept"`                           // conditions of allocation rules can test it
	Channel       string        `v:"channel" privacy:"shown" rules:"channel"`         // `own_online`, `marketplace` and `social` places raise an alert when they sell out. Visits default to `own_store`
	Lat           state.Decimal `v:"lat"`                                             // degrees north; if `lat` and `lon` are both 0, distances count as 0
	Lon           state.Decimal `v:"lon"`                                             // degrees east
	Region        string        `v:"region" privacy:"kept"`                           // conditions of allocation rules can test it
	City          string        `v:"city" privacy:"kept"`                             // conditions of allocation rules can test it
	Tier          int64         `v:"tier"`                                            // conditions of allocation rules can test it
	Timezone      string        `v:"timezone" privacy:"kept"`                         // the IANA name, for its days and hours; default: UTC. A Windows name is stored as its IANA name, and an unknown name is refused
	Opens         string        `v:"opens" privacy:"kept"`                            // `HH:MM`, local time. Without hours it is open all day
	Closes        string        `v:"closes" privacy:"kept"`                           // `HH:MM`, up to `24:00`
	DailyCapacity int64         `v:"daily_capacity"`                                  // parcels and pickups per day, at most 1,000,000; 0 means no limit. See docs/reference/features/orders.md#capacity
	TakesReturns  bool          `v:"takes_returns"`                                   // true if it takes returned goods. An action offers an exchange only at such a location, and only while it is open
	HandlingCost  state.Decimal `v:"handling_cost"`                                   // per unit, at most 500; added to the policy's
	ShippingCost  state.Decimal `v:"shipping_cost"`                                   // per parcel, at most 1,000,000; added to the policy's
	Pools         []string      `v:"pools" privacy:"kept" rules:"key"`                // at most 64, none twice; the first is the default pool
	Deleted       bool          `v:"deleted"`                                         // true deletes the reference record

	GLN          string        `v:"gln" privacy:"kept" since:"feature.EPCIS"` // the GLN, SGLN or other URI by which EPCIS events name it; see docs/reference/features/epcis.md#place-tags
	Sublocations []Sublocation `v:"sublocations" since:"feature.EPCIS"`       // up to 63 further GLNs, each with its zone

	Closed   []string `v:"closed" privacy:"kept" rules:"lower" since:"feature.DeliveryServices" rare:"true"`       // up to 400 local days on which it does not open: weekdays, such as `sun`, or dates, such as `2026-12-25`
	Currency string   `v:"currency" privacy:"shown" rules:"currency" since:"feature.DeliveryServices" rare:"true"` // of its costs, if the allocation policy names a home currency; default: that one

	Groups []string `v:"groups" privacy:"kept" since:"feature.LocationGroups" rare:"true"` // up to 16 location groups that it is in, such as `north` or `ships-online`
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

	SKU          string        `v:"sku" privacy:"shown" rules:"id,key"`        // by which all other events name the product
	GTIN         string        `v:"gtin" privacy:"kept" rules:"gtin"`          // 8, 12, 13 or 14 digits with a valid check digit; it maps RFID tags to the SKU
	Brand        string        `v:"brand" privacy:"kept"`                      // used by rules and for customers' preferences
	Category     string        `v:"category" privacy:"kept"`                   // used by rules and for customers' preferences
	Attributes   []Attribute   `v:"attributes"`                                // at most 1,000; a profile shows those that are common to the goods that a customer likes
	Price        state.Decimal `v:"price" privacy:"shown"`                     // at most 10,000,000,000; proposals use it if the SKU has no price for a channel
	Currency     string        `v:"currency" privacy:"shown" rules:"currency"` // of `price`
	ReturnDays   int64         `v:"return_days"`                               // the return period in days; 0 means the allocation policy's
	WarrantyDays int64         `v:"warranty_days"`                             // from the purchase, at most 36,525, for warranty reminders; 0 means unknown
	SafetyStock  int64         `v:"safety_stock"`                              // units per location and pool that are never promised, at most 1,000,000; 0 means the policy's
	Deleted      bool          `v:"deleted"`                                   // true deletes the reference record
	Decimals     int64         `v:"decimals" since:"feature.Decimals"`         // 0, or 3 for weighed goods, whose quantities are in thousandths; it can't be changed. See docs/reference/topics/formats.md#weighed-goods

	WithoutStock bool         `v:"without_stock" since:"feature.Bundles" rare:"true"` // true for a fee, a service or a bag: it is sold and ordered, but never reserved or taken from a shelf
	Parts        []BundlePart `v:"parts" since:"feature.Bundles" rare:"true"`         // up to 64 products that make it a bundle, which is reserved and sold as its parts; see docs/reference/features/orders.md#bundles

	Sizes []string `v:"sizes" privacy:"kept" rules:"key" since:"feature.Exchanges" rare:"true"` // up to 64 SKUs of the same article, this one among them, from the smallest to the largest. It is needed only where `style` and `variant` do not tell that; see docs/reference/features/products.md#sizes

	Name    string      `v:"name" privacy:"kept" since:"feature.ProductNames" rare:"true"`              // its name for people to read, of at most 1,024 bytes
	Style   string      `v:"style" privacy:"kept" rules:"key" since:"feature.ProductNames" rare:"true"` // the article of which it is a variant. Each brand has its own styles
	Variant []Attribute `v:"variant" since:"feature.ProductNames" rare:"true"`                          // up to 8 options that tell it from the other SKUs of its style, such as `size` and `colour`; see docs/reference/features/products.md

	KeepName    bool `v:"keep_name" since:"feature.KeptNames" rare:"true"`    // true leaves the product the `name` that it has, for a sender that does not know it
	KeepStyle   bool `v:"keep_style" since:"feature.KeptNames" rare:"true"`   // likewise for `style`
	KeepVariant bool `v:"keep_variant" since:"feature.KeptNames" rare:"true"` // likewise for `variant`
}

// BundlePart is a product in a bundle.
type BundlePart struct {
	SKU      string `v:"sku" privacy:"shown" rules:"required,key"`           // a product that is counted in pieces
	Quantity int64  `v:"quantity" privacy:"shown" rules:"required,quantity"` // in one bundle
}

// Attribute is one named property of a product.
type Attribute struct {
	Name  string `v:"name" privacy:"kept"`  // the attribute's name, such as `colour`
	Value string `v:"value" privacy:"kept"` // its value
}

// Price ("price") gives an SKU's price in one channel for a time.
type Price struct {
	_ operators.Input `type:"price"`

	SKU      string        `v:"sku" privacy:"shown" rules:"id,key"`         // the product
	Channel  string        `v:"channel" privacy:"shown" rules:"id,channel"` // the sales channel
	Price    state.Decimal `v:"price" privacy:"shown"`                      // at most 10,000,000,000
	Currency string        `v:"currency" privacy:"shown" rules:"currency"`  // required unless `deleted` is true
	From     state.Time    `v:"from"`                                       // when the price begins to apply
	Until    state.Time    `v:"until"`                                      // when it ceases to apply, after `from`; default: never
	Deleted  bool          `v:"deleted"`                                    // true deletes the reference record
}

// Staff ("staff") describes an employee.
type Staff struct {
	_ operators.Input `type:"staff"`

	Staff    string       `v:"staff" privacy:"kept" rules:"id,key"`          // the employee's id
	Role     string       `v:"role" privacy:"kept" rules:"words=staff_role"` // `guide` for store associates; `store`, `area`, `supervisor`, `operations` or `merchandise` for their superiors
	Manager  string       `v:"manager" privacy:"kept" rules:"key"`           // another employee
	Location string       `v:"location" privacy:"shown" rules:"key"`         // the location at which they work
	Own      []Identifier `v:"own"`                                          // personal devices and cards, which are kept out of customers' profiles
	Deleted  bool         `v:"deleted"`                                      // true deletes the reference record

	Department string `v:"department" privacy:"kept" rules:"key" since:"feature.Credits" rare:"true"` // which their credit counts for; default: their `location`. See docs/reference/features/credit.md#accounts
}

// Reader ("reader") says where an antenna of an RFID reader looks.
type Reader struct {
	_ operators.Input `type:"reader"`

	Reader   string `v:"reader" privacy:"shown" rules:"id,key"`                              // the RFID reader
	Antenna  int64  `v:"antenna" privacy:"shown" rules:"id"`                                 // the number of its antenna
	Location string `v:"location" privacy:"shown" rules:"key"`                               // where it stands; required unless `deleted` is true
	Zone     string `v:"zone" privacy:"kept"`                                                // the area that it covers
	Role     string `v:"role" privacy:"kept" rules:"words=reader_role"`                      // what it watches; default: `shelf`
	Deleted  bool   `v:"deleted"`                                                            // true deletes the reference record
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

// Beacon ("beacon") says where a beacon stands.
type Beacon struct {
	_ operators.Input `type:"beacon"`

	Beacon   string        `v:"beacon" privacy:"kept" rules:"id,key,beacon"` // what it sends, as `uuid/major/minor` or `namespace/instance`
	Location string        `v:"location" privacy:"shown" rules:"key"`        // where it stands; a location or a district is required
	Zone     string        `v:"zone" privacy:"kept"`                         // the zone in which it stands
	District string        `v:"district" privacy:"kept" rules:"key"`         // the district in which it stands
	Deleted  bool          `v:"deleted"`                                     // true deletes the reference record
	Enter    state.Decimal `v:"enter_dbm"`                                   // the signal strength at which a device enters; default: −70
	Exit     state.Decimal `v:"exit_dbm"`                                    // the strength at which it leaves, at least 4 dBm lower; default: −76
}

// Survey ("survey") holds the signal strengths measured in a location's zones. Without one, a
// device is in the zone of its strongest beacon.
type Survey struct {
	_ operators.Input `type:"survey"`

	Location string       `v:"location" privacy:"shown" rules:"id,key"` // the location
	Spots    []SurveySpot `v:"spots"`                                   // the measured points; spots × beacons is at most 8,192
	Deleted  bool         `v:"deleted"`                                 // true deletes the reference record
}

// SurveySpot is a spot of a survey; there are several in a zone.
type SurveySpot struct {
	Zone  string        `v:"zone" privacy:"kept"` // the zone that the spot is in
	Heard []BeaconHeard `v:"heard"`               // the beacons that are heard there
}

// BeaconHeard is how strongly a beacon is heard at a spot, on average.
type BeaconHeard struct {
	Beacon string        `v:"beacon" privacy:"kept" rules:"key,beacon"` // as in the `beacon` event
	RSSI   state.Decimal `v:"rssi_dbm"`                                 // the mean signal strength
}

// District ("district") describes a neighbourhood: a mall, a street, a quarter.
type District struct {
	_ operators.Input `type:"district"`

	District string        `v:"district" privacy:"kept" rules:"id,key"` // the district's id
	Name     string        `v:"name" privacy:"kept"`                    // its name for people to read
	Region   string        `v:"region" privacy:"kept"`                  // its region
	City     string        `v:"city" privacy:"kept"`                    // its city
	Lat      state.Decimal `v:"lat"`                                    // of its centre, in degrees north
	Lon      state.Decimal `v:"lon"`                                    // of its centre, in degrees east
	Radius   int64         `v:"radius_m"`                               // its radius in metres. A campaign that names the district also applies at the locations within it
	Deleted  bool          `v:"deleted"`                                // true deletes the reference record
}

// Campaign ("campaign") describes a campaign and what it may give away.
type Campaign struct {
	_ operators.Input `type:"campaign"`

	Campaign  string     `v:"campaign" privacy:"shown" rules:"id"`  // the campaign's id
	Name      string     `v:"name" privacy:"kept"`                  // its name for people to read
	Brands    []string   `v:"brands" privacy:"kept"`                // default: all brands
	Locations []string   `v:"locations" privacy:"kept" rules:"key"` // without locations and districts, it applies everywhere
	Districts []string   `v:"districts" privacy:"kept" rules:"key"` // the districts in which it applies
	From      state.Time `v:"from"`                                 // when it begins
	Until     state.Time `v:"until"`                                // when it ends, after `from`. Without it, stock proposals ignore the campaign
	Budget    int64      `v:"budget"`                               // coupons in total, if `coupons` is true
	PerPerson int64      `v:"per_person"`                           // coupons per person, at most 100; default: 1
	Deleted   bool       `v:"deleted"`                              // true deletes the reference record

	Coupons bool `v:"coupons" since:"feature.Coupons" rare:"true"` // true lets Anabranch grant its coupons; see docs/reference/features/coupons.md
}
