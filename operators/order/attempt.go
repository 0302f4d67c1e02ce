package order

import (
	"cmp"
	"slices"
	"sort"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/explanation"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/sourcing"
	"anabranch.dev/operators/placeset"
	"anabranch.dev/state"
)

// attempt is one call's view of the running attempt: its demands, and the market that could serve them. Changes
// to it are stored only by storeClaims and by the decision.
type attempt struct {
	rows       *orderrow.Rows
	shared     *sharedCache
	parcels    operators.Table[orderrow.Parcel]
	rejections operators.Table[orderrow.Rejection]

	earlierDates operators.Table[orderrow.Deliveries]

	c       operators.Context
	level   uint8
	head    *orderrow.Head
	extras  *orderrow.Extras // as they were when it was loaded
	running orderrow.Attempt // likewise
	policy  *event.Policy

	market sourcing.Market
	skus   []skuDemand // in order of SKU, as the market's

	timedOut    bool            // the order's timer forces the decision
	explained   bool            // this call has written the plan's facts
	compared    int64           // how many plans were compared
	missingSets map[int64]int64 // by the line of a bundle: how many of it are not to be had

	earlier      sourcing.Earlier // valid if the market has it
	omitsParcels bool             // a limit has kept some out of earlier

	tallied bool  // used is up to date
	used    []int // see [attempt.usedPlaces]

	// Memory that calls reuse.
	demands   []*orderrow.Demand
	keys      []string
	parts     operators.Slab[event.Part]
	resources []*orderrow.Resource
	taken     []int64
	named     []event.Available
}

// skuDemand is what the attempt wants of one SKU.
type skuDemand struct {
	*sourcing.SKU
	resource *orderrow.Resource // must not be changed
	lines    []orderrow.Demand
}

// Which undecided holds of other orders an attempt counts as available.
var (
	countFree      = sourcing.Undecided{}
	countUndecided = sourcing.Undecided{Units: true, Parcels: true}
)

// loadRows gathers the attempt's rows, and has the market assessed under its policy.
func (a *attempt) loadRows(undecided sourcing.Undecided) *attempt {
	a.timedOut, a.explained, a.tallied, a.used = false, false, false, a.used[:0]
	a.fillRequest(undecided)
	a.fillSKUs()
	a.market.Load(a.c, &a.shared.load().network)
	return a
}

// fillRequest reads the order's head, and describes the order to the market.
func (a *attempt) fillRequest(undecided sourcing.Undecided) {
	a.c, a.level, a.head = a.shared.c, a.shared.level, a.rows.Head
	a.extras, a.running = a.head.ReadExtras(), a.head.ReadAttempt()
	r, h, x := &a.market.Request, a.head, a.extras
	h.ReadTerms(&r.Terms)
	r.Order, r.Policy, r.Level, r.Undecided = a, a.policy.Allocation, a.level, undecided
	r.KnownBuyer, r.LineCount, r.IsReservation = h.Known, h.Lines, h.IsReservation()
	r.HoldsUnits, r.Store, r.Preferred = a.holdsUnits(), x.Store, a.running.Preferred
	r.Started, r.Now = h.Started, cmp.Or(a.running.Now, h.Started)
	r.MayBeRejected, r.CapacitiesAsked = h.Attempt > 1, h.Phase != orderrow.Asking
	r.Move, r.Earlier = nil, nil
	if a.running.Move != nil {
		a.narrowToMove(a.running.Move)
	}
	if h.Attempt > 1 && a.level >= feature.WholeOrders {
		a.describeEarlier()
	}
}

func (a *attempt) holdsUnits() bool { return a.running.Purpose == orderrow.ToReconsider }

func (a *attempt) fillSKUs() {
	a.resources = a.rows.ListResources(a.resources[:0], orderrow.KindStock)
	n := len(a.resources)
	a.market.Reset(n)
	a.skus = slices.Grow(a.skus[:0], n)[:n]
	for i, r := range a.resources {
		s := &a.skus[i]
		s.SKU, s.resource, s.lines = &a.market.SKUs[i], r, s.lines[:0]
		s.Name, s.Available, s.Inbound = orderrow.ResourceOf(r.Key), r.Places, r.Inbound
	}
	i := 0
	a.demands = a.rows.ListDemands(a.demands[:0], "")
	for _, d := range a.demands {
		for a.skus[i].Name != d.SKU {
			i++
		}
		s := &a.skus[i]
		s.lines = append(s.lines, *d)
		s.Quantity, s.Forgone, s.Decimals = s.Quantity+d.Quantity, s.Forgone+d.Forgone, d.Decimals
		if len(d.Parts) > 0 {
			s.Claimed = append(s.Claimed, d.Parts...)
		}
	}
	a.market.Frontier = nil
	if a.rows.Search != nil {
		a.fillSearch()
	}
	for i := 0; a.holdsUnits() && i < n; i++ {
		a.skus[i].Available = a.skus[i].withHeld()
	}
}

