package event

import "anabranch.dev/state"

// StockPolicy shapes what is made of tags and stock levels. Unlike other policies, a document
// is read over [DefaultStockPolicy], so it names only what it changes.
type StockPolicy struct {
	Presence  PresencePolicy  `v:"presence"`
	Shelves   ShelvesPolicy   `v:"shelves"`
	Gates     GatesPolicy     `v:"gates"`
	EPCIS     EPCISPolicy     `v:"epcis"`
	Proposals ProposalsPolicy `v:"proposals"`
}

// DefaultStockPolicy returns the built-in policy. Its lists must be empty, since a document
// that leaves a list out clears it.
func DefaultStockPolicy() *StockPolicy {
	return &StockPolicy{
		Presence: PresencePolicy{SoldHours: 72},
		Shelves: ShelvesPolicy{MissingAfter: 5 * state.Minute, SurplusAfter: state.Minute, MisplacedAfter: 5 * state.Minute,
			Book: BookNever, Tagged: TaggedCategory, CountGrace: 30 * state.Second, CountTimeout: 12 * state.Hour},
		Gates: GatesPolicy{SaleWindow: 30 * state.Minute, IncidentGap: 5 * state.Second,
			DockQuiet: state.Minute, DockWait: state.Hour, DockWindow: 12 * state.Hour},
		EPCIS: EPCISPolicy{}, // books nothing, because an ERP usually reports the same movements
		Proposals: ProposalsPolicy{Enabled: true, MinPause: state.Hour, MaxPause: 7 * state.Day, PaceWindow: 28 * state.Day,
			MinSold: 3, LeadTime: 7 * state.Day, ShortBelow: state.One, Cover: 14 * state.Day, DonorKeeps: state.One, MinTransfer: 1,
			SlowAfter: 28 * state.Day, SlowCover: 182 * state.Day, RemoveAfter: 91 * state.Day,
			PriceStep: state.One / 10, PriceSpread: state.One / 20, MinDemand: 5},
	}
}

// PresencePolicy says how reads become a tag's place.
type PresencePolicy struct {
	// SoldHours is how long a sold tag doesn't count. If it is read later, it came back unannounced.
	SoldHours int64 `v:"sold_hours"`
}

// ShelvesPolicy says what follows from counts that differ from the book.
type ShelvesPolicy struct {
	// How long a difference that fixed readers see must last to be alerted.
	MissingAfter   state.Time `v:"missing_after_us"`
	SurplusAfter   state.Time `v:"surplus_after_us"`
	MisplacedAfter state.Time `v:"misplaced_after_us"`

	PromiseMissing bool     `v:"promise_missing"`               // units that are missing may still be promised
	Book           string   `v:"book" privacy:"kept"`           // which differences change the book
	BookLocations  []string `v:"book_locations" privacy:"kept"` // where they do; empty: everywhere

	Tagged             string   `v:"tagged" privacy:"kept"`              // which goods count as zero if unseen
	UntaggedCategories []string `v:"untagged_categories" privacy:"kept"` // never do
	StorageZones       []string `v:"storage_zones" privacy:"kept"`       // nothing is misplaced there; empty: backroom, stockroom

	CountGrace   state.Time `v:"count_grace_us"`   // an ended session waits so long for further tags
	CountTimeout state.Time `v:"count_timeout_us"` // a session not ended by then is abandoned
}

// Which differences change the book. Each value includes those before it.
const (
	BookNever      = "never"
	BookFullCounts = "full_counts" // sessions that cover a location or a pool
	BookCounts     = "counts"      // sessions of some zones
	BookAlways     = "always"      // lasting differences that fixed readers see
)

// Which goods are taken to carry tags.
const (
	TaggedSeen     = "seen"     // those of which a tag was seen, at any location
	TaggedCategory = "category" // also those with a GTIN, where tags of their category were seen
	TaggedGTIN     = "gtin"     // all with a GTIN
)

// GatesPolicy says how tags at tills, exits and dock doors are judged.
type GatesPolicy struct {
	SaleWindow    state.Time `v:"sale_window_us"`  // for how long a sale without EPCs covers a tag
	IncidentGap   state.Time `v:"incident_gap_us"` // between unsold tags of one incident
	DockQuiet     state.Time `v:"dock_quiet_us"`   // without a new tag ends a load
	DockWait      state.Time `v:"dock_wait_us"`    // of goods for their document, and the reverse
	DockWindow    state.Time `v:"dock_window_us"`  // how far apart the two can be and still match
	BookTransfers bool       `v:"book_transfers"`  // dock doors receive what they see of a transfer
}

// EPCISPolicy says which EPCIS events book stock.
type EPCISPolicy struct {
	Sources []string `v:"sources" privacy:"kept"` // sources of records, or senders of documents
}

// ProposalsPolicy shapes suggestions about stock, prices and assortment. Quantities are whole units.
type ProposalsPolicy struct {
	Enabled    bool          `v:"enabled"`
	MinPause   state.Time    `v:"min_pause_us"`   // between two reviews of an SKU
	MaxPause   state.Time    `v:"max_pause_us"`   // while no place is about to run short
	PaceWindow state.Time    `v:"pace_window_us"` // over which sales are averaged
	MinSold    int64         `v:"min_sold"`       // fewer sales in the window prove no shortage
	LeadTime   state.Time    `v:"lead_time_us"`   // of the supplier
	ShortBelow state.Decimal `v:"short_below"`    // lead times that stock should last
	Cover      state.Time    `v:"cover_us"`       // how much longer than that a refill should last
	// DonorKeeps is what a place keeps before it gives any away, as a multiple of its refill level.
	DonorKeeps  state.Decimal `v:"donor_keeps"`
	MinTransfer int64         `v:"min_transfer"`
	SlowAfter   state.Time    `v:"slow_after_us"`   // in stock without a sale
	SlowCover   state.Time    `v:"slow_cover_us"`   // stock that lasts longer is slow too
	RemoveAfter state.Time    `v:"remove_after_us"` // in a store without a sale
	PriceStep   state.Decimal `v:"price_step"`      // share by which a price should change
	PriceSpread state.Decimal `v:"price_spread"`    // share of the lowest price by which channels may differ
	MinDemand   int64         `v:"min_demand"`      // in a catchment in 28 days, for a suggestion

	ServiceLevel state.Decimal `v:"service_level" since:"feature.DemandPosterior" rare:"true"` // the chance that stock lasts as long as it should; 0 means 0.9
	MinEvidence  int64         `v:"min_evidence" since:"feature.DemandPosterior" rare:"true"`  // fewer separate orders and sales prove no shortage; 0 means 8
	PlainAverage bool          `v:"plain_average" since:"feature.DemandPosterior" rare:"true"` // true takes average sales for certain, however few they are
}
