package main

import (
	"math"
	"slices"
)

// solveHindsight returns the least cost of the month, had all its orders been known. It adds one unit after the other along
// the cheapest augmenting path, which keeps each SKU's flow optimal.
func (in *instance) solveHindsight() (total float64) {
	lost := len(in.places) // a further place, which never runs out
	costs := make([][]float64, len(in.regions))
	for r := range costs {
		for p := range lost {
			costs[r] = append(costs[r], in.priceParcel(r, p))
		}
		costs[r] = append(costs[r], lostCost)
	}
	flows := map[string]*flow{}
	for _, l := range in.month {
		f := flows[l.sku]
		if f == nil {
			f = &flow{costs: costs, left: make([]int64, lost+1), sent: make([]int64, len(costs)*(lost+1))}
			copy(f.left, in.stock[l.sku])
			f.left[lost], flows[l.sku] = math.MaxInt64, f
		}
		for range l.units {
			total += f.addUnit(l.region)
		}
	}
	return total
}

// flow is the optimal way to serve an SKU's units so far.
type flow struct {
	costs [][]float64 // by region and place
	left  []int64     // by place
	sent  []int64     // by region and place
}

// addUnit serves a region one more unit, and returns what that adds to the cost. To make room at a
// place, it may move another region's unit from there to the next place, and so on (Bellman-Ford).
func (f *flow) addUnit(region int) float64 {
	type move struct{ region, from int }
	n := len(f.left)
	reach, via := slices.Clone(f.costs[region]), slices.Repeat([]move{{region, -1}}, n)
	for improved := true; improved; {
		improved = false
		for i, units := range f.sent {
			for r, from, to := i/n, i%n, 0; units > 0 && to < n; to++ {
				if cost := reach[from] - f.costs[r][from] + f.costs[r][to]; cost < reach[to]-1e-9 {
					reach[to], via[to], improved = cost, move{r, from}, true
				}
			}
		}
	}
	end := n - 1
	for p := range n {
		if f.left[p] > 0 && reach[p] < reach[end] {
			end = p
		}
	}
	f.left[end]--
	for p := end; p >= 0; p = via[p].from {
		if f.sent[via[p].region*n+p]++; via[p].from >= 0 {
			f.sent[via[p].region*n+via[p].from]--
		}
	}
	return reach[end]
}
