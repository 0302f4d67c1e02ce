package sourcing

import (
	"anabranch.dev/operators/atlas"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/placeset"
	"anabranch.dev/state"
)

// A split of many units may need any place of a large chain, but reading all their shelves would take too long. So the
// solver first gets an optimistic problem. It has the market's places as they are, and the other places as their surveys
// and bounds describe them. Only the places of the best plan are then named.
//
// No place is better than the optimistic problem says. So if the market's plan later costs no more than the optimum
// of that problem, the plan is optimal in the whole chain. Otherwise a named place has disappointed, and the search is
// repeated with what is now known.

// SplitSearch is the last search for a split among the places outside the market.
type SplitSearch struct {
	Count     int64         `v:"count"`  // of such searches so far
	Filled    int64         `v:"filled"` // by its plan
	Cost      state.Decimal `v:"cost"`
	IsOptimal bool          `v:"is_optimal"` // no plan that fills as much costs less
}

// maxSplitSearches bounds the repetitions. The last search is pessimistic about quantities, so that its plan is feasible.
//
// Limit (orders): Searches for the cheapest split of one sourcing round among the unqueried locations of a large chain.
// Beyond (forgets uncompared_splits): The order gets the cheapest split among the queried locations, and the explanation
// says that the plan is not proven optimal.
const maxSplitSearches = 3

// outsiders are the places outside the market that the optimistic problem has.
type outsiders struct {
	candidates placeset.Set
	admitted   placeset.Set // those that are not out, and cheap enough
	byPlace    []outsider
	places     []int // the admitted ones; they follow the market's places in the solver
}

type outsider struct {
	parcel, unit state.Decimal
	position     int // in the solver
}

// nameCheaperSplit names the places of the best split that the surveys allow, if that is cheaper than the market's plan.
func (w *widener) nameCheaperSplit() {
	f, p, best := w.frontier, &w.m.problem, &w.choice.Best
	most := best.Cost - p.split - w.priceLeastParcel(best.Filled) // that one parcel of a split may cost
	if w.hasQuestion() || most < w.priceLeastParcel(0) {
		return
	}
	var found SplitSearch
	if f.Split != nil {
		found = *f.Split
	}
	if isReached := found.Filled == best.Filled && best.Cost <= found.Cost; isReached || found.Count == maxSplitSearches {
		f.Rest.IsUnproven = !isReached || !found.IsOptimal
		return
	}
	hasAll := w.admitOutsiders(most) && !f.HasDropped
	if len(w.outside.places) == 0 {
		f.Rest.IsUnproven = !hasAll
		return
	}
	found.Count++
	isOptimistic := w.loadSolver(found.Count == maxSplitSearches)
	result := w.m.search.solver.Improve(best.Places, w.m.splitBudget())
	found.Filled, found.Cost = best.Filled, state.Decimal(result.Cost/event.Scale(p.decimals))-p.split
	w.nameOutsiders(result.Locations)
	found.IsOptimal = result.IsOptimal && hasAll && isOptimistic && !w.isCut
	f.Rest.IsUnproven = !found.IsOptimal
	if len(w.names) == 0 {
		found.Cost = best.Cost // which the solver rounds differently
	}
	if len(w.loads) == 0 { // otherwise those are asked for, and the search is repeated with better bounds
		f.Split = &found
	}
}

// admitOutsiders prices the places whose parcels may cost less than a limit. It reports whether it has tried all.
func (w *widener) admitOutsiders(limit state.Decimal) (hasAll bool) {
	o := &w.outside
	hasAll = w.pickCandidates()
	o.byPlace, o.admitted = resizeBuffer(o.byPlace, o.candidates.End()), o.admitted[:0]
	w.bounds.visitCheaper(o.candidates, limit, func(place int, p *Place) {
		o.byPlace[place], o.admitted = outsider{parcel: p.parcelCost(), unit: p.Handling}, o.admitted.With(place)
	})
	o.places = o.places[:0]
	for place := range o.admitted.All() {
		o.byPlace[place].position = len(w.m.problem.places) + len(o.places)
		o.places = append(o.places, place)
	}
	return hasAll
}

// pickCandidates picks the places that have any of the goods, and reports whether the budget allows for all of them. If
// not, it picks those that have most SKUs.
func (w *widener) pickCandidates() (hasAll bool) {
	const (
		placeWork = 10 // pricing a place takes as long as loading so many offers
		loadShare = 8  // the rest of the budget is left to the search
		mostTied  = 64
	)
	o, room := &w.outside, int(w.m.splitBudget()/loadShare)
	o.candidates = o.candidates[:0]
	w.counter.reset()
	for i := range w.skus {
		if s := &w.skus[i]; s.target > 0 {
			w.counter.add(s.some)
		}
	}
	for {
		var skus int
		if w.set, skus = w.counter.takeHighest(w.set); skus == 0 {
			return true
		}
		if fitting := room / (placeWork + skus); fitting < w.set.Count() {
			for _, at := range w.bounds.rankByCost(w.set, 0, max(1, min(fitting, mostTied)), atlas.NoLimit) {
				o.candidates = o.candidates.With(at.Place)
			}
			return false
		}
		o.candidates, room = o.candidates.Or(w.set), room-w.set.Count()*(placeWork+skus)
	}
}

// loadSolver gives the solver the market's places and the outsiders. A survey does not say how much a place has that
// has less than the order wants. loadSolver reports whether it has assumed the most that each may have.
func (w *widener) loadSolver(assumesLeast bool) (isOptimistic bool) {
	p, o, solver := &w.m.problem, &w.outside, &w.m.search.solver
	p.addLocations(solver)
	for _, place := range o.places {
		solver.AddLocation(p.scaleParcel(o.byPlace[place].parcel))
	}
	isOptimistic = true
	for i := range w.skus {
		if hasSupply := p.addItem(solver, i); !hasSupply {
			continue
		}
		s, quantity := &w.skus[i], w.quantityOf(i)
		tooFew := max(1, quantity-w.m.ScaleOf(&w.m.SKUs[i]))
		if whole := event.Scale(p.decimals); assumesLeast && tooFew > whole {
			tooFew, isOptimistic = whole, false
		}
		w.set = w.set.CopyOf(s.some).And(o.admitted)
		for place := range w.set.All() {
			at, units := &o.byPlace[place], tooFew
			if s.isEnough && s.plenty.Has(place) {
				units = quantity
			}
			solver.AddOffer(at.position, units, int64(at.unit))
		}
	}
	return isOptimistic
}

// nameOutsiders names the outsiders among some of the solver's locations. If there is room, no place leaves the market
// for them: the next search may need any.
func (w *widener) nameOutsiders(locations []int) {
	if room := w.m.weighRoom() - weighNames(w.frontier.Named); room >= w.m.weighRoom()/2 {
		w.kept, w.room = w.frontier.Named, room
	}
	places := w.m.assessor.network.Atlas.Places
	for _, position := range locations {
		if k := position - len(w.m.problem.places); k >= 0 {
			place := w.outside.places[k]
			w.namePlaces([]atlas.Ranked{{Place: place, Location: places[place].Location}})
		}
	}
}
