package reference

import (
	"math/bits"

	"anabranch.dev/state"
)

// Position is a place on the unit sphere, prepared for distances to many others.
type Position struct {
	lat, lon state.Decimal
	x, y, z  int64 // times 2⁶¹
}

// NewPosition prepares a position.
func NewPosition(lat, lon state.Decimal) Position {
	north, east := clampLatitude(int64(lat)), wrapAngle(int64(lon))
	ring, turn := estimateSine(90*degree-absDiff(north, 0)), absDiff(east, 0)
	return Position{lat: lat, lon: lon,
		x: withSign(mulFixed(ring, estimateSine(absDiff(90*degree, turn))), 90*degree-turn),
		y: withSign(mulFixed(ring, estimateSine(min(turn, 180*degree-turn))), east),
		z: withSign(estimateSine(absDiff(north, 0)), north)}
}

func withSign(fixed uint64, of int64) int64 {
	if of < 0 {
		return -int64(fixed >> 1)
	}
	return int64(fixed >> 1)
}

// MetresTo is [Metres] to the last digit, in a sixth of the work. It estimates the arc over the chord
// to within 5 mm, and asks the haversine formula only where that leaves the rounding in doubt, and
// for points more than 60° apart.
func (p *Position) MetresTo(q *Position) int64 {
	const (
		fractionBits = 16
		doubt        = 1 << fractionBits / 64
	)
	squared := square(uint64(absDiff(p.x, q.x))).plus(square(uint64(absDiff(p.y, q.y)))).plus(square(uint64(absDiff(p.z, q.z))))
	if squared.hi > 0 && squared.hi < 1<<58 {
		arc := mulHigh(estimateArcsine(estimateRoot(squared)), 2*EarthRadius<<(2+fractionBits))
		arc += 1 << fractionBits / 2
		if (arc-doubt)>>fractionBits == (arc+doubt)>>fractionBits {
			return int64(arc >> fractionBits)
		}
	}
	return Metres(p.lat, p.lon, q.lat, q.lon)
}

// estimateRoot is the square root to 31 bits, of a number from 2⁶⁴ on: three steps of Newton's method
// from a straight line that is within 5 % of it.
func estimateRoot(a fixed128) uint64 {
	shift := uint(bits.LeadingZeros64(a.hi)) & 62
	n := a.hi<<shift | a.lo>>(63-shift)>>1
	x := 0x5aaaaaaa + n>>31/3
	x = (x + n/x) / 2
	x = (x + n/x) / 2
	x = (x + n/x) / 2
	return x << ((32 - shift/2) & 63)
}

// sineFactors are 2⁶² · 4ⁿ/(2n+1)!, for n from 0.
var sineFactors = func() (f [9]uint64) {
	f[0] = fixedOne
	for n := uint64(1); n < uint64(len(f)); n++ {
		f[n] = f[n-1] / (2 * n * (2*n + 1)) * 4
	}
	return f
}()

// estimateSine is the sine to 44 bits, of up to 90 million millionths of a degree, by Horner's rule.
func estimateSine(micro int64) uint64 {
	angle := mulShift(uint64(micro), perMicro, perMicroShift-1) // times 2⁶²
	q, f := mulFixed(angle, angle), &sineFactors                // a quarter of its square, times 2⁶⁴
	sum := f[4] - mulHigh(q, f[5]-mulHigh(q, f[6]-mulHigh(q, f[7]-mulHigh(q, f[8]))))
	return mulFixed(angle, f[0]-mulHigh(q, f[1]-mulHigh(q, f[2]-mulHigh(q, f[3]-mulHigh(q, sum)))))
}

// estimateArcsine is [arcsine] to 36 bits, of up to a half, and times 2⁶².
func estimateArcsine(x uint64) uint64 {
	squared := mulHigh(x<<2, x<<2)
	if x < fixedOne/8 { // up to 1,600 km four more terms suffice
		const top = 1 << 64 / 40320
		return x + mulHigh(mulHigh(x, squared), top*6720+mulHigh(squared, top*3024+mulHigh(squared, top*1800+mulHigh(squared, top*1225))))
	}
	term, sum := x, x
	for _, ratio := range arcsineTerms {
		if term = mulHigh(mulHigh(term, squared), ratio<<1); term < 1<<26 {
			break
		}
		sum += term
	}
	return sum
}

func mulHigh(a, b uint64) uint64 {
	hi, _ := bits.Mul64(a, b)
	return hi
}
