package atlas

import (
	"math"
	"slices"

	"anabranch.dev/state"
)

// Cost is what a place costs whatever the destination is. It is not negative.
type Cost struct {
	Parcel state.Decimal
	Unit   state.Decimal // of one whole unit
}

// Costs has a [Cost] for each place of an atlas, and the least of each region. The zero value has none.
type Costs struct {
	places, regions []Cost
}

// Fill sets the costs of all places. It must be called again for each [Atlas.Edition].
func (c *Costs) Fill(a *Atlas, costOf func(p *Place) Cost) {
	c.places = c.places[:0]
	for n := range a.Places {
		c.places = append(c.places, costOf(&a.Places[n]))
	}
	c.regions = slices.Grow(c.regions[:0], len(a.regions))[:len(a.regions)]
	for i := range slices.Backward(a.regions) { // halves come after their region
		g, least := &a.regions[i], Cost{Parcel: math.MaxInt64, Unit: math.MaxInt64}
		if g.halves[0] != 0 {
			c.regions[i] = c.regions[g.halves[0]].lowerTo(c.regions[g.halves[1]])
			continue
		}
		for _, n := range g.places {
			least = least.lowerTo(c.places[n])
		}
		c.regions[i] = least
	}
}

func (c Cost) lowerTo(other Cost) Cost {
	return Cost{Parcel: min(c.Parcel, other.Parcel), Unit: min(c.Unit, other.Unit)}
}
