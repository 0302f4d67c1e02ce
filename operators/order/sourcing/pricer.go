package sourcing

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
)

// Pricer prices parcels whose places are chosen already, perhaps under another policy than that of its request.
// It excludes nothing, so that policy must have no rule that forbids. Its request needs no [Order].
type Pricer struct {
	Request
	Network Network

	assessor assessor
	schedule Schedule
}

// BeginOrder must follow each change of the request.
func (pr *Pricer) BeginOrder(r operators.Reader) {
	a := &pr.assessor
	a.Request, a.r, a.network = &pr.Request, r, &pr.Network
	a.prepare(0)
	a.network.beginLoad()
}

// PricePlace sets the costs of a location, apart from those of its capacity and of the rules that read a line. delivery
// is what a decision has said of the parcel, or nil. Without an exchange rate, an amount counts as it is.
func (pr *Pricer) PricePlace(p *Place, location string, delivery *event.Delivery) (hasRates bool) {
	a := &pr.assessor
	*p = Place{Site: a.network.findSite(a.r, location, nil), Added: p.Added[:0]}
	if a.hasDistances && (p.row.Lat != 0 || p.row.Lon != 0) {
		to := reference.NewPosition(a.Destination.Lat, a.Destination.Lon)
		p.Metres = p.position.MetresTo(&to)
	}
	own, _ := a.admitOptions(p, ownCosts{shipping: p.row.ShippingCost, handling: p.row.HandlingCost})
	hasRates = !own.lackRate
	if delivery != nil && delivery.Service != "" { // the assumed service has no name, and the policy's price
		currency := delivery.Currency
		if s := a.network.Services.Get(a.r, delivery.Service); s != nil {
			currency = s.Currency // if it has none, the decision has named that of its own policy
		}
		price, known := a.convertCost(delivery.Price, currency)
		if !known {
			price, hasRates = delivery.Price, false
		}
		pr.schedule = Schedule{Service: &AssumedService, price: price}
		p.Schedule = &pr.schedule
	}
	a.pricePlace(p, own)
	if a.Rules != nil {
		a.rules.evalPlaceRules(p)
	}
	if a.network.anyLowAcceptance {
		a.applyAcceptance(p)
	}
	return hasRates
}

// PriceGoods adds what the rules say of taking an SKU from a pool of the place. The request must have rules.
func (pr *Pricer) PriceGoods(p *Place, pool string, s *SKU) {
	pr.assessor.rules.evalOfferRules(p, pool, s)
}

// PriceCapacity sets the price of a limited place that had taken some parcels of its day.
func (pr *Pricer) PriceCapacity(p *Place, taken int64) {
	p.CapacityPrice = priceCapacity(pr.Policy.CapacityPrice, taken, p.DailyCapacity())
}

// IsCollectedAt reports whether a location's goods need no parcel.
func (pr *Pricer) IsCollectedAt(location string) bool { return pr.isCollectedAt(location) }

// DailyCapacity returns how many parcels the place can send in a day, or 0 if it has no limit.
func (s *Site) DailyCapacity() int64 { return s.row.DailyCapacity }
