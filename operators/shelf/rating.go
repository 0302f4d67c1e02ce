package shelf

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/fixed"
	"anabranch.dev/state"
)

// An SKU can't judge its missed tags alone: that needs the session's read rate, which only all SKUs together show. So an
// SKU that is short of tags defers its answer. When all have answered, the session rates each zone, and asks those SKUs
// again. It does not ask about zones that it has not covered, so nothing is written off there.

// ZoneRating is how well a session has read a zone. Its unnamed zone has the units whose place is not known.
type ZoneRating struct {
	Zone  string `v:"zone"`
	Items int64  `v:"items"`
	Short int64  `v:"short"` // items with a missed unit
	Wiped int64  `v:"wiped"` // items with several units, all of which were missed

	All Misses `v:"all"`
	// Usual leaves out the items that lack most of their units. Those say nothing about the read rate.
	Usual Misses `v:"usual"`
}

// Misses is a number of expected units, and how many of them were not read.
type Misses struct {
	Expected int64 `v:"expected"`
	Missed   int64 `v:"missed"`
}

// Rating is a session's progress in rating itself.
type Rating struct {
	Earlier event.CountRated `v:"earlier"` // the location's recent sessions
	Usual   Misses           `v:"usual"`   // of the covered zones
	IsDone  bool             `v:"done"`
}

const (
	// Limit (stores): Zones of one count session whose read rates are estimated separately.
	// Beyond: Further zones are rated together.
	maxRatedZones = 256

	// firstMissRate is that of a location without counts.
	firstMissRate = state.One / 20
	// The rates lie within these bounds. No handheld is perfect, and beyond a half nothing can be concluded.
	leastMissRate, mostMissRate = state.One / 1000, state.One / 2
	// A session's rate is drawn towards the location's as if that rested on locationWeight units, and a zone's rate
	// towards the session's likewise.
	locationWeight, zoneWeight = 50, 100

	// A zone is not covered if skippedItems are wholly unread there, or if most units of unreadItems are.
	skippedItems, unreadItems = 3, 5
	// A zone is doubtful if wipedItems, and a tenth of its items, are wholly unread. So it is if thinItems are short, and
	// its miss rate is above thinMissRate and thinFactor times the location's.
	wipedItems, thinItems, thinFactor = 6, 8, 3
	thinMissRate                      = state.One / 5
)

func (m Misses) add(other Misses) Misses {
	return Misses{Expected: m.Expected + other.Expected, Missed: m.Missed + other.Missed}
}

func (m Misses) without(other Misses) Misses {
	return Misses{Expected: max(0, m.Expected-other.Expected), Missed: max(0, m.Missed-other.Missed)}
}

// estimateRate returns the miss rate, drawn towards a prior rate of some weight.
func (m Misses) estimateRate(prior state.Decimal, weight int64) state.Decimal {
	rate := fixed.MulDiv(state.One, m.Missed, m.Expected+weight) + fixed.MulDiv(prior, weight, m.Expected+weight)
	return min(max(rate, leastMissRate), mostMissRate)
}

// findUsualMisses returns an item's part of [ZoneRating.Usual].
func findUsualMisses(r *event.ZoneReads) Misses {
	if r.Missed >= 3 && 2*r.Missed > r.Expected {
		return Misses{}
	}
	return Misses{Expected: r.Expected, Missed: r.Missed}
}

func (z *ZoneRating) addItem(r *event.ZoneReads) {
	z.Items++
	if r.Missed > 0 {
		z.Short++
	}
	if r.Missed > 1 && r.Missed == r.Expected {
		z.Wiped++
	}
	z.All, z.Usual = z.All.add(Misses{Expected: r.Expected, Missed: r.Missed}), z.Usual.add(findUsualMisses(r))
}

func (z *ZoneRating) addZone(other *ZoneRating) {
	z.Items, z.Short, z.Wiped = z.Items+other.Items, z.Short+other.Short, z.Wiped+other.Wiped
	z.All, z.Usual = z.All.add(other.All), z.Usual.add(other.Usual)
}

// isUnread reports whether the handheld has skipped most of a zone. Half of a zone's goods don't vanish between two counts.
func (z *ZoneRating) isUnread() bool {
	return z.Short >= skippedItems && z.All.Missed == z.All.Expected || z.Short >= unreadItems && 2*z.All.Missed > z.All.Expected
}

// isDoubtful reports whether a zone looks as if a part of it was skipped, or one of its uploads was lost.
func (z *ZoneRating) isDoubtful(usual state.Decimal) bool {
	isThin := z.Usual.estimateRate(usual, 1) > max(thinMissRate, thinFactor*usual)
	return z.Wiped >= wipedItems && 10*z.Wiped >= z.Items || z.Short >= thinItems && isThin
}

func findLocationRate(earlier *event.CountRated) state.Decimal {
	return Misses{Expected: earlier.Expected, Missed: earlier.Missed}.estimateRate(firstMissRate, locationWeight)
}

