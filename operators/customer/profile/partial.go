package profile

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// PartialProfile aggregates the facts of one identifier in a row of bounded size. A partial
// that is a row shares its lists, which must not be changed.
//
// A customer's profile is the fold of their identifiers' partials. The fold is the same for
// any division and order of the facts, so a merge counts nothing twice and a split leaves
// nothing behind. Beyond a limit entries are dropped; see keep.go.
type PartialProfile struct {
	First       event.Touch       `v:"first"`
	Last        event.Touch       `v:"last"`
	Newest      state.Time        `v:"newest"` // event time of the newest fact, except for a reported time zone
	Visits      int64             `v:"visits"`
	Stays       []StoreVisit      `v:"stays"`       // the newest visits
	Days        []Days            `v:"days"`        // purchase days
	Purchases   []Purchase        `v:"purchases"`   // the newest
	FirstSpent  state.Decimal     `v:"first_spent"` // on the first purchase day
	Spent       state.Decimal     `v:"spent"`
	Returned    state.Decimal     `v:"returned"` // refunded of Spent
	Weeks       []Week            `v:"weeks"`
	Channels    []ChannelUse      `v:"channels"`
	Brands      []Brand           `v:"brands"`
	Categories  []Category        `v:"categories"`
	SKUs        []SKU             `v:"skus"`
	Cases       []Case            `v:"cases"`
	Anonymous   []AnonymousOrders `v:"unnamed"`
	Destination Destination       `v:"sent"`
	// The earliest purchase day that has a refund, and the amount refunded of it.
	FirstRefundDay state.Time    `v:"undone_day"`
	FirstRefund    state.Decimal `v:"undone"`

	// These are in use from feature.GoodsJournal until feature.CustomerHistory; see legacy.go.
	Journal      []Goods `v:"journal" since:"feature.GoodsJournal"`
	TimelineRows int64   `v:"items" since:"feature.GoodsJournal"` // in addition to those that its member counts

	Earlier []byte `v:"earlier" since:"feature.KeptInterests" rare:"true"` // see [Goods]

	// The IANA zone of the newest click that has reported one, and that click's time; see timezone.go.
	Timezone   string     `v:"timezone" since:"feature.CustomerZones" rare:"true"`
	TimezoneAt state.Time `v:"timezone_at" since:"feature.CustomerZones" rare:"true"`
}

// Limits are how many entries the lists of a partial keep, for readers who must know whether one is complete.
var Limits = struct{ SKUs, Brands, Purchases, Visits, AnonymousDays int }{
	maxSKUs.entries, maxBrands.entries, maxPurchases.entries, maxStays.entries, maxAnonymous.entries}

// MostBytes implements operators.Sized. Most lists count with their limit, to save reading
// them.
func (p *PartialProfile) MostBytes() int {
	const fixed, perEntry, perSKU = 500, 100, 100 + 25*maxCartChanges
	n := fixed + maxBrands.bytes + maxPurchases.bytes + maxCases.bytes + maxAnonymous.bytes + maxStays.bytes +
		perEntry*(len(p.Stays)+len(p.Days)+len(p.Purchases)+len(p.Weeks)+len(p.Channels)+len(p.Brands)+len(p.Cases)+len(p.Anonymous))
	for _, t := range [...]*event.Touch{&p.First, &p.Last} {
		n += len(t.Kind) + len(t.Channel) + len(t.Location) + len(t.Campaign)
	}
	if p.HasTimezone() {
		n += perEntry + len(p.Timezone)
	}
	addGoods := func(g Goods) {
		n += perEntry*(1+len(g.Categories)) + perSKU*len(g.SKUs) + nameBytes(g.SKUs) + nameBytes(g.Categories) + len(g.Earlier)
	}
	addGoods(p.InlineGoods())
	for _, g := range p.Journal {
		addGoods(g)
	}
	return n
}

// AddFact adds a fact. Each must be added once, in any order.
func (p *PartialProfile) AddFact(f *event.Fact, r *ValueRules) {
	g, more := p.InlineGoods(), p.addToCopy(f, r)
	if r.level < feature.KeptInterests {
		p.SetGoods(g.applyJournal(more))
		return
	}
	g.SKUs, g.Categories = cloneToGrow(g.SKUs, len(more.SKUs)), cloneToGrow(g.Categories, len(more.Categories))
	g.MergeGoods(more)
	g.trimByKind(new(Forgotten))
	p.SetGoods(g)
}

// addToCopy is addWithoutGoods for a partial that shares its lists. It returns the fact's goods.
func (p *PartialProfile) addToCopy(f *event.Fact, r *ValueRules) (g Goods) {
	r.delta.setToFact(f, r.level)
	p.copyListsOf(&r.delta)
	p.addWithoutGoods(&r.delta, r.level, new(Forgotten))
	g.addFact(f, r.priceQuintiles(f))
	return g
}

// addWithoutGoods merges in place and trims.
func (p *PartialProfile) addWithoutGoods(o *PartialProfile, level uint8, lost *Forgotten) {
	before := p.countEntries()
	p.mergePartial(o)
	if p.countEntries() > before {
		p.trimToLimits(level, lost)
	}
}

func (p *PartialProfile) countEntries() int {
	return len(p.Days) + len(p.Purchases) + len(p.Weeks) + len(p.Brands) + len(p.Cases) + len(p.Anonymous) + len(p.Stays)
}

