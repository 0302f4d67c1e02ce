package profile

import (
	"math"
	"math/bits"

	"anabranch.dev/operators/fixed"
	"anabranch.dev/state"
)

// Points are an affinity score that decays exponentially, halving every [affinityHalfLife]
// days. Sum is the value at the start of the newest contribution's period. Nothing is rounded
// until it is exactPeriods old, so points add up to the same in any order.
type Points struct {
	Period int64 `v:"period"`
	Sum    int64 `v:"sum"`
}

const (
	affinityHalfLife = 90 // days; also the length of a period
	exactPeriods     = 24
	pointBits        = 10
)

var affinityDecay = listDecayFactors(affinityHalfLife)

// pointsOn returns points earned on a day.
func pointsOn(day, points int64) Points {
	// Points earned late in a period are worth up to twice those at its start.
	late := affinityDecay[affinityHalfLife-day%affinityHalfLife] >> (62 - pointBits)
	return Points{Period: day / affinityHalfLife, Sum: points * int64(late) << exactPeriods}
}

func (p *Points) add(o Points) {
	if o.Period > p.Period {
		*p, o = o, *p
	}
	if more := o.Sum >> min(63, p.Period-o.Period); p.Sum > math.MaxInt64-more {
		p.Sum = math.MaxInt64
	} else {
		p.Sum += more
	}
}

// valueIn returns the score at the start of a period that is not before p's.
func (p Points) valueIn(period int64) int64 { return p.Sum >> min(63, max(0, period-p.Period)) }

// rootsOfHalf are 2^(-2^-i) for i from 1, times 2⁶⁴.
var rootsOfHalf = [...]uint64{
	13043817825332782212, 15511800964685064948, 16915738899553466671, 17664662643191237676,
	18051468387014017850, 18248035989933441397, 18347121020861646924, 18396865112328554661,
	18421787711448657618, 18434261669329232140, 18440501815349552982, 18443622680442407998,
	18445183311048607332, 18445963675871538004, 18446353870663572145, 18446548971154807802,
	18446646522174239825, 18446695297877410579, 18446719685777359791, 18446731879739425374,
	18446737976723480912, 18446741025216264368, 18446742549462845018, 18446743311586182574,
}

// decayFactor returns 2^(-age/halfLife), times 2⁶³: the product of the roots that the binary
// digits of the exponent select.
func decayFactor(age, halfLife uint64) uint64 {
	whole, rest := age/halfLife, age%halfLife
	if whole > 62 {
		return 0
	}
	power := uint64(1) << 63
	for _, root := range rootsOfHalf {
		rest *= 2
		if rest >= halfLife {
			rest -= halfLife
			power, _ = bits.Mul64(power, root)
		}
	}
	return power >> whole
}

// listDecayFactors returns the [decayFactor] of each age below two half-lives.
func listDecayFactors(halfLife uint64) (factors []uint64) {
	for age := range 2 * halfLife {
		factors = append(factors, decayFactor(age, halfLife))
	}
	return factors
}

// Profiles use fixed-point arithmetic, so that every machine computes the same bits.
// Operands are not negative, and results saturate at the largest int64.

func saturatingAdd(a, b state.Decimal) state.Decimal {
	if a > math.MaxInt64-b {
		return math.MaxInt64
	}
	return a + b
}

// mulShift returns a·b / 2ⁿ, for n below 64.
func mulShift(a, b uint64, n uint) uint64 {
	hi, lo := bits.Mul64(a, b)
	if hi>>n > 0 || hi<<(64-n)|lo>>n > math.MaxInt64 {
		return math.MaxInt64
	}
	return hi<<(64-n) | lo>>n
}

func mulDecimal(a, b state.Decimal) state.Decimal { return fixed.MulDiv(a, b, state.One) }

func saturatingAbs(n int64) int64 { return max(n, -max(n, -math.MaxInt64)) }
