package customer

import (
	"cmp"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// arrivals are facts that are told as soon as somebody comes, and what is told of the
// same when he has gone.
var arrivals = map[string][]string{
	event.FactVisitStarted:    {event.FactVisitEnded, event.FactVisitWithdrawn},
	event.FactZoneEntered:     {event.FactZoneLeft},
	event.FactDistrictEntered: {event.FactDistrictLeft, event.FactDistrictWithdrawn},
}

// slack is how much earlier or later a visit is known by other evidence than by beacons.
const slack = 5 * state.Minute

// arrange keeps the newest facts, newest first, and tells each stay once: not by its beginning
// when the whole is known, and not by other evidence when he was heard.
func arrange(facts []event.Fact) []event.Fact {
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
		if !slices.ContainsFunc(stays, func(stay event.Fact) bool { return within(&facts[i], &stay) }) {
			shown = append(shown, facts[i])
		}
	}
	return shown
}

// within says whether a fact says nothing that a stay does not say.
func within(f, stay *event.Fact) bool {
	if f.Location != stay.Location || f.Zone != stay.Zone || f.District != stay.District {
		return false
	}
	if whole := arrivals[f.Kind]; whole != nil && f.Reason == "" {
		return slices.Contains(whole, stay.Kind) && f.Time >= stay.Time && f.Time <= stay.Until
	}
	// Evidence of a visit that was heard, be it its beginning or its end.
	visit := f.Kind == event.FactVisitStarted || f.Kind == event.FactVisitEnded
	return visit && f.Reason != "" && stay.Kind == event.FactVisitEnded &&
		(stay.Reason == "" || f.Kind == event.FactVisitStarted) &&
		f.Time >= stay.Time-slack && max(f.Time, f.Until) <= stay.Until+slack
}
