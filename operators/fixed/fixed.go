// Package fixed is the integer arithmetic that operators use in place of floats, so that every
// machine computes the same bits. Operands are not negative, and results are rounded down.
package fixed

import (
	"math"
	"math/bits"
)

// MulDiv returns a·b/c, or the largest int64 if that is less or c is 0.
func MulDiv[A, B ~int64](a A, b, c B) A {
	hi, lo := bits.Mul64(uint64(a), uint64(b))
	if hi >= uint64(c) {
		return math.MaxInt64
	}
	q, _ := bits.Div64(hi, lo, uint64(c))
	return A(min(q, math.MaxInt64))
}

// LogBits is the number of fractional bits of a logarithm.
const LogBits = 24

// Log2 returns the binary logarithm of n > 0. Each squaring of the mantissa gives one fractional bit.
func Log2(n uint64) int64 {
	whole := bits.Len64(n) - 1
	rest := n << (63 - whole) // from 1 to below 2, times 2⁶³
	log := int64(whole)
	for range LogBits {
		log <<= 1
		hi, lo := bits.Mul64(rest, rest) // times 2¹²⁶
		if hi>>63 == 1 {
			log, rest = log|1, hi
		} else {
			rest = hi<<1 | lo>>63
		}
	}
	return log
}

// Halve returns a·2^(−x/step) to within 0.1 %, for a step above 0.
func Halve[A, B ~int64](a A, x, step B) A {
	const one = 1 << 20
	f := MulDiv(int64(one), x%step, step)
	// A cubic that is exact at both ends of a step.
	return MulDiv(a, one-f*(726_817-f*(246_400-f*43_871/one)/one)/one, one) >> min(x/step, 63)
}

// Sqrt returns the square root, by Newton's method.
func Sqrt(n int64) int64 {
	root := int64(1) << ((bits.Len64(uint64(n)) + 1) / 2)
	for root > 0 && root > n/root {
		root = (root + n/root) / 2
	}
	return root
}
