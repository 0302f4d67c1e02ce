package main

import (
	"fmt"
	"math/rand/v2"
	"time"

	"anabranch.dev/bench/replay"
)

// The rise begins two weeks before the tested month, so it lasts through most of that month.
const (
	riseFactor   = 1.5
	riseDays     = 42
	riseLeadDays = 14
)

// The methods of making the orders rise.
const (
	riseByThinning  = "thin"   // drops a third of the earlier orders, so that every order is real
	riseByRepeating = "repeat" // copies half of the later orders
)

// rise makes the number of orders grow linearly, on top of the data set's own season. The zero value changes nothing.
type rise struct {
	method string
	seed   uint64
}

func (r *rise) setMethod(name string) error {
	if name != riseByThinning && name != riseByRepeating {
		return fmt.Errorf("must be %s or %s", riseByThinning, riseByRepeating)
	}
	r.method = name
	return nil
}

// reshapeDemand returns the demand with a rise around the month that begins at start. It drops or copies whole
// orders. An order is the lines of one time and place.
func (r rise) reshapeDemand(demand []replay.Demand, start time.Time) []replay.Demand {
	if r.method == "" {
		return demand
	}
	type order struct {
		second   int64
		location string
	}
	random := rand.New(rand.NewPCG(r.seed, uint64(start.Unix())))
	copies := map[order]int{}
	var reshaped []replay.Demand
	for _, d := range demand {
		key := order{d.Time.Unix(), d.Location}
		if _, isDrawn := copies[key]; !isDrawn {
			copies[key] = int(r.expectCopies(d.Time.Sub(start)) + random.Float64())
		}
		for range copies[key] {
			reshaped = append(reshaped, d)
		}
	}
	return reshaped
}

// expectCopies returns how often an order occurs on average, if it is placed so long after the month's start.
func (r rise) expectCopies(sinceStart time.Duration) float64 {
	progress := min(max((sinceStart.Hours()/24+riseLeadDays)/riseDays, 0), 1)
	copies := 1 + (riseFactor-1)*progress
	if r.method == riseByThinning {
		return copies / riseFactor
	}
	return copies
}
