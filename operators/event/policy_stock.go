package event

import "anabranch.dev/state"

// StockPolicy says what is made of RFID tags, EPCIS events and stock levels. See docs/reference/features/rfid.md,
// docs/reference/features/epcis.md and docs/reference/features/proposals.md.
type StockPolicy struct {
	Presence PresencePolicy `v:"presence"` // when a tag counts as present
	// What happens when the tags differ from the book, which is the stock according to the events that were sent. A
	// new version applies to an SKU when its tags or its stock next change. See
	// docs/reference/features/rfid.md#compare-with-the-book.
	Shelves ShelvesPolicy `v:"shelves"`
	Gates   GatesPolicy   `v:"gates"` // how tags at tills, exits and dock doors are judged
	EPCIS   EPCISPolicy   `v:"epcis"` // which EPCIS events book stock
	// What is proposed about stock, prices and assortment. Quantities are whole units, from 1. Durations are from 1
	// minute to 400 days, unless their row says otherwise. See docs/reference/features/proposals.md.
	Proposals ProposalsPolicy `v:"proposals"`

	// Up to 64 location groups for which `availability.changed` is published. A new group, or a change of its locations, applies to
	// an SKU when its stock in the group next changes.
	FollowedGroups []string `v:"followed_groups" privacy:"kept" since:"feature.LocationGroups" rare:"true"`
	// Whether each movement of a shelf is published as `stock.moved`. See docs/reference/features/stock-history.md.
	PublishMovements bool `v:"publish_movements" since:"feature.ShelfHistory" rare:"true"`
}

func (p *StockPolicy) listNeededTopics() (topics []string) {
	if len(p.FollowedGroups) > 0 {
		topics = append(topics, "stock-availability")
	}
	if p.PublishMovements {
		topics = append(topics, "stock-movements")
	}
	return topics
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
	// For how many hours after its sale a tag is not counted as stock, from 1 to 8,760. If it is read after that time,
	// it counts again.
	SoldHours int64 `v:"sold_hours"`
}

// ShelvesPolicy says what follows from counts that differ from the book.
type ShelvesPolicy struct {
	MissingAfter   state.Time `v:"missing_after_us"`   // how long fixed readers must miss units before that is alerted; 1 second to 7 days
	SurplusAfter   state.Time `v:"surplus_after_us"`   // the same for units that the book does not have
	MisplacedAfter state.Time `v:"misplaced_after_us"` // the same for misplaced units

	// If true, units whose tags are missing are still promised to orders. The allocation policy's confidence floor and
	// weight still apply.
	PromiseMissing bool `v:"promise_missing"`
	// Which differences correct the book. `never`: none. `full_counts`: those that a count of a whole location or pool
	// finds. `counts`: those that any count finds. `always`: also lasting differences that fixed readers see.
	Book          string   `v:"book" privacy:"kept" rules:"words=shelves_book"`
	BookLocations []string `v:"book_locations" privacy:"kept"` // the locations where `book` applies; if empty, all

	// Which SKUs are assumed to carry tags, and so count as zero if a count does not see them. `seen`: those of which
	// a tag was ever seen. `category`: also those that have a GTIN, if tags of their category were seen at the
	// location. `gtin`: all that have a GTIN.
	Tagged             string   `v:"tagged" privacy:"kept" rules:"words=shelves_tagged"`
	UntaggedCategories []string `v:"untagged_categories" privacy:"kept"` // categories whose products are never compared with tags; nor are goods that are sold by weight
	StorageZones       []string `v:"storage_zones" privacy:"kept"`       // zones in which nothing counts as misplaced; if empty, `backroom` and `stockroom`

	CountGrace   state.Time `v:"count_grace_us"`   // how long a count session that has ended waits for a further tag; 1 second to 1 hour
	CountTimeout state.Time `v:"count_timeout_us"` // after how long a count session without an end is abandoned; 1 second to 1 day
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
	SaleWindow  state.Time `v:"sale_window_us"`  // for how long after a sale without EPCs a tag of its SKU may leave; 1 second to 1 day
	IncidentGap state.Time `v:"incident_gap_us"` // the longest pause between unsold tags that share one alert; 1 second to 1 hour
	DockQuiet   state.Time `v:"dock_quiet_us"`   // after such a pause, a load of tags or the lines of a document count as complete; 1 second to 1 hour
	DockWait    state.Time `v:"dock_wait_us"`    // how long goods wait for their document, or the reverse, before an alert; 1 second to 2 days
	DockWindow  state.Time `v:"dock_window_us"`  // how far apart in time goods and their document can be and still match; 1 second to 2 days
	// If true, the units of an inbound transfer that a dock door sees are booked as received, up to the quantity that
	// was sent. A `stock.received` that names the transfer then books only the rest.
	BookTransfers bool `v:"book_transfers"`
}

