package order

import (
	"slices"

	"anabranch.dev/internal/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/rates"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// Reasons why a place or pool is excluded. A rule's is rulePrefix and its name.
const (
	whyRejected   = "rejected"
	whyCapacity   = "capacity"
	whyConfidence = "confidence"
	whyShort      = "short"
	whyAcceptance = "acceptance"
	rulePrefix    = "rule:"
)

// assessPlaces prices or excludes every place that an SKU has named.
func (a *attempt) assessPlaces() {
	d := a.head.Destination
	if a.measures = d != nil && (d.Lat != 0 || d.Lon != 0 || a.o.level < feature.DeliveryServices); a.measures { // it may be only a region
		a.to = reference.NewPosition(d.Lat, d.Lon)
	}
	shared, places := a.o.loadShared(), resizeBuffer(a.places, len(a.sites))
	clear(places)
	a.places = places
	for k, s := range a.sites {
		places[k].site = s
		a.assessPlace(&places[k], shared, 0)
		a.anyLimited, a.anyOut = a.anyLimited || places[k].capacity != "", a.anyOut || places[k].why != ""
	}
}

// assessPlace computes a place's costs and whether it is excluded. Without reference data it has the
// policy's costs and no distance. supplied is when the goods arrive there, or 0 if they are on hand.
func (a *attempt) assessPlace(p *placeInfo, shared *sharedData, supplied state.Time) {
	pol, owner, hasOptions := a.policy.Allocation, "", a.hasOptions
	var own ownCosts
	p.free = -1
	if loc := p.row; loc != nil {
		owner, hasOptions = loc.Owner, hasOptions || loc.Currency != "" && pol.Currency != ""
		own.shipping, own.handling = loc.ShippingCost, loc.HandlingCost
		if a.measures && (loc.Lat != 0 || loc.Lon != 0) {
			p.metres = p.position.MetresTo(&a.to)
		}
		if loc.DailyCapacity > 0 && !hasOptions {
			a.pickParcelDay(p, pol.CapacityPrice)
		}
	}
	if hasOptions {
		own, p.why = a.assessOptions(p, own, supplied)
	}
	a.pricePlace(p, own)
	if a.head.Attempt > 1 && a.o.rejections.Stored(a.c, p.location) != nil {
		p.why = whyRejected
	} else if owner != "" && p.why == "" {
		p.why = a.ownerRule(owner)
	}
	if p.why == "" && a.rules != nil {
		p.why = a.evalPlaceRules(p)
	}
	if p.why == "" && p.free == 0 && a.head.State != Asking {
		p.why = whyCapacity
	}
	if shared.anyLowAcceptance {
		a.applyAcceptance(p)
	}
}

// ownCosts are what a location adds to the policy's costs.
type ownCosts struct {
	shipping, handling state.Decimal
	lackRate           bool // they could not be converted, so the place is out and its costs are only shown
}

// pricePlace sets what shipping, distance and handling cost at a place, for parcels and pickups alike.
func (a *attempt) pricePlace(p *placeInfo, own ownCosts) {
	pol := a.policy.Allocation
	p.handling = pol.HandlingPerUnit + own.handling
	p.distance = perKM(a.perKM, p.metres)
	switch {
	case a.extras.Pickup != nil && !own.lackRate:
		p.shipping = 0
	case p.schedule != nil && p.schedule.service != nil:
		p.shipping = p.schedule.price + own.shipping
	default:
		p.shipping = pol.ShippingPerParcel + own.shipping
	}
}

// maxParcelDays is the number of days whose capacity an order may use, within its promise date.
const maxParcelDays = 3

// pickParcelDay picks the first day that has a parcel left or has not been asked yet.
func (a *attempt) pickParcelDay(p *placeInfo, price state.Decimal) {
	for day := range state.Time(maxParcelDays) {
		at := a.head.Started + day*state.Day
		if by := a.head.PromisedBy; day > 0 && by != 0 && by/state.Day < at/state.Day {
			return
		}
		if a.tryParcelDay(p, hold.CapacityKey(p.location, at), price) {
			return
		}
	}
}

// tryParcelDay gives a place the capacity with a key, and reports whether that has not been asked yet,
// has a parcel left, or has one claimed by this round.
func (a *attempt) tryParcelDay(p *placeInfo, key string, price state.Decimal) bool {
	p.capacity, p.free = key, 0
	r, asked := a.o.readResource(kindCapacity + key)
	if !asked || len(r.Places) == 0 {
		return true
	}
	a.priceCapacity(p, &r, price)
	return p.free > 0 || r.Round == a.head.Round && r.Round > 0 && r.State != resourceRefused
}

// priceCapacity sets the free parcels and the capacity price of a day.
func (a *attempt) priceCapacity(p *placeInfo, r *Resource, price state.Decimal) {
	at := &r.Places[0]
	p.free = at.ATP
	if a.optimistic {
		p.free = potentialATP(at)
	}
	if at.OnHand > 0 {
		p.capacityPrice = price * state.Decimal(at.OnHand-at.ATP) / state.Decimal(at.OnHand)
	}
}

// perKM prices a distance, rounded down.
func perKM(price state.Decimal, metres int64) state.Decimal {
	km, rest := state.Decimal(metres/1000), state.Decimal(metres%1000)
	return price*km + price*rest/1000
}

// excludeOffers notes which offers may not be taken, and leaves each SKU's in order of place.
func (a *attempt) excludeOffers() {
	pol, places := a.policy.Allocation, a.places
	hasRules := len(pol.Pools) > 0 || a.rules != nil
	for i := range a.skus {
		s := &a.skus[i]
		offers, inOrder := s.offers, true
		if !hasRules && !a.anyLimited && !a.anyOut && isPlain(offers, pol.ConfidenceFloor) {
			continue
		}
		for j := range offers {
			f := &offers[j]
			p := &places[f.place]
			if hasRules || p.why != "" || f.at.Confidence < pol.ConfidenceFloor {
				f.why = a.exclusionReason(p, f.at, s)
			}
			if f.why != "" {
				a.anyExcluded = true
			} else if p.capacity != "" {
				p.offers += potentialATP(f.at)
			}
			inOrder = inOrder && (j == 0 || offers[j-1].place <= f.place)
		}
		if !inOrder {
			slices.SortStableFunc(offers, func(x, y offer) int { return x.place - y.place })
		}
	}
}

// isPlain reports whether offers are in order of place, and all confident enough.
func isPlain(offers []offer, floor state.Decimal) bool {
	last := 0
	for i := range offers {
		if offers[i].at.Confidence < floor || offers[i].place < last {
			return false
		}
		last = offers[i].place
	}
	return true
}

// exclusionReason returns why a pool may not serve this order, or "".
func (a *attempt) exclusionReason(p *placeInfo, at *event.Available, s *skuDemand) string {
	switch {
	case p.why != "":
		return p.why
	case at.Confidence < a.policy.Allocation.ConfidenceFloor:
		return whyConfidence
	}
	for i := range a.policy.Allocation.Pools {
		r := &a.policy.Allocation.Pools[i]
		if r.Pool == at.Pool && slices.Contains(r.Channels, a.head.Channel) {
			return rulePrefix + r.Rule
		}
	}
	if a.rules == nil || len(a.rules.Offer) == 0 {
		return ""
	}
	return a.evalOfferRules(p, at.Pool, s)
}

// ownerRule says why this order may not have an owner's stock, or "".
func (a *attempt) ownerRule(owner string) string {
	for i := range a.policy.Allocation.Franchises {
		r := &a.policy.Allocation.Franchises[i]
		if r.Owner != owner {
			continue
		}
		if len(r.Channels) > 0 {
			if slices.Contains(r.Channels, a.head.Channel) {
				return prefixRule(r.Rule)
			}
			continue
		}
		if origin := a.o.Locations.Get(a.c, a.head.Location); origin == nil || origin.Owner != owner {
			return prefixRule(r.Rule)
		}
	}
	return ""
}

// prefixRule turns a rule's name into a reason. A franchise rule without a name excludes nothing.
func prefixRule(name string) string {
	if name == "" {
		return ""
	}
	return rulePrefix + name
}

// applyAcceptance adds the expected cost of rejections, and excludes a place that rejects too often.
func (a *attempt) applyAcceptance(p *placeInfo) {
	at := a.o.Acceptances.Get(a.c, p.location)
	if at == nil {
		return
	}
	pol := a.policy.Allocation
	p.risk = pol.RejectionCost * (rates.UsualAcceptance - at.Probability) / state.One
	if at.Probability < pol.AcceptanceFloor && (p.why == "" || p.why == whyCapacity) {
		p.why = whyAcceptance
	}
}

// usableInbound is how many units of dated supply an SKU's open units may wait for: none unless the order allows it.
func (a *attempt) usableInbound(s *skuDemand) (units int64) {
	if a.head.Backorder {
		a.visitInbound(s, func(_ placeInfo, coming int64) { units += coming })
	}
	return units
}

// visitInbound visits an SKU's dated supply, except what comes too late for the promise, or to a place that is out for this order.
func (a *attempt) visitInbound(s *skuDemand, fn func(p placeInfo, units int64)) {
	if a.seeksStore() {
		return
	}
	for i := range s.resource.Inbound {
		in := &s.resource.Inbound[i]
		if in.Arrives == 0 || a.head.PromisedBy != 0 && in.Arrives > a.head.PromisedBy {
			continue
		}
		p := placeInfo{site: a.o.findSite(in.Location, nil)}
		a.assessPlace(&p, a.o.loadShared(), in.Arrives)
		if p.why == whyCapacity { // of today
			p.why = ""
		}
		at := event.Available{Location: in.Location, Pool: in.Pool, Confidence: state.One}
		if a.exclusionReason(&p, &at, s) == "" {
			fn(p, in.Quantity)
		}
	}
}

// mustFail reports whether the order must be filled whole and the assigned parts fall short.
func (a *attempt) mustFail() bool {
	if a.policy.Allocation.PartialOrders && !a.seeksStore() {
		return false
	}
	for i := range a.skus {
		s := &a.skus[i]
		var open int64
		for j := range s.lines {
			if l := &s.lines[j]; !l.Waited {
				open += l.Quantity - l.assignedUnits()
			}
		}
		if open > 0 && open > a.usableInbound(s) {
			return true
		}
	}
	return false
}
