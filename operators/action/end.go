package action

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// ReasonResolved is why an alert about a case is taken back, beside [ReasonConsent],
// [ReasonOptedOut] and that he has bought what was offered.
const ReasonResolved = "resolved"

// endBy takes back what a trigger leaves out of date.
func (o *Operator) endBy(c operators.Context, e *event.ActionAsked) {
	ended := event.OffersEnded{Causes: e.Causes}
	switch kind := e.Trigger.Kind; {
	case slices.Contains(purchases, kind):
		ended.Reason = outcomeBought
		for item := range e.Trigger.Each {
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
