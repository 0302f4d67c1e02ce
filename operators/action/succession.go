package action

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// Two ids of one person are told of each other at the same time, on different ways.
// The one that is an alias from now on passes on whatever still comes for him. Who goes
// on asks him when he was approached, and is offered nothing until he has answered.
// After a split the one who has left asks the other.
//
// An alias answers when he has heard of it himself, not before: until then he may still
// be offered something. He names those whose own answers he is waiting for, and they
// are asked too. So nobody waits for one who waits.
//
// What was said under a name stays there: explanations, and alerts on their way up.

// succeeded hears of who is whose alias.
func (o *Operator) succeeded(c operators.Context, e *event.CustomerSucceeded) error {
	head, _ := o.heads.Get(c, "")
	former, other := c.Key() == e.Former, e.Former
	if former {
		other = e.Customer
	}
	head.Heard = max(head.Heard, e.Version)
	if e.Version > head.Version && (former || !e.Split) { // that somebody has left says nothing of who he is
		head.Version, head.Heir = e.Version, ""
		if former && !e.Split {
			head.Heir = other
		}
	}
	x, _ := o.others.Get(c, other)
	x.Alias = !former && !e.Split
	o.storeOther(c, other, x)
	if x.Alias {
		o.reportActive(c, &head)
	}
	if former == e.Split {
		o.want(c, &head, event.Awaited{Customer: other, Version: e.Version})
	}
	o.heads.Set(c, "", head)
	o.answerAll(c, &head)
	o.goOn(c, &head)
	return nil
}

// want asks another id for its contacts, once for each version.
func (o *Operator) want(c operators.Context, head *Head, a event.Awaited) {
	x, _ := o.others.Get(c, a.Customer)
	if a.Customer == c.Key() || a.Version <= x.Expected {
		return
	}
	if x.Expected <= x.Received {
		head.Awaits++
	}
	x.Expected = a.Version
	o.others.Set(c, a.Customer, x)
	o.AskContacts.Emit(c, a.Customer, &event.ContactsAsked{Customer: c.Key(), Version: a.Version})
}

// contactsAsked answers when he was approached, as soon as he has heard of what made
// the other one ask.
func (o *Operator) contactsAsked(c operators.Context, e *event.ContactsAsked) error {
	head, _ := o.heads.Get(c, "")
	if head.Heard >= e.Version {
		o.handOver(c, &head, e.Customer, e.Version)
		return nil
	}
	x, _ := o.others.Get(c, e.Customer)
	x.Asks = max(x.Asks, e.Version)
	o.others.Set(c, e.Customer, x)
	return nil
}

// answerAll answers those who have asked too early.
func (o *Operator) answerAll(c operators.Context, head *Head) {
	var early []event.Awaited
	o.others.Scan(c, "", func(customer string, x *Other) bool {
		if x.Asks > 0 && x.Asks <= head.Heard {
			early = append(early, event.Awaited{Customer: customer, Version: x.Asks})
		}
		return true
	})
	for _, a := range early {
		x, _ := o.others.Get(c, a.Customer)
		x.Asks = 0
		o.storeOther(c, a.Customer, x)
		o.handOver(c, head, a.Customer, a.Version)
	}
}

// maxHanded is how many contacts or causes one message hands over. Reminders are larger.
const (
	maxHanded          = 100
	maxRemindersHanded = 8
)

