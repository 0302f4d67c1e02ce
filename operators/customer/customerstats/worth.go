package customerstats

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// BrandValued ("brand.valued") is a change of one customer, as their brand's own record of them shows it.
type BrandValued struct {
	From     string `v:"from"` // a stage, or "" for none. It equals To unless the customer has moved
	To       string `v:"to"`
	Moves    int64  `v:"moves"`     // 1, or -1 to take a move back
	MovedDay int64  `v:"moved_day"` // see [policy.Calendar.DayInDefaultZone]

	Changes   []Worth `v:"changes"`
	ValuedDay int64   `v:"valued_day"` // likewise
}

// Worth is some customers and the sum of their values, or a change of both.
type Worth struct {
	Currency  string            `v:"currency"` // of the value policy, if it names one
	Customers int64             `v:"customers"`
	Amount    state.WideDecimal `v:"amount"`
}

// Add returns the sum of two in one currency.
func (w Worth) Add(other Worth) Worth {
	return Worth{Currency: other.Currency, Customers: w.Customers + other.Customers, Amount: w.Amount.Add(other.Amount)}
}

// DailyWorth is how a brand's worth has changed on one day. The worth at the end of a day is the sum of all up to it.
type DailyWorth struct {
	Day    int64 `v:"day"` // see [policy.Calendar.DayInDefaultZone]
	Change Worth `v:"change"`
}

func (o *StageCounts) countValuation(c operators.Context, e *BrandValued) error {
	if err := checkStages(e.From, e.To); err != nil {
		return err
	}
	if e.From != e.To {
		addFlow(c, o.ownFlows, DailyFlow{Day: e.MovedDay, From: e.From, To: e.To, Moves: e.Moves})
	}
	for _, change := range e.Changes {
		row := operators.RowNumber(uint64(e.ValuedDay)) + change.Currency
		sum, _ := o.worth.Get(c, row)
		o.worth.Set(c, row, DailyWorth{Day: e.ValuedDay, Change: sum.Change.Add(change)})
	}
	return nil
}
