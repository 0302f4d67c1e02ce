package order

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// attempt is one call's view of the running attempt: demand, offers and places, loaded from the
// order's rows. Changes to it are stored only by storeClaims and by the decision.
type attempt struct {
	o           *Order
	c           operators.Context
	head        *Head
	policy      *event.Policy
	rules       *policy.Rules // nil: the policy has none
	work        uint64        // spent on rules
	skus        []skuDemand   // in order of SKU
	places      []placeInfo   // in order of location
	anyLimited  bool          // some place has a capacity
	anyOut      bool          // some place is excluded
	anyExcluded bool          // some offer has a reason why nothing is taken from it
	timedOut    bool          // the order's timer forces the decision
	optimistic  bool          // count other orders' undecided holds as available

	to reference.Position // of the destination, if there is one

	// decimals is the highest of any SKU. Sums over SKUs use it, so that a piece
	// counts as much as a kilogram, not a gram.
	decimals int64

	explained bool  // the places know where the plan's facts list them
	compared  int64 // plans, by those facts
	tallied   bool  // see [attempt.usedPlaces]
	used      []int
	recent    int // see [attempt.findPlace]

	search  search
	solve   problem
	sites   []*site // of the places
	listed  [maxExplainedPlaces]int
	numbers []int64      // a buffer
	offers  []offer      // a buffer
	taken   []takenUnits // a buffer
}

// skuDemand is what the attempt wants of one SKU.
type skuDemand struct {
	sku        string
	resource   *Resource // must not be changed
	lines      []Demand
	quantity   int64
	decimals   int64
	offers     []offer // in order of place, or by distance
	byDistance bool
}

// offer is the availability of the SKU at one place and pool.
type offer struct {
	place int
	at    *event.Available
	why   string // why nothing is taken from it, or ""
}

// usableUnits is what may be taken from an offer.
func (a *attempt) usableUnits(f *offer) int64 {
	switch {
	case f.why != "":
		return 0
	case a.optimistic:
		return potentialATP(f.at)
	}
	return f.at.ATP
}

// potentialATP is the ATP without undecided holds.
func potentialATP(at *event.Available) int64 {
	return max(at.ATP, at.OnHand-at.Withheld-at.SafetyStock-(at.Reserved-at.Undecided))
}

// placeInfo is what is known of a place.
type placeInfo struct {
	*site
	capacity string     // resource key, empty when not limited
	why      string     // why the place is excluded, or ""
	added    []RuleCost // by rules of the policy
	placeNumbers
}

type placeNumbers struct {
	metres        int64
	shipping      state.Decimal
	distance      state.Decimal
	capacityPrice state.Decimal // of its capacity
	risk          state.Decimal // what its rejections are expected to cost
	handling      state.Decimal
	ruleCost      state.Decimal // the sum of added
	free          int64         // parcels left, -1 when not limited
	offers        int64         // if it is limited: units it could promise if it were not
	units         int64         // of the lines' parts; see [attempt.usedPlaces]
	listed        int64         // position in the plan's facts, from 1
}

// loadAttempt loads the attempt into scratch slot number, 0 or 1. If optimistic, undecided holds count as
// available.
func (o *Order) loadAttempt(number int, optimistic bool) *attempt {
	return o.loadUnderPolicy(o.attemptPolicy(), number, optimistic)
}

func (o *Order) loadUnderPolicy(p *event.Policy, number int, optimistic bool) *attempt {
	sc := o.scratch
	a := &sc.attempts[number]
	a.policy = p
	a.rules = sc.compileRules(inForce, a.policy.Allocation)
	return a.loadRows(o, optimistic)
}

// loadRows gathers the attempt's rows under its policy.
func (a *attempt) loadRows(o *Order, optimistic bool) *attempt {
	sc := o.scratch
	a.o, a.c, a.head, a.optimistic = o, o.c, &o.head, optimistic
	a.timedOut, a.explained, a.tallied, a.anyLimited, a.anyOut, a.anyExcluded = false, false, false, false, false, false
	a.setOrderFacts()
	a.skus, a.used, a.decimals = a.skus[:0], a.used[:0], 0
	sc.resources = o.listResources(sc.resources[:0], kindStock)
	for _, r := range sc.resources {
		n := len(a.skus)
		a.skus = slices.Grow(a.skus, 1)[:n+1]
		s := &a.skus[n]
		*s = skuDemand{sku: resourceOf(r.Key), resource: r, lines: s.lines[:0], offers: s.offers[:0]}
	}
	i := 0
	sc.demands = o.listDemands(sc.demands[:0], "")
	for _, d := range sc.demands {
		for a.skus[i].sku != d.SKU {
			i++
		}
		s := &a.skus[i]
		s.lines = append(s.lines, *d)
		s.quantity += d.Quantity
		s.decimals, a.decimals = d.Decimals, max(a.decimals, d.Decimals)
	}
	a.findOffers()
	a.assessPlaces()
	a.excludeOffers()
	return a
}

