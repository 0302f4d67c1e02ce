package shelf

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/fixed"
	"anabranch.dev/state"
)

// A zone that lacks many tags was probably skipped, or one of its uploads was lost. But its goods may really be gone, or be
// hard to read. One session can't tell. So the location remembers the doubt, and the zone is accepted as it was read once
// several sessions in a row have missed the same items.

const (
	// A zone is unread if no unit is read there of skippedItems, or if unreadItems are short and most units are missed.
	skippedItems, unreadItems = 3, 5
	// Fewer than leastWhollyUnread items may have been stolen together.
	leastWhollyUnread = 6
	// lossRate is the share of items that may be really gone between two counts.
	lossRate = state.One / 500
	// A zone has a low read rate if lowRateItems are short, and its miss rate is above highMissRate and highMissFactor times
	// the location's.
	lowRateItems, highMissFactor = 8, 3
	highMissRate                 = state.One / 5

	// These many sessions in a row make a zone accepted: an unread one, and any other.
	unreadSessions, doubtfulSessions = 3, 2
	// A session confirms nothing if it has skipped more than one in skippedShare of the location's units.
	skippedShare = 3

	// sampleSize is how many of a zone's wholly unread items are compared between sessions.
	sampleSize = 32
	// Limit (stores): Zones per location that count sessions have read badly, and that further sessions can confirm.
	// Beyond (forgets doubted_zones): The oldest zones need their confirmations again.
	maxDoubts = 48 // fit into a row even with the longest names
)

func (z *ZoneRating) lacksMostUnits() bool { return 2*z.All.Missed > z.All.Expected }

// isUnread reports whether the handheld seems to have skipped most of a zone.
func (z *ZoneRating) isUnread() bool {
	return z.Short >= skippedItems && z.All.Missed == z.All.Expected || z.Short >= unreadItems && z.lacksMostUnits()
}

func (z *ZoneRating) hasLowReadRate(usual state.Decimal) bool {
	return z.Short >= lowRateItems && z.Usual.estimateRate(usual, 1) > max(highMissRate, highMissFactor*usual)
}

// exceedsChance reports whether the zone's miss rate can't explain that so many of its items are wholly unread. Their
// number is nearly a Poisson variable, which exceeds its mean by four standard deviations and two once in 10,000 times.
func (z *ZoneRating) exceedsChance(whollyUnread int64, usual state.Decimal) bool {
	rate := z.Usual.estimateRate(usual, zoneWeight)
	ofTwo := fixed.MulDiv(rate, rate, state.One)
	ofThree := fixed.MulDiv(ofTwo, rate, state.One)
	mean := fixed.MulDiv(z.Pairs, ofTwo+lossRate, state.One) + fixed.MulDiv(z.Deeper, ofThree+lossRate, state.One)
	return whollyUnread >= leastWhollyUnread && whollyUnread > mean+fixed.Sqrt(16*mean)+2
}

func (z *ZoneRating) isDoubtful(usual state.Decimal) bool {
	return z.isUnread() || z.hasLowReadRate(usual) || z.exceedsChance(z.WhollyUnread, usual)
}

func compareHashes(a, b event.ItemHash) int { return cmp.Compare(a.Hash, b.Hash) }

// mergeSamples returns the lowest hashes of two samples. It does not change them.
func mergeSamples(a, b []event.ItemHash) []event.ItemHash {
	merged := slices.Concat(a, b)
	slices.SortFunc(merged, compareHashes)
	merged = slices.Compact(merged)
	return merged[:min(len(merged), sampleSize)]
}

// estimateNewlyUnread returns how many of the wholly unread items were not so in an earlier session. The lowest hashes of
// both sessions are a random sample of their items, for which both say whether they have missed them.
func (z *ZoneRating) estimateNewlyUnread(earlier []event.ItemHash) int64 {
	var sampled, added int64
	for _, item := range mergeSamples(z.Sample, earlier) {
		if !slices.Contains(z.Sample, item) {
			continue
		}
		sampled++
		if !slices.Contains(earlier, item) {
			added++
		}
	}
	if sampled == 0 {
		return z.WhollyUnread
	}
	return z.WhollyUnread * added / sampled
}

// raiseDoubt returns the doubt about a zone. It continues the earlier one if the session has missed the same items.
func (z *ZoneRating) raiseDoubt(earlier *event.CountRated) event.ZoneDoubt {
	doubt := event.ZoneDoubt{Zone: z.Zone, Sessions: 1, IsUnread: z.isUnread(), Sample: z.Sample}
	for _, was := range earlier.Doubts {
		if was.Zone == z.Zone && was.IsUnread == doubt.IsUnread &&
			!z.exceedsChance(z.estimateNewlyUnread(was.Sample), findLocationRate(earlier)) {
			doubt.Sessions += was.Sessions
		}
	}
	return doubt
}

// zoneVerdict is what a session concludes about its doubtful zones.
type zoneVerdict struct {
	refused []string          // the zones that are not accepted
	doubts  []event.ZoneDoubt // for the next sessions
}

// listDoubtful returns the doubtful zones. The unnamed zone has few tags that were read, so it stands for itself and all
// zones without a doubt of their own.
func listDoubtful(zones []ZoneRating, usual state.Decimal) (doubtful []*ZoneRating) {
	rest := &ZoneRating{}
	for i := range zones {
		if z := &zones[i]; z.Zone != "" && z.isDoubtful(usual) {
			doubtful = append(doubtful, z)
		} else {
			rest.addZone(z)
		}
	}
	if rest.isDoubtful(usual) {
		doubtful = append(doubtful, rest)
	}
	return doubtful
}

func judgeZones(zones []ZoneRating, earlier *event.CountRated) (v zoneVerdict) {
	doubtful := listDoubtful(zones, findLocationRate(earlier))
	var expected, skipped int64
	for i := range zones {
		expected += zones[i].All.Expected
	}
	for _, z := range doubtful {
		skipped += z.Skipped
	}
	// A session may count only a few zones. The location's sum tends to twice the units of its largest sessions.
	hasEndedEarly := skippedShare*skipped > max(expected, earlier.Expected/2)

	for _, z := range doubtful {
		doubt, needed := z.raiseDoubt(earlier), int64(doubtfulSessions)
		if doubt.IsUnread {
			needed = unreadSessions
		}
		if hasEndedEarly || doubt.Sessions < needed {
			v.refused = append(v.refused, z.Zone)
		}
		if !hasEndedEarly {
			v.doubts = append(v.doubts, doubt)
		}
	}
	return v
}

// replaceDoubts returns a location's doubts after a session. Those about zones outside its scope stay.
func replaceDoubts(doubts []event.ZoneDoubt, session *event.CountRated) []event.ZoneDoubt {
	scope := event.CountScope{Zones: session.Zones}
	doubts = slices.DeleteFunc(slices.Clone(doubts), func(was event.ZoneDoubt) bool {
		isRenewed := slices.ContainsFunc(session.Doubts, func(d event.ZoneDoubt) bool { return d.Zone == was.Zone })
		return isRenewed || scope.CoversZone(was.Zone)
	})
	return append(doubts, session.Doubts...)
}

// limitDoubts keeps the newest doubts.
func limitDoubts(c operators.Context, doubts []event.ZoneDoubt) []event.ZoneDoubt {
	operators.CountForgotten(c, "doubted_zones", len(doubts)-maxDoubts)
	return doubts[max(0, len(doubts)-maxDoubts):]
}