// copyListsOf gives p its own copies of the lists that merging o changes.
func (p *PartialProfile) copyListsOf(o *PartialProfile) {
	p.Days, p.Purchases, p.Weeks = copyToMerge(p.Days, o.Days), copyToMerge(p.Purchases, o.Purchases), copyToMerge(p.Weeks, o.Weeks)
	p.Channels, p.Brands, p.Cases = copyToMerge(p.Channels, o.Channels), copyToMerge(p.Brands, o.Brands), copyToMerge(p.Cases, o.Cases)
	p.Anonymous, p.Stays = copyToMerge(p.Anonymous, o.Anonymous), copyToMerge(p.Stays, o.Stays)
}

// clear empties p, and keeps the memory of its lists.
func (p *PartialProfile) clear() {
	*p = PartialProfile{Stays: p.Stays[:0], Days: p.Days[:0], Purchases: p.Purchases[:0], Weeks: p.Weeks[:0],
		Channels: p.Channels[:0], Brands: p.Brands[:0], Cases: p.Cases[:0], Anonymous: p.Anonymous[:0]}
}

// Fold adds up partials, except for their goods, in memory that it reuses. The zero value is empty.
type Fold struct{ sum PartialProfile }

// Reset empties the fold, which ends the life of its last result.
func (f *Fold) Reset() { f.sum.clear() }

// AddPartial adds a partial, which it does not change.
func (f *Fold) AddPartial(p *PartialProfile) { f.sum.mergePartial(p) }

// Finish returns the sum within the limits of a partial. It must not be changed.
func (f *Fold) Finish(r *ValueRules) *PartialProfile {
	f.sum.trimToLimits(r.level, new(Forgotten))
	return &f.sum
}

// Reconcile returns a customer's fold with each visit counted once and without the purchases that were refunded
// in full. Neither can be done fact by fact, since another identifier may have the other half. It does not change p.
func (p *PartialProfile) Reconcile(r *ValueRules) *PartialProfile {
	return p.dedupeVisits().applyRefunds(r)
}

// foldPartials merges partials, except for their goods.
func foldPartials(parts []*PartialProfile, r *ValueRules) *PartialProfile {
	if len(parts) == 1 {
		return parts[0]
	}
	p := &PartialProfile{}
	for _, part := range parts {
		p.mergePartial(part)
	}
	p.trimToLimits(r.level, new(Forgotten))
	return p
}

// mergePartial adds another partial in place, except for its goods.
func (p *PartialProfile) mergePartial(o *PartialProfile) {
	p.FirstSpent = firstSpent(p, o)
	p.FirstRefundDay, p.FirstRefund = firstRefund(p, o)
	widenTouches(&p.First, &p.Last, &o.First, &o.Last)
	p.Newest = max(p.Newest, o.Newest)
	p.Visits += o.Visits
	p.Spent, p.Returned = saturatingAdd(p.Spent, o.Spent), saturatingAdd(p.Returned, o.Returned)
	if o.Destination.compare(&p.Destination) > 0 {
		p.Destination = o.Destination
	}
	if o.HasTimezone() {
		p.mergeTimezone(o.Timezone, o.TimezoneAt)
	}
	p.Days = mergeInto(p.Days, o.Days)
	p.Purchases = mergeInto(p.Purchases, o.Purchases)
	p.Weeks = mergeInto(p.Weeks, o.Weeks)
	p.Channels = mergeInto(p.Channels, o.Channels)
	p.Brands = mergeInto(p.Brands, o.Brands)
	p.Cases = mergeInto(p.Cases, o.Cases)
	p.Anonymous = mergeInto(p.Anonymous, o.Anonymous)
	p.Stays = mergeInto(p.Stays, o.Stays)
}

// firstSpent returns the spending on the earliest purchase day of both.
func firstSpent(p, o *PartialProfile) state.Decimal {
	if len(o.Days) == 0 {
		return p.FirstSpent
	}
	_, first, _ := countDays(p.Days)
	_, other, _ := countDays(o.Days)
	switch {
	case len(p.Days) > 0 && first < other:
		return p.FirstSpent
	case len(p.Days) == 0 || other < first:
		return o.FirstSpent
	}
	return saturatingAdd(p.FirstSpent, o.FirstSpent)
}

// firstRefund returns the earliest refunded day of both, with its amount.
func firstRefund(p, o *PartialProfile) (state.Time, state.Decimal) {
	switch {
	case o.FirstRefundDay == 0 || p.FirstRefundDay != 0 && p.FirstRefundDay < o.FirstRefundDay:
		return p.FirstRefundDay, p.FirstRefund
	case p.FirstRefundDay == 0 || o.FirstRefundDay < p.FirstRefundDay:
		return o.FirstRefundDay, o.FirstRefund
	}
	return p.FirstRefundDay, saturatingAdd(p.FirstRefund, o.FirstRefund)
}

func (p *PartialProfile) trimToLimits(level uint8, lost *Forgotten) {
	if excess := len(p.Days) - MaxDays; excess > 0 {
		p.Days, lost.Days = p.Days[excess:], lost.Days+excess
	}
	p.Purchases = keepCounting(p.Purchases, maxPurchases, &lost.Purchases)
	p.Weeks = trimWeeks(p.Weeks)
	brands, cases := len(p.Brands), len(p.Cases)
	p.Brands, p.Cases = trimBrands(p.Brands, level, nil), trimCases(p.Cases, level, nil)
	lost.Brands, lost.Cases = lost.Brands+brands-len(p.Brands), lost.Cases+cases-len(p.Cases)
	p.Anonymous = keepCounting(p.Anonymous, maxAnonymous, &lost.Anonymous)
	p.Stays = keepCounting(p.Stays, maxStays, &lost.Stays)
}
