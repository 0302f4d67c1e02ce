package proposal

import (
	"anabranch.dev/operators/fixed"
	"anabranch.dev/state"
)

// posterior is what is believed of the demand at a place. Demands, which are separate orders and sales, arrive as a
// Poisson process whose rate has a Gamma distribution, and their sizes are geometric. Rate and size are estimated
// apart, as by Croston (1972), so a large order is no more evidence than a small one.
type posterior struct {
	shape state.Decimal // of the Gamma distribution: the demands seen, and those that the prior stands for
	rate  state.Decimal // demands a day
	size  state.Decimal // units of one demand
}

// These were chosen on April to October 2011 of the data set of bench/proposals.
const (
	ratePriorDemands = 4 * state.One // how many demands the prior of a young pace's rate stands for; see [method]
	sizePriorDemands = 8 * state.One // and that of the size, which varies more
	// A place with an established pace is refilled on fewer demands, so its sizes lean more on its peers.
	establishedSizePriorDemands = 16 * state.One
	// A prior counts as at most this many times more or less than a place's own figure, since a web
	// shop may sell a thousand times what a store does.
	maxPriorFactor = 3
)

func multiply(a, b state.Decimal) state.Decimal { return mulDiv(a, b, state.One) }
func divide(a, b state.Decimal) state.Decimal   { return mulDiv(a, state.One, b) }

// measureDemand takes a pace with demands at face value.
func measureDemand(p Pace) posterior {
	return posterior{shape: p.Demands, rate: max(1, mulDiv(p.Demands, state.Day, p.Span)), size: divide(p.Units, p.Demands)}
}

// estimateDemand draws a place's own pace towards that of its peers. own must have demands.
// The weights are how many demands the priors of the rate and of the size stand for.
func estimateDemand(own, peers Pace, rateWeight, sizeWeight state.Decimal) posterior {
	seen := measureDemand(own)
	if peers.Demands <= 0 {
		return seen
	}
	prior, shape := measureDemand(peers), own.Demands+rateWeight
	rate, size := limitPrior(prior.rate, seen.rate), limitPrior(prior.size, seen.size)
	return posterior{shape: shape,
		rate: mulDiv(shape, state.Day, own.Span+mulDiv(state.Day, rateWeight, rate)),
		size: divide(own.Units+multiply(size, sizeWeight), own.Demands+sizeWeight)}
}

func limitPrior(prior, own state.Decimal) state.Decimal {
	return min(max(prior, own/maxPriorFactor), own*maxPriorFactor)
}

// estimateLatentDemand allows for one demand more than a place has seen, so that no sales in a
// short time are not taken for no demand. scale is the quantity of one whole unit.
func estimateLatentDemand(own, peers Pace, scale int64) posterior {
	one := Pace{Units: state.Decimal(scale) * state.One, Demands: state.One}
	if peers.Demands > 0 {
		one = peers.scaleToDemands(state.One)
	}
	return measureDemand(own.addPace(one))
}

// boundDemand returns the units that sell in a time, so many standard deviations above the mean.
func (p posterior) boundDemand(span state.Time, deviations state.Decimal) int64 {
	count := mulDiv(p.rate, span, state.Day)
	if count == 0 {
		return 0
	}
	// The variance over the squared mean: of the arrivals and their sizes, and of the rate itself.
	variation := divide(2*state.One-min(state.One, divide(state.One, p.size)), count) + divide(state.One, p.shape)
	factor := state.One + deviations*squareRoot(variation)/state.One
	return roundUnits(multiply(multiply(count, p.size), max(0, factor)))
}

func roundUnits(d state.Decimal) int64 { return int64((d + state.One/2) / state.One) }

func squareRoot(d state.Decimal) state.Decimal {
	return state.Decimal(fixed.Sqrt(mulDiv(int64(d), state.One, 1)))
}

// normalQuantiles are points of the standard normal distribution, in millionths.
var normalQuantiles = [...]struct{ chance, deviations state.Decimal }{
	{500_000, 0}, {600_000, 253_347}, {700_000, 524_401}, {800_000, 841_621}, {850_000, 1_036_433}, {900_000, 1_281_552},
	{950_000, 1_644_854}, {975_000, 1_959_964}, {990_000, 2_326_348}, {995_000, 2_575_829}, {999_000, 3_090_232},
}

// findDeviations returns how far above the mean a service level lies.
func findDeviations(level state.Decimal) state.Decimal {
	i := 1
	for i < len(normalQuantiles)-1 && normalQuantiles[i].chance < level {
		i++
	}
	low, high := normalQuantiles[i-1], normalQuantiles[i]
	return low.deviations + (high.deviations-low.deviations)*(level-low.chance)/(high.chance-low.chance)
}
