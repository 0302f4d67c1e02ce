package action

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/rates"
)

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
