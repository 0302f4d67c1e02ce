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
	Short int64  `v:"short"` // items with a missed unit

	Pairs        int64            `v:"pairs"`         // items with two units
	Deeper       int64            `v:"deeper"`        // items with more
	WhollyUnread int64            `v:"wholly_unread"` // those of both kinds of which no unit was read
	Sample       []event.ItemHash `v:"sample"`        // of WhollyUnread
	Skipped      int64            `v:"skipped"`       // the units of all items of which none was read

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
	// Beyond (forgets rated_zones): Further zones are rated together. The metric counts each SKU in such a zone.
	maxRatedZones = 256

	// firstMissRate is that of a location without counts.
	firstMissRate = state.One / 20
	// The rates lie within these bounds. No handheld is perfect, and beyond a half nothing can be concluded.
	leastMissRate, mostMissRate = state.One / 1000, state.One / 2
	// A session's rate is drawn towards the location's as if that rested on locationWeight units, and a zone's rate
	// towards that of the other zones likewise.
	locationWeight, zoneWeight = 50, 100

	// An item's units in a zone count as an item of their own if they are at least one in minorShare of its units. A few
	// units beside many have often been moved, and then take the blame for the misses elsewhere.
	minorShare = 5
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

// addItem takes an SKU's reads in the zone. units are those of all its zones.
func (z *ZoneRating) addItem(sku string, r *event.ZoneReads, units int64) {
	z.All, z.Usual = z.All.add(Misses{Expected: r.Expected, Missed: r.Missed}), z.Usual.add(findUsualMisses(r))
	if r.Missed > 0 {
		z.Short++
	}
	if r.Missed == r.Expected {
		z.Skipped += r.Missed
	}
	switch {
	case r.Expected < 2 || minorShare*r.Expected < units:
		return
	case r.Expected == 2:
		z.Pairs++
	default:
		z.Deeper++
	}
	if r.Missed == r.Expected {
		z.WhollyUnread++
		z.Sample = mergeSamples(z.Sample, []event.ItemHash{{Hash: event.HashContent(nil, sku)}})
	}
}

func (z *ZoneRating) addZone(other *ZoneRating) {
	z.Short += other.Short
	z.Pairs += other.Pairs
	z.Deeper += other.Deeper
	z.WhollyUnread += other.WhollyUnread
	z.Skipped += other.Skipped
	z.Sample = mergeSamples(z.Sample, other.Sample)
	z.All, z.Usual = z.All.add(other.All), z.Usual.add(other.Usual)
}

func findLocationRate(earlier *event.CountRated) state.Decimal {
	return Misses{Expected: earlier.Expected, Missed: earlier.Missed}.estimateRate(firstMissRate, locationWeight)
}

// placeMisses moves an SKU's misses without a zone to its fullest zone. On their own, they would look like an item of which
// nothing was read.
func placeMisses(reads []event.ZoneReads) []event.ZoneReads {
	var placed []event.ZoneReads
	unplaced := int64(0)
	for _, r := range reads {
		if r.Zone == "" {
			unplaced += r.Missed
			r = event.ZoneReads{Expected: r.Expected - r.Missed}
		}
		if r.Expected > 0 {
			placed = append(placed, r)
		}
	}
	if unplaced == 0 || len(placed) == 0 {
		return reads
	}
	fullest := &placed[0]
	for i := range placed {
		if placed[i].Expected > fullest.Expected {
			fullest = &placed[i]
		}
	}
	fullest.Expected += unplaced
	fullest.Missed += unplaced
	return placed
}

// addReads takes an SKU's first answer.
func (o *Session) addReads(c operators.Context, sku string, reads []event.ZoneReads) {
	units := int64(0)
	for _, r := range reads {
		units += r.Expected
	}
	for _, r := range placeMisses(reads) {
		z, known := o.zoneRatings.Get(c, r.Zone)
		if !known && o.zoneRatings.Count(c) >= maxRatedZones {
			operators.CountForgotten(c, "rated_zones", 1)
			r.Zone = ""
			z, _ = o.zoneRatings.Get(c, "")
		}
		z.Zone = r.Zone
		z.addItem(sku, &r, units)
		o.zoneRatings.Set(c, r.Zone, z)
	}
}