// EPCISPolicy says which EPCIS events book stock.
type EPCISPolicy struct {
	// The sources of records, or senders of documents, whose events are booked. Events that were captured earlier are
	// not booked afterwards. See docs/reference/features/epcis.md.
	Sources []string `v:"sources" privacy:"kept"`
}

// ProposalsPolicy shapes suggestions about stock, prices and assortment. Quantities are whole units.
type ProposalsPolicy struct {
	Enabled     bool          `v:"enabled"`        // whether proposals are made
	MinPause    state.Time    `v:"min_pause_us"`   // the shortest pause between two regular reviews of an SKU; from 1 second
	MaxPause    state.Time    `v:"max_pause_us"`   // the longest such pause; at least `min_pause_us`
	PaceWindow  state.Time    `v:"pace_window_us"` // the time over which sales are averaged
	MinSold     int64         `v:"min_sold"`       // how many units a place must have sold in that time before it can be reported as short
	LeadTime    state.Time    `v:"lead_time_us"`   // how long the supplier takes to deliver
	ShortBelow  state.Decimal `v:"short_below"`    // a place is short if its stock, at the service level, lasts for less than this many lead times; 0.1 to 20
	Cover       state.Time    `v:"cover_us"`       // a full refill is the stock that lasts for `short_below` lead times plus this time
	DonorKeeps  state.Decimal `v:"donor_keeps"`    // how many full refills a place keeps for itself before it gives stock to another; 1 to 20
	MinTransfer int64         `v:"min_transfer"`   // the smallest transfer that is suggested
	SlowAfter   state.Time    `v:"slow_after_us"`  // stock is slow after this long without a sale
	SlowCover   state.Time    `v:"slow_cover_us"`  // stock is also slow if it would last longer than this
	// After this long without a sale, a product is suggested for removal from a store's range, if there is evidence
	// that it is unwanted there.
	RemoveAfter state.Time    `v:"remove_after_us"`
	PriceStep   state.Decimal `v:"price_step"`   // the share by which a suggestion raises or lowers a price; 0.01 to 0.9
	PriceSpread state.Decimal `v:"price_spread"` // the share of the lowest price by which channels may differ without an alert; 0 to 1
	MinDemand   int64         `v:"min_demand"`   // the demand of a store's catchment in 28 days from which a product is suggested for its range

	// The chance that stock lasts as long as it should, from 0.5 to 0.999; 0 means 0.9. A higher one orders earlier
	// and more.
	ServiceLevel state.Decimal `v:"service_level" since:"feature.DemandPosterior" rare:"true"`
	// How many separate orders and sales a proposal needs as evidence; 0 means 8. A lower number gives more proposals,
	// and earlier ones. See docs/reference/features/proposals.md#evidence-and-confidence.
	MinEvidence  int64 `v:"min_evidence" since:"feature.DemandPosterior" rare:"true"`
	PlainAverage bool  `v:"plain_average" since:"feature.DemandPosterior" rare:"true"` // true takes average sales for certain, however few they are, and ignores `service_level` and `min_evidence`
}
