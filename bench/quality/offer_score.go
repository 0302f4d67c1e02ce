package main

import (
	"errors"
	"fmt"
	"math"
	"slices"
)

// offer is what a consumer of the product's records and of the outcomes knows about one offer.
type offer struct {
	action      int     // an index of offerActions
	probability float64 // with which the action was chosen; 0 if the record does not say
	isBought    bool
}

// offerScore judges the choices for some triggers by the true rates, so the luck of the responses does not count.
type offerScore struct {
	gain      float64 // 0 for a random choice of action, and 1 for the best
	unoffered int     // triggers without an offer, whose response rate is zero
}

// scoreOffers takes an offer or nil for each trigger.
func scoreOffers(triggers []trigger, offers []*offer) offerScore {
	var s offerScore
	var chosen, chance, best float64
	for i, t := range triggers {
		for _, rate := range t.Rates {
			chance += rate / float64(len(t.Rates))
		}
		best += slices.Max(t.Rates)
		if offers[i] == nil {
			s.unoffered++
			continue
		}
		chosen += t.Rates[offers[i].action]
	}
	s.gain = (chosen - chance) / (best - chance)
	return s
}

// rateEstimate is a response rate with its 95 % confidence interval.
type rateEstimate struct{ rate, margin float64 }

func (e rateEstimate) covers(truth float64) bool { return math.Abs(e.rate-truth) <= e.margin }

// estimateRate estimates the response rate of the policy that always offers one action. It is the inverse-propensity
// estimator of Horvitz and Thompson (1952) with a normal interval, and sees no ground truth.
func estimateRate(offers []*offer, action int) (rateEstimate, error) {
	var n, sum, squares float64
	for _, o := range offers {
		if o == nil {
			continue
		}
		if o.probability <= 0 || o.probability > 1 {
			return rateEstimate{}, fmt.Errorf("an offer has the probability %g; want above 0, up to 1", o.probability)
		}
		n++
		if o.action == action && o.isBought {
			weight := 1 / o.probability
			sum += weight
			squares += weight * weight
		}
	}
	if n < 2 {
		return rateEstimate{}, errors.New("an interval needs at least two offers")
	}
	mean := sum / n
	variance := (squares - n*mean*mean) / (n - 1)
	return rateEstimate{rate: mean, margin: 1.96 * math.Sqrt(variance/n)}, nil
}

// computeTrueRate returns the response rate of the policy that always offers one action.
func computeTrueRate(triggers []trigger, action int) float64 {
	sum := 0.0
	for _, t := range triggers {
		sum += t.Rates[action]
	}
	return sum / float64(len(triggers))
}
