package order

import (
	"cmp"
	"slices"
	"sort"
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
	anyOut      bool          // some place is excluded
	anyExcluded bool          // some offer has a reason why nothing is taken from it
	timedOut    bool          // the order's timer forces the decision
	optimistic  bool          // count other orders' undecided holds as available
	needsLast   bool          // the last choice can not do without a place that ranks last
	priced      bool          // some SKU has bid prices that count

	to       reference.Position // of the destination
	measures bool               // it has one, so places have distances

	extras      *Extras
	hasOptions  bool       // every place needs [attempt.assessOptions]
	now         state.Time // from when dates count
	dated       bool       // every parcel needs one of services
	services    []*event.DeliveryService
	perKM       state.Decimal
	missingSets map[int64]int64 // by the line of a bundle: how many of it are not to be had

	// decimals is the highest of any SKU. Sums over SKUs use it, so that a piece
	// counts as much as a kilogram, not a gram.
	decimals int64

	explained bool  // this call has explained the plan, and so numbered the places it lists
	compared  int64 // how many plans were compared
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
	maxPrice   state.Decimal // bounds its bid prices; 0 if they do not count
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

// usableTotal is what may be taken from all offers of an SKU.
func (a *attempt) usableTotal(s *skuDemand) (units int64) {
	for i := range s.offers {
		units += a.usableUnits(&s.offers[i])
	}
	return units
}

// potentialATP is what a place could promise if other orders released their undecided holds.
func potentialATP(at *event.Available) int64 {
	return max(at.ATP, at.OnHand-at.Withheld-at.SafetyStock-(at.Reserved-at.Undecided))
}

// placeInfo is what is known of a place.
type placeInfo struct {
	*site
	capacity string     // resource key, empty when not limited
	why      string     // why the place is excluded, or ""
	added    []RuleCost // by rules of the policy
	schedule *schedule  // nil unless [attempt.assessOptions] has made one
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

// parcelCost is what the place costs whatever it sends.
func (p *placeNumbers) parcelCost() state.Decimal {
	return p.shipping + p.distance + p.capacityPrice + p.risk + p.ruleCost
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
	a.loadOptions()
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
	if a.priced = false; a.policy.Allocation.BidPrices != nil {
		a.admitBidPrices()
	}
	return a
}

// findOffers lists the sites that any SKU names, and links each SKU's availability to them. Answers
// are sorted and mostly name the places of the one before, which spares looking up and sorting.
func (a *attempt) findOffers() {
	shared := a.o.loadShared()
	shared.beginLoad()
	a.sites = a.sites[:0]
	for i := range a.skus {
		s, last := &a.skus[i], &shared.first
		available := s.resource.Places
		if a.extras.Held {
			available = s.withHeld()
		}
		offers := resizeBuffer(s.offers, len(available))
		for j := range available {
			at := &available[j]
			if next := last.next; next != nil && next.generation == shared.generation && next.location == at.Location {
				last = next
			} else if j == 0 || last.location != at.Location {
				last = a.o.findSite(at.Location, last)
			}
			offers[j] = offer{place: a.listSite(last, shared), at: at}
		}
		s.offers = offers
		for j := range s.lines {
			for _, p := range s.lines[j].Parts {
				a.listSite(a.o.findSite(p.Location, nil), shared)
			}
		}
	}
	if len(a.sites) > maxPlaces || !isByLocation(a.sites) {
		a.renumberSites()
	}
}

// listSite returns a site's position among the attempt's.
func (a *attempt) listSite(s *site, shared *sharedData) int {
	if s.load != shared.loads {
		s.load, s.place, a.sites = shared.loads, len(a.sites), append(a.sites, s)
	}
	return s.place
}

func isByLocation(sites []*site) bool {
	for k := 1; k < len(sites); k++ {
		if before := sites[k-1]; before.next != sites[k] && before.location > sites[k].location {
			return false
		}
	}
	return true
}

// renumberSites sorts the sites by location, and drops those beyond [maxPlaces] with their offers.
func (a *attempt) renumberSites() {
	const dropped = -1
	moved := resizeBuffer(a.numbers, len(a.sites)) // by former position
	if a.numbers = moved; len(a.sites) > maxPlaces {
		for k := range moved {
			moved[k] = dropped
		}
		a.trimSites()
	}
	slices.SortFunc(a.sites, func(x, y *site) int { return strings.Compare(x.location, y.location) })
	for k, s := range a.sites {
		moved[s.place] = int64(k)
	}
	for i := range a.skus {
		kept := a.skus[i].offers[:0]
		for _, f := range a.skus[i].offers {
			if f.place = int(moved[f.place]); f.place != dropped {
				kept = append(kept, f)
			}
		}
		a.skus[i].offers = kept
	}
}

// claimedCovers counts as the units that a place with claimed parts covers, so that it is never trimmed.
const claimedCovers = 1 << 30

// trimSites keeps [maxPlaces] of more sites: those that cover most, of equals the nearest.
func (a *attempt) trimSites() {
	covers, far := make([]int64, len(a.sites)), make([]int64, len(a.sites))
	for i := range a.skus {
		s := &a.skus[i]
		for _, f := range s.offers {
			covers[f.place] += event.WholeUnits(min(potentialATP(f.at), s.quantity), s.decimals)
		}
		for j := range s.lines {
			for _, p := range s.lines[j].Parts {
				covers[a.o.findSite(p.Location, nil).place] += claimedCovers
			}
		}
	}
	if to := a.head.Destination; to != nil {
		around := reference.NewPoint(to.Lat, to.Lon)
		for k, s := range a.sites {
			if l := s.row; l != nil && (l.Lat != 0 || l.Lon != 0) {
				far[k] = around.Rank(l.Lat, l.Lon)
			}
		}
	}
	slices.SortFunc(a.sites, func(x, y *site) int {
		return cmp.Or(cmp.Compare(covers[y.place], covers[x.place]), cmp.Compare(far[x.place], far[y.place]), strings.Compare(x.location, y.location))
	})
	a.sites = a.sites[:maxPlaces]
}

// findPlace finds a place by its location. That is mostly the one found or assigned last.
func (a *attempt) findPlace(location string) (k int, known bool) {
	if a.recent < len(a.places) && a.places[a.recent].location == location {
		return a.recent, true
	}
	a.recent, known = slices.BinarySearchFunc(a.sites, location, func(s *site, name string) int { return strings.Compare(s.location, name) })
	return a.recent, known
}

// findSKU looks up an SKU that the attempt must have.
func (a *attempt) findSKU(name string) *skuDemand {
	i := sort.Search(len(a.skus), func(i int) bool { return a.skus[i].sku >= name })
	return &a.skus[i]
}

func (a *attempt) wantedUnits() int64 {
	var n int64
	for i := range a.skus {
		n += a.skus[i].quantity * a.scaleOf(&a.skus[i])
	}
	return n
}

// scaleOf returns the factor that converts an SKU's quantities to the attempt's decimals.
func (a *attempt) scaleOf(s *skuDemand) int64 { return event.Scale(a.decimals - s.decimals) }

// resizeBuffer returns n elements, with whatever an earlier use left in them.
func resizeBuffer[T any](buffer []T, n int) []T { return slices.Grow(buffer[:0], n)[:n] }
