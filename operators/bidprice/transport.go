package bidprice

import (
	"slices"

	"anabranch.dev/operators/fixed"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// transport solves a transportation problem with entropic regularisation, by Sinkhorn's scaling
// (Cuturi, "Sinkhorn Distances", 2013). An area divides its demand among the places in proportion
// to 2^(−(cost + price)/step), and the prices are adjusted until no place gives more than it has.
// Unlike the duals of the exact problem, they don't jump when an uncertain forecast changes a little.
//
// It keeps the kernel of the last problem, because most SKUs are stocked at the same places.
type transport struct {
	areas   []Area
	origins []Origin
	perKM   state.Decimal

	kernel []int64       // 2^(−cost/step), times fullWeight: a row for each area, and one for what stays unsold
	detour state.Decimal // how much more a parcel costs from a nearby place than from the best, on average
	step   state.Decimal

	weights, loads []int64 // by place; a weight is 2^(−price/step), times fullWeight
}

// Origin is where a place is, and what a parcel from there costs apart from its distance.
type Origin struct{ Lat, Lon, Parcel state.Decimal }

const (
	weightBits = 20
	fullWeight = int64(1) << weightBits
	// allStock is what demands and supplies each sum to. No flow exceeds it, so none overflows.
	allStock = int64(1) << 62

	nearbyPlaces = 8
	// These were chosen on May to September 2011; see docs/reference/results.md.
	stepsPerDetour = 7
	iterations     = 9
)

// prepare computes the kernel, unless the costs are those of the last problem.
func (t *transport) prepare(areas []Area, origins []Origin, perKM state.Decimal) {
	if perKM == t.perKM && slices.Equal(areas, t.areas) && slices.Equal(origins, t.origins) {
		return
	}
	t.areas, t.origins, t.perKM = areas, slices.Clone(origins), perKM
	t.fillCosts()
	t.detour = 0
	var sorted []int64
	for i := range areas {
		row := t.row(i)
		sorted = append(sorted[:0], row...)
		slices.Sort(sorted)
		for j := range row {
			row[j] -= sorted[0]
		}
		nearby := sorted[:min(len(sorted), nearbyPlaces)]
		for _, cost := range nearby {
			t.detour += state.Decimal(cost-sorted[0]) / state.Decimal(len(nearby)*len(areas))
		}
	}
	t.step = max(1, t.detour/stepsPerDetour)
	for i, cost := range t.kernel {
		t.kernel[i] = max(1, fixed.Halve(fullWeight, state.Decimal(cost), t.step))
	}
}

// fillCosts fills the kernel with the cost of a parcel from each place to each area.
func (t *transport) fillCosts() {
	n := len(t.origins)
	t.kernel, t.weights, t.loads = make([]int64, (len(t.areas)+1)*n), make([]int64, n), make([]int64, n)
	var to [maxAreas]reference.Position
	for i, a := range t.areas {
		to[i] = reference.NewPosition(a.Lat, a.Lon)
	}
	for j, o := range t.origins {
		from := reference.NewPosition(o.Lat, o.Lon)
		for i := range t.areas {
			cost := o.Parcel
			if o.Lat != 0 || o.Lon != 0 {
				cost += fixed.MulDiv(t.perKM, from.MetresTo(&to[i]), 1000)
			}
			t.row(i)[j] = int64(cost)
		}
	}
}

func (t *transport) row(area int) []int64 { return t.kernel[area*len(t.origins):][:len(t.origins)] }

// solve finds the weights. The last demand is the stock that stays unsold, which prefers no place.
// It reports false, and stops, if without prices no place would sell half of its supply.
func (t *transport) solve(demands, supplies []int64) (scarce bool) {
	unsold, most := t.row(len(t.areas)), slices.Max(supplies)
	for j, supply := range supplies {
		if t.weights[j], unsold[j] = 0, max(1, fixed.MulDiv(fullWeight, supply, most)); supply > 0 {
			t.weights[j] = fullWeight
		}
	}
	for range iterations {
		clear(t.loads)
		for i := range t.areas {
			t.spreadDemand(t.row(i), demands[i])
		}
		for j := 0; !scarce && j < len(supplies); j++ {
			scarce = t.loads[j]*t.weights[j] > supplies[j]/2
		}
		if !scarce {
			return false
		}
		t.spreadDemand(unsold, demands[len(t.areas)])
		t.fitWeights(supplies)
	}
	return true
}

// spreadDemand adds to each place's load what it sends to one area, divided by its weight. The
// loads of places without supply are meaningless.
func (t *transport) spreadDemand(row []int64, demand int64) {
	weights, loads, sum := t.weights[:len(row)], t.loads[:len(row)], int64(0)
	for j, k := range row {
		sum += k * weights[j]
	}
	demand /= sum
	for j, k := range row {
		loads[j] += k * demand
	}
}

// fitWeights makes each place give its supply. The place that can best spare a unit gets the price 0.
func (t *transport) fitWeights(supplies []int64) {
	most := int64(1)
	for j, supply := range supplies {
		t.weights[j] = supply / max(1, t.loads[j])
		most = max(most, t.weights[j])
	}
	for j, supply := range supplies {
		if supply > 0 {
			t.weights[j] = max(1, fixed.MulDiv(fullWeight, t.weights[j], most))
		}
	}
}

// findBreakEvens returns for each place the weight below which no area would choose it. The result is valid until the next problem.
func (t *transport) findBreakEvens() []int64 {
	least := t.loads
	for j := range least {
		least[j] = fullWeight
	}
	for i := range t.areas {
		row, best, second := t.row(i), int64(0), int64(0)
		for j, k := range row {
			best, second = max(best, k*t.weights[j]), max(second, min(best, k*t.weights[j]))
		}
		for j, k := range row {
			rival := best
			if k*t.weights[j] == best {
				rival = second
			}
			least[j] = min(least[j], rival/k)
		}
	}
	return least
}

// priceWeight returns the price of a parcel that a weight stands for.
func (t *transport) priceWeight(weight int64) state.Decimal {
	return fixed.MulDiv(t.step, weightBits<<fixed.LogBits-fixed.Log2(uint64(max(1, weight))), 1<<fixed.LogBits)
}
