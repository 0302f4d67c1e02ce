package state

import (
	"math/big"
	"math/bits"
	"strings"
)

// WideDecimal is a [Decimal] of 128 bits, for sums of money. A Decimal ends at 9.2 trillion, which a retailer
// who sells in dong or rupiah passes in ordinary business. This one holds 2⁶⁴ of the largest Decimals, so no
// number of events can fill it. The zero value is 0, and equal numbers are equal values.
//
// It is printed as a Decimal is. While it fits into one it is stored as one too, so a field may change from one type
// to the other. Beyond that it is stored as its text, which builds before feature.WideSums can't read.
type WideDecimal struct {
	// The number is carry × 2⁶⁴ + low. Since low has a sign, carry is 0 for all that a Decimal holds.
	low   Decimal
	carry int64
}

// Widen returns the same number as a [WideDecimal].
func (d Decimal) Widen() WideDecimal { return WideDecimal{low: d} }

// CanAdd reports whether the sum of two Decimals is one.
func (d Decimal) CanAdd(other Decimal) bool {
	sum := d + other
	return (d^sum)&(other^sum) >= 0 // a sum that has wrapped has the sign of neither
}

// Times returns d × n.
func (d Decimal) Times(n int64) WideDecimal {
	high, low := bits.Mul64(uint64(d), uint64(n))
	// Without its sign, a negative factor was 2⁶⁴ too large.
	carry := int64(high) - int64(d)>>63&n - n>>63&int64(d)
	return WideDecimal{low: Decimal(low), carry: carry + int64(low>>63)}
}

// Add returns the sum.
func (w WideDecimal) Add(other WideDecimal) WideDecimal {
	sum := WideDecimal{low: w.low + other.low, carry: w.carry + other.carry}
	if !w.low.CanAdd(other.low) {
		sum.carry += int64(other.low>>63 | 1)
	}
	return sum
}

// Negate returns −w.
func (w WideDecimal) Negate() WideDecimal {
	negated := w.low.Times(-1)
	negated.carry -= w.carry
	return negated
}

// Narrow returns the number as a Decimal, and whether it fits. If not, the result is what adding Decimals would have
// wrapped to.
func (w WideDecimal) Narrow() (d Decimal, fits bool) { return w.low, w.carry == 0 }

// Exceeds reports whether w is the greater number.
func (w WideDecimal) Exceeds(other WideDecimal) bool {
	return w.carry > other.carry || w.carry == other.carry && w.low > other.low
}

// Millionths returns the number for further arithmetic.
func (w WideDecimal) Millionths() *big.Int {
	n := big.NewInt(int64(w.low))
	if w.carry == 0 {
		return n
	}
	return n.Add(n, new(big.Int).Lsh(big.NewInt(w.carry), 64))
}

// String formats w as [Decimal.String] does.
func (w WideDecimal) String() string {
	if w.carry == 0 {
		return w.low.String()
	}
	whole, fraction := new(big.Int).QuoRem(w.Millionths(), big.NewInt(int64(One)), new(big.Int))
	return whole.String() + strings.TrimPrefix(Decimal(fraction.Abs(fraction).Int64()).String(), "0")
}

// ParseWideDecimal reads digits with an optional minus sign and up to six decimal places.
func ParseWideDecimal(text string) (w WideDecimal, ok bool) {
	const places, longest = 6, 48
	whole, fraction, _ := strings.Cut(text, ".")
	digits := strings.TrimPrefix(whole, "-")
	if len(text) > longest || digits == "" || len(fraction) > places || strings.Trim(digits+fraction, "0123456789") != "" {
		return w, false
	}
	n, _ := new(big.Int).SetString(whole+fraction+strings.Repeat("0", places-len(fraction)), 10) // these are digits
	low := int64(new(big.Int).And(n, new(big.Int).SetUint64(1<<64-1)).Uint64())
	carry := n.Rsh(n.Sub(n, big.NewInt(low)), 64)
	if !carry.IsInt64() {
		return w, false
	}
	return WideDecimal{low: Decimal(low), carry: carry.Int64()}, true
}

// WideDecoder is a [Visitor] that reads both stored forms of a [WideDecimal].
type WideDecoder interface {
	WideDecimal(name string, p *WideDecimal)
}

// VisitWideDecimal visits a number as a Decimal if it fits into one, and otherwise as its text.
func VisitWideDecimal(v Visitor, name string, p *WideDecimal) {
	if decoder, decodes := v.(WideDecoder); decodes {
		decoder.WideDecimal(name, p)
	} else if p.carry == 0 {
		v.Decimal(name, &p.low)
	} else {
		v.String(name, new(p.String()))
	}
}
