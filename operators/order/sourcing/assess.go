package sourcing

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/rates"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// Reasons why a place or pool is excluded. They are stored and published. A rule's is RulePrefix and its name.
const (
	whyRejected   = "rejected"
	whyConfidence = "confidence"
	whyAcceptance = "acceptance"
	whyOtherGroup = "other_group" // the order names a location group that it is not in
	whyDeleted    = "deleted"
	WhyCapacity   = "capacity"
	WhyShort      = "short"
	RulePrefix    = "rule:"

	// Places of a better rank have enough.
	whyLowScore      = "low_service_score"
	whyNoDistance    = "no_distance"
	whyClosedForDays = "closed_for_days"

	// It can't keep the promise.
	WhyClosed      = "closed"
	whyStoreClosed = "store_closed" // the one that it would ship a pickup to
	WhyLate        = "late"
	whyNoService   = "no_service"
	whyNoRate      = "no_rate"

	// One place is to serve the whole order, and it is another.
	WhyOtherStore      = "other_store"
	WhyIncomplete      = "incomplete"       // it has not everything
	whyPackedElsewhere = "packed_elsewhere" // the goods of a voided shipment are ready at another
)

// IsTooLate reports whether a reason says only that the place can't serve in time.
func IsTooLate(why string) bool { return why == WhyLate || why == WhyClosed }

// assessor prices or excludes one place at a time for a request. What it says of a place does not depend
// on any other, except that all share the bound on the work of rules.
type assessor struct {
	*Request
	r       operators.Reader
	network *Network
	rules   ruleEvaluator
	wanted  int64 // units of the whole order

	to           reference.Position // of the destination, if hasPosition
	hasPosition  bool
	hasDistances bool // the destination has coordinates
	mayExclude   bool // [assessor.excludePlace] matters even for a place without an owner that is not full
	pricePerKM   state.Decimal
	hasOptions   bool // every place needs [assessor.admitOptions] and a schedule
	dated        bool // every parcel needs one of services
	services     []*event.DeliveryService
	store        *event.Location // of a pickup that may be shipped there, or nil
	minded       traits
	ignored      traits     // those that do not even delay a parcel
	soon         state.Time // see [assessor.findSoon]
	anyRanked    bool       // some place so far has another rank than the usual
}

// prepare works out what is the same for all places.
func (a *assessor) prepare(wanted int64) {
	a.wanted, a.dated = wanted, false
	a.store, a.anyRanked, a.ignored = nil, false, 0
	if a.Pickup.MayBeShipped() {
		a.aimAtStore()
	}
	if a.Rules != nil {
		a.rules.begin(a.r, a.network.Products, a.Request)
	}
	if len(a.network.services) > 0 || a.Service != "" || a.store != nil {
		a.listServices()
	}
	a.pricePerKM = a.Policy.ShippingPerKM
	if a.isCollectedAtSource() {
		a.pricePerKM = 0
	}
	a.hasOptions = a.dated || a.Policy.LocalDays || a.Pickup != nil || a.HoldsUnits || a.Preferred != "" || a.IsReservation

	d := a.Destination // it may be only a region
	a.hasDistances = d != nil && (d.Lat != 0 || d.Lon != 0)
	a.hasPosition, a.minded, a.soon = false, a.listMinded(), a.findSoon()
	a.mayExclude = a.MayBeRejected || a.LocationGroup != "" || a.Rules != nil || a.network.anyLowAcceptance
	a.ignoreLaterTraits()
}

// The simple way to assess a place is to schedule it, price it, and try each reason for leaving it out. That is
// what happens to a place with options: a pickup, delivery services, local days, or a currency of its own.
// Two things hold for every place:
//
//   - Its shipping, distance and handling come from [assessor.pricePlace] and from nowhere else. A place that
//     is out has them too, because the explanation shows them.
//   - It has one reason for being out. The reasons are stored, so their precedence must not change.
//
// Every order assesses every place that has its goods, and most have no options. A schedule costs an allocation and a
// time zone, so those places skip it, and take their capacity by the days of UTC.

// assessPlace computes a place's costs and whether it is excluded. Without reference data it has the
// policy's costs and no distance. supplied is when the goods arrive there, or 0 if they are on hand.
func (a *assessor) assessPlace(p *Place, supplied state.Time) {
	loc := p.row
	if a.hasDistances && (loc.Lat != 0 || loc.Lon != 0) {
		if !a.hasPosition { // an order that no place can serve does without
			a.to, a.hasPosition = reference.NewPosition(a.Destination.Lat, a.Destination.Lon), true
		}
		p.Metres = p.position.MetresTo(&a.to)
	}

	p.Free = unlimited
	own := ownCosts{shipping: loc.ShippingCost, handling: loc.HandlingCost}
	if a.needsOptions(loc) {
		own, p.Why = a.admitOptions(p, own)
		if p.Why == "" {
			p.Why = a.schedulePlace(p, loc, supplied)
		}
	} else if loc.DailyCapacity > 0 && a.Earlier.FindOpen(p.Location) == nil {
		p.Why = a.scheduleLimited(p, supplied)
	}
	if found := p.traits & a.minded; found != 0 && !a.opensInTime(p, found, supplied) {
		a.vetPlace(p, &p.hours, max(a.Now, supplied))
	}
	a.pricePlace(p, own)
	if a.mayExclude || loc.Owner != "" || p.Free == 0 {
		a.excludePlace(p)
	}
}

