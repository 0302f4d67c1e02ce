// Package towns makes up a country, so that the stores and the customers of a sample or benchmark are where people live:
// many in a few cities, some in small towns, and a few in between.
//
// Start at [DrawPoint].
package towns

import (
	"math"
	"math/rand/v2"
	"sort"

	"anabranch.dev/state"
)

// The country's box, in degrees. It is about 1,500 km wide and high.
const (
	south, north = 26.0, 40.0
	west, east   = 104.0, 118.0
)

const (
	townCount = 300
	// ruralShare of the people live in no town.
	ruralShare = 0.1
	// largestSpread is the standard deviation of the largest city's inhabitants from its centre, in degrees.
	largestSpread = 0.2
)

type town struct {
	lat, lon float64
	upTo     float64 // the inhabitants of this town and all larger ones, where the largest has 1
}

// country has the towns by size. The n-th has an n-th of the largest's inhabitants, as by Zipf's law. The first are the cities of the sample shop.
var country = func() []town {
	all := []town{{lat: 31.23, lon: 121.47}, {lat: 39.90, lon: 116.41}, {lat: 23.13, lon: 113.26}, {lat: 30.57, lon: 104.07}, {lat: 34.34, lon: 108.94}}
	r, people := rand.New(rand.NewPCG(1, 1)), 0.0
	for len(all) < townCount {
		lat, lon := drawAnywhere(r)
		all = append(all, town{lat: lat, lon: lon})
	}
	for i := range all {
		people += 1 / float64(i+1)
		all[i].upTo = people
	}
	return all
}()

func drawAnywhere(r *rand.Rand) (lat, lon float64) {
	return south + (north-south)*r.Float64(), west + (east-west)*r.Float64()
}

// DrawPoint returns where a random inhabitant lives.
func DrawPoint(r *rand.Rand) (lat, lon state.Decimal) {
	y, x := drawAnywhere(r)
	if r.Float64() >= ruralShare {
		inhabitant := r.Float64() * country[townCount-1].upTo
		rank := sort.Search(townCount, func(i int) bool { return country[i].upTo >= inhabitant })
		spread := largestSpread / math.Sqrt(float64(rank+1))
		y, x = country[rank].lat+spread*r.NormFloat64(), country[rank].lon+spread*r.NormFloat64()
	}
	return state.Decimal(y * float64(state.One)), state.Decimal(x * float64(state.One))
}

// NameRegion returns `north` or `south`, as the name of a location group.
func NameRegion(lat state.Decimal) string {
	if lat >= (south+north)/2*state.One {
		return "north"
	}
	return "south"
}
