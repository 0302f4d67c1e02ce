package event

import "anabranch.dev/state"

// StockPolicy configures RFID processing, EPCIS events and stock proposals. See docs/reference/features/rfid.md,
// docs/reference/features/epcis.md and docs/reference/features/proposals.md.
type StockPolicy struct {
	Presence PresencePolicy `v:"presence"` // settings for when an RFID tag counts as stock
	// How discrepancies between RFID tags and system inventory are handled. A new policy version applies to an SKU when
	// its tags or stock next change. See docs/reference/features/rfid.md#compare-with-system-inventory.
	Shelves ShelvesPolicy `v:"shelves"`
	Gates   GatesPolicy   `v:"gates"` // how RFID reads at the POS, exits and dock doors are evaluated
	EPCIS   EPCISPolicy   `v:"epcis"` // which EPCIS events update system inventory
	// Settings for stock, price and assortment proposals. Quantities are whole units, from 1. Durations are from 1
	// minute to 400 days, unless stated otherwise. See docs/reference/features/proposals.md.
	Proposals ProposalsPolicy `v:"proposals"`

	// Up to 64 location groups for which `availability.changed` is published. A new group, or a change of its locations, applies to
	// an SKU when its stock in the group next changes.
	FollowedGroups []string `v:"followed_groups" privacy:"kept" since:"feature.LocationGroups" rare:"true"`
	// Whether each stock movement is published as `stock.moved`. See docs/reference/features/stock-history.md.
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

// DefaultStockPolicy returns the values of the fields that a published policy omits. Its lists must be empty, since a
// document that leaves a list out clears it.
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
	// How long fixed RFID readers must see fewer units than system inventory before an alert; 1 second to 7 days.
	MissingAfter state.Time `v:"missing_after_us"`
	// How long fixed RFID readers must see more units than system inventory before an alert; 1 second to 7 days.
	SurplusAfter state.Time `v:"surplus_after_us"`
	// How long units must be in the wrong zone before an alert; 1 second to 7 days.
	MisplacedAfter state.Time `v:"misplaced_after_us"`

	// If true, units whose tags are missing are still promised to orders. The allocation policy's confidence floor and
	// weight still apply.
	PromiseMissing bool `v:"promise_missing"`
	// Which RFID discrepancies correct system inventory. `never`: none. `surplus`: surplus units that two full counts
	// have found. `full_counts`: discrepancies from counting a whole location or stock pool. `counts`: from any count.
	// `always`: also persistent discrepancies that fixed readers detect. The built-in policy of a new cluster has
	// `surplus`. A published policy that omits this field has `never`.
	Book string `v:"book" privacy:"kept" rules:"words=shelves_book"`
	// The locations where RFID discrepancies may correct system inventory (see `book`); if empty, all.
	BookLocations []string `v:"book_locations" privacy:"kept"`

	// Which SKUs are assumed to be tagged, and so count as zero if a count reads no tag. `seen`: SKUs for which a tag
	// was ever read. `category`: also SKUs with a GTIN, if tags of their category were read at the location. `gtin`:
	// all SKUs with a GTIN.
	Tagged string `v:"tagged" privacy:"kept" rules:"words=shelves_tagged"`
	// Categories whose stock is never compared with RFID tags. Weighed goods are always excluded.
	UntaggedCategories []string `v:"untagged_categories" privacy:"kept"`
	StorageZones       []string `v:"storage_zones" privacy:"kept"` // zones in which nothing counts as misplaced; if empty, `backroom` and `stockroom`

	// How long an ended count session waits for late tag reads. Each new tag restarts the wait; 1 second to 1 hour.
	CountGrace state.Time `v:"count_grace_us"`
	// The timeout after which a count session without `count.ended` is abandoned; 1 second to 1 day.
	CountTimeout state.Time `v:"count_timeout_us"`
}

// Which differences change the book. Each value includes those before it.
const (
	BookNever      = "never"
	BookSurplus    = "surplus"     // a surplus that two sessions of a location or a pool have found
	BookFullCounts = "full_counts" // sessions that cover a location or a pool
	BookCounts     = "counts"      // sessions of some zones
	BookAlways     = "always"      // lasting differences that fixed readers see
)

// ListBookModes returns the values of [ShelvesPolicy.Book] in their order.
func ListBookModes() []string {
	return []string{BookNever, BookSurplus, BookFullCounts, BookCounts, BookAlways}
}

// Which goods are taken to carry tags.
const (
	TaggedSeen     = "seen"     // those of which a tag was seen, at any location
	TaggedCategory = "category" // also those with a GTIN, where tags of their category were seen
	TaggedGTIN     = "gtin"     // all with a GTIN
)

