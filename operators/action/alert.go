package action

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/rates"
	"anabranch.dev/state"
)

const (
	// AlertOwnerKept is for how long an alert can be answered: as long as it is explained.
	AlertOwnerKept = 7 * state.Day
	// EarlyAnswerKept is how long an answer may be ahead of its alert: as long as two
	// groups may need for each other.
	EarlyAnswerKept = state.Hour
	// maxEarly is how many answers wait for an alert.
	maxEarly = 8
)

// Codes of answers that are refused.
const (
	CodeAlertUnknown = "alert_unknown" // nobody told an alert with this id
	CodeOutcome      = "alert_outcome_invalid"
)

// Outcomes of an alert.
const (
	OutcomeBought   = "bought"
	OutcomeDeclined = "declined"
	OutcomeNotMet   = "not_met" // the customer was not there
	OutcomeIgnored  = "ignored"
)

var outcomes = []string{OutcomeBought, OutcomeDeclined, OutcomeNotMet, OutcomeIgnored}

// AlertRouter knows whose one alert is.
//
// Who acknowledges an alert, or says what came of it, names its decision id and nothing
// else. Its key is that id: whoever tells an alert says so here, and what is answered
// goes on to the customer that it was about. An answer that comes before that is kept
// for [EarlyAnswerKept], and then dead-lettered: nobody told such an alert.
type AlertRouter struct {
	Told         operators.In[event.AlertTold]
	Acknowledged operators.In[event.AlertAcknowledged]
	Outcome      operators.In[event.AlertOutcome]
	Answered     operators.Out[event.AlertAnswered] // key customer

	owners operators.Table[AlertOwner]          // one row
	early  operators.Table[event.AlertAnswered] // that came before the alert was known, by number
	nobody operators.Timer                      // id: number
}

// AlertOwner is whose the alert is.
type AlertOwner struct {
	Customer string `v:"customer"` // empty: it is about goods or identifiers
	First    string `v:"first"`
}

// Declare implements [operators.Operator].
func (o *AlertRouter) Declare(d *operators.Declaration) {
	o.owners = operators.Keeps[AlertOwner](d, "owners", operators.MaxRows(1), operators.Lifetime(AlertOwnerKept))
	o.early = operators.Keeps[event.AlertAnswered](d, "early", operators.MaxRows(maxEarly), operators.Lifetime(state.Day))
	o.Answered = operators.Emits[event.AlertAnswered](d, "alert.answered")
	o.Told = operators.On(d, "alert.told", o.told)
	o.Acknowledged = operators.On(d, "alert.acknowledged", o.acknowledged)
	o.Outcome = operators.On(d, "alert.outcome", o.outcome)
	o.nobody = operators.OnTimer(d, "nobody", operators.LogClock, o.giveUp)
}

