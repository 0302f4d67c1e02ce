// Package alert knows whose an alert is.
//
// Who acknowledges an alert, or says what came of it, names its decision id and
// nothing else. Its key is that id: whoever tells an alert says so here, and what
// is answered goes on to the customer that it was about. An answer that comes before
// that is kept for [Patience], and then dead-lettered: nobody told such an alert.
//
// Start at [Operator].
package alert

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/state"
)

//go:generate go run anabranch.dev/internal/visitgen .

const (
	// Kept is for how long an alert can be answered: as long as it is explained.
	Kept = 7 * state.Day
	// Patience is how long an answer may be ahead of its alert: as long as two
	// groups may need for each other.
	Patience = state.Hour
	// maxEarly is how many answers wait for an alert.
	maxEarly = 8
)

// Codes of answers that are refused.
const (
	CodeUnknown = "alert_unknown" // nobody told an alert with this id
	CodeOutcome = "alert_outcome_invalid"
)

// Outcomes of an alert.
const (
	Bought   = "bought"
	Declined = "declined"
	NotMet   = "not_met" // the customer was not there
	Ignored  = "ignored"
)

var outcomes = []string{Bought, Declined, NotMet, Ignored}

// Operator knows whose one alert is.
type Operator struct {
	Told         operators.In[event.AlertTold]
	Acknowledged operators.In[event.AlertAcknowledged]
	Outcome      operators.In[event.AlertOutcome]
	Answered     operators.Out[event.AlertAnswered] // key customer

	owners operators.Table[Owner]               // one row
	early  operators.Table[event.AlertAnswered] // that came before the alert was known, by number
	nobody operators.Timer                      // id: number
}

// Owner is whose the alert is.
type Owner struct {
	Customer string `v:"customer"` // empty: it is about goods or identifiers
	First    string `v:"first"`
}

// Declare implements [operators.Operator].
func (o *Operator) Declare(d *operators.Declaration) {
	o.owners = operators.Keeps[Owner](d, "owners", operators.MaxRows(1), operators.Lifetime(Kept))
	o.early = operators.Keeps[event.AlertAnswered](d, "early", operators.MaxRows(maxEarly), operators.Lifetime(state.Day))
	o.Answered = operators.Emits[event.AlertAnswered](d, "alert.answered")
	o.Told = operators.On(d, "alert.told", o.told)
	o.Acknowledged = operators.On(d, "alert.acknowledged", o.acknowledged)
	o.Outcome = operators.On(d, "alert.outcome", o.outcome)
	o.nobody = operators.OnTimer(d, "nobody", operators.LogClock, o.giveUp)
}

func (o *Operator) told(c operators.Context, e *event.AlertTold) error {
	owner := Owner{Customer: e.Customer, First: e.First}
	o.owners.Set(c, "", owner)
	for n := range o.early.Count(c) {
		row := hold.Number(uint64(n))
		a, _ := o.early.Get(c, row)
		o.pass(c, &owner, a)
		o.early.Delete(c, row)
		o.nobody.Clear(c, row)
	}
	return nil
}

func (o *Operator) acknowledged(c operators.Context, e *event.AlertAcknowledged) error {
	return o.answer(c, event.AlertAnswered{Staff: e.Staff})
}

func (o *Operator) outcome(c operators.Context, e *event.AlertOutcome) error {
	if !slices.Contains(outcomes, e.Outcome) {
		return operators.Rejectf(CodeOutcome, "outcome %q is none of %v", e.Outcome, outcomes)
	}
	return o.answer(c, event.AlertAnswered{Staff: e.Staff, Outcome: e.Outcome})
}

func (o *Operator) answer(c operators.Context, a event.AlertAnswered) error {
	if len(a.Staff) > event.MaxText {
		return operators.Rejectf(event.CodeName, "staff of %d bytes, at most %d", len(a.Staff), event.MaxText)
	}
	if owner, known := o.owners.Get(c, ""); known {
		o.pass(c, &owner, a)
		return nil
	}
	n := o.early.Count(c)
	if n >= maxEarly {
		return operators.Rejectf(CodeUnknown, "%d answers and no alert", n)
	}
	row := hold.Number(uint64(n))
	o.early.Set(c, row, a)
	o.nobody.Set(c, row, c.LogTime()+Patience)
	return nil
}

// pass tells the customer's actions of an answer. Other alerts are nobody's.
func (o *Operator) pass(c operators.Context, owner *Owner, a event.AlertAnswered) {
	if owner.Customer == "" {
		return
	}
	a.Alert = owner.First
	o.Answered.Emit(c, owner.Customer, &a)
}

// giveUp dead-letters what was answered to nobody's alert.
func (o *Operator) giveUp(c operators.Context, _ string) error {
	return operators.Rejectf(CodeUnknown, "nobody told such an alert")
}