// GatesPolicy says how tags at tills, exits and dock doors are judged.
type GatesPolicy struct {
	// How long after a sale without EPCs a tag of the sold SKU may exit without an alert; 1 second to 1 day. At a
	// location whose customers linger after paying, the window is up to four times as long, but at most 90 minutes longer.
	SaleWindow state.Time `v:"sale_window_us"`
	// The maximum gap between unsold tags at an exit that are grouped into one alert; 1 second to 1 hour.
	IncidentGap state.Time `v:"incident_gap_us"`
	// The idle time after which a dock door's batch of tags, or a delivery document, is considered complete; 1 second
	// to 1 hour.
	DockQuiet state.Time `v:"dock_quiet_us"`
	// How long dock door reads or a delivery document may stay unmatched before an alert; 1 second to 2 days.
	DockWait state.Time `v:"dock_wait_us"`
	// The maximum time difference at which dock door reads and a delivery document still match; 1 second to 2 days.
	DockWindow state.Time `v:"dock_window_us"`
	// If true, inbound transfer units read at a dock door are recorded as received, up to the quantity sent. A later
	// `stock.received` for the transfer records only the remainder.
	BookTransfers bool `v:"book_transfers"`
}

// EPCISPolicy says which EPCIS events book stock.
type EPCISPolicy struct {
	// The record sources or document senders whose EPCIS events update system inventory. Adding a source is not
	// retroactive. See docs/reference/features/epcis.md.
	Sources []string `v:"sources" privacy:"kept"`
}

// ProposalsPolicy shapes suggestions about stock, prices and assortment. Quantities are whole units.
type ProposalsPolicy struct {
	Enabled  bool       `v:"enabled"`      // whether proposals are made
	MinPause state.Time `v:"min_pause_us"` // the minimum interval between an SKU's regular stock reviews; from 1 second
	// The maximum interval between an SKU's regular stock reviews; at least `min_pause_us`.
	MaxPause   state.Time `v:"max_pause_us"`
	PaceWindow state.Time `v:"pace_window_us"` // the averaging window of the sales rate
	// The units that a location must have sold within `pace_window_us` before a shortage is reported.
	MinSold  int64      `v:"min_sold"`
	LeadTime state.Time `v:"lead_time_us"` // how long the supplier takes to deliver
	// The reorder point: a location is short if its stock covers fewer than this many lead times at `service_level`;
	// 0.1 to 20.
	ShortBelow state.Decimal `v:"short_below"`
	// The extra stock cover when replenishing: the target stock lasts for `short_below` lead times plus this duration.
	Cover state.Time `v:"cover_us"`
	// How much stock cover a location keeps when it transfers stock to another location, as a multiple of its target
	// cover (`short_below` lead times plus `cover_us`); 1 to 20.
	DonorKeeps  state.Decimal `v:"donor_keeps"`
	MinTransfer int64         `v:"min_transfer"`  // the smallest transfer that is suggested
	SlowAfter   state.Time    `v:"slow_after_us"` // stock is slow-moving after this long without a sale
	SlowCover   state.Time    `v:"slow_cover_us"` // stock is slow-moving if it would take longer than this to sell
	// After this long without a sale, a product is suggested for removal from a store's range, if there is evidence
	// that it is unwanted there.
	RemoveAfter state.Time    `v:"remove_after_us"`
	PriceStep   state.Decimal `v:"price_step"` // the share by which a suggestion raises or lowers a price; 0.01 to 0.9
	// The price difference between channels that is allowed without an alert, as a share of the lowest price; 0 to 1.
	PriceSpread state.Decimal `v:"price_spread"`
	// The minimum 28-day demand in a store's catchment for suggesting that the store carry a product.
	MinDemand int64 `v:"min_demand"`

	// The target probability of avoiding a stockout, from 0.5 to 0.999; 0 means 0.9. A higher value proposes earlier
	// and larger orders.
	ServiceLevel state.Decimal `v:"service_level" since:"feature.DemandPosterior" rare:"true"`
	// How many separate orders and sales a proposal needs as evidence; 0 means 8. A lower number gives more proposals,
	// and earlier ones. See docs/reference/features/proposals.md#evidence-and-confidence.
	MinEvidence int64 `v:"min_evidence" since:"feature.DemandPosterior" rare:"true"`
	// True uses average sales as the forecast, with no allowance for uncertainty, and ignores `service_level` and
	// `min_evidence`.
	PlainAverage bool `v:"plain_average" since:"feature.DemandPosterior" rare:"true"`
}