// fillSearch keeps the market to the named places, and tells it of the others.
func (a *attempt) fillSearch() {
	m := &a.market
	m.Frontier, m.Pinned, a.named = &a.rows.Search.Frontier, m.Pinned[:0], a.named[:0]
	pin := func(location string) {
		if location != "" && !slices.Contains(m.Pinned, location) {
			m.Pinned = append(m.Pinned, location)
		}
	}
	m.Occupied = 0
	pin(m.Store)
	pin(m.Preferred)
	if m.Move != nil {
		pin(m.Move.To)
	}
	for i := range a.skus {
		s := &a.skus[i]
		s.Survey = s.resource.Survey
		if s.Survey == nil {
			first := len(a.named)
			a.named = m.Frontier.AppendNamed(a.named, s.resource.Places)
			s.Listed, s.Available = s.resource.Places, slices.Clip(a.named[first:])
		}
		for j := range s.lines {
			for _, h := range s.lines[j].Held {
				pin(h.Location)
			}
			if a.head.Attempt > 1 {
				line, _ := a.rows.ReadLine(s.lines[j].Line)
				m.Occupied = max(m.Occupied, weighParts(line.Parts))
			}
		}
	}
}

// ReadCapacity implements [sourcing.Order].
func (a *attempt) ReadCapacity(key string) (parcels *event.Available, claimed bool) {
	r, asked := a.rows.ReadResource(orderrow.KindCapacity + key)
	if !asked || len(r.Places) == 0 {
		return nil, false
	}
	return &r.Places[0], r.Round == a.head.Round && r.Round > 0 && r.State != orderrow.ResourceRefused
}

// ReadLoads implements [sourcing.Order].
func (a *attempt) ReadLoads(key string) (loads placeset.Loads, isAsked bool) {
	r, isAsked := a.rows.ReadResource(orderrow.KindCapacity + key)
	return r.Loads, isAsked
}

// HasOwnParcel implements [sourcing.Order].
func (a *attempt) HasOwnParcel(location string) bool { return a.findOwnParcel(location) != "" }

// HasUnitsAt implements [sourcing.Order].
func (a *attempt) HasUnitsAt(sku int, at *event.Available) bool {
	return slices.ContainsFunc(a.skus[sku].lines, func(l orderrow.Demand) bool {
		return sourcing.TakenFrom(at, l.Parts) > 0 ||
			slices.ContainsFunc(l.Held, func(h orderrow.ReservedPart) bool { return h.Location == at.Location && h.Pool == at.Pool })
	})
}

// choosePlan finds the best places for the attempt. The result is valid until the next one.
func (a *attempt) choosePlan() *sourcing.Choice {
	if m := &a.market; m.SeeksStore() || m.Preferred != "" {
		m.KeepOnePlace()
	}
	if a.extras.Bundles {
		a.capBundles(false)
	}
	return a.market.Choose()
}

// explainPlan returns the facts of a choice, which its decision will keep.
func (a *attempt) explainPlan(w *explanation.Writer, result *sourcing.Choice) []byte {
	a.explained, a.compared = true, result.Compared
	explanation.CountOmissions(a.c, &a.market, result)
	return w.WritePlan(&a.market, result)
}

// adoptPlan takes over the facts of the plan if an earlier call wrote them.
func (a *attempt) adoptPlan(facts []byte) {
	if !a.explained {
		a.compared = explanation.AdoptPlan(&a.market, facts)
	}
}

// assignedCost is what the lines' parts cost, by term.
func (a *attempt) assignedCost() event.Cost {
	used, opportunity := a.usedPlaces(), state.Decimal(0)
	for i := 0; a.market.Priced && i < len(a.skus); i++ {
		s := &a.skus[i]
		for _, place := range used {
			if quantity := s.quantityAt(a.market.Places[place].Location); quantity > 0 {
				opportunity += event.Amount(s.BidPriceAt(place), quantity, s.Decimals)
			}
		}
	}
	return a.market.SumCost(used, opportunity)
}

// findSKU looks up an SKU that the attempt must have.
func (a *attempt) findSKU(name string) *skuDemand {
	i := sort.Search(len(a.skus), func(i int) bool { return a.skus[i].Name >= name })
	return &a.skus[i]
}
