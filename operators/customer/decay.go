package customer

import (
	"cmp"
	"math"
	"math/bits"
	"slices"

	"anabranch.dev/state"
)

// roots are 2^(-2^-i) for i from 1, times 2⁶⁴.
var roots = [...]uint64{
	13043817825332782212, 15511800964685064948, 16915738899553466671, 17664662643191237676,
	18051468387014017850, 18248035989933441397, 18347121020861646924, 18396865112328554661,
	18421787711448657618, 18434261669329232140, 18440501815349552982, 18443622680442407998,
	18445183311048607332, 18445963675871538004, 18446353870663572145, 18446548971154807802,
	18446646522174239825, 18446695297877410579, 18446719685777359791, 18446731879739425374,
	18446737976723480912, 18446741025216264368, 18446742549462845018, 18446743311586182574,
}

// halved is 2^(-above/below), times 2⁶³: the product of the roots that the binary
// digits of the exponent name.
func halved(above, below uint64) uint64 {
	whole, rest := above/below, above%below
	if whole > 62 {
		return 0
	}
	power := uint64(1) << 63
	for _, root := range roots {
		rest *= 2
		if rest >= below {
			rest -= below
			power, _ = bits.Mul64(power, root)
		}
	}
	return power >> whole
}

// Points fade to one half in [likingHalfLife] days. They are kept as of the begin of
// the period in which the newest of them came, so that they add up to the same in
// any order: nothing is rounded until they are exactPeriods old.
type Points struct {
	Period int64 `v:"period"`
	Sum    int64 `v:"sum"`
}

const (
	likingHalfLife = 90 // days of a period
	exactPeriods   = 24
	pointBits      = 10
)

// pointsOn are so many points as of a day.
func pointsOn(day, points int64) Points {
	// A deed late in a period is worth more than one at its begin, up to double.
	late := halved(uint64(likingHalfLife-day%likingHalfLife), likingHalfLife) >> (62 - pointBits)
	return Points{Period: day / likingHalfLife, Sum: points * int64(late) << exactPeriods}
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

// in is what the points are at the begin of a period that is not before theirs.
func (p Points) in(period int64) int64 { return p.Sum >> min(63, max(0, period-p.Period)) }

// dayOf is the day of an event time, by UTC.
func dayOf(t state.Time) int64 { return int64(t / state.Day) }

// Days are those of 64 days on which a person bought something. Purchases on one day
// are one, whichever of his identifiers they came with, as in the model that foresees
// the next ones. Sets of days can be joined exactly, which counts can't.
type Days struct {
	From int64  `v:"from"` // the first of the 64 days, in 64 days
	Set  uint64 `v:"set"`  // one bit for each, the lowest for the first
}

// MaxDays is how many times 64 days are kept: more than eleven years.
const MaxDays = 64

func daysWith(day int64) Days { return Days{From: day / 64, Set: 1 << (day % 64)} }

func (d *Days) compare(o *Days) int { return cmp.Compare(d.From, o.From) }

func (d *Days) add(o *Days) { d.Set |= o.Set }

// within is how many of the days are from one on and before another.
func (d *Days) within(from, until int64) int64 {
	from, until = max(0, from-d.From*64), min(64, until-d.From*64)
	if from >= until {
		return 0
	}
	return int64(bits.OnesCount64(d.Set >> from << (64 - until + from)))
}

// without is a list of days of one's own, with one day less.
func without(list []Days, day int64) []Days {
	undone := daysWith(day)
	for i := range list {
		if list[i].From == undone.From {
			list[i].Set &^= undone.Set
		}
	}
	return slices.DeleteFunc(list, func(d Days) bool { return d.Set == 0 })
}

// counted is the number of days in a list, the first and the last of them.
func counted(list []Days) (n, first, last int64) {
	for i, d := range list {
		n += int64(bits.OnesCount64(d.Set))
		if i == 0 {
			first = d.From*64 + int64(bits.TrailingZeros64(d.Set))
		}
		last = d.From*64 + 63 - int64(bits.LeadingZeros64(d.Set))
	}
	return n, first, last
}

// WeeksKept is how far back what a person did is known by the week.
const WeeksKept = 104

// Week is how often a person did what in one week, and what he paid for. The weeks of
// 1970 begin on Thursdays.
type Week struct {
	Week        int64         `v:"week"`
	Seen        int64         `v:"seen"`
	Looked      int64         `v:"looked"`
	Wanted      int64         `v:"wanted"`
	Visited     int64         `v:"visited"`
	Tried       int64         `v:"tried"`
	Recommended int64         `v:"recommended"`
	Spent       state.Decimal `v:"spent"`
	Undone      state.Decimal `v:"undone"` // of what was bought in that week
}

const daysOfWeek = 7

// weekWith is a week in which one thing was done.
func weekWith(day int64, d deed, spent state.Decimal) Week {
	w := Week{Week: day / daysOfWeek, Spent: spent}
	switch d {
	case seen:
		w.Seen = 1
	case looked:
		w.Looked = 1
	case wanted:
		w.Wanted = 1
	case visited:
		w.Visited = 1
	case tried:
		w.Tried = 1
	case recommended:
		w.Recommended = 1
	}
	return w
}

func (w *Week) compare(o *Week) int { return cmp.Compare(w.Week, o.Week) }

func (w *Week) add(o *Week) {
	w.Seen += o.Seen
	w.Looked += o.Looked
	w.Wanted += o.Wanted
	w.Visited += o.Visited
	w.Tried += o.Tried
	w.Recommended += o.Recommended
	w.Spent = sum(w.Spent, o.Spent)
	w.Undone = sum(w.Undone, o.Undone)
}

// recent leaves out the weeks that are too long before the newest.
func recent(weeks []Week) []Week {
	for len(weeks) > 0 && weeks[0].Week <= weeks[len(weeks)-1].Week-WeeksKept {
		weeks = weeks[1:]
	}
	return weeks
}

// sum adds amounts that are not negative, up to the largest there is.
func sum(a, b state.Decimal) state.Decimal {
	if a > math.MaxInt64-b {
		return math.MaxInt64
	}
	return a + b
}

// mulShift is a·b / 2ⁿ, for n below 64; the largest int64 if that is less.
func mulShift(a, b uint64, n uint) uint64 {
	hi, lo := bits.Mul64(a, b)
	if hi>>n > 0 || hi<<(64-n)|lo>>n > math.MaxInt64 {
		return math.MaxInt64
	}
	return hi<<(64-n) | lo>>n
}

// times is the product of two numbers that are not negative.
func times(a, b state.Decimal) state.Decimal { return ratio(a, b, state.One) }

// ratio is a·b/c of numbers that are not negative, c above 0.
func ratio(a, b, c state.Decimal) state.Decimal {
	hi, lo := bits.Mul64(uint64(a), uint64(b))
	if hi >= uint64(c) {
		return math.MaxInt64
	}
	q, _ := bits.Div64(hi, lo, uint64(c))
	return state.Decimal(min(q, math.MaxInt64))
}

// logBits is how many binary digits logarithms have behind the point.
const logBits = 24

// log2 is the logarithm of n, above 0: the number of its binary digits, and then one
// digit for each time that the square of what remains reaches 2.
func log2(n uint64) int64 {
	whole := bits.Len64(n) - 1
	rest := n << (63 - whole) // from 1 to below 2, times 2⁶³
	log := int64(whole)
	for range logBits {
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