// handOver sends when he was approached, and whose contacts he is waiting for.
func (o *Operator) handOver(c operators.Context, head *Head, to string, version int64) {
	part := func() *event.ContactsHanded { return &event.ContactsHanded{Customer: c.Key(), Version: version} }
	for some := range slices.Chunk(live(head.Contacts, c.LogTime()), maxHanded) {
		e := part()
		e.Contacts = some
		o.Hand.Emit(c, to, e)
	}
	e := part()
	o.causes.Scan(c, "", func(cause string, t *Told) bool {
		if t.Stopped == "" {
			e.Causes = append(e.Causes, event.ToldCause{Cause: cause, Time: t.Time})
		}
		if len(e.Causes) == maxHanded {
			o.Hand.Emit(c, to, e)
			e = part()
		}
		return true
	})
	e.Last, e.Idle = true, o.isIdleAlias(c, head)
	o.others.Scan(c, "", func(customer string, x *Other) bool {
		if x.Expected > x.Received && customer != to {
			e.Awaited = append(e.Awaited, event.Awaited{Customer: customer, Version: x.Expected})
		}
		return true
	})
	e.Zone = head.Zone
	o.reminders.Scan(c, "", func(_ string, r *event.Reminder) bool {
		if len(e.Reminders) == maxRemindersHanded {
			some := part()
			some.Reminders, e.Reminders = e.Reminders, nil
			o.Hand.Emit(c, to, some)
		}
		e.Reminders = append(e.Reminders, *r)
		return true
	})
	o.Hand.Emit(c, to, e)
}

// handed takes over contacts.
func (o *Operator) handed(c operators.Context, e *event.ContactsHanded) error {
	head, _ := o.heads.Get(c, "")
	head.Contacts = union(live(head.Contacts, c.LogTime()), e.Contacts)
	head.Zone = cmp.Or(head.Zone, e.Zone)
	for _, t := range e.Causes {
		if mine, known := o.causes.Get(c, t.Cause); !known || mine.Stopped != "" || mine.Time < t.Time {
			o.causes.Set(c, t.Cause, Told{Time: t.Time})
		}
	}
	for i := range e.Reminders {
		o.addReminder(c, &e.Reminders[i])
	}
	if e.Last {
		for _, a := range e.Awaited {
			o.want(c, &head, a)
		}
		x, _ := o.others.Get(c, e.Customer)
		if x.Expected > x.Received && x.Expected <= e.Version {
			head.Awaits--
		}
		x.Received = max(x.Received, e.Version)
		o.others.Set(c, e.Customer, x)
	}
	o.updateAlias(c, &head, e)
	o.heads.Set(c, "", head)
	o.goOn(c, &head)
	return nil
}

// goOn tries again what has waited for contacts.
func (o *Operator) goOn(c operators.Context, head *Head) {
	if (head.Awaits == 0 || head.Heir != "") && o.waiting.Count(c) > 0 {
		o.resume(c)
	}
}

// union is all contacts of two lists, each once, oldest first; of too many the oldest
// go.
func union(a, b []event.Contact) []event.Contact {
	all := slices.Clone(a)
	for _, x := range b {
		if !slices.ContainsFunc(a, func(y event.Contact) bool { return y.Alert == x.Alert }) {
			all = append(all, x)
		}
	}
	slices.SortStableFunc(all, func(x, y event.Contact) int {
		return cmp.Or(cmp.Compare(x.Time, y.Time), cmp.Compare(x.Alert, y.Alert))
	})
	return all[max(0, len(all)-maxMerged):]
}

// erased forgets the customer. What stays is how far he has heard of others, for who
// asks for his contacts is answered that there are none.
func (o *Operator) erased(c operators.Context, _ *event.CustomerErased) error {
	if head, known := o.heads.Get(c, ""); known { // else there may be reminders all the same
		o.heads.Set(c, "", Head{Version: head.Version, Heard: head.Heard})
	}
	forget(c, o.waiting)
	forget(c, o.causes)
	for _, id := range forget(c, o.alerts) {
		o.escalate.Clear(c, id)
	}
	o.stopAwaiting(c, func(string) bool { return true })
	forget(c, o.portraits)
	for _, row := range forget(c, o.reminders) {
		o.remind.Clear(c, row)
	}
	var gone []string
	o.others.Scan(c, "", func(customer string, x *Other) bool {
		if x.Asks == 0 {
			gone = append(gone, customer)
		}
		return true
	})
	for _, customer := range gone {
		o.others.Delete(c, customer)
	}
	return nil
}

// forget deletes a table's rows and lists what they were.
func forget[R any](c operators.Context, t operators.Table[R]) (rows []string) {
	t.Scan(c, "", func(row string, _ *R) bool { rows = append(rows, row); return true })
	for _, row := range rows {
		t.Delete(c, row)
	}
	return rows
}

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
