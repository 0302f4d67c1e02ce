package atlas

import (
	"math"
	"slices"

	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/operators/placeset"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// Point is a position in millionths of a degree. The zero value stands for an unknown one.
type Point struct{ Lat, Lon state.Decimal }

// Ranked is a place with its cost. Places are compared by cost, and then by name.
type Ranked struct {
	Place    int
	Location string
	Cost     state.Decimal
}

// IsBefore reports whether a place is better than another.
func (r Ranked) IsBefore(other Ranked) bool {
	return r.Cost < other.Cost || r.Cost == other.Cost && r.Location < other.Location
}

// NoLimit is after every place.
var NoLimit = Ranked{Cost: math.MaxInt64 / 2}

// MetrePrice is the price of a kilometre with which a cost is a number of metres.
const MetrePrice state.Decimal = 1000

// Ranking finds the cheapest places of a set. A place costs at least Base, plus its Costs, plus its Surcharge, plus the
// price of its distance. That is 0 if either end has no coordinates.
type Ranking struct {
	PerKM state.Decimal
	Base  state.Decimal
	Costs *Costs // may be nil
	Units int64  // whole ones

	// Surcharge may be nil. It is asked of many places, and must be quick.
	Surcharge func(place int) state.Decimal
	// Price returns a place's whole cost, or false if it is not to be ranked. If it is nil, a place costs the least that it can.
	Price func(place int, metres int64) (cost state.Decimal, isIn bool)

	atlas      *Atlas
	to         reference.Position
	axes       [3]int32
	isAimed    bool
	set        placeset.Set
	wanted     int
	best       []Ranked
	limit      Ranked // a place must be before it
	limitRank  int32  // of its name, or above all
	usesMetres bool
}

// Aim sets the atlas, and the point that distances are measured to.
func (k *Ranking) Aim(a *Atlas, to Point) {
	k.atlas, k.isAimed = a, to != Point{}
	if k.isAimed {
		k.to = reference.NewPosition(to.Lat, to.Lon)
		k.axes = k.to.InMetres()
	}
}

// Rank returns the best places of a set that are before a limit: as many as are wanted, the best first. They are valid until the next call.
func (k *Ranking) Rank(set placeset.Set, wanted int, limit Ranked) []Ranked {
	k.set, k.wanted, k.best = set, wanted, k.best[:0]
	k.limit, k.limitRank, k.usesMetres = limit, math.MaxInt32, k.isAimed && k.PerKM > 0
	if limit.Location == "" {
		k.limitRank = -1
	}
	places := k.atlas.Places
	const sparse = 32 // in a smaller share of all places, most regions have none of the set
	if set.Count() > len(places)/sparse && len(places) > 0 {
		k.visitRegion(0)
		return k.best
	}
	for n := range set.All() {
		if n < len(places) {
			k.considerPlace(n, k.FloorOf(n))
		}
	}
	return k.best
}

func (k *Ranking) visitRegion(at int32) {
	g := &k.atlas.regions[at]
	d := k.gapsTo(g)
	if k.isBeyondLimit(k.floorOfRegion(at), g.firstRank, d) {
		return
	}
	if first, second := g.halves[0], g.halves[1]; first != 0 {
		if k.isMorePromising(second, first) {
			first, second = second, first
		}
		k.visitRegion(first)
		k.visitRegion(second)
		return
	}
	// Most places that are too dear are so even at the edge of their box, which is quicker to see.
	toEdge := k.priceGaps(d)
	for _, n := range g.places {
		if !k.set.Has(int(n)) {
			continue
		}
		if floor := k.FloorOf(int(n)); floor+toEdge <= k.limit.Cost {
			k.considerPlace(int(n), floor)
		}
	}
}

// priceGaps returns at most the price of a distance with some gaps.
func (k *Ranking) priceGaps(d gaps) state.Decimal {
	return k.PerKM * state.Decimal(max(d.x-rounding, d.y-rounding, d.z-rounding, 0)/1000)
}

// rounding is by how many metres gaps may be too long: the axes of both ends are rounded, and so is the arc.
const rounding = 8

func (k *Ranking) floorOfRegion(at int32) state.Decimal {
	if k.Costs == nil {
		return k.Base
	}
	least := &k.Costs.regions[at]
	return k.Base + least.Parcel + least.Unit*state.Decimal(k.Units)
}

// gaps are how many metres apart two things are along each axis.
type gaps struct{ x, y, z int64 }

func (k *Ranking) gapsTo(g *region) gaps {
	if !k.usesMetres || !g.isLocated {
		return gaps{}
	}
	gap := func(axis int) int64 { return int64(max(0, g.low[axis]-k.axes[axis], k.axes[axis]-g.high[axis])) }
	return gaps{gap(0), gap(1), gap(2)}
}

// isMorePromising guesses which of two regions has the better places.
func (k *Ranking) isMorePromising(first, second int32) bool {
	guess := func(at int32) state.Decimal {
		return k.floorOfRegion(at) + k.priceGaps(k.gapsTo(&k.atlas.regions[at]))
	}
	a, b := guess(first), guess(second)
	return a < b || a == b && k.atlas.regions[first].firstRank < k.atlas.regions[second].firstRank
}

// isBeyondLimit reports whether no place can be before the limit that costs at least a floor without its distance, has
// no earlier name than a rank, and is at least some gaps away.
func (k *Ranking) isBeyondLimit(floor state.Decimal, rank int32, d gaps) bool {
	slack := k.limit.Cost - floor
	if slack < 0 || slack == 0 && rank > k.limitRank {
		return true
	}
	if d == (gaps{}) {
		return false
	}
	// No arc is shorter than its chord. Squares are compared, which saves the root.
	const diameterKM = 2 * reference.EarthRadius / 1000
	km, rest := slack/k.PerKM, slack%k.PerKM
	if km > diameterKM {
		return false
	}
	reach := int64(km*1000+(rest+1)*1000/k.PerKM) + rounding
	if planted.Is("atlas: a bound that is too high") {
		reach /= 2
	}
	return d.x*d.x+d.y*d.y+d.z*d.z > reach*reach
}

// FloorOf returns the least that a place costs without its distance.
func (k *Ranking) FloorOf(place int) state.Decimal {
	cost := k.Base
	if k.Costs != nil {
		own := &k.Costs.places[place]
		cost += own.Parcel + own.Unit*state.Decimal(k.Units)
	}
	if k.Surcharge != nil {
		cost += k.Surcharge(place)
	}
	return cost
}

// considerPlace keeps a place with some floor, if it is before the limit.
func (k *Ranking) considerPlace(n int, floor state.Decimal) {
	p := &k.atlas.Places[n]
	var d gaps
	if k.usesMetres && p.isLocated {
		d = gaps{int64(p.axes[0] - k.axes[0]), int64(p.axes[1] - k.axes[1]), int64(p.axes[2] - k.axes[2])}
	}
	if k.isBeyondLimit(floor, p.rank, d) {
		return
	}

	var metres int64
	if k.isAimed && p.isLocated {
		metres = p.position.MetresTo(&k.to)
	}
	found := Ranked{Place: n, Location: p.Location, Cost: floor + reference.PriceDistance(k.PerKM, metres)}
	if !found.IsBefore(k.limit) {
		return
	}
	if k.Price != nil {
		var isIn bool
		found.Cost, isIn = k.Price(n, metres)
		if !isIn || !found.IsBefore(k.limit) {
			return
		}
	}
	k.keepPlace(found)
}

// keepPlace inserts a place among the best. Once there are enough, the last of them is the limit.
func (k *Ranking) keepPlace(found Ranked) {
	at := len(k.best)
	for at > 0 && found.IsBefore(k.best[at-1]) {
		at--
	}
	k.best = slices.Insert(k.best[:min(len(k.best), k.wanted-1)], at, found)
	if len(k.best) == k.wanted {
		k.limit = k.best[k.wanted-1]
		k.limitRank = k.atlas.Places[k.limit.Place].rank
	}
}