// excludePlace tries the reasons for leaving out a place that is priced and scheduled, and adds the costs of rules and of rejections.
func (a *assessor) excludePlace(p *Place) {
	if a.MayBeRejected {
		p.Why = cmp.Or(a.excludeForPast(p.Location), p.Why)
	}
	if a.LocationGroup != "" && p.Why == "" && !slices.Contains(p.row.Groups, a.LocationGroup) {
		p.Why = whyOtherGroup
	}
	if p.Why == "" && p.row.Owner != "" {
		p.Why = a.ownerRule(p.row.Owner)
	}
	if p.Why == "" && a.Rules != nil {
		p.Why = a.rules.evalPlaceRules(p)
	}
	if p.Why == "" && p.Free == 0 && a.CapacitiesAsked {
		p.Why = WhyCapacity
	}
	if a.network.anyLowAcceptance {
		a.applyAcceptance(p)
	}
}

// exclusionReason returns why a pool may not serve this order, or "".
func (a *assessor) exclusionReason(p *Place, at *event.Available, s *SKU) string {
	switch {
	case p.Why != "":
		return p.Why
	case at.Confidence < a.Policy.ConfidenceFloor:
		return whyConfidence
	case a.Earlier != nil && a.Earlier.HasMissingSKUs && !a.isNamed(p.Location) && a.Order.IsMissingAt(p.Location, s.Name):
		return whyRejected
	}
	for i := range a.Policy.Pools {
		r := &a.Policy.Pools[i]
		if r.Pool == at.Pool && slices.Contains(r.Channels, a.Channel) {
			return RulePrefix + r.Rule
		}
	}
	if a.Rules == nil || len(a.Rules.Offer) == 0 {
		return ""
	}
	return a.rules.evalOfferRules(p, at.Pool, s)
}

// ownerRule says why this order may not have an owner's stock, or "".
func (a *assessor) ownerRule(owner string) string {
	for i := range a.Policy.Franchises {
		r := &a.Policy.Franchises[i]
		if r.Owner != owner {
			continue
		}
		if len(r.Channels) > 0 {
			if slices.Contains(r.Channels, a.Channel) {
				return prefixRule(r.Rule)
			}
			continue
		}
		if origin := a.network.Locations.Get(a.r, a.Location); origin == nil || origin.Owner != owner {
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
	return RulePrefix + name
}

// applyAcceptance adds the expected cost of rejections, and excludes a place that rejects too often.
func (a *assessor) applyAcceptance(p *Place) {
	at := a.network.Acceptances.Get(a.r, p.Location)
	if at == nil {
		return
	}
	pol := a.Policy
	p.Risk = pol.RejectionCost * (rates.UsualAcceptance - at.Probability) / state.One
	if at.Probability < pol.AcceptanceFloor && (p.Why == "" || p.Why == WhyCapacity) && !a.isNamed(p.Location) {
		p.Why = whyAcceptance
	}
}

// MaxParcelDays is the number of days whose capacity an order may use, within its promise date.
const MaxParcelDays = 3

// scheduleLimited finds the day whose capacity a place without options takes. Only closed days make it need a schedule.
func (a *assessor) scheduleLimited(p *Place, supplied state.Time) (why string) {
	if len(p.row.Closed) > 0 && a.minded&hasClosedDays != 0 {
		return a.schedulePlace(p, p.row, supplied)
	}
	a.pickParcelDay(p, a.Policy.CapacityPrice)
	return ""
}

// pickParcelDay picks the first day that has a parcel left or has not been asked yet.
func (a *assessor) pickParcelDay(p *Place, price state.Decimal) {
	for day := range state.Time(MaxParcelDays) {
		at := a.Started + day*state.Day
		if by := a.PromisedBy; day > 0 && by != 0 && by/state.Day < at/state.Day {
			return
		}
		if midnight := at / state.Day * state.Day; day > 0 && a.opensTooLate(midnight, a.findStart(p.row, midnight)) {
			return
		}
		if a.tryParcelDay(p, hold.CapacityKey(p.Location, at), price) {
			return
		}
	}
}

// tryParcelDay gives a place the capacity with a key and its price. It reports whether that has not been
// asked yet, has a parcel left, or has one claimed for the order.
func (a *assessor) tryParcelDay(p *Place, key string, price state.Decimal) bool {
	at, claimed := a.Order.ReadCapacity(key)
	p.Capacity, p.Free = key, 0
	p.triedDays++
	if at == nil {
		return true
	}
	p.Free = at.ATP
	if a.Undecided.Parcels {
		p.Free = potentialATP(at)
	}
	if at.OnHand > 0 {
		p.CapacityPrice = priceCapacity(price, at.OnHand-at.ATP, at.OnHand)
	}
	return p.Free > 0 || claimed
}
