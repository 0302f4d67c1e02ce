package proposal

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/state"
)

// method holds the choices in forecasting an established pace that depend on the feature level or the shop.
//
// A forecast that is too low costs little while demand is flat, because it also leaves less stock over. When demand
// rises, it loses sales, and a lost sale costs several times what a leftover unit does. So [currentMethod] avoids
// choices that bias the forecast downwards.
type method struct {
	ratePriorDemands  state.Decimal // how many demands the peers' rate stands for
	trendPriorDemands state.Decimal // how many of an SKU's demands the shop's trend stands for
	lowestOwnTrend    state.Decimal // as a share of the shop's fall, or of 1
	missedDemands     int64         // that count as evidence for a place that is sold out
	poolsDemandSize   bool          // see [txn.noteDemandSize]
	protectsDonors    bool          // see [txn.estimateDonorDemand]
	dampsShopRise     bool          // see [txn.countCoverDemand]
}

// These were chosen on March, April, June, July and September 2011 of the data set of bench/proposals.
var currentMethod = method{
	// Places differ in their rates by about as much as the mean rate, which makes the prior a Gamma distribution of
	// shape 1. A stronger prior draws the busiest place, which has most to lose, far down towards its slower peers.
	ratePriorDemands: state.One,
	// Seasonal goods rise much faster than the shop.
	trendPriorDemands: 8 * state.One,
	// An SKU can't tell its own fall from a closed week, so only its paces follow that fall.
	lowestOwnTrend: state.One,
	// Sales don't show the demand for an empty shelf, so the place could never complete its evidence.
	missedDemands:   1,
	poolsDemandSize: true,
	protectsDonors:  true,
	dampsShopRise:   true,
}

// cautiousMethod is for a shop that ignores most refills; see uptake.go. Stronger priors give fewer proposals, and
// further proposals would save no sale there.
var cautiousMethod = method{
	ratePriorDemands:  4 * state.One,
	trendPriorDemands: 16 * state.One,
	lowestOwnTrend:    state.One * 9 / 10,
	poolsDemandSize:   true,
	protectsDonors:    true,
	dampsShopRise:     true,
}

// selectMethod takes the SKU's trend, which may be nil.
func selectMethod(level uint8, t *Trend) *method {
	switch {
	case level < feature.RisingDemand:
		return &legacyMethod
	case t != nil && t.Shop.IgnoresRefills:
		return &cautiousMethod
	}
	return &currentMethod
}
