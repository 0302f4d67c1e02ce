package sourcing

import (
	"anabranch.dev/internal/lib/feature"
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
