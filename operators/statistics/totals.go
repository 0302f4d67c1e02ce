package statistics

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/vocabulary"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Totals sums documents by outcome. Its key is a currency.
//
// The owning stage adds each document exactly once, so totals equal a batch count over the applied
// events, in any order of arrival.
type Totals struct {
	Added operators.In[event.TotalsAdded] `name:"totals.added" call:"addTotals"`

	totals operators.Table[Total] `name:"totals" rows:"maxOutcomes"`

	totalsQuery operators.Query[TotalsQuestion, TotalsAnswer] `name:"totals" call:"answerTotals" route:"/v1/totals/{currency}" help:"Documents, lines, units and amounts per outcome, in one currency (ISO 4217)"`
}

// No limit: [event.TotalsAdded] names only nine outcomes of a currency.
const maxOutcomes = 32

// TotalsQuestion asks for a currency's totals.
type TotalsQuestion struct {
	Outcome string `v:"outcome" doc:"only this outcome; empty: all"`
}

// TotalsAnswer answers a [TotalsQuestion], outcomes in alphabetical order.
type TotalsAnswer struct {
	Currency string  `v:"currency"`
	Outcomes []Total `v:"outcomes"` // the totals by outcome
}

func (o *Totals) answerTotals(r operators.Reader, q *TotalsQuestion) (*TotalsAnswer, error) {
	a := &TotalsAnswer{Currency: r.Key()}
	o.totals.Each(r, "", func(row string, t *Total) {
		if q.Outcome == "" || vocabulary.Equal(q.Outcome, row) {
			a.Outcomes = append(a.Outcomes, *t)
		}
	})
	if len(a.Outcomes) == 0 {
		return nil, nil
	}
	return a, nil
}

// Total is the sum of one outcome. Units are [event.WholeUnits].
type Total struct {
	Outcome   string            `v:"outcome"`                               // what happened to the units
	Documents int64             `v:"documents"`                             // the number of documents with this outcome, such as orders, shipments, returns or receipts
	Lines     int64             `v:"lines"`                                 // the number of lines
	Units     int64             `v:"units"`                                 // the number of units
	Amount    state.WideDecimal `v:"amount"`                                // the value of the units
	Changed   state.Time        `v:"changed" since:"feature.TotalsChanged"` // log time of the last document
}

func (o *Totals) addTotals(c operators.Context, e *event.TotalsAdded) error {
	t, _ := o.totals.Get(c, e.Outcome)
	t.Outcome = e.Outcome
	t.Documents += e.Documents
	t.Lines += e.Lines
	t.Units += e.Units
	event.AddToSum(c.Level(), &t.Amount, e.Amount)
	if c.Level() >= feature.TotalsChanged {
		t.Changed = c.LogTime()
	}
	o.totals.Set(c, e.Outcome, t)
	return nil
}
