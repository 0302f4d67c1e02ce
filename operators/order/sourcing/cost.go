package sourcing

import (
	"cmp"
	"math"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// ownCosts are what a location adds to the policy's costs.
type ownCosts struct {
	shipping, handling state.Decimal
	lackRate           bool // they could not be converted, so the place is out and its costs are only shown
	isCollected        bool // its goods need no parcel
}

// pricePlace sets what shipping, distance and handling cost at a place, for parcels and pickups alike.
func (a *assessor) pricePlace(p *Place, own ownCosts) {
	pol := a.Policy
	p.Handling = pol.HandlingPerUnit + own.handling
	p.Distance = reference.PriceDistance(a.pricePerKM, p.Metres)
	switch {
	case own.isCollected && !own.lackRate:
		p.Shipping = 0
	case p.Schedule != nil && p.Schedule.Service != nil:
		p.Shipping = p.Schedule.price + own.shipping
	default:
		p.Shipping = pol.ShippingPerParcel + own.shipping
	}
}

// maxHandlingCost leaves the locations' own handling and all other terms room in a Decimal.
//
// Limit (orders): Total `handling_per_unit` cost per sourcing attempt, in the policy's currency.
// Beyond (forgets handling_costs): The reported cost is capped. Sourcing is unaffected, because this cost is equal for
// all locations.
const maxHandlingCost = 4_000_000_000_000

// capHandling gives the market a policy of its own if the order has so many units that their handling could overflow.
func (m *Market) capHandling(r operators.Reader) {
	most := maxHandlingCost * state.One / state.Decimal(max(1, event.WholeUnits(m.Wanted, m.Decimals)))
	if m.Policy.HandlingPerUnit > most {
		m.Policy = new(*m.Policy)
		m.Policy.HandlingPerUnit = most
		operators.CountForgotten(r, "handling_costs", 1)
	}
}

// maxDistanceCost leaves [maxHandlingCost] and all other terms room in a Decimal.
//
// Limit (orders): Worst-case `shipping_per_km` cost per sourcing attempt, assuming that every candidate location ships
// halfway round the earth.
// Beyond (forgets distance_costs): Sourcing and the reported cost use a lower price per kilometre.
const maxDistanceCost = 2_000_000_000_000

// capPricePerKM lowers the price of a kilometre if the distances of so many parcels could overflow.
func (a *assessor) capPricePerKM(parcels int64) {
	const farthestKM = 20_100
	most := maxDistanceCost * state.One / farthestKM / state.Decimal(max(1, parcels))
	if a.pricePerKM > most && a.hasDistances {
		a.pricePerKM = most
		operators.CountForgotten(a.r, "distance_costs", 1)
	}
}

// priceCapacity prices a parcel of a place that has taken some of its limit.
func priceCapacity(price state.Decimal, taken, limit int64) state.Decimal {
	return price * state.Decimal(taken) / state.Decimal(limit)
}

// convertCost returns an amount in the currency of the costs. It fails without a rate, and for an
// amount that could overflow when it is multiplied by the order's units.
func (a *assessor) convertCost(amount state.Decimal, currency string) (_ state.Decimal, known bool) {
	if currency == "" || amount == 0 || a.CostCurrency() == "" {
		return amount, true
	}
	amount, known = reference.Convert(a.r, a.network.Rates, amount, currency, a.CostCurrency(), a.Now)
	return amount, known && amount < math.MaxInt64/4/state.Decimal(max(MaxPlaces, a.wanted))
}

// needsOptions reports whether a place must be admitted and scheduled: for pickups, delivery services, local days and other currencies.
func (a *assessor) needsOptions(loc *event.Location) bool {
	return a.hasOptions || loc.Currency != "" && a.Policy.Currency != ""
}

// admitOptions returns a location's costs in the currency of the others, and why it is excluded, or "".
func (a *assessor) admitOptions(p *Place, own ownCosts) (_ ownCosts, why string) {
	own.isCollected = a.isCollectedAt(p.Location)
	currency := p.row.Currency
	if a.Policy.Currency == "" {
		currency = ""
	}
	shipping, knownShipping := a.convertCost(own.shipping, currency)
	handling, knownHandling := a.convertCost(own.handling, currency)
	if own.isCollected {
		why, knownShipping = a.excludeStore(p), true
	}
	if a.store != nil && p.Location == a.Store {
		p.rank, a.anyRanked = rankOwnStore, true
	}
	if !knownShipping || !knownHandling {
		own.lackRate = true
		return own, cmp.Or(why, whyNoRate)
	}
	own.shipping, own.handling = shipping, handling
	return own, why
}

// SumCost returns what it costs to take the [Place.Units] of some places, with an opportunity cost.
func (m *Market) SumCost(used []int, opportunity state.Decimal) event.Cost {
	cost := event.Cost{Currency: m.CostCurrency()}
	t := &cost.Terms
	for _, k := range used {
		p := &m.Places[k]
		t.Shipping += p.Shipping + p.Distance
		t.Capacity += p.CapacityPrice
		t.Acceptance += p.Risk
		t.Rules += p.RuleCost
		t.Split += p.Split
		t.Handling += event.Amount(p.Handling, p.Units, m.Decimals)
	}
	if len(used) > 1 && !m.IsLaterParcel() {
		t.Split = m.Policy.SplitPerParcel * state.Decimal(len(used)-1)
	}
	t.Opportunity = opportunity
	cost.Total = SumTerms(t)
	return cost
}

// PriceParcel returns the shipping and handling of a place's [Place.Units]. The other terms of a cost only steer the choice.
func (m *Market) PriceParcel(place int) state.Decimal {
	p := &m.Places[place]
	return p.Shipping + p.Distance + event.Amount(p.Handling, p.Units, m.Decimals)
}

// SumTerms returns the total of a cost's terms.
func SumTerms(t *event.CostTerms) state.Decimal {
	return t.Shipping + t.Handling + t.Split + t.Capacity + t.Acceptance + t.Rules + t.Opportunity - t.Markdown
}
