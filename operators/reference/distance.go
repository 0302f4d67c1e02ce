package reference

import (
	"math/bits"

	"anabranch.dev/state"
)

// EarthRadius is the Earth's mean radius in metres (IUGG).
const EarthRadius = 6_371_009

const degree = 1_000_000

// Metres is the great-circle distance between two points by the haversine
// formula: sin²(d/2R) = sin²(Δφ/2) + cos φ₁ · cos φ₂ · sin²(Δλ/2). Latitudes
// beyond a pole count as the pole, longitudes wrap around.
//
// Positions are in millionths of a degree (WGS 84), distances in whole metres along the
// great circle of a sphere with the Earth's mean radius. The result is the haversine
// formula's to within a metre, which is within about half a per cent of the ellipsoid's.
func Metres(lat1, lon1, lat2, lon2 state.Decimal) int64 {
	return NewPoint(lat1, lon1).MetresTo(NewPoint(lat2, lon2))
}

// MetresTo is [Metres] for points that are used again.
func (p Point) MetresTo(q Point) int64 {
	lambda := absDiff(p.lon, q.lon)
	lambda = min(lambda, 360*degree-lambda)
	along := square(sine(halfAngle(absDiff(p.lat, q.lat))))
	across := square(sine(halfAngle(lambda)))
	return metresOf(squareRoot(along.plus(across.times(mulFixed(p.cosine, q.cosine)))))
}

// PriceDistance prices a distance at a price for each kilometre, rounded down.
func PriceDistance(price state.Decimal, metres int64) state.Decimal {
	km, rest := state.Decimal(metres/1000), state.Decimal(metres%1000)
	return price*km + price*rest/1000
}

// Distances remembers recent results of [Metres], for callers that mostly measure between locations.
// The zero value is ready. It is not safe for concurrent use.
type Distances struct{ known map[[4]state.Decimal]int64 }

// MaxDistances is how many results a [Distances] remembers.
const MaxDistances = 1 << 14

// Metres is [Metres].
func (d *Distances) Metres(lat1, lon1, lat2, lon2 state.Decimal) int64 {
	key := [4]state.Decimal{lat1, lon1, lat2, lon2}
	metres, known := d.known[key]
	if !known {
		if d.known == nil || len(d.known) == MaxDistances {
			d.known = map[[4]state.Decimal]int64{}
		}
		metres = Metres(lat1, lon1, lat2, lon2)
		d.known[key] = metres
	}
	return metres
}

// Point is a position, prepared for distances to many others.
type Point struct {
	lat, lon int64
	cosine   uint64
}

// NewPoint prepares a position.
func NewPoint(lat, lon state.Decimal) Point {
	p := Point{lat: clampLatitude(int64(lat)), lon: wrapAngle(int64(lon))}
	p.cosine = cosine(p.lat)
	return p
}

// Rank is a cheap measure for sorting by distance, below 2⁴⁰: the squared distance on a flat map
// true at p's latitude. Nearby it resolves about thirty metres.
func (p Point) Rank(lat, lon state.Decimal) int64 {
	north, east := absDiff(clampLatitude(int64(lat)), p.lat), absDiff(wrapAngle(int64(lon)), p.lon)
	east = int64(mulFixed(uint64(min(east, 360*degree-east)), p.cosine))
	return (north*north + east*east) >> 16
}

func absDiff(a, b int64) int64 { return max(a-b, b-a) }

func clampLatitude(lat int64) int64 { return max(-90*degree, min(90*degree, lat)) }

// wrapAngle brings a longitude into [-180°, 180°).
func wrapAngle(lon int64) int64 {
	lon = (lon%(360*degree) + 540*degree) % (360 * degree)
	return lon - 180*degree
}

// Angles are in radians times 2⁶¹; sines and other numbers up to one are times
// 2⁶², their squares (type wide) times 2¹²⁴.
const (
	fixedOne = uint64(1) << 62

	// perMicro converts millionths of a degree into an angle: π/180e6 · 2⁸⁸.
	perMicro      = 5_401_532_406_949_459_315
	perMicroShift = 88 - 61
	// rightAngle is π/2 · 2⁶¹.
	rightAngle = 3_622_009_729_038_561_421
)

func halfAngle(micro int64) uint64 { return mulShift(uint64(micro), perMicro, perMicroShift+1) }

func cosine(micro int64) uint64 {
	return sine(mulShift(uint64(90*degree-absDiff(micro, 0)), perMicro, perMicroShift))
}

