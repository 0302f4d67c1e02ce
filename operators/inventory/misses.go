package inventory

import (
	"slices"

	"anabranch.dev/operators/fixed"
	"anabranch.dev/state"
)

// A handheld misses some tags in every count, and other ones the next time. So a unit is taken to be missing only if the
// read rate can't explain that it went unread: in one count, or in several counts in a row.
//
// The test needs to know how many units none of the last counts has read. So a count does not stay as it was made. When a
// later count reads a tag that an earlier one missed, the tag was there all along, and the earlier count is corrected.

// PastCount is what a session has shown about a balance, corrected by the sessions since.
type PastCount struct {
	Session uint64     `v:"session"` // a hash of its name
	Zones   uint64     `v:"zones"`   // a hash of its zones; 0 if it has counted the whole balance
	Sighted state.Time `v:"sighted"` // when it first saw the SKU
	// Gap is the units known to have been there, minus the book. A deficit counts as a negative book.
	Gap     int64 `v:"gap"`
	Deficit int64 `v:"deficit"` // the part of Gap that no tag has shown
	// Came is the units that came since, and whose tags no count has read yet. Those were not there to be missed.
	Came int64 `v:"came"`
	// Left is the units that left before the next count. No count can correct a miss of their tags.
	Left int64 `v:"left"`

	MissRate state.Decimal `v:"miss_rate"` // the chance that it missed a unit
	// IsElsewhere is set if it did not look where units are lacking. It then neither confirms nor refutes their loss.
	IsElsewhere bool `v:"elsewhere"`
}

// pastCounts are a balance's latest counts, the newest first.
type pastCounts []PastCount

const (
	// maxPastCounts is the number of bits in a tag's history; see tagHistory.
	//
	// No limit: a loss that was proved stays, and eight counts in a row prove any other at a usual read rate.
	maxPastCounts = 8
	// chanceOdds are the odds against chance at which a shortfall counts as real. A single unit is lost more often
	// than several, so its repeated absence needs less proof.
	chanceOdds, singleUnitOdds = 200, 60
	// A book is wrong from the start far more often. These odds apply once openingCounts have all shown the shortfall.
	openingOdds, openingCounts = 20, 3
	// A surplus is confirmed by two of the last surplusCounts that are surplusGap apart. A customer's own goods, or a
	// delivery that is not recorded yet, are rarely there for both.
	surplusCounts = 4
	surplusGap    = 12 * state.Hour
	// Fewer than leastDelivery units explain no surplus. Otherwise, replacing each day's sales would keep a book that is
	// too low from being corrected.
	leastDelivery = 3

	billion = 1_000_000_000 // the scale of a probability
)

// findMissing returns how many of the book's units are missing beyond doubt. Those that were missing before stay so
// while no count reads them. repeated has the earlier counts whose misses the newest count would have corrected, if it had
// read the tags. Only their misses add up with its own.
func (p pastCounts) findMissing(book, missingBefore int64, repeated tagHistory) int64 {
	// By the number of counts: the units that none of them has read, and the chance of that for one unit.
	var unread, chance [maxPastCounts]int64
	unread[0], chance[0] = max(0, -p[0].Gap), billion-1
	if !p[0].IsElsewhere {
		chance[0] = min(fixed.MulDiv(int64(billion), p[0].MissRate, state.One), billion-1)
	}
	for i := 1; i < len(p); i++ {
		unread[i], chance[i] = clampUnits(-p[i].Gap, 0, unread[i-1]), chance[i-1]
		if repeated&(1<<i) != 0 && !p[i].IsElsewhere {
			// This count has missed the same unit, or one of those that left.
			again := min(fixed.MulDiv(p[i].MissRate, 1+p[i].Left, 1), state.One)
			chance[i] = fixed.MulDiv(chance[i], again, state.One)
		}
	}
	missing := min(missingBefore, unread[min(1, len(p)-1)])
	// The oldest losses come first, or they would make a new miss look like a part of one large loss.
	for i := range slices.Backward(p) {
		if short := unread[i] - missing; short > 0 && isBeyondChance(short, book-missing, chance[i], p.findOdds(i, short)) {
			usualMisses := fixed.MulDiv(max(0, book-unread[i]), chance[i], billion-chance[i])
			missing += max(0, short-usualMisses)
		}
	}
	return missing
}

// findOdds returns the odds against chance at which a shortfall is real, if the counts back to an earlier one all show it.
func (p pastCounts) findOdds(earlier int, short int64) int64 {
	switch {
	case earlier == len(p)-1 && len(p) >= openingCounts:
		return openingOdds
	case earlier > 0 && short == 1:
		return singleUnitOdds
	}
	return chanceOdds
}

// findSurplus returns how many units beyond the book two full counts have found.
func (p pastCounts) findSurplus() (surplus int64) {
	recent := p[:min(len(p), surplusCounts)]
	for i, later := range recent {
		for _, earlier := range recent[i+1:] {
			// A deficit alone is more often a receipt that is late.
			hasTags := later.Gap > later.Deficit || earlier.Gap > earlier.Deficit
			if hasTags && later.Zones == 0 && earlier.Zones == 0 && later.Sighted-earlier.Sighted >= surplusGap {
				surplus = max(surplus, min(later.Gap, earlier.Gap))
			}
		}
	}
	return surplus
}

// afterBooking follows a change of the book. A correction closes each gap as far as it goes. Goods that came may have been
// counted before their receipt was recorded, so they use up a surplus.
func (p pastCounts) afterBooking(came, correction int64) pastCounts {
	if came <= 0 && correction == 0 {
		return p
	}
	p, came = slices.Clone(p), max(0, came)
	for i := range p {
		p[i].Came += came
		p[i].Gap = closeGap(p[i].Gap, correction)
		if min(came, p[i].Gap) >= leastDelivery {
			p[i].Gap = closeGap(p[i].Gap, came)
		}
	}
	return p
}

func closeGap(gap, correction int64) int64 {
	return clampUnits(gap-correction, min(0, gap), max(0, gap))
}

// isBeyondChance reports whether it is too unlikely that at least so many of some units are missed, each with a chance.
// It compares the two tails of the binomial distribution. Each term follows from its neighbour, starting at missed.
func isBeyondChance(missed, units, chance, odds int64) bool {
	const start = 1 << 20
	units, chance = max(units, missed), max(chance, 1)
	if missed <= fixed.MulDiv(units, chance, billion) {
		return false
	}
	upper := int64(0)
	for k, term := missed, int64(start); term > 0; k++ {
		upper += term
		term = fixed.MulDiv(term, (units-k)*chance, (k+1)*(billion-chance))
	}
	needed := upper * (odds - 1)
	for k, term := missed, int64(start); k > 0 && term > 0; k-- {
		term = fixed.MulDiv(term, k*(billion-chance), (units-k+1)*chance)
		if needed -= term; needed <= 0 {
			return true
		}
	}
	return false
}
