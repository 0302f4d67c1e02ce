package response

import (
	"strconv"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/reference"
	"anabranch.dev/operators/statistics"
	"anabranch.dev/state"
)

// Reports need plain counts for a period, which the fading [Sums] can't give. So each observation is also added to
// daily totals. Nothing is decided from those totals.

const (
	// Limit (retention, days): Daily totals of an action rule's offers and responses.
	// Beyond: Reports omit the day.
	DaysKept = 400
	// Limit (reports): Combinations of day and feature value in one action rule's totals.
	// Beyond (forgets offer_details): Further categories and channels of that day are summed as `(other)`.
	MaxGroupSums = 100_000 // anybody can make up a category or a channel
)

// DaySum counts a rule's offers of one day: either all of them, or those that had one feature.
type DaySum struct {
	Rule    string  `v:"rule"`
	Action  string  `v:"action"`
	Day     string  `v:"day"`     // of the offer; see [Learner.findOfferDay]
	Feature Feature `v:"feature"` // empty in the sum of all offers

	IsOverflow bool `v:"is_overflow"` // it sums the values that had no room; a sender can name a category `(other)` too

	Offers    int64         `v:"offers"`
	Responses int64         `v:"responses"`
	Predicted state.Decimal `v:"predicted"` // the sum of the offers' propensities
}

// formatRowKey begins with the day, so that a report can seek its period.
func (s *DaySum) formatRowKey() string {
	f := &s.Feature
	hash := event.HashContent(nil, s.Rule, s.Action, f.Name, f.Value, strconv.FormatBool(f.IsTrait),
		strconv.FormatBool(s.IsOverflow))
	return s.Day + operators.RowNumber(hash)
}

// Only the values that senders choose need a limit. All others come from a policy or a fixed list.
var (
	daySums     = statistics.Daily[DaySum]{RowKey: (*DaySum).formatRowKey}
	limitedSums = statistics.Daily[DaySum]{
		RowKey: (*DaySum).formatRowKey, MaxRows: MaxGroupSums, OverflowLabel: "offer_details", KeepsOverflowing: true,
		Overflow: func(s *DaySum) { s.Feature.Value, s.IsOverflow = statistics.Other, true },
	}
)

// DayZone is the time zone that dates the offers of one day in UTC.
type DayZone struct {
	Zone string `v:"zone"`
}

// addToDays counts an offer on its day, or corrects that count.
func (o *Learner) addToDays(c operators.Context, e *Observation) {
	addFigures := func(s *DaySum) {
		s.Offers += e.Offers
		s.Responses += e.Responses
		s.Predicted += e.Predicted * state.Decimal(e.Offers)
	}
	details := DaySum{Rule: e.Rule, Action: e.Action, Day: o.findOfferDay(c, e.Offered)}
	statistics.Add(c, o.days, &daySums, details, addFigures)
	for _, f := range e.Features {
		details.Feature = f
		daily := &daySums
		if !f.IsTrait && (f.Name == FeatureCategory || f.Name == FeatureChannel) {
			daily = &limitedSums
		}
		statistics.Add(c, o.groups, daily, details, addFigures)
	}
}

// findOfferDay returns an offer's date in the default time zone.
//
// A correction must find the day of its offer, although the policy's zone may have changed since. So the first offer
// that is counted of each day in UTC fixes the zone for all offers of that day.
func (o *Learner) findOfferDay(c operators.Context, offered state.Time) string {
	row := strconv.FormatInt(int64(offered/state.Day), 10)
	fixed, isFixed := o.zones.Get(c, row)
	if !isFixed {
		fixed = DayZone{Zone: policy.FindDefaultZone(c, o.Policies)}
		o.zones.Set(c, row, fixed)
	}
	zones := operators.Scratch[reference.TimeZones](c)
	zones.UseLevel(c.Level())
	return zones.LocalDate(fixed.Zone, offered)
}