// addReads takes an SKU's first answer.
func (o *Session) addReads(c operators.Context, reads []event.ZoneReads) {
	for i := range reads {
		zone := reads[i].Zone
		z, known := o.zoneRatings.Get(c, zone)
		if !known && o.zoneRatings.Count(c) >= maxRatedZones {
			zone = ""
			z, _ = o.zoneRatings.Get(c, zone)
		}
		z.Zone = zone
		z.addItem(&reads[i])
		o.zoneRatings.Set(c, zone, z)
	}
}

// rateSession finds the zones that the session has not covered, and reports them. A zone that was doubtful in the previous
// session too is taken as it was read: it is hard to read, or its goods are really gone.
func (o *Session) rateSession(c operators.Context, s *Count, r *Rating) {
	zones, _ := o.zoneRatings.Page(c, "", "", maxRatedZones+1)
	rated := &event.CountRated{Sessions: 1, Time: s.Ended}
	isCovered := func(z *ZoneRating) bool {
		isDoubtful := z.isDoubtful(findLocationRate(&r.Earlier))
		if isDoubtful && !z.isUnread() {
			rated.Doubtful = append(rated.Doubtful, z.Zone)
		}
		return !z.isUnread() && (!isDoubtful || slices.Contains(r.Earlier.Doubtful, z.Zone))
	}
	var whole, named ZoneRating
	for i := range zones {
		z := &zones[i]
		whole.addZone(z)
		if z.Zone != "" && isCovered(z) {
			named.addZone(z)
		} else if z.Zone != "" {
			s.Uncovered = append(s.Uncovered, z.Zone)
		}
	}
	// The unnamed zone has few tags that were read, so it is judged by the whole session.
	if s.IsIncomplete = len(s.Uncovered) > 0 || !isCovered(&whole); !s.IsIncomplete {
		r.Usual = whole.Usual
	} else if len(s.Uncovered) > 0 {
		r.Usual = named.Usual
	}
	r.IsDone = true
	if whole.All.Expected > 0 {
		s.ReadRate = event.RoundShare(whole.All.Expected-whole.All.Missed, whole.All.Expected)
	}
	rated.Expected, rated.Missed = r.Usual.Expected, r.Usual.Missed
	o.Rated.Emit(c, s.Location, rated)
	if s.IsIncomplete {
		o.alertIncomplete(c, s, whole.All)
	}
}

func (o *Session) alertIncomplete(c operators.Context, s *Count, m Misses) {
	a := &event.StockAlert{Kind: event.AlertCountIncomplete, Location: s.Location, Document: s.Session,
		Expected: m.Expected, Found: m.Expected - m.Missed, Zone: cmp.Or(s.Uncovered...)}
	id := o.Alert.Emit(c, s.Location, a)
	o.AlertRegistered.Emit(c, id, event.RegisterStockAlert(c.Level(), id, a))
}

// findMissRate returns the rate by which an SKU's missed tags are judged, or 0 if the session has not covered their
// zones. The SKU's own misses are left out, or a large loss would explain itself.
func (o *Session) findMissRate(c operators.Context, s *Count, r *Rating, reads []event.ZoneReads) state.Decimal {
	others := r.Usual
	for i := range reads {
		others = others.without(findUsualMisses(&reads[i]))
	}
	overall := others.estimateRate(findLocationRate(&r.Earlier), locationWeight)
	rate := overall
	for i := range reads {
		own := &reads[i]
		switch z := o.zoneRatings.Stored(c, own.Zone); {
		case own.Missed == 0:
		case own.Zone != "" && z != nil && !slices.Contains(s.Uncovered, own.Zone):
			rate = max(rate, z.Usual.without(findUsualMisses(own)).estimateRate(overall, zoneWeight))
		case s.IsIncomplete:
			return 0
		}
	}
	hasMissed := slices.ContainsFunc(reads, func(own event.ZoneReads) bool { return own.Missed > 0 })
	if s.IsIncomplete && !hasMissed { // it lacks only what earlier sessions have missed too, in an unknown zone
		return 0
	}
	return rate
}

// learnReadRate adds a session to the location's recent ones. It displaces as many earlier units as it has expected,
// but at most half of them.
func (o *Operator) learnReadRate(c operators.Context, e *event.CountRated) error {
	sum, _ := o.readRate.Get(c, "")
	forgotten := min(sum.Expected/2, e.Expected)
	sum.Missed -= fixed.MulDiv(sum.Missed, forgotten, max(1, sum.Expected))
	sum.Expected -= forgotten
	sum = event.CountRated{Expected: sum.Expected + e.Expected, Missed: sum.Missed + e.Missed, Sessions: sum.Sessions + 1,
		Time: max(sum.Time, e.Time), Doubtful: e.Doubtful}
	o.readRate.Set(c, "", sum)
	o.RateLearned.Emit(c, c.Key(), &sum)
	return nil
}
