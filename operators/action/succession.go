package action

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// Caps must hold across merges and splits, which reach the two ids independently. After a
// merge the alias forwards its triggers, and the survivor requests the alias's contacts and
// offers nothing until they arrive. After a split the id that left requests the other's.
//
// An id answers only once it has seen the merge or split itself, since until then it can still
// make offers. Its answer names the ids that it is waiting for, and the requester asks those
// directly, so nobody waits for an id that is waiting.
//
// Alerts stay under the id that offered them.

// recordSuccession applies a merge or a split at one of its two ids.
func (o *Operator) recordSuccession(c operators.Context, e *event.CustomerSucceeded) error {
	head, _ := o.heads.Get(c, "")
	former, other := c.Key() == e.Former, e.Former
	if former {
		other = e.Customer
	}
	head.SeenVersion = max(head.SeenVersion, e.Version)
	if e.Version > head.Version && (former || !e.Split) { // another id's leaving does not change this one
		head.Version, head.SurvivorID = e.Version, ""
		if former && !e.Split {
			head.SurvivorID = other
		}
	}
	x, _ := o.relatedIDs.Get(c, other)
	x.Alias = !former && !e.Split
	o.storeRelatedID(c, other, x)
	if x.Alias {
		head.HasNewAlias = c.Level() >= feature.ResponseModels
		o.reportActive(c, &head)
	}
	if former == e.Split {
		o.requestContacts(c, &head, event.Awaited{Customer: other, Version: e.Version})
	}
	o.heads.Set(c, "", head)
	o.answerDeferredRequests(c, &head)
	o.resumeParked(c, &head)
	return nil
}

// requestContacts asks another id for its contacts, once for each version.
func (o *Operator) requestContacts(c operators.Context, head *Head, a event.Awaited) {
	x, _ := o.relatedIDs.Get(c, a.Customer)
	if a.Customer == c.Key() || a.Version <= x.Expected {
		return
	}
	if x.Expected <= x.Received {
		head.PendingHandovers++
	}
	x.Expected = a.Version
	o.relatedIDs.Set(c, a.Customer, x)
	o.RequestContacts.Emit(c, a.Customer, &event.ContactsRequested{Customer: c.Key(), Version: a.Version})
}

// answerContactRequest answers at once, or when this id has seen the request's version.
func (o *Operator) answerContactRequest(c operators.Context, e *event.ContactsRequested) error {
	head, _ := o.heads.Get(c, "")
	if head.SeenVersion >= e.Version {
		o.handOver(c, &head, e.Customer, e.Version)
		return nil
	}
	x, _ := o.relatedIDs.Get(c, e.Customer)
	x.Requested = max(x.Requested, e.Version)
	o.relatedIDs.Set(c, e.Customer, x)
	return nil
}

func (o *Operator) answerDeferredRequests(c operators.Context, head *Head) {
	for _, customer := range o.relatedIDs.KeysWhere(c, func(x *RelatedID) bool { return x.Requested > 0 && x.Requested <= head.SeenVersion }) {
		x, _ := o.relatedIDs.Get(c, customer)
		version := x.Requested
		x.Requested = 0
		o.storeRelatedID(c, customer, x)
		o.handOver(c, head, customer, version)
	}
}

// maxHanded is how many contacts or causes one message hands over. Reminders are larger.
const (
	maxHanded          = 100
	maxRemindersHanded = 8
)

// handOver sends contacts, offered items, causes, reminders and the ids that this one is waiting for.
func (o *Operator) handOver(c operators.Context, head *Head, to string, version int64) {
	part := func() *event.ContactsTransferred {
		return &event.ContactsTransferred{Customer: c.Key(), Version: version}
	}
	for some := range slices.Chunk(recentContacts(head.Contacts, c.LogTime()), maxHanded) {
		e := part()
		e.Contacts = some
		o.HandContacts.Emit(c, to, e)
	}
	if offered := o.offered.Stored(c, ""); offered != nil {
		e := part()
		e.Offered = offered.Items
		o.HandContacts.Emit(c, to, e)
	}
	e := part()
	o.causes.Each(c, "", func(cause string, t *HandledCause) {
		if t.Suppressed == "" {
			e.Causes = append(e.Causes, event.AlertedCause{Cause: cause, Time: t.Time})
		}
		if len(e.Causes) == maxHanded {
			o.HandContacts.Emit(c, to, e)
			e = part()
		}
	})
	if c.Level() >= feature.WelcomeOnce {
		o.lasting.Each(c, "", func(cause string, t *HandledCause) {
			e.Causes = append(e.Causes, event.AlertedCause{Cause: cause, Time: t.Time, Lasting: true})
		})
	}
	e.Last, e.Idle = true, o.isIdleAlias(c, head)
	o.relatedIDs.Each(c, "", func(customer string, x *RelatedID) {
		if x.Expected > x.Received && customer != to {
			e.Awaited = append(e.Awaited, event.Awaited{Customer: customer, Version: x.Expected})
		}
	})
	e.Zone = head.Zone
	o.reminders.Each(c, "", func(_ string, r *event.Reminder) {
		if isDeferred(r) && head.SurvivorID == "" { // after a split, both people would get the offer
			return
		}
		if len(e.Reminders) == maxRemindersHanded {
			some := part()
			some.Reminders, e.Reminders = e.Reminders, nil
			o.HandContacts.Emit(c, to, some)
		}
		e.Reminders = append(e.Reminders, *r)
	})
	o.HandContacts.Emit(c, to, e)
}