// sortOffersByDistance orders an SKU's offers for the explanation; equally far ones stay in order.
func (a *attempt) sortOffersByDistance(s *skuDemand) {
	const indexBits = 20
	if s.byDistance {
		return
	}
	s.byDistance = true
	keys := resizeBuffer(a.numbers, len(s.offers))
	places, offers := a.places, s.offers
	for i := range offers {
		keys[i] = places[offers[i].place].metres<<indexBits | int64(i)
	}
	slices.Sort(keys)
	sorted := resizeBuffer(a.offers, len(keys))
	for i, key := range keys {
		sorted[i] = offers[key&(1<<indexBits-1)]
	}
	a.numbers, a.offers, s.offers = keys, offers, sorted
}

// choosePlan solves the attempt's problem. The result is valid until the next one.
func (a *attempt) choosePlan() *choice {
	a.buildProblem()
	return a.search.run(&a.solve)
}

func (a *attempt) buildProblem() {
	p := &a.solve
	p.split, p.decimals = a.policy.Allocation.SplitPerParcel, a.decimals
	places, candidates := a.places, resizeBuffer(p.places, len(a.places))
	p.places, p.wants = candidates, resizeBuffer(p.wants, len(a.skus))
	for i := range places {
		q := &places[i]
		candidates[i] = candidate{parcel: q.shipping + q.distance + q.capacityPrice + q.risk + q.ruleCost, unit: q.handling}
	}
	for i := range a.skus {
		s := &a.skus[i]
		w, scale := &p.wants[i], a.scaleOf(s)
		w.quantity, w.supply = s.quantity*scale, a.sumSupply(resizeBuffer(w.supply, len(s.offers)), s.offers, scale)
	}
}

// sumSupply sums the usable units of offers by place, into a buffer that has room for them.
func (a *attempt) sumSupply(sums []supply, offers []offer, scale int64) []supply {
	n := 0
	for j := range offers {
		f := &offers[j]
		switch units := a.usableUnits(f) * scale; {
		case units <= 0:
		case n > 0 && sums[n-1].place == f.place:
			sums[n-1].quantity += units
		default:
			sums[n] = supply{place: f.place, quantity: units}
			n++
		}
	}
	return sums[:n]
}

// usedPlaces are the places that the lines' parts are at, in order. It also sums the parts in their
// units, in the attempt's decimals. The result is valid until the parts change.
func (a *attempt) usedPlaces() []int {
	if !a.tallied {
		a.tallyParts()
	}
	return a.used
}

func (a *attempt) tallyParts() {
	for _, k := range a.used {
		a.places[k].units = 0
	}
	a.tallied, a.used = true, a.used[:0]
	for i := range a.skus {
		s := &a.skus[i]
		for j := range s.lines {
			for _, p := range s.lines[j].Parts {
				k, known := a.findPlace(p.Location)
				if !known {
					continue
				}
				if a.places[k].units == 0 && p.Quantity > 0 {
					a.used = append(a.used, k)
				}
				a.places[k].units += p.Quantity * a.scaleOf(s)
			}
		}
	}
	if len(a.used) > 1 {
		slices.Sort(a.used)
	}
}

func (a *attempt) locationOf(capacity string) string {
	for i := range a.places {
		if a.places[i].capacity == capacity {
			return a.places[i].location
		}
	}
	return ""
}

// scaleOf returns the factor that converts an SKU's quantities to the attempt's decimals.
func (a *attempt) scaleOf(s *skuDemand) int64 { return event.Scale(a.decimals - s.decimals) }

// quantityAt sums the parts at a location unscaled, as shipments count them off a [Parcel].
func (a *attempt) quantityAt(location string) (n int64) {
	for i := range a.skus {
		for _, l := range a.skus[i].lines {
			for _, p := range l.Parts {
				if p.Location == location {
					n += p.Quantity
				}
			}
		}
	}
	return n
}

// resizeBuffer returns n elements, with whatever an earlier use left in them.
func resizeBuffer[T any](buffer []T, n int) []T { return slices.Grow(buffer[:0], n)[:n] }
