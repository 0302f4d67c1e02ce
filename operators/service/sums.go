package service

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/statistics"
	"anabranch.dev/state"
)

// Sums adds up one agent's stints by day, for reports. Nothing is decided from them, and they name no customer.
type Sums struct {
	Counted operators.In[Counted] `name:"stint.counted" call:"addStint" since:"feature.ServiceReports"`

	days operators.Table[DaySum] `name:"days" lifetime:"DaysKept*state.Day" opts:"piecemeal"` // row: see [DaySum.rowKey]
}

const (
	// Limit (retention, days): A service agent's daily totals.
	// Beyond: Reports omit the day.
	DaysKept = 400
	// Limit (reports): Combinations of day, location, channel, medium and skill in one service agent's totals.
	// Beyond (forgets service_details): Further media and skills are summed as `(other)`.
	MaxSums = 200_000
)

func sumsKey(agent string) string { return "agent/" + agent }

// Counted ("stint.counted", contact → agent) puts a stint into the sums, or with a sign of -1 takes it out.
type Counted struct {
	Stint    Stint `v:"stint"`
	Sign     int64 `v:"sign"`
	IsRating bool  `v:"is_rating"` // it is only a score, and no contact
}

// DaySum is the sum of the stints with the same details.
type DaySum struct {
	Details     Details `v:"details"`
	Contacts    int64   `v:"contacts"`
	Resolved    int64   `v:"resolved"`
	Transferred int64   `v:"transferred"`
	Unresolved  int64   `v:"unresolved"`
	Reopened    int64   `v:"reopened"`
	Timed       int64   `v:"timed"` // those whose handling time is known
	Ratings     int64   `v:"ratings"`

	Handling state.WideDecimal `v:"handling"` // in seconds
	Waited   state.WideDecimal `v:"waited"`
	Scores   state.WideDecimal `v:"scores"`
}

func (sum *DaySum) rowKey() string {
	d := &sum.Details
	return d.Day + operators.RowNumber(event.HashContent(nil, d.Location, d.Channel, d.Medium, d.Skill))
}

var daySums = statistics.Daily[DaySum]{
	RowKey: (*DaySum).rowKey, MaxRows: MaxSums, OverflowLabel: "service_details",
	Overflow: func(sum *DaySum) { sum.Details.Medium, sum.Details.Skill = statistics.Other, statistics.Other },
}

func (o *Sums) addStint(c operators.Context, e *Counted) error {
	statistics.Add(c, o.days, &daySums, DaySum{Details: e.Stint.Details}, func(sum *DaySum) { sum.addCounted(e) })
	return nil
}

func (sum *DaySum) addCounted(e *Counted) {
	s := &e.Stint
	countIf := func(count *int64, holds bool) {
		if holds {
			*count += e.Sign
		}
	}
	countIf(&sum.Contacts, !e.IsRating)
	countIf(&sum.Resolved, s.Outcome == outcomeResolved)
	countIf(&sum.Transferred, s.Outcome == outcomeTransferred)
	countIf(&sum.Unresolved, s.Outcome == outcomeUnresolved)
	countIf(&sum.Reopened, s.Reopened)
	countIf(&sum.Timed, s.IsTimed)
	countIf(&sum.Ratings, s.Score > 0)
	// A time has millionths of a second, as a decimal has of one.
	if s.IsTimed {
		sum.Handling = sum.Handling.Add(state.Decimal(s.Handling).Times(e.Sign))
	}
	sum.Waited = sum.Waited.Add(state.Decimal(s.Waited).Times(e.Sign))
	sum.Scores = sum.Scores.Add(state.One.Times(e.Sign * s.Score))
}
