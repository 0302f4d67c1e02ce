package statistics

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
	"anabranch.dev/operators/statistics/journal"
	"anabranch.dev/state"
)

// recountSales passes an early import on to the journal. Nothing says whether it was counted at the time, except the sums
// that were written then.
func (o *Operator) recountSales(c operators.Context, e *event.StatisticAdded) {
	if o.sums.HasRows(c) {
		return
	}
	w, s := &operators.Scratch[scratch](c).writer, e.Statistic
	w.Ports, s.Kind = journal.Ports{Sender: "recounts", Journal: o.Journal, Locations: o.Locations, Products: o.Products}, ""
	w.CountSales(c, &s, e.Time, e.Items)
}

// ListSums returns what a stored row has counted, whether it is a [Sum] or a page of the journal. Of a page it
// returns a sum for each line that is sold or returned. That is too slow for reports, and is meant for checks.
func ListSums(row state.Visitable) (sums []Sum) {
	switch row := row.(type) {
	case *Sum:
		return []Sum{*row}
	case *journal.Page:
		r := journal.NewReader(journal.AllTexts)
		for r.Reset(string(row.Packed)); r.NextEntry(); {
			if r.Entry.Kind.IsAboutFulfilment() {
				continue
			}
			for _, l := range r.ReadLines() {
				sums = append(sums, convertLine(&r.Entry, &l))
			}
		}
	}
	return sums
}

func convertLine(e *journal.Entry, l *journal.Line) Sum {
	sum := Sum{Day: reference.FormatDay(l.Day), Brand: l.Brand, Category: l.Category, Count: l.Units, Amount: l.Amount.Widen()}
	sum.Statistic = event.Statistic{Subject: event.StatisticSales, Location: l.Location, Origin: e.Origin, Channel: e.Channel, Currency: e.Currency}
	if e.Kind == journal.Returned {
		sum.SKU = l.SKU
		sum.Statistic = event.Statistic{Subject: event.StatisticReturns, Location: l.Location, Channel: e.ReturnChannel, Currency: e.Currency, Reason: e.Reason}
	}
	return sum
}
