package sourcing

import (
	"math/bits"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/atlas"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/placeset"
	"anabranch.dev/state"
)

// nameCheaperPlaces names the places that could fill what the plan fills for less, alone or with others.
func (w *widener) nameCheaperPlaces() {
	best := &w.choice.Best
	if best.Filled == 0 {
		return
	}
	limit := atlas.Ranked{Cost: best.Cost + 1} // at equal cost, one place beats a split
	if len(best.Places) == 1 {
		limit = atlas.Ranked{Location: w.m.Places[best.Places[0]].Location, Cost: best.Cost}
	}
	set := w.findPlacesWith(func(sku int) int64 { return w.skus[sku].target })
	if next := w.bounds.rankByCost(set, best.Filled, 1, atlas.NoLimit); len(next) > 0 {
		w.frontier.Rest.HasWhole, w.frontier.Rest.Bound = true, next[0].Cost
		if next[0].IsBefore(limit) {
			w.namePlaces(w.bounds.rankByCost(set, best.Filled, w.width(), limit))
		}
	}
	switch {
	case w.m.search.isExact():
		w.nameCheaperParts()
	case best.Filled == 1:
	case w.m.Level >= feature.OptimalSplits:
		w.nameCheaperSplit()
	default:
		w.nameNearParts()
	}
}

// findPlacesWith returns the places outside the market that may have some units of each SKU. They are valid until the next.
func (w *widener) findPlacesWith(unitsOf func(sku int) int64) placeset.Set {
	isFirst := true
	for i := range w.skus {
		s, units := &w.skus[i], unitsOf(i)
		if units == 0 {
			continue
		}
		if isFirst {
			w.set, isFirst = w.set.CopyOf(s.some), false
		}
		w.set = s.narrowTo(w.set, units, w.quantityOf(i))
	}
	return w.set
}

// priceLeastParcel returns the least that any place costs for a parcel of some units.
func (w *widener) priceLeastParcel(units int64) state.Decimal {
	pol := w.m.Policy
	shipping := min(w.bounds.leastShipping, pol.ShippingPerParcel) // a parcel that is packed already may have no service
	if w.m.Pickup.MayBeShipped() {                                 // the store's own goods need none
		shipping = 0
	}
	shipping += w.m.priceLaterSplit()
	if e := w.m.Earlier; e != nil && len(e.Open) > 0 {
		shipping = 0
	}
	return shipping + pol.HandlingPerUnit*state.Decimal(units/event.Scale(w.m.Decimals))
}

// nameCheaperParts names the places that could send a part of a few units in a split that is as cheap as the plan.
func (w *widener) nameCheaperParts() {
	best, t := &w.choice.Best, &w.m.search.partition
	forTwo := best.Cost - w.m.problem.split
	if forTwo < w.priceLeastParcel(best.Filled)+w.priceLeastParcel(0) {
		return
	}
	t.rankParts(&w.m.problem)
	// Two parts that have no SKU in common can share their best place, in a cheaper plan. So only the best matters.
	repeatsSKU := len(slices.Compact(slices.Clone(t.wants))) < len(t.wants)
	for part := 1; part < t.whole(); part++ {
		units, needed := int64(bits.OnesCount(uint(part))), 1
		if repeatsSKU {
			needed += t.countRivals(part)
		}
		limit := atlas.Ranked{Cost: forTwo - w.priceLeastParcel(best.Filled-units) + 1}
		if known := t.best[part]; len(known) >= needed && known[needed-1].cost < limit.Cost {
			limit = atlas.Ranked{Location: w.m.Places[known[needed-1].place].Location, Cost: known[needed-1].cost}
		}
		set := w.findPlacesWith(func(sku int) int64 { return t.countUnits(part, sku) })
		w.namePlaces(w.bounds.rankByCost(set, units, max(needed, w.partWidth()/2), limit))
	}
}
