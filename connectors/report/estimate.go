package report

import (
	"math"
	"math/big"

	"anabranch.dev/state"
)

// moments sums one metric over the customers of an arm, in millionths. The sums are exact, so that the
// order in which groups are read changes no digit. A customer whose value is 0 need not be added.
type moments struct {
	sum, squares big.Int
	nonZero      int64
	largest      state.Decimal // by magnitude
}

func (m *moments) addValue(value state.Decimal) {
	if value == 0 {
		return
	}
	x := big.NewInt(int64(value))
	m.sum.Add(&m.sum, x)
	m.squares.Add(&m.squares, x.Mul(x, x))
	m.nonZero++
	m.largest = max(m.largest, value, -value)
}

// sample is one metric of all customers of an arm, in whole units.
type sample struct {
	size, nonZero, sum, squares, largest float64
}

func newSample(m *moments, customers int64) sample {
	const unit = float64(state.One)
	sum, _ := m.sum.Float64()
	squares, _ := m.squares.Float64()
	return sample{size: float64(customers), nonZero: float64(m.nonZero), sum: sum / unit, squares: squares / unit / unit, largest: float64(m.largest) / unit}
}

func poolSamples(a, b sample) sample {
	return sample{size: a.size + b.size, nonZero: a.nonZero + b.nonZero, sum: a.sum + b.sum, squares: a.squares + b.squares, largest: max(a.largest, b.largest)}
}

func (s sample) mean() float64 { return s.sum / s.size }

func (s sample) variance() float64 { return max(0, s.squares-s.sum*s.mean()) / (s.size - 1) }

// Verdicts on the treated arm.
const (
	verdictHigher    = "higher"
	verdictLower     = "lower"
	verdictUnclear   = "unclear"
	verdictTooLittle = "too_little_data"
)

const (
	// z95 is the normal distribution's quantile for a two-sided interval of 95 %.
	z95 = 1.959964
	// minBuyers is how many buyers the smaller arm must be expected to have, for its mean to be about normal.
	minBuyers = 30
	// resolution is the least difference that a report can show. Anything smaller may be the rounding of floats.
	resolution = 1 / float64(state.One)
)

// interval is an estimate with its 95 % confidence interval.
type interval struct{ value, low, high float64 }

// comparison says how the treated customers differ from those who were held out.
type comparison struct {
	verdict    string
	difference *interval // per customer; nil if there is too little data
	lift       *interval // as a share of the held-out mean; also nil if that mean might be 0
	hasOutlier bool      // one customer makes up most of the variance
}

// compareArms estimates the difference of two means by the normal approximation.
func compareArms(treated, held sample) comparison {
	both := poolSamples(treated, held)

	// The buyers are expected and not counted, or else marketing without which nobody buys could never be judged.
	if both.size == 0 || min(treated.size, held.size)*both.nonZero/both.size < minBuyers {
		return comparison{verdict: verdictTooLittle}
	}

	// A small arm often lacks the few large buyers. Its mean and its variance are then both too low, and Welch's
	// interval would report a lift far too often. So no arm is taken to vary less than all customers do.
	treatedError := max(treated.variance(), both.variance()) / treated.size
	heldError := max(held.variance(), both.variance()) / held.size
	difference := treated.mean() - held.mean()
	margin := z95 * math.Sqrt(treatedError+heldError)

	c := comparison{
		verdict:    verdictUnclear,
		difference: &interval{difference, difference - margin, difference + margin},
		lift:       estimateLift(treated.mean(), held.mean(), treatedError, heldError),
		hasOutlier: both.largest*both.largest > both.squares/2,
	}
	if c.difference.low > resolution/2 {
		c.verdict = verdictHigher
	} else if c.difference.high < -resolution/2 {
		c.verdict = verdictLower
	}
	return c
}

// estimateLift returns treated ÷ held − 1 for two means and their squared standard errors. The interval is Fieller's: all
// ratios r for which treated − r × held does not differ from 0. So it holds 0 exactly if that of the difference does.
func estimateLift(treated, held, treatedError, heldError float64) *interval {
	a := held*held - z95*z95*heldError
	if held <= 0 || a <= 0 {
		return nil
	}
	centre := treated * held / a
	margin := z95 * math.Sqrt(treated*treated*heldError+a*treatedError) / a
	return &interval{treated/held - 1, centre - margin - 1, centre + margin - 1}
}
