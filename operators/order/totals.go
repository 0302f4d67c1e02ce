package order

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Totals sums documents by outcome. Its key is a currency.
//
// The owning stage adds each document exactly once, so totals equal a batch count over the applied
// events, in any order of arrival.
type Totals struct {
	Added operators.In[event.TotalsAdded]

	totals operators.Table[Total]
}

// maxOutcomes bounds the outcomes of a currency; [event.TotalsAdded] names nine.
const maxOutcomes = 32

// TotalsQuestion asks for a currency's totals.
type TotalsQuestion struct {
	Outcome string `v:"outcome"` // empty: all
}

// TotalsAnswer answers a [TotalsQuestion], outcomes in alphabetical order.
type TotalsAnswer struct {
	Currency string  `v:"currency"`
	Outcomes []Total `v:"outcomes"`
}

// Declare implements operators.Operator.
func (o *Totals) Declare(d *operators.Declaration) {
	o.totals = operators.Keeps[Total](d, "totals", operators.MaxRows(maxOutcomes))
	o.Added = operators.On(d, "totals.added", o.addTotals)
	operators.Answers(d, "totals", o.answerTotals)
}

func (o *Totals) answerTotals(r operators.Reader, q *TotalsQuestion) (*TotalsAnswer, error) {
	a := &TotalsAnswer{Currency: r.Key()}
	o.totals.Scan(r, "", func(row string, t *Total) bool {
		if q.Outcome == "" || q.Outcome == row {
			a.Outcomes = append(a.Outcomes, *t)
		}
		return true
	})
	if len(a.Outcomes) == 0 {
		return nil, nil
	}
	return a, nil
}

// Total is the sum of one outcome. Units are [event.WholeUnits].
type Total struct {
	Outcome   string        `v:"outcome"`
	Documents int64         `v:"documents"`
	Lines     int64         `v:"lines"`
	Units     int64         `v:"units"`
	Amount    state.Decimal `v:"amount"`
	Changed   state.Time    `v:"changed" since:"2"` // log time of the last document
}

func (o *Totals) addTotals(c operators.Context, e *event.TotalsAdded) error {
	t, _ := o.totals.Get(c, e.Outcome)
	t.Outcome = e.Outcome
	t.Documents += e.Documents
	t.Lines += e.Lines
	t.Units += e.Units
	t.Amount += e.Amount
	if c.Level() >= 2 {
		t.Changed = c.LogTime()
	}
	o.totals.Set(c, e.Outcome, t)
	return nil
}

// total collects what is added to the totals of the order's currency.
type total struct {
	o   *Order
	sum event.TotalsAdded
}

func (o *Order) newTotal(outcome string) (t total) {
	t.begin(o, outcome)
	return t
}

// begin makes an empty total that of an order and an outcome.
func (t *total) begin(o *Order, outcome string) {
	t.o, t.sum.Currency, t.sum.Outcome, t.sum.Documents = o, o.head.Currency, outcome, 1
}

func (t *total) addLine(units int64, price state.Decimal, decimals int64) {
	if units == 0 {
		return
	}
	t.sum.Lines++
	t.sum.Units += event.WholeUnits(units, decimals)
	t.sum.Amount += event.Amount(price, units, decimals)
}

// emit sends the total unless nothing was added.
func (t *total) emit() {
	if t.sum.Units == 0 || t.sum.Currency == "" {
		return
	}
	sum := t.o.scratch.totals.New()
	*sum = t.sum
	t.o.TotalsAdded.Emit(t.o.c, sum.Currency, sum)
}

// Outcomes in totals.
const (
	outcomeOrdered     = "ordered"
	outcomeAllocated   = "allocated"
	outcomeBackordered = "backordered"
	outcomeFailed      = "failed"
	outcomeShipped     = "shipped"
	outcomeCancelled   = "cancelled"
	outcomeReturned    = "returned"
	outcomeReleased    = "released"
)