func (o *Operator) receiveHandover(c operators.Context, e *event.ContactsTransferred) error {
	head, _ := o.heads.Get(c, "")
	head.Contacts = mergeContacts(c, recentContacts(head.Contacts, c.LogTime()), e.Contacts)
	head.Zone = cmp.Or(head.Zone, e.Zone)
	o.addOfferedItems(c, e.Offered)
	for _, t := range e.Causes {
		if t.Lasting {
			o.keepLasting(c, t.Cause, t.Time)
			continue
		}
		if mine, known := o.causes.Get(c, t.Cause); !known || mine.Suppressed != "" || mine.Time < t.Time {
			o.causes.Set(c, t.Cause, HandledCause{Time: t.Time})
		}
	}
	if len(e.Causes) > 0 && o.hasFullCauses(c) { // only now, so that an old one pushes out no newer one
		o.dropOldCauses(c)
	}
	for i := range e.Reminders {
		o.addReminder(c, &e.Reminders[i])
	}
	if e.Last {
		for _, a := range e.Awaited {
			o.requestContacts(c, &head, a)
		}
		x, _ := o.relatedIDs.Get(c, e.Customer)
		if x.Expected > x.Received && x.Expected <= e.Version {
			head.PendingHandovers--
		}
		x.Received = max(x.Received, e.Version)
		o.relatedIDs.Set(c, e.Customer, x)
	}
	o.updateAlias(c, &head, e)
	o.heads.Set(c, "", head)
	o.resumeParked(c, &head)
	return nil
}

// mergeContacts returns the newest maxMerged contacts of both lists, each once, oldest first.
func mergeContacts(c operators.Context, a, b []event.Contact) []event.Contact {
	all := slices.Clone(a)
	for _, x := range b {
		if !slices.ContainsFunc(a, func(y event.Contact) bool { return y.Alert == x.Alert }) {
			all = append(all, x)
		}
	}
	slices.SortStableFunc(all, func(x, y event.Contact) int {
		return cmp.Or(cmp.Compare(x.Time, y.Time), cmp.Compare(x.Alert, y.Alert))
	})
	operators.CountForgotten(c, "merged_offers", len(all)-maxMerged)
	return all[max(0, len(all)-maxMerged):]
}

// Every purchase is sent to a customer's aliases, of which there can be thousands. The
// survivor therefore forgets those with nothing left to withdraw: an alias makes no new
// offers.

// isIdleAlias reports whether this is an alias with nothing left to withdraw.
func (o *Operator) isIdleAlias(c operators.Context, head *Head) bool {
	return c.Level() >= feature.IdleAliases && head.SurvivorID != "" && head.PendingHandovers == 0 &&
		!o.relatedIDs.HasRow(c, func(x *RelatedID) bool { return x.Alias }) &&
		!o.alerts.HasRow(c, func(a *Alert) bool { return a.isOpenAt(c.LogTime()) }) &&
		!o.openFeedback().awaitsResponse(c) &&
		!o.reminders.HasRow(c, func(r *event.Reminder) bool { return r.Awaits != "" })
}

// updateAlias records that another id has become active or idle.
func (o *Operator) updateAlias(c operators.Context, head *Head, e *event.ContactsTransferred) {
	x, _ := o.relatedIDs.Get(c, e.Customer)
	switch {
	case e.Active && !x.Alias:
		x.Alias = true
		o.storeRelatedID(c, e.Customer, x)
		o.reportActive(c, head)
	case e.Idle && x.Expected <= min(x.Received, e.Version):
		o.storeRelatedID(c, e.Customer, RelatedID{Requested: x.Requested})
	}
}

// reportActive revokes an earlier report of idleness, when an alias gains an alias of its own.
func (o *Operator) reportActive(c operators.Context, head *Head) {
	if head.SurvivorID != "" && c.Level() >= feature.IdleAliases {
		o.HandContacts.Emit(c, head.SurvivorID, &event.ContactsTransferred{Customer: c.Key(), Active: true})
	}
}

// storeRelatedID deletes the row if it is empty.
func (o *Operator) storeRelatedID(c operators.Context, customer string, x RelatedID) {
	if c.Level() >= feature.IdleAliases && x == (RelatedID{}) {
		o.relatedIDs.Delete(c, customer)
		return
	}
	o.relatedIDs.Set(c, customer, x)
}