func (o *AlertRouter) told(c operators.Context, e *event.AlertTold) error {
	owner := AlertOwner{Customer: e.Customer, First: e.First}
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

func (o *AlertRouter) acknowledged(c operators.Context, e *event.AlertAcknowledged) error {
	return o.answer(c, event.AlertAnswered{Staff: e.Staff})
}

func (o *AlertRouter) outcome(c operators.Context, e *event.AlertOutcome) error {
	if !slices.Contains(outcomes, e.Outcome) {
		return operators.Rejectf(CodeOutcome, "outcome %q is none of %v", e.Outcome, outcomes)
	}
	return o.answer(c, event.AlertAnswered{Staff: e.Staff, Outcome: e.Outcome})
}

func (o *AlertRouter) answer(c operators.Context, a event.AlertAnswered) error {
	if len(a.Staff) > event.MaxText {
		return operators.Rejectf(event.CodeName, "staff of %d bytes, at most %d", len(a.Staff), event.MaxText)
	}
	if owner, known := o.owners.Get(c, ""); known {
		o.pass(c, &owner, a)
		return nil
	}
	n := o.early.Count(c)
	if n >= maxEarly {
		return operators.Rejectf(CodeAlertUnknown, "%d answers and no alert", n)
	}
	row := hold.Number(uint64(n))
	o.early.Set(c, row, a)
	o.nobody.Set(c, row, c.LogTime()+EarlyAnswerKept)
	return nil
}

// pass tells the customer's actions of an answer. Other alerts are nobody's.
func (o *AlertRouter) pass(c operators.Context, owner *AlertOwner, a event.AlertAnswered) {
	if owner.Customer == "" {
		return
	}
	a.Alert = owner.First
	o.Answered.Emit(c, owner.Customer, &a)
}

// giveUp dead-letters what was answered to nobody's alert.
func (o *AlertRouter) giveUp(c operators.Context, _ string) error {
	return operators.Rejectf(CodeAlertUnknown, "nobody told such an alert")
}

// Outcomes of an alert that say how the customer took it.
const (
	outcomeBought   = "bought"
	outcomeDeclined = "declined"
	outcomeIgnored  = "ignored"
)

// answered ends an alert's way up, and learns from its outcome, once.
func (o *Operator) answered(c operators.Context, e *event.AlertAnswered) error {
	a, known := o.alerts.Get(c, e.Alert)
	if !known || a.State == StateAnswered || e.Outcome == "" && a.State != StateOpen {
		return nil
	}
	if a.State == StateOpen {
		o.escalate.Clear(c, a.ID)
	}
	if a.State != StateWithdrawn {
		a.State, a.Staff = StateAcknowledged, e.Staff
	}
	if e.Outcome != "" {
		a.State, a.Staff, a.Outcome = StateAnswered, e.Staff, e.Outcome
		switch e.Outcome {
		case outcomeBought, outcomeDeclined, outcomeIgnored:
			o.Learned.Emit(c, rates.PropensityKey(a.Offer.Action, a.Segment),
				&event.ActionLearned{Action: a.Offer.Action, Segment: a.Segment, Taken: e.Outcome == outcomeBought})
		}
	}
	o.alerts.Put(c, a.ID, &a)
	return nil
}

// goUp tells the next superior of an alert that nobody has answered, while there is use in
// it.
func (o *Operator) goUp(c operators.Context, id string) error {
	a, known := o.alerts.Get(c, id)
	if !known || a.State != StateOpen || len(a.Levels) >= len(a.Escalation) || c.LogTime() > a.Offer.Valid {
		return nil
	}
	told := make([]event.Addressee, 0, len(a.Levels)+1)
	told = append(told, a.Offer.To)
	for _, l := range a.Levels {
		told = append(told, l.To)
	}
	to, found := o.superior(c, told)
	if !found {
		return nil
	}
	e := a.Offer
	e.To, e.Level, e.Alert = to, int64(len(a.Levels))+1, a.ID
	again := o.Offered.Emit(c, c.Key(), &e)
	o.Told.Emit(c, again, &event.AlertTold{Alert: again, Customer: c.Key(), First: a.ID})
	a.Levels = append(a.Levels[:len(a.Levels):len(a.Levels)], Level{ID: again, To: to, Time: c.LogTime()})
	o.alerts.Put(c, id, &a)
	if n := len(a.Levels); n < len(a.Escalation) {
		o.escalate.Set(c, id, c.LogTime()+a.Escalation[n].After)
	}
	return nil
}

// ReasonResolved is why an alert about a case is taken back, beside [ReasonConsent],
// [ReasonOptedOut] and that he has bought what was offered.
const ReasonResolved = "resolved"

// endBy takes back what a trigger leaves out of date.
func (o *Operator) endBy(c operators.Context, e *event.ActionAsked) {
	if o.alerts.Count(c)+o.reminders.Count(c)+o.others.Count(c) == 0 {
		return
	}
	ended := event.OffersEnded{Causes: e.Causes}
	switch kind := e.Trigger.Kind; {
	case slices.Contains(purchases, kind):
		ended.Reason = outcomeBought
		for item := range e.Trigger.Goods {
			ended.SKUs = append(ended.SKUs, item.SKU)
		}
	case kind == "service.resolved":
		ended.Reason, ended.Case = ReasonResolved, e.Trigger.Case
	case kind == "consent.changed":
		ended.Reason, ended.Consents = ReasonConsent, e.Portrait.Consents
	default:
		return
	}
	o.end(c, &ended)
}

// ended hears of it from who he is now.
func (o *Operator) ended(c operators.Context, e *event.OffersEnded) error {
	o.end(c, e)
	if head, _ := o.heads.Get(c, ""); len(e.Names) > 0 && o.isIdleAlias(c, &head) {
		o.Hand.Emit(c, e.Names[len(e.Names)-1], &event.ContactsHanded{Customer: c.Key(), Version: head.Version, Idle: true})
	}
	return nil
}

// end takes back what was offered to him and is out of date, under all his names but
// those that know. Who was another's alias can be his heir later: names may go round in a
// circle.
func (o *Operator) end(c operators.Context, e *event.OffersEnded) {
	o.withdraw(c, e)
	if len(e.SKUs) > 0 {
		o.stopAwaiting(c, func(sku string) bool { return slices.Contains(e.SKUs, sku) })
	}
	passed := *e
	passed.Names = append(slices.Clip(e.Names), c.Key())
	var aliases []string
	o.others.Scan(c, "", func(customer string, x *Other) bool {
		if x.Alias && !slices.Contains(passed.Names, customer) {
			aliases = append(aliases, customer)
		}
		return true
	})
	for _, customer := range aliases {
		o.TellAlias.Emit(c, customer, &passed)
	}
}

// withdraw takes back the open alerts that are out of date.
func (o *Operator) withdraw(c operators.Context, e *event.OffersEnded) {
	type ended struct{ id, reason string }
	var open []ended
	o.alerts.Scan(c, "", func(id string, a *Alert) bool {
		if a.State == StateOpen && c.LogTime() <= a.Offer.Valid {
			if reason := o.outdated(c, a, e); reason != "" {
				open = append(open, ended{id, reason})
			}
		}
		return true
	})
	for _, x := range open {
		a, _ := o.alerts.Get(c, x.id)
		a.State = StateWithdrawn
		o.escalate.Clear(c, x.id)
		o.alerts.Put(c, x.id, &a)
		o.Withdrawn.Emit(c, c.Key(), &event.ActionWithdrawn{Customer: c.Key(), Action: a.Offer.Action, Alert: x.id,
			Reason: x.reason, Causes: e.Causes})
	}
}

// outdated says why nobody needs to follow an alert any more, or "".
func (o *Operator) outdated(r operators.Reader, a *Alert, e *event.OffersEnded) (reason string) {
	about, marketing := a.Offer.Facts.SKU, a.Purpose == event.PurposeMarketing
	switch e.Reason {
	case ReasonResolved: // what it is to be told after that still holds
		if e.Case != "" && a.Offer.Facts.Case == e.Case && a.Trigger.Kind != "service.resolved" {
			return ReasonResolved
		}
	case outcomeBought:
		if marketing && (about == "" || slices.Contains(e.SKUs, about)) {
			return outcomeBought
		}
	case ReasonConsent:
		switch {
		case !marketing:
		case said(e.Consents).optedOut():
			return ReasonOptedOut
		case !said(e.Consents).welcomes(&a.Offer.To, o.brandOf(r, about, nil)):
			return ReasonConsent
		}
	}
	return ""
}
