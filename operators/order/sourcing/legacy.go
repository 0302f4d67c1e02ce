package sourcing

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/atlas"
	"anabranch.dev/state"
)

// ignoreLaterTraits ends [assessor.prepare]. At earlier levels, only a low score makes a place unfit.
func (a *assessor) ignoreLaterTraits() {
	if a.Level >= feature.UnfitPlaces {
		return
	}
	a.minded, a.ignored = hasLowScore, hasHours|hasClosedDays
	if a.Level < feature.DeliveryServices { // a destination without coordinates is at 0, 0
		a.hasDistances = a.Destination != nil
	}
}

// nameNearParts names the cheapest place of each SKU, once, if what the plan pays for distance and such would buy another parcel.
// For an order of many SKUs that would read hundreds of shelves, and hardly ever find three places that have them all.
func (w *widener) nameNearParts() {
	best, parcel := &w.choice.Best, w.priceLeastParcel(0)+w.m.Policy.SplitPerParcel
	spare := best.Cost - w.priceLeastParcel(best.Filled) - parcel*state.Decimal(len(best.Places))
	if spare <= 0 || w.frontier.HasTriedNearest || len(w.skus) > MaxCandidates {
		return
	}
	for i := 0; i < len(w.skus) && len(w.names) < MaxCandidates; i++ {
		if s := &w.skus[i]; s.target > 0 {
			w.namePlaces(w.bounds.rankByCost(s.some, 0, 1, atlas.Ranked{Cost: w.priceLeastParcel(0) + spare}))
		}
	}
	w.frontier.HasTriedNearest = len(w.loads) == 0
}
