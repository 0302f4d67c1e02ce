package proposal

import "anabranch.dev/state"

// legacyMethod forecasts below feature.RisingDemand.
var legacyMethod = method{
	ratePriorDemands:  4 * state.One,
	trendPriorDemands: 16 * state.One,
	lowestOwnTrend:    state.One * 9 / 10,
}
