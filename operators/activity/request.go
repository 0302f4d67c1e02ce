package activity

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/policy"
)

// emitRequest starts a request on its way to the person's customer id. It must follow the event's
// fact, which makes a new customer known, so that their merges and their erasure are announced.
func (o *Interactions) emitRequest(c operators.Context, who []event.Identifier, r *event.CustomerRequest) {
	r.Source, r.ID, r.Time = c.Cause().Source, c.Cause().ID, c.EventTime()
	switch {
	case !identity.CanStore(who):
		o.Requests.DeliverUnnamed(c, r, event.NoCustomerAnonymous)
	case o.isIgnored(c, who, r.Time) && o.findDeferredSubject(c, who, r.Time) == "":
		o.Requests.DeliverUnnamed(c, r, event.NoCustomerErased)
	default:
		o.Request.Emit(c, c.Key(), r)
	}
}

// requestReferral tells the person who has passed a code on whom they have referred.
func (o *Interactions) requestReferral(c operators.Context, e *event.CodeScanned) {
	if !policy.Credit(c, o.Policies).Credit.Enabled {
		o.Off.Report(c, policy.SwitchCredit, "code.scanned")
		return
	}
	if !identity.CanStore(e.Customer) || !identity.CanStore(e.Referrer) {
		return
	}
	referrer := identity.AnchorKey(e.Referrer)
	who := []event.Identifier{event.IdentifierOf(referrer)}
	msg, _ := o.newMessage(c, event.FactReferred, who, &event.Fact{Campaign: e.Campaign}) // one identifier defers to none
	if msg != nil && referrer != c.Key() {
		o.Activity.Emit(c, referrer, msg)
		o.Request.Emit(c, referrer, &event.CustomerRequest{Source: msg.Fact.Source, ID: msg.Fact.ID, Time: msg.Fact.Time, Referral: &event.Referral{Identifier: c.Key()}})
	}
}
