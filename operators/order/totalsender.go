package order

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/state"
)

// totalSender tells statistics.Totals what the order adds to the sums of its currency.
type totalSender struct {
	*call

	TotalsAdded operators.Out[event.TotalsAdded]

	// Memory that calls reuse.
	sums operators.Slab[event.TotalsAdded]
}

// total collects what is added to the totals of the order's currency.
type total struct {
	sender *totalSender
	sum    event.TotalsAdded
}

func (ts *totalSender) newTotal(outcome string) (t total) {
	t.begin(ts, outcome)
	return t
}

// begin makes an empty total that of an order and an outcome.
func (t *total) begin(ts *totalSender, outcome string) {
	t.sender, t.sum.Currency, t.sum.Outcome, t.sum.Documents = ts, ts.head.Currency, outcome, 1
}

func (t *total) addLine(units int64, price state.Decimal, decimals int64) {
	if units == 0 {
		return
	}
	t.sum.Lines++
	if price >= 0 { // a discount is no unit
		t.sum.Units += event.WholeUnits(units, decimals)
	}
	t.sum.Amount += event.Amount(price, units, decimals)
}

// emit sends the total unless nothing was added.
func (t *total) emit() {
	if t.sum.Lines == 0 || t.sum.Currency == "" {
		return
	}
	sum := t.sender.sums.New()
	*sum = t.sum
	t.sender.TotalsAdded.Emit(t.sender.c, sum.Currency, sum)
}

// addDifference adds the change in a line's uncancelled units to a total.
func addDifference(sum *event.TotalsAdded, before, after *orderrow.Line) {
	was, is := before.Quantity-before.Cancelled, after.Quantity-after.Cancelled
	sum.Lines += min(1, after.Quantity) - min(1, before.Quantity)
	if min(before.UnitPrice, after.UnitPrice) >= 0 { // a discount is no unit
		sum.Units += event.WholeUnits(is, after.Decimals) - event.WholeUnits(was, after.Decimals)
	}
	sum.Amount += event.Amount(after.UnitPrice, is, after.Decimals) - event.Amount(before.UnitPrice, was, after.Decimals)
}

// correctTotal adds a signed difference to a total.
func (ts *totalSender) correctTotal(outcome string, sum event.TotalsAdded) {
	if sum != (event.TotalsAdded{}) && ts.head.Currency != "" {
		sum.Currency, sum.Outcome = ts.head.Currency, outcome
		ts.TotalsAdded.Emit(ts.c, sum.Currency, &sum)
	}
}

// restoreUnits adds units to a line that have left although the order does not ask for them, or no longer.
func (ts *totalSender) restoreUnits(l *orderrow.Line, units int64) {
	before, sum := *l, event.TotalsAdded{}
	l.Quantity += units
	addDifference(&sum, &before, l)
	ts.correctTotal(trade.OutcomeOrdered, sum)
}