// rateSession finds the zones that the session has not covered, and reports them.
func (o *Session) rateSession(c operators.Context, s *Count, r *Rating) {
	zones, _ := o.zoneRatings.Page(c, "", "", maxRatedZones+1)
	verdict := judgeZones(zones, &r.Earlier)
	s.IsIncomplete = len(verdict.refused) > 0
	var all Misses
	for i := range zones {
		z := &zones[i]
		all = all.add(z.All)
		// A zone may be too small to stand out. Once the session is known to have gaps, it needs no further proof.
		isUncovered := slices.Contains(verdict.refused, z.Zone) || s.IsIncomplete && (z.Zone == "" || z.lacksMostUnits())
		if isUncovered && z.Zone != "" {
			s.Uncovered = append(s.Uncovered, z.Zone)
		}
		if !isUncovered && !z.isUnread() {
			r.Usual = r.Usual.add(z.Usual)
		}
	}
	r.IsDone = true
	if all.Expected > 0 {
		s.ReadRate = event.RoundShare(all.Expected-all.Missed, all.Expected)
	}
	o.Rated.Emit(c, s.Location, &event.CountRated{Expected: r.Usual.Expected, Missed: r.Usual.Missed, Sessions: 1,
		Time: s.Ended, Zones: s.Zones, Doubts: limitDoubts(c, verdict.doubts)})
	if s.IsIncomplete {
		o.alertIncomplete(c, s, all)
	}
}

func (o *Session) alertIncomplete(c operators.Context, s *Count, m Misses) {
	a := &event.StockAlert{Kind: event.AlertCountIncomplete, Location: s.Location, Document: s.Session,
		Expected: m.Expected, Found: m.Expected - m.Missed, Zone: cmp.Or(s.Uncovered...)}
	id := o.Alert.Emit(c, s.Location, a)
	o.AlertRegistered.Emit(c, id, event.RegisterStockAlert(c.Level(), id, a))
}

// mayHaveSkipped reports whether an SKU's missed units may lie where the session has not looked.
func (o *Session) mayHaveSkipped(c operators.Context, s *Count, reads []event.ZoneReads) bool {
	if !s.IsIncomplete {
		return false
	}
	hasMissed := false
	for _, own := range reads {
		if own.Missed == 0 {
			continue
		}
		isCovered := own.Zone != "" && o.zoneRatings.Stored(c, own.Zone) != nil && !slices.Contains(s.Uncovered, own.Zone)
		if !isCovered || own.Missed == own.Expected { // the gap may reach into a zone that was read otherwise
			return true
		}
		hasMissed = true
	}
	return !hasMissed // it lacks only what earlier sessions have missed too, in an unknown zone
}

// findMissRate returns the rate by which an SKU's missed tags are judged. The SKU's own misses are left out, or a large
// loss would explain itself.
func (o *Session) findMissRate(c operators.Context, r *Rating, reads []event.ZoneReads) state.Decimal {
	reads = placeMisses(reads)
	others := r.Usual
	for i := range reads {
		others = others.without(findUsualMisses(&reads[i]))
	}
	usual := findLocationRate(&r.Earlier)
	rate := others.estimateRate(usual, locationWeight)
	for i := range reads {
		own := &reads[i]
		if z := o.zoneRatings.Stored(c, own.Zone); z != nil && own.Zone != "" && own.Missed > 0 {
			inZone := z.Usual.without(findUsualMisses(own))
			elsewhere := others.without(inZone).estimateRate(usual, locationWeight)
			rate = max(rate, inZone.estimateRate(elsewhere, zoneWeight))
		}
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
		Time: max(sum.Time, e.Time), Doubts: limitDoubts(c, replaceDoubts(sum.Doubts, e))}
	o.readRate.Set(c, "", sum)
	sum.Doubts = nil // of no use to the gates
	o.RateLearned.Emit(c, c.Key(), &sum)
	return nil
}
