package reference

import (
	"math/bits"

	"anabranch.dev/state"
)

// Position is a [Point] that is prepared further, which pays from its second distance on.
type Position struct {
	point   Point
	x, y, z int64 // on the unit sphere, times 2⁶¹
}

// NewPosition prepares a position.
func NewPosition(lat, lon state.Decimal) Position {
	p := NewPoint(lat, lon)
	north, east := absDiff(p.lat, 0), absDiff(p.lon, 0)
	return Position{point: p,
		x: withSign(mulFixed(p.cosine, cosine(min(east, 180*degree-east))), 90*degree-east),
		y: withSign(mulFixed(p.cosine, cosine(90*degree-east)), p.lon),
		z: withSign(cosine(90*degree-north), p.lat)}
}

func withSign(fixed uint64, of int64) int64 {
	if of < 0 {
		return -int64(fixed >> 1)
	}
	return int64(fixed >> 1)
}

// MetresTo is [Metres] to the last digit, in a fifth of the work. It estimates the arc over the chord
// to within 5 mm, and asks the haversine formula only where that leaves the rounding in doubt, and
// for points more than 60° apart.
func (p *Position) MetresTo(q *Position) int64 {
	const (
		fractionBits = 16
		doubt        = 1 << fractionBits / 64
	)
	squared := square(uint64(absDiff(p.x, q.x))).plus(square(uint64(absDiff(p.y, q.y)))).plus(square(uint64(absDiff(p.z, q.z))))
	if squared.hi > 0 && squared.hi < 1<<58 {
		arc, _ := bits.Mul64(arcsineWithin(estimateRoot(squared), 1<<25), 2*EarthRadius<<(3+fractionBits))
		arc += 1 << fractionBits / 2
		if (arc-doubt)>>fractionBits == (arc+doubt)>>fractionBits {
			return int64(arc >> fractionBits)
		}
	}
	return p.point.MetresTo(q.point)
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
