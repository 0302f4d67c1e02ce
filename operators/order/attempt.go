package order

import (
	"cmp"
	"slices"
	"strings"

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

	search  search
	solve   problem
	covers  []cover
	listed  []int
	numbers []int64 // a buffer
	offers  []offer // a buffer
}

// skuDemand is what the attempt wants of one SKU.
type skuDemand struct {
	sku      string
	resource *Resource // must not be changed
	lines    []Demand
	quantity int64
	decimals int64
	offers   []offer // in order of place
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

// cover is how much a place covers of what is wanted.
type cover struct {
	location string
	units    int64
	far      int64 // see [attempt.trimPlaces]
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
	a.timedOut, a.explained, a.tallied, a.anyLimited, a.anyExcluded = false, false, false, false, false
	a.setOrderFacts()
	a.skus, a.covers, a.decimals = a.skus[:0], a.covers[:0], 0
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
	a.findPlaces()
	a.findOffers()
	return a
}

// findPlaces lists the places that any SKU names, at most [maxPlaces].
func (a *attempt) findPlaces() {
	for i := range a.skus {
		s := &a.skus[i]
		next := 0
		for j := range s.resource.Places {
			at := &s.resource.Places[j]
			next = a.addCover(next, at.Location, event.WholeUnits(min(potentialATP(at), s.quantity), s.decimals))
		}
		for j := range s.lines {
			for _, p := range s.lines[j].Parts {
				a.addCover(0, p.Location, claimedCovers)
			}
		}
	}
	if len(a.covers) > maxPlaces {
		a.trimPlaces()
	}
	a.assessPlaces()
}

// trimPlaces keeps [maxPlaces] of more places: those that cover most, of equals the nearest.
func (a *attempt) trimPlaces() {
	if to := a.head.Destination; to != nil {
		around := reference.NewPoint(to.Lat, to.Lon)
		for i := range a.covers {
			if l := a.o.Locations.Get(a.c, a.covers[i].location); l != nil && (l.Lat != 0 || l.Lon != 0) {
				a.covers[i].far = around.Rank(l.Lat, l.Lon)
			}
		}
	}
	slices.SortFunc(a.covers, func(x, y cover) int {
		return cmp.Or(cmp.Compare(y.units, x.units), cmp.Compare(x.far, y.far), strings.Compare(x.location, y.location))
	})
	a.covers = a.covers[:maxPlaces]
	slices.SortFunc(a.covers, func(x, y cover) int { return strings.Compare(x.location, y.location) })
}

// assessPlaces fills in the covered places, which are mostly those of the previous order.
func (a *attempt) assessPlaces() {
	if d := a.head.Destination; d != nil {
		a.to = reference.NewPosition(d.Lat, d.Lon)
	}
	a.places = resizeBuffer(a.places, len(a.covers))
	shared := a.o.loadShared()
	for i := range a.places {
		p := &a.places[i]
		*p = placeInfo{site: a.o.findSite(a.covers[i].location, p.site)}
		a.assessPlace(p, shared)
		a.anyLimited = a.anyLimited || p.capacity != ""
	}
}

// claimedCovers makes sure that a place with claimed parts is among the places.
const claimedCovers = 1 << 30

// addCover adds units to a place. Answers are sorted, so next, the previous result, is mostly its
// index.
func (a *attempt) addCover(next int, location string, units int64) int {
	n := len(a.covers)
	switch {
	case next == n && (n == 0 || a.covers[n-1].location < location):
		a.covers = append(a.covers, cover{location: location})
	case next == n || a.covers[next].location != location:
		known := false
		next, known = slices.BinarySearchFunc(a.covers, location, func(c cover, name string) int { return strings.Compare(c.location, name) })
		if !known {
			a.covers = slices.Insert(a.covers, next, cover{location: location})
		}
	}
	a.covers[next].units += units
	return next + 1
}

// findPlace finds a place by its location.
func (a *attempt) findPlace(location string) (k int, known bool) {
	for end := len(a.places); k < end; {
		mid := (k + end) / 2
		switch order := strings.Compare(a.places[mid].location, location); {
		case order == 0:
			return mid, true
		case order > 0:
			end = mid
		default:
			k = mid + 1
		}
	}
	return k, false
}

// findOffers links each SKU's availability to places and notes exclusions.
func (a *attempt) findOffers() {
	pol, places := a.policy.Allocation, a.places
	hasRules := len(pol.Pools) > 0 || a.rules != nil
	for i := range a.skus {
		s := &a.skus[i]
		offers, k, inOrder := s.offers, -1, true
		for j := range s.resource.Places {
			at := &s.resource.Places[j]
			if k+1 < len(places) && places[k+1].location == at.Location {
				k++
			} else if found, known := a.findPlace(at.Location); known {
				k, inOrder = found, inOrder && found >= k
			} else {
				continue
			}
			p := &places[k]
			why := p.why
			if hasRules || at.Confidence < pol.ConfidenceFloor {
				why = a.exclusionReason(p, at, s)
			}
			if why != "" {
				a.anyExcluded = true
			} else if p.capacity != "" {
				p.offers += potentialATP(at)
			}
			offers = append(offers, offer{place: k, at: at, why: why})
		}
		if s.offers = offers; !inOrder {
			slices.SortStableFunc(offers, func(x, y offer) int { return x.place - y.place })
		}
	}
}

// sortOffersByDistance orders an SKU's offers for the explanation; equally far ones stay in order.
func (a *attempt) sortOffersByDistance(s *skuDemand) {
	const indexBits = 20
	keys := resizeBuffer(a.numbers, len(s.offers))
	for i := range keys {
		keys[i] = a.places[s.offers[i].place].metres<<indexBits | int64(i)
	}
	slices.Sort(keys)
	sorted := resizeBuffer(a.offers, len(keys))
	for i, key := range keys {
		sorted[i] = s.offers[key&(1<<indexBits-1)]
	}
	a.numbers, a.offers, s.offers = keys, s.offers, sorted
}

// choosePlan solves the attempt's problem. The result is valid until the next one.
func (a *attempt) choosePlan() *choice {
	a.buildProblem()
	return a.search.run(&a.solve)
}

func (a *attempt) buildProblem() {
	p := &a.solve
	p.split, p.decimals = a.policy.Allocation.SplitPerParcel, a.decimals
	p.places, p.wants = resizeBuffer(p.places, len(a.places)), p.wants[:0]
	for i := range a.places {
		q := &a.places[i]
		p.places[i] = candidate{parcel: q.shipping + q.distance + q.capacityPrice + q.risk + q.ruleCost, unit: q.handling}
	}
	for i := range a.skus {
		s := &a.skus[i]
		p.wants = slices.Grow(p.wants, 1)[:i+1]
		w, scale := &p.wants[i], a.scaleOf(s)
		w.quantity, w.supply = s.quantity*scale, w.supply[:0]
		for j := range s.offers {
			f := &s.offers[j]
			units := a.usableUnits(f) * scale
			if units <= 0 {
				continue
			}
			if n := len(w.supply); n > 0 && w.supply[n-1].place == f.place {
				w.supply[n-1].quantity += units
				continue
			}
			w.supply = append(w.supply, supply{place: f.place, quantity: units})
		}
	}
}

// usedPlaces are the places that the lines' parts are at, in order. It also sums the parts in their
// units, in the attempt's decimals. The result is valid until the parts change.
func (a *attempt) usedPlaces() []int {
	if a.tallied {
		return a.used
	}
	a.tallied, a.used = true, a.used[:0]
	for k := range a.places {
		a.places[k].units = 0
	}
	k, known := 0, false
	for i := range a.skus {
		s := &a.skus[i]
		for j := range s.lines {
			for _, p := range s.lines[j].Parts {
				if !known || a.places[k].location != p.Location {
					if k, known = a.findPlace(p.Location); !known {
						continue
					}
				}
				a.places[k].units += p.Quantity * a.scaleOf(s)
			}
		}
	}
	for k := range a.places {
		if a.places[k].units > 0 {
			a.used = append(a.used, k)
		}
	}
	return a.used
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
