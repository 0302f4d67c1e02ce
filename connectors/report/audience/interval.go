package audience

import "math"

// z95 is the normal distribution's quantile for a two-sided interval of 95 %.
const z95 = 1.959964

// Headcount is a number of customers.
type Headcount struct {
	Estimate int64 `json:"estimate"` // the estimated number of customers
	Low      int64 `json:"low" doc:"the lower end of the 95 % confidence interval"`
	High     int64 `json:"high" doc:"the upper end of the 95 % confidence interval"`
	InSample int64 `json:"in_sample" doc:"the number of customers counted in the sample"`
}

// tally counts customers by plot. It lacks the plots that have none.
type tally map[int]int64

// extrapolate estimates the count in all plots from that in those which were drawn.
//
// The interval is a score interval: all totals from which the count that was seen is at most z95 standard
// deviations away. Unlike the usual one, it does not shrink to nothing when nobody was seen.
func (t tally) extrapolate(drawn, all int) Headcount {
	var sum, squares int64
	for _, n := range t {
		sum += n
		squares += n * n
	}
	seen, plots := float64(sum), float64(drawn)
	share := plots / float64(all)

	// If customers fall into plots independently, the variance of a plot's count is its mean. It is more if they share homes.
	dispersion := 1.0
	if sum > 0 && drawn > 1 {
		mean := seen / plots
		variance := (float64(squares) - seen*mean) / (plots - 1)
		dispersion = max(1, variance/mean)
	}
	spread := z95 * z95 * dispersion * (1 - share)
	centre := seen + spread/2
	margin := math.Sqrt(spread*seen + spread*spread/4)
	return Headcount{
		Estimate: int64(math.Round(seen / share)),
		Low:      max(sum, int64((centre-margin)/share)),
		High:     int64(math.Ceil((centre + margin) / share)),
		InSample: sum,
	}
}
