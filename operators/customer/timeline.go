package customer

import (
	"cmp"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// listNewestLines splits joined facts and returns the newest [MaxTimeline] facts, oldest first.
// Of two with the same time, event, kind and SKU, the first stays.
func listNewestLines(facts []event.Fact) (lines []event.Fact) {
	for i := range facts {
		lines = slices.AppendSeq(lines, facts[i].Lines)
	}
	compare := func(a, b event.Fact) int {
		return cmp.Or(cmp.Compare(uint64(a.Time), uint64(b.Time)), cmp.Compare(a.Source, b.Source), cmp.Compare(a.ID, b.ID),
			cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.SKU, b.SKU))
	}
	slices.SortStableFunc(lines, compare)
	lines = slices.CompactFunc(lines, func(a, b event.Fact) bool { return compare(a, b) == 0 })
	return lines[max(0, len(lines)-MaxTimeline):]
}

// endKinds maps the fact that begins a stay to those that describe the whole stay.
var endKinds = map[string][]string{
	event.FactVisitStarted:    {event.FactVisitEnded, event.FactVisitWithdrawn},
	event.FactZoneEntered:     {event.FactZoneLeft},
	event.FactDistrictEntered: {event.FactDistrictLeft, event.FactDistrictWithdrawn},
}

// visitSlack is how far other evidence of a visit may lie outside what beacons show.
const visitSlack = 5 * state.Minute

// buildTimeline returns the newest facts, newest first, with each stay only once.
func buildTimeline(facts []event.Fact) []event.Fact {
	slices.SortStableFunc(facts, func(a, b event.Fact) int {
		return cmp.Or(cmp.Compare(b.Time, a.Time), cmp.Compare(a.Source, b.Source), cmp.Compare(a.ID, b.ID))
	})
	var stays []event.Fact
	for i := range facts {
		if facts[i].Until != 0 {
			stays = append(stays, facts[i])
		}
	}
	shown := facts[:0]
	for i := 0; i < len(facts) && len(shown) < MaxTimeline; i++ {
		if !slices.ContainsFunc(stays, func(stay event.Fact) bool { return isCoveredBy(&facts[i], &stay) }) {
			shown = append(shown, facts[i])
		}
	}
	return shown
}

// isCoveredBy reports whether a fact adds nothing to a completed stay.
func isCoveredBy(f, stay *event.Fact) bool {
	if f.Location != stay.Location || f.Zone != stay.Zone || f.District != stay.District {
		return false
	}
	if whole := endKinds[f.Kind]; whole != nil && f.Reason == "" {
		return slices.Contains(whole, stay.Kind) && f.Time >= stay.Time && f.Time <= stay.Until
	}
	// Other evidence of a visit (it has a Reason) is covered by the beacons' account of it.
	visit := f.Kind == event.FactVisitStarted || f.Kind == event.FactVisitEnded
	return visit && f.Reason != "" && stay.Kind == event.FactVisitEnded &&
		(stay.Reason == "" || f.Kind == event.FactVisitStarted) &&
		f.Time >= stay.Time-visitSlack && max(f.Time, f.Until) <= stay.Until+visitSlack
}
