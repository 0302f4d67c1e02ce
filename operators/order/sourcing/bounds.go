package sourcing

import (
	"anabranch.dev/operators/atlas"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/placeset"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// bounds ranks the numbered places for one loaded market, without asking any of them.
//
// A place's bound is what [assessor.assessPlace] would make of it, with two things left out that only an answer can tell.
// The parcels that it has taken are those of the day's loads. And nothing is added for an SKU: no bid price, and no rule
// that reads a line or pool. All of these only add to a cost or exclude, so:
//
//   - No place costs less than its bound. Otherwise the search would end before it has met the best.
//   - A place that the bounds exclude is out.
//
// The simple way is to call assessPlace for each place. But dates and rules take thousands of instructions, and a
// ranking may look at thousands of places. So dates are worked out once for each calendar (timetable.go), and the verdicts of
// rules are kept from order to order.
type bounds struct {
	mayVet bool // some place has a trait that the order minds

	market    *Market
	chain     *chain
	assessor  assessor // of request
	request   Request  // the market's, for a place of which the order has no past
	timetable timetable
	ranking   atlas.Ranking

	leastShipping state.Decimal // of a parcel, before a place's own costs
	split         state.Decimal // see [Place.Split]
	rules         *policy.Rules // nil if none is to be evaluated
	verdicts      []verdict     // by place; nil if they can't be kept

	// Of the running ranking.
	units      int64 // in the market's decimals
	byDistance bool
	passed     atlas.Ranked // the best place that is out

	// Methods for the ranking. Binding them allocates, so it is done once.
	price                    func(place int, metres int64) (state.Decimal, bool)
	surcharge, loadSurcharge func(place int) state.Decimal

	site  Site
	place Place
}

// begin prepares the bounds of a market that is loaded. Places may take their parcels up to so many days later.
func (b *bounds) begin(m *Market, laterDays int) {
	network := m.assessor.network
	b.market, b.chain = m, network.refreshChain(m.Policy.Currency)
	b.request, b.assessor = m.Request, m.assessor
	b.request.Earlier, b.split = nil, m.priceLaterSplit()
	b.request.Preferred, b.request.HoldsUnits, b.request.Rules = "", false, nil // such places are always asked
	if m.Pickup.MayBeShipped() {                                                // so is the store, which must not stand for the others of its calendar
		b.request.Store = ""
	}
	b.assessor.Request = &b.request
	b.mayVet = b.chain.traits&b.assessor.minded != 0 || len(network.lowPlaces)+len(network.Atlas.Deleted) > 0
	b.timetable.begin(&b.assessor, b.chain, laterDays)
	b.leastShipping = b.findLeastShipping()
	b.prepareRules()

	var to atlas.Point
	if m.HasDistances() {
		to = atlas.Point{Lat: m.Destination.Lat, Lon: m.Destination.Lon}
	}
	b.ranking.Aim(&network.Atlas, to)
	if b.price == nil {
		b.price, b.surcharge, b.loadSurcharge = b.pricePlace, b.findSurcharge, b.timetable.priceLoad
	}
	b.ranking.Price = b.price
}

func (b *bounds) findLeastShipping() state.Decimal {
	a := &b.assessor
	if !a.dated {
		return a.Policy.ShippingPerParcel
	}
	least, anyPriced := state.Decimal(0), false
	for _, service := range a.services {
		if price, isPriced := a.convertCost(service.Price, service.Currency); isPriced && (!anyPriced || price < least) {
			least, anyPriced = price, true
		}
	}
	return least
}

// rankByCost returns the places of a set that could send some units for least. They are valid until the next ranking.
func (b *bounds) rankByCost(set placeset.Set, units int64, wanted int, limit atlas.Ranked) []atlas.Ranked {
	m, k := b.market, &b.ranking
	b.units, b.byDistance, b.passed = units, false, atlas.NoLimit
	k.PerKM, k.Costs, k.Units = m.PricePerKM(), &b.chain.costs, units/event.Scale(m.Decimals)
	k.Base = b.leastShipping + b.split + m.Policy.HandlingPerUnit*state.Decimal(k.Units)
	switch {
	case b.timetable.isPlain:
		k.Surcharge = nil
	case b.timetable.hasOneDay():
		k.Base += b.priceService(b.timetable.onlyDay)
		k.Surcharge = b.loadSurcharge
	default:
		k.Surcharge = b.surcharge
	}
	return k.Rank(set, wanted, limit)
}

// visitCheaper visits the places of a set that are not out, and whose parcels cost less than a limit. Their sequence
// may differ between replicas.
func (b *bounds) visitCheaper(set placeset.Set, limit state.Decimal, fn func(place int, p *Place)) {
	b.ranking.Price = func(place int, metres int64) (state.Decimal, bool) {
		if p := b.assessPlace(place, metres); p.Why == "" && p.parcelCost() < limit {
			fn(place, p)
		}
		return 0, false
	}
	b.rankByCost(set, 0, 1, atlas.Ranked{Cost: limit})
	b.ranking.Price = b.price
}

// rankByDistance is rankByCost for the nearest places that are not out. Their costs are metres.
func (b *bounds) rankByDistance(set placeset.Set, wanted int, limit atlas.Ranked) []atlas.Ranked {
	k := &b.ranking
	b.byDistance, b.passed = true, atlas.NoLimit
	k.PerKM, k.Costs, k.Base, k.Surcharge = atlas.MetrePrice, nil, 0, nil
	return k.Rank(set, wanted, limit)
}

// findNearest returns the nearest place of a set, even if it is out.
func (b *bounds) findNearest(set placeset.Set) []atlas.Ranked {
	b.ranking.Price = nil
	nearest := b.rankByDistance(set, 1, atlas.NoLimit)
	b.ranking.Price = b.price
	return nearest
}

// findSurcharge is the [atlas.Ranking.Surcharge]: what a place's capacity costs, and its service beyond the cheapest.
func (b *bounds) findSurcharge(place int) state.Decimal {
	day, capacityPrice := b.timetable.pickDay(place)
	if day == nil {
		return 0
	}
	return capacityPrice + b.priceService(day)
}

func (b *bounds) priceService(day *parcelDay) state.Decimal {
	if !b.assessor.dated {
		return 0
	}
	return day.schedule.price - b.leastShipping
}

// pricePlace is the [atlas.Ranking.Price].
func (b *bounds) pricePlace(place int, metres int64) (cost state.Decimal, isIn bool) {
	p := b.assessPlace(place, metres)
	cost = state.Decimal(metres)
	if !b.byDistance {
		cost = p.parcelCost() + event.Amount(p.Handling, b.units, b.market.Decimals)
	}
	if p.Why == "" {
		return cost, true
	}
	// An excluded place may lack a price. Its cost must not fall below what the ranking expects of it, or it
	// would depend on the tree whether the place is met.
	if !b.byDistance {
		cost = max(cost, b.ranking.FloorOf(place)+p.Distance)
	}
	if out := (atlas.Ranked{Place: place, Location: p.Location, Cost: cost}); out.IsBefore(b.passed) {
		b.passed = out
	}
	return 0, false
}

// assessPlace takes the steps of [assessor.assessPlace]. The result is valid until the next.
func (b *bounds) assessPlace(place int, metres int64) *Place {
	a, p := &b.assessor, &b.place
	if b.mayVet {
		a.network.describeNumbered(&b.site, place)
	} else {
		at := &a.network.Atlas.Places[place]
		b.site.Location, b.site.row, b.site.traits = at.Location, rowOf(at), 0
	}
	*p = Place{Site: &b.site, Metres: metres, Split: b.split, Free: unlimited, Added: p.Added[:0]}
	own := ownCosts{shipping: p.row.ShippingCost, handling: p.row.HandlingCost}
	if a.needsOptions(p.row) {
		own, p.Why = a.admitOptions(p, own)
	}
	if p.Why == "" && !b.timetable.isPlain {
		if day, capacityPrice := b.timetable.pickDay(place); day != nil {
			p.Schedule, p.CapacityPrice = day.schedule, capacityPrice
		} else {
			p.Why = WhyLate // or full; nobody reads the reason
		}
	}
	if p.traits&a.minded != 0 {
		a.vetPlace(p, &b.chain.hours[b.chain.calendarOf[place]], a.Now)
	}
	a.pricePlace(p, own)
	a.excludePlace(p)
	if p.Why == "" && b.rules != nil {
		b.applyRules(place, p)
	}
	return p
}

// maxVerdictLists is for how many kinds of order the verdicts of rules are kept.
const maxVerdictLists = 32

// prepareRules finds the verdicts that earlier orders with the same facts have left.
func (b *bounds) prepareRules() {
	m, c := b.market, b.chain
	b.rules, b.verdicts = nil, nil
	if m.Rules == nil || len(m.Rules.Place) == 0 {
		return
	}
	var work uint64
	for i := range m.Rules.Place {
		work += m.Rules.Place[i].MaxWork(m.Level)
	}
	if work*uint64(len(c.limits)) > maxRuleWork { // they are left to the steps of the search
		return
	}
	b.rules = m.Rules
	if b.rules.UsesVariable(policy.PlaceMetres) {
		return
	}
	facts := listRuleFacts(&m.Request)
	if c.verdicts[facts] == nil {
		if c.verdicts == nil || len(c.verdicts) == maxVerdictLists {
			c.verdicts = map[ruleFacts][]verdict{}
		}
		c.verdicts[facts] = make([]verdict, len(c.limits))
	}
	b.verdicts = c.verdicts[facts]
}

// applyRules evaluates the rules over order and place, or recalls their verdict.
func (b *bounds) applyRules(place int, p *Place) {
	var v verdict
	if b.verdicts != nil {
		v = b.verdicts[place]
	}
	if !v.isKnown {
		evaluator := b.assessor.rules
		evaluator.work = 0 // prepareRules has bounded it
		v = verdict{isKnown: true, isForbidden: evaluator.evalPlaceRules(p) != ""}
		v.cost = p.RuleCost
	}
	if b.verdicts != nil {
		b.verdicts[place] = v
	}
	p.RuleCost = v.cost
	if v.isForbidden {
		p.Why = RulePrefix
	}
}
