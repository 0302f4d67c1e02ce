package action

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// Each purchase is told to a customer's aliases, and he may have thousands. So he forgets
// those that say they have nothing to take back: an alias is offered nothing new.

// idleLevel is the feature level from which idle aliases are forgotten.
const idleLevel = 2

// isIdleAlias says whether this is an alias under which nothing can be taken back any more.
func (o *Operator) isIdleAlias(c operators.Context, head *Head) bool {
	return c.Level() >= idleLevel && head.Heir != "" && head.Awaits == 0 &&
		!hasRow(c, o.others, func(x *Other) bool { return x.Alias }) &&
		!hasRow(c, o.alerts, func(a *Alert) bool { return a.State == StateOpen && c.LogTime() <= a.Offer.Valid }) &&
		!hasRow(c, o.reminders, func(r *event.Reminder) bool { return r.Awaits != "" })
}

func hasRow[R any](r operators.Reader, t operators.Table[R], matches func(*R) bool) (found bool) {
	t.Scan(r, "", func(_ string, row *R) bool {
		found = matches(row)
		return !found
	})
	return found
}

// updateAlias takes in whether another id has anything to take back.
func (o *Operator) updateAlias(c operators.Context, head *Head, e *event.ContactsHanded) {
	x, _ := o.others.Get(c, e.Customer)
	switch {
	case e.Active && !x.Alias:
		x.Alias = true
		o.storeOther(c, e.Customer, x)
		o.reportActive(c, head)
	case e.Idle && x.Expected <= min(x.Received, e.Version):
		o.storeOther(c, e.Customer, Other{Asks: x.Asks})
	}
}

// reportActive is for an alias that hears late of an alias of its own: it may have said that it is idle.
func (o *Operator) reportActive(c operators.Context, head *Head) {
	if head.Heir != "" && c.Level() >= idleLevel {
		o.Hand.Emit(c, head.Heir, &event.ContactsHanded{Customer: c.Key(), Active: true})
	}
}

// storeOther keeps no row that says nothing.
func (o *Operator) storeOther(c operators.Context, customer string, x Other) {
	if c.Level() >= idleLevel && x == (Other{}) {
		o.others.Delete(c, customer)
		return
	}
	o.others.Set(c, customer, x)
}
