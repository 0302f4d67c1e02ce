package credit

import (
	"cmp"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/statistics"
	"anabranch.dev/state"
)

// A sale is guided by the service agent who served its buyer last, if that was shortly before. The agent's credit is a
// small share of it. This file sums the whole, for reports.

// findGuide returns the agent who has guided a sale, or "". Unlike a helper, it may be the seller.
func (u *Customer) findGuide(s *OpenSale) string {
	if u.Context.Level() < feature.ServiceReports {
		return ""
	}
	var last *event.Touchpoint
	for _, j := range u.journeys {
		for i := range j.Touches {
			if t := &j.Touches[i]; t.Role == event.CreditService && s.follows(*t) && (last == nil || compareServices(t, last) > 0) {
				last = t
			}
		}
	}
	if last == nil || s.Time-last.Time >= policy.Service(u.Context, u.Policies).Service.SaleWindow {
		return ""
	}
	return last.Names[0]
}

// compareServices orders the touches of agents. All who have had one contact have its time, and its resolution may too.
func compareServices(a, b *event.Touchpoint) int {
	return cmp.Or(cmp.Compare(a.Time, b.Time), cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Assigned, b.Assigned), compareTouches(*a, *b))
}

// GuidedSale ("sale.guided", ledger → account) adds to an agent's guided sales. A correction is negative.
type GuidedSale struct {
	Day      string        `v:"day"` // of the sale, on which corrections count too
	Location string        `v:"location"`
	Currency string        `v:"currency"`
	Sales    int64         `v:"sales"`
	Amount   state.Decimal `v:"amount"`
	Returned state.Decimal `v:"returned"`
}

// GuidedSum is the sum of the [GuidedSale] values of one day, location and currency.
type GuidedSum struct {
	Day      string            `v:"day"`
	Location string            `v:"location"`
	Currency string            `v:"currency"`
	Sales    int64             `v:"sales"`
	Amount   state.WideDecimal `v:"amount"`
	Returned state.WideDecimal `v:"returned"`
}

// reportGuided tells the agents of two states of a sale what has changed.
func (o *Ledger) reportGuided(c operators.Context, before, after *Sale) {
	if before.Guide == after.Guide && before.worth() == after.worth() && before.sumReturned() == after.sumReturned() {
		return
	}
	addSale := func(s *Sale, sign state.Decimal) {
		if s.Guide != "" {
			o.Guide.Emit(c, staffPrefix+s.Guide, &GuidedSale{Day: s.GuidedDay, Location: s.Location,
				Currency: s.Currency, Sales: int64(sign) * countIf(s.worth() > 0), Amount: sign * s.worth(), Returned: sign * s.sumReturned()})
		}
	}
	addSale(before, -1)
	addSale(after, 1)
}

// sumReturned returns what has been paid back for the sale's goods, and on its receipt for those of other sales.
func (s *Sale) sumReturned() state.Decimal {
	return max(-s.Exchanged, s.Sold) - s.worth() + s.Exchanged
}

var guidedSums = statistics.Daily[GuidedSum]{RowKey: func(s *GuidedSum) string { return s.Day + s.Currency + s.Location }}

func (o *Accounts) addGuidedSale(c operators.Context, e *GuidedSale) error {
	details := GuidedSum{Day: e.Day, Location: e.Location, Currency: e.Currency}
	statistics.Add(c, o.guided, &guidedSums, details, func(sum *GuidedSum) {
		sum.Sales += e.Sales
		sum.Amount, sum.Returned = sum.Amount.Add(e.Amount.Widen()), sum.Returned.Add(e.Returned.Widen())
	})
	return nil
}
