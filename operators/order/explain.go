package order

import (
	"bytes"
	"slices"

	"anabranch.dev/internal/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Limits of an explanation.
const (
	maxExplainedPlaces = 32 // of a decision
	maxExplainedOffers = 16 // of a line
	maxExplainedBytes  = 1_700
	// explanationBytes is the size at which line facts continue in another row.
	explanationBytes = 16 << 10
)

// explainPlan turns a choice into the facts that its decision will keep. They are valid until the next plan.
//
//	places: how many, their names
//	plans evaluated, plans pruned, units wanted, units the best fills, its cost, cost of a split, of a kilometre
//	their terms: see writePlaces
//	plans: see writePlans
//	places that are not listed but could fill something, and if any: units and cost of the last candidate
//	rules: see explainRules
//	bid prices, if there are any: see explainOpportunity
func (a *attempt) explainPlan(result *choice) []byte {
	if a.o.level < feature.CompactOrders {
		a.search.rankPlans()
	}
	listed, pol := a.listPlaces(result), a.policy.Allocation
	a.explained, a.compared = true, result.compared
	f := &a.o.scratch.plan
	f.begin(a.o.level)
	f.writeInt(int64(len(listed)))
	f.writeNames(a.places, listed)
	f.writeInts(result.compared, result.pruned, a.wantedUnits(), result.best.filled, int64(result.best.cost))
	if f.layout == layoutCompact {
		f.writeInts(shorten(pol.SplitPerParcel), int64(a.perKM))
	} else {
		f.writeInt(int64(pol.SplitPerParcel))
	}
	f.writePlaces(a.places, a.solve.places, listed, result.best.places)
	f.writePlans(result, a.places)
	more := result.suppliers - len(result.candidates)
	f.writeInt(int64(more))
	if more > 0 {
		last := &a.solve.places[result.candidates[len(result.candidates)-1]]
		f.writeInts(last.fills, int64(last.alone))
	}
	a.explainRules(f, listed)
	if a.priced {
		a.explainOpportunity(f, listed, result.plans)
	}
	return f.b
}

// listPlaces picks the places to explain: those chosen, then the other candidates, then the rest.
// From feature.CompactOrders on they are stored by location, and put in that order when they are read.
func (a *attempt) listPlaces(result *choice) []int {
	places, n := a.places, 0
	listed := a.listed[:min(len(places), maxExplainedPlaces)]
	add := func(k int) {
		if p := &places[k]; p.listed == 0 && n < len(listed) {
			listed[n], p.listed = k, int64(n+1)
			n++
		}
	}
	if len(listed) < len(places) || a.o.level < feature.CompactOrders {
		for _, k := range result.best.places {
			add(k)
		}
		for _, k := range result.candidates {
			add(k)
		}
		for k := 0; n < len(listed); k++ {
			add(k)
		}
		if a.o.level < feature.CompactOrders {
			return listed
		}
	}
	for k, all, i := 0, n == 0, 0; k < len(places); k++ {
		if p := &places[k]; all || p.listed != 0 {
			listed[i], p.listed = k, int64(i+1)
			i++
		}
	}
	return listed
}

// adoptPlan restores the places' numbers and the count of compared plans if an earlier call
// explained the plan.
func (a *attempt) adoptPlan(facts []byte) {
	if a.explained {
		return
	}
	r, name := newFactReader(facts), ""
	for i := range r.readCount() {
		name = r.readName(name)
		if k, known := a.findPlace(name); known {
			a.places[k].listed = int64(i + 1)
		}
	}
	a.compared = r.readInt()
}

// assignedCost is what the lines' parts cost, by term.
func (a *attempt) assignedCost() event.Cost {
	cost, used := event.Cost{Currency: a.costCurrency()}, a.usedPlaces()
	t := &cost.Terms
	for _, k := range used {
		p := &a.places[k]
		t.Shipping += p.shipping + p.distance
		t.Capacity += p.capacityPrice
		t.Acceptance += p.risk
		t.Rules += p.ruleCost
		t.Handling += event.Amount(p.handling, p.units, a.decimals)
	}
	if len(used) > 1 {
		t.Split = a.policy.Allocation.SplitPerParcel * state.Decimal(len(used)-1)
	}
	if a.priced {
		t.Opportunity = a.assignedOpportunity()
	}
	cost.Total = sumTerms(t)
	return cost
}

func sumTerms(t *event.CostTerms) state.Decimal {
	return t.Shipping + t.Handling + t.Split + t.Capacity + t.Acceptance + t.Rules + t.Opportunity - t.Markdown
}

// storeExplanation stores the decision with the facts of d.lines, which must be sorted. Those that
// don't fit into its row get rows of their own.
func (d *decision) storeExplanation() {
	f, chunk := &d.o.scratch.facts, int64(0)
	f.begin(d.o.level)
	for i := range d.lines {
		l := &d.lines[i]
		if l.WithoutStock {
			d.explainLine(f, &skuDemand{byDistance: true}, l)
		} else {
			d.explainLine(f, d.findSKU(l.SKU), l)
		}
		if last := i == len(d.lines)-1; !last && len(f.b) < explanationBytes {
			continue
		}
		if chunk == 0 {
			d.storeDecision(f.b)
		} else {
			d.o.explanations.Set(d.c, explanationRow(d.head.Attempt, chunk), Explanation{Facts: bytes.Clone(f.b)})
		}
		chunk++
		f.begin(d.o.level)
	}
	if chunk == 0 { // it has no lines
		d.storeDecision(nil)
	}
}

// storeDecision stores the decision's row, with the facts of its first lines.
func (d *decision) storeDecision(lines []byte) {
	if d.o.level < feature.CompactOrders {
		d.storeLegacyDecision(lines)
		return
	}
	f, row := &d.o.scratch.summary, d.o.scratch.decisionRows.New()
	f.b, f.layout = f.b[:0], layoutCompact
	f.writeDecision(&d.row, d.head)
	row.Facts = make([]byte, len(f.b)+len(lines))
	copy(row.Facts[copy(row.Facts, f.b):], lines)
	d.o.decisions.Put(d.c, decisionRow(d.head.Attempt), row)
}

// explainLine writes one line's facts, cut to what a line may take:
//
//	line, SKU, quantity, outcome, reason
//	parts: how many, and of each: see writePart
//	offers: how many, how many more there were, then see writeOffers
//
// If the offers have bid prices, the bits of the second count are inverted, and the prices follow it.
func (a *attempt) explainLine(f *factWriter, s *skuDemand, d *event.DecidedLine) {
	f.writeInt(d.Line)
	f.writeString(d.SKU)
	f.writeInt(d.Quantity)
	f.writeWord(d.Outcome)
	f.writeWord(d.Reason)
	f.writeInt(int64(len(d.Parts)))
	size := len(d.SKU) + len(d.Reason)
	for i := range d.Parts {
		p, listed := &d.Parts[i], int64(0)
		if k, known := a.findPlace(p.Location); known {
			listed = a.places[k].listed
		}
		f.writePart(p, listed)
		size += len(p.Location) + len(p.Pool) + 8
	}
	a.explainOffers(f, s, d.Parts, maxExplainedBytes-size)
}

// explainOffers writes the offers that fit into room: first those that parts are from, then the nearest.
// If all fit and the plan's facts have their distances, it leaves the sorting to the reader.
func (a *attempt) explainOffers(f *factWriter, s *skuDemand, parts []event.Part, room int) {
	offers, taken := s.offers, a.taken[:0]
	unsorted := f.layout == layoutCompact && a.explained && len(a.places) <= maxExplainedPlaces && countFitting(offers, room) == len(offers)
	if !unsorted {
		a.sortOffersByDistance(s)
		offers = s.offers
	}
	a.usedPlaces()
	for i := 0; i < len(offers) && len(taken) < len(parts); i++ {
		if a.places[offers[i].place].units == 0 {
			continue
		}
		if units := takenFrom(offers[i].at, parts); units > 0 {
			at := i
			if !unsorted && i > len(taken) {
				offers, at = a.moveOffer(offers, i, len(taken)), len(taken)
			}
			taken = append(taken, takenUnits{at, units})
		}
	}
	a.taken = taken
	fit := len(offers)
	if !unsorted {
		fit = countFitting(offers, room)
	}
	f.writeInts(int64(fit), int64(len(offers)-fit)^flagIf(s.maxPrice > 0, -1))
	if s.maxPrice > 0 {
		f.b = s.appendBidPrices(f.b, offers[:fit])
	}
	f.writeOffers(a.places, offers[:fit], taken[:min(len(taken), fit)], unsorted)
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

// takenUnits are what a line takes from the offer at a position.
type takenUnits struct {
	offer int
	units int64
}

func countFitting(offers []offer, room int) int {
	offers = offers[:min(len(offers), maxExplainedOffers)]
	for i := range offers {
		if room -= len(offers[i].at.Location) + len(offers[i].at.Pool) + 48; room < 0 {
			return i
		}
	}
	return len(offers)
}

// moveOffer moves an offer forward in a copy of the list, since the SKU's other lines need its order.
func (a *attempt) moveOffer(offers []offer, from, to int) []offer {
	a.offers = append(a.offers[:0], offers...)
	moved := offers[from]
	copy(a.offers[to+1:], a.offers[to:from])
	a.offers[to] = moved
	return a.offers
}

// takenFrom is how many units of parts are from a place and pool.
func takenFrom(at *event.Available, parts []event.Part) int64 {
	for i := range parts {
		if parts[i].Location == at.Location && parts[i].Pool == at.Pool {
			return parts[i].Quantity
		}
	}
	return 0
}