// sineTerms are 2⁶⁴ / (2n·(2n+1)), for n from 1.
var sineTerms = seriesRatios(1, 13, func(n uint64) (above, below uint64) { return 1, 2 * n * (2*n + 1) })

// sine of an angle up to a right one: x − x³/3! + x⁵/5! − …
func sine(angle uint64) uint64 {
	squared := mulShift(angle, angle, 61)
	term, sum := angle, angle
	for n, r := range sineTerms {
		if term = mulShift(mulShift(term, squared, 61), r, 64); term == 0 {
			break
		}
		if n%2 == 0 {
			sum -= term
		} else {
			sum += term
		}
	}
	return min(sum<<1, fixedOne)
}

// arcsineTerms are 2⁶³ · (2n−1)²/(2n·(2n+1)), for n from 1.
var arcsineTerms = seriesRatios(2, 24, func(n uint64) (above, below uint64) {
	return (2*n - 1) * (2*n - 1), 2 * n * (2*n + 1)
})

// arcsine is the angle whose sine is x, up to one: x + x³/6 + 3x⁵/40 + …, for
// which x must not be above a half; above it the half-angle formula
// arcsin x = π/2 − 2 arcsin √((1−x)/2) makes it small.
func arcsine(x uint64) uint64 {
	if x > fixedOne/2 {
		half := (fixedOne - min(x, fixedOne)) / 2
		return rightAngle - 2*arcsine(squareRoot(fixed128{hi: half >> 2, lo: half << 62}))
	}
	squared := mulShift(x, x, 62)
	term := x >> 1
	sum := term
	for _, r := range arcsineTerms {
		term = mulShift(mulShift(term, squared, 62), r, 63)
		if term == 0 {
			break
		}
		sum += term
	}
	return sum
}

// seriesRatios are 2⁶⁵⁻ˢ · above/below for n from 1 to count.
func seriesRatios(s uint, count uint64, ratio func(n uint64) (above, below uint64)) []uint64 {
	r := make([]uint64, 0, count)
	for n := uint64(1); n <= count; n++ {
		above, below := ratio(n)
		q, _ := bits.Div64(above<<1>>s, above<<(65-s), below)
		r = append(r, q)
	}
	return r
}

// metresOf turns the sine of half an angle into the arc's length.
func metresOf(sineOfHalf uint64) int64 {
	hi, lo := bits.Mul64(arcsine(sineOfHalf), 2*EarthRadius)
	lo, carry := bits.Add64(lo, 1<<60, 0) // round
	return int64((hi+carry)<<3 | lo>>61)
}

// fixed128 is a number times 2¹²⁴.
type fixed128 struct{ hi, lo uint64 }

func square(x uint64) fixed128 {
	hi, lo := bits.Mul64(x, x)
	return fixed128{hi, lo}
}

func (a fixed128) plus(b fixed128) fixed128 {
	lo, carry := bits.Add64(a.lo, b.lo, 0)
	hi, _ := bits.Add64(a.hi, b.hi, carry)
	return fixed128{hi, lo}
}

// times multiplies by a fraction times 2⁶².
func (a fixed128) times(f uint64) fixed128 {
	hi, mid := bits.Mul64(a.hi, f)
	low, _ := bits.Mul64(a.lo, f)
	mid, carry := bits.Add64(mid, low, 0)
	hi += carry
	return fixed128{hi<<2 | mid>>62, mid << 2}
}

// squareRoot is the square root, by Newton's method from above.
func squareRoot(a fixed128) uint64 {
	if a.hi == 0 && a.lo == 0 {
		return 0
	}
	size := bits.Len64(a.lo)
	if a.hi > 0 {
		size = 64 + bits.Len64(a.hi)
	}
	x := uint64(1) << ((size + 1) / 2)
	for {
		q, _ := bits.Div64(a.hi, a.lo, x)
		next := (x + q) / 2
		if next >= x {
			return x
		}
		x = next
	}
}

// mulFixed multiplies two numbers times 2⁶².
func mulFixed(a, b uint64) uint64 { return mulShift(a, b, 62) }

// mulShift is a·b / 2ⁿ, for n up to 64.
func mulShift(a, b uint64, n uint) uint64 {
	hi, lo := bits.Mul64(a, b)
	return hi<<(64-n) | lo>>n
}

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

// InMetres returns the position's coordinates from the centre of the Earth, each to within a metre.
func (p *Position) InMetres() (axes [3]int32) {
	for i, axis := range [...]int64{p.x, p.y, p.z} {
		axes[i] = int32(axis >> 30 * EarthRadius >> 31)
	}
	return axes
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
