package split

import (
	"math"
	"math/bits"
	"math/rand/v2"
	"slices"
	"testing"
)

// instance is a problem that is small enough to try all sets of locations.
type instance struct {
	parcels    []int64
	quantities []int64
	stock      [][]offer // by item
}

func drawInstance(r *rand.Rand) *instance {
	in := &instance{}
	for range 1 + r.IntN(10) {
		in.parcels = append(in.parcels, r.Int64N(30))
	}
	costs := 1 + r.Int64N(2)*r.Int64N(20) // in half of the problems, units cost the same everywhere
	for range 1 + r.IntN(8) {
		var offers []offer
		var supply int64
		for location := range in.parcels {
			if r.IntN(3) == 0 {
				f := offer{location: int32(location), quantity: 1 + r.Int64N(4), cost: 3 + r.Int64N(costs)}
				offers, supply = append(offers, f), supply+f.quantity
			}
		}
		if supply > 0 {
			in.stock, in.quantities = append(in.stock, offers), append(in.quantities, min(supply, 1+r.Int64N(6)))
		}
	}
	return in
}

// priceSet takes one unit at a time from the cheapest location of a set that still has one.
func (in *instance) priceSet(set uint) (cost int64) {
	for location, parcel := range in.parcels {
		cost += parcel * int64(set>>location&1)
	}
	for i, offers := range in.stock {
		var units []int64
		for _, f := range offers {
			units = append(units, slices.Repeat([]int64{f.cost}, int(f.quantity)*int(set>>f.location&1))...)
		}
		if int64(len(units)) < in.quantities[i] {
			return math.MaxInt64
		}
		slices.Sort(units)
		for _, unit := range units[:in.quantities[i]] {
			cost += unit
		}
	}
	return cost
}

// improve starts from the plan that has all locations. It returns the result's locations as a set too.
func (in *instance) improve(s *Solver, budget int64) (result Result, set uint) {
	s.Reset()
	var all []int
	for location, parcel := range in.parcels {
		s.AddLocation(parcel)
		all = append(all, location)
	}
	for i, offers := range in.stock {
		s.AddItem(in.quantities[i])
		for _, f := range offers {
			s.AddOffer(int(f.location), f.quantity, f.cost)
		}
	}
	result = s.Improve(all, budget)
	for _, location := range result.Locations {
		set |= 1 << location
	}
	return result, set
}

// With any budget, the plan has all items and its stated cost. It is called optimal only if it is.
func TestImproveAgainstAllSets(t *testing.T) {
	var s Solver
	var unproven, largest int
	for seed := range uint64(1500) {
		in, least := drawInstance(rand.New(rand.NewPCG(seed, 0))), int64(math.MaxInt64)
		for set := range uint(1) << len(in.parcels) {
			least = min(least, in.priceSet(set))
		}
		for _, budget := range []int64{1, 100, 400, 1e6} {
			got, set := in.improve(&s, budget)
			if cost := in.priceSet(set); got.Cost != cost || got.IsOptimal && cost != least || budget == 1e6 && !got.IsOptimal {
				t.Fatalf("seed %d, budget %d: %+v, which costs %d; the optimum is %d", seed, budget, got, cost, least)
			}
			if got.IsOptimal {
				largest = max(largest, bits.OnesCount(set))
			} else if budget > 1 {
				unproven++
			}
		}
	}
	if unproven == 0 || largest < 6 {
		t.Errorf("%d searches were cut, and the largest plan has %d locations; the problems are too easy", unproven, largest)
	}
}

func TestWorkStaysNearTheBudget(t *testing.T) {
	const locations, items, budget = 1000, 40, 200_000
	var s Solver
	r, all := rand.New(rand.NewPCG(1, 0)), make([]int, locations)
	for location := range all {
		s.AddLocation(5000 + r.Int64N(1000))
		all[location] = location
	}
	for range items {
		s.AddItem(2)
		for location := r.IntN(10); location < locations; location += 1 + r.IntN(20) {
			s.AddOffer(location, 1+r.Int64N(2), r.Int64N(500))
		}
	}
	got := s.Improve(all, budget)
	if excess, oneNode := -s.work, 4*int64(len(s.offers)); got.IsOptimal || len(got.Locations) > items || excess > oneNode {
		t.Errorf("%+v after %d steps more than the budget; want a small, unproven plan and at most %d", got, excess, oneNode)
	}
}

func TestCostsThatCouldOverflowAreNotSearched(t *testing.T) {
	in := &instance{parcels: []int64{1, 2}, quantities: []int64{1 << 30},
		stock: [][]offer{{{location: 0, quantity: 1 << 30, cost: 1 << 40}, {location: 1, quantity: 1 << 30, cost: 1}}}}
	if got, set := in.improve(new(Solver), 1e6); got.IsOptimal || set != 0b11 {
		t.Errorf("Improve = %+v; want the known plan, unproven", got)
	}
}
