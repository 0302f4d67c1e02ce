package campaign

import (
	"cmp"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
	"anabranch.dev/operators/statistics"
	"anabranch.dev/state"
)

// Sums adds up one campaign by day. Its key is an [event.CampaignKey]. Nothing is decided from them, and they name no person.
type Sums struct {
	// An export may give a corrected figure the id of the first, so repeats on the topic are told by their content.
	Spent   operators.In[event.CampaignSpent]   `call:"replaceSpend" topic:"interactions" key:"event.CampaignKey(e.Campaign)" opts:"idempotent" since:"feature.CampaignReports"`
	Counted operators.In[event.CampaignCounted] `name:"campaign.counted" call:"addCounts" since:"feature.CampaignReports"`

	Owners operators.Broadcast[event.CampaignOwner] `name:"campaign_owners"`

	days   operators.Table[DaySum] `name:"days" lifetime:"DaysKept*state.Day" opts:"piecemeal"`   // row: see [DaySum.rowKey]
	spends operators.Table[Spend]  `name:"spends" lifetime:"DaysKept*state.Day" opts:"piecemeal"` // likewise, without the brand
}

const (
	// Limit (retention, days): Daily campaign totals.
	// Beyond: Reports omit the day.
	DaysKept = 400
	// Limit (reports): Combinations of day, source, medium, channel and currency in one campaign's totals.
	// Beyond (forgets campaign_details): Further sources and media are summed as `(other)`.
	MaxSums = 50_000 // anybody can make up a link
)

// CodeSpendInvalid rejects a day's cost.
//
// Dead letter: A `campaign.spent` has a negative `cost`, or its `day` is not a date such as `2026-11-20`.
// Remedy: Send a corrected event.
const CodeSpendInvalid = "spend_invalid"

// DaySum is what has been counted with the same details. Impressions and clicks without a cost have no currency.
type DaySum struct {
	Placement   event.Placement   `v:"placement"`
	Day         string            `v:"day"`
	Currency    string            `v:"currency"`
	Impressions int64             `v:"impressions"`
	Clicks      int64             `v:"clicks"`
	Orders      int64             `v:"orders"`
	Shortened   int64             `v:"shortened"`
	Cost        state.WideDecimal `v:"cost"`
	Revenue     state.WideDecimal `v:"revenue"`
}

func (s *DaySum) rowKey() string {
	x := &s.Placement
	return s.Day + operators.RowNumber(event.HashContent(nil, x.Campaign, x.Brand, x.Source, x.Medium, x.Channel, s.Currency))
}

var daySums = statistics.Daily[DaySum]{
	RowKey: (*DaySum).rowKey, MaxRows: MaxSums, OverflowLabel: "campaign_details",
	Overflow: func(s *DaySum) { s.Placement.Source, s.Placement.Medium = statistics.Other, statistics.Other },
}

// Spend is the latest statement of a day's cost. Its Cost is a part of a [DaySum].
type Spend struct {
	Time  state.Time    `v:"time"` // event time
	Brand string        `v:"brand"`
	Cost  state.Decimal `v:"cost"`
}

func (o *Sums) addCounts(c operators.Context, e *event.CampaignCounted) error {
	o.addToDay(c, e)
	return nil
}

func (o *Sums) addToDay(c operators.Context, e *event.CampaignCounted) {
	details := DaySum{Placement: e.Placement, Day: e.Day, Currency: e.Currency}
	statistics.Add(c, o.days, &daySums, details, func(s *DaySum) {
		s.Impressions += e.Impressions
		s.Clicks += e.Clicks
		s.Orders += e.Orders
		s.Shortened += e.Shortened
		s.Cost, s.Revenue = s.Cost.Add(e.Cost.Widen()), s.Revenue.Add(e.Revenue.Widen())
	})
}

// replaceSpend books a day's cost in place of what was stated before. Of two with the same time, the later to arrive wins.
func (o *Sums) replaceSpend(c operators.Context, e *event.CampaignSpent) error {
	if err := cmp.Or(checkSpend(e), event.CheckCurrency(e.Currency)); err != nil {
		return err
	}
	placement := event.Placement{Campaign: e.Campaign, Source: e.Platform, Medium: e.Medium, Channel: e.Channel}
	row := (&DaySum{Placement: placement, Day: e.Day, Currency: e.Currency}).rowKey()
	before, _ := o.spends.Get(c, row)
	spend := Spend{Time: c.EventTime(), Brand: event.FindCampaignOwner(c, o.Owners, e.Campaign), Cost: e.Cost}
	if spend.Time < before.Time || spend == before {
		return operators.ErrDuplicate
	}
	o.spends.Set(c, row, spend)
	for _, change := range [...]Spend{{Brand: before.Brand, Cost: -before.Cost}, spend} {
		if change.Cost != 0 {
			placement.Brand = change.Brand
			o.addToDay(c, &event.CampaignCounted{Placement: placement, Day: e.Day, Currency: e.Currency, Cost: change.Cost})
		}
	}
	return nil
}

func checkSpend(e *event.CampaignSpent) error {
	if _, ok := reference.ParseDay(e.Day); !ok {
		return operators.Rejectf(CodeSpendInvalid, "day %q is no date such as 2026-11-20", e.Day)
	}
	if e.Cost < 0 {
		return operators.Rejectf(CodeSpendInvalid, "cost %s is negative", e.Cost)
	}
	return nil
}
