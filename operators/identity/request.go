package identity

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// Requests has a port for each kind of [event.CustomerRequest]. It is a part of every stage on a
// request's way, because each of them may be the one to find out whose request it is, or that it is nobody's.
type Requests struct {
	Claim   operators.Out[event.CustomerRequest] `name:"claim.requested" since:"feature.Coupons"`
	Inquiry operators.Out[event.CustomerRequest] `name:"inquiry.answered" since:"feature.ServiceRouting"`
	Sale    operators.Out[event.CustomerRequest] `name:"sale.unattributed" since:"feature.Credits"`
}

// Deliver sends a request to its stage, at the customer's id.
func (p *Requests) Deliver(c operators.Context, r *event.CustomerRequest, customer string) {
	named := *r
	named.Customer = customer
	p.emitRequest(c, customer, &named)
}

// DeliverUnnamed sends a request without a customer to its stage, at a key that stands for no person.
func (p *Requests) DeliverUnnamed(c operators.Context, r *event.CustomerRequest, reason string) {
	unnamed := *r
	unnamed.NoCustomer = reason
	p.emitRequest(c, NobodyKey(r), &unnamed)
}

func (p *Requests) emitRequest(c operators.Context, key string, r *event.CustomerRequest) {
	switch {
	case r.Claim != nil:
		p.Claim.Emit(c, key, r)
	case r.Inquiry != nil:
		p.Inquiry.Emit(c, r.Inquiry.Contact, r)
	case r.Sale != nil:
		p.Sale.Emit(c, r.Sale.Sale, r)
	case r.Routed != nil, r.Referral != nil, r.Touch != nil, r.Due != nil: // nobody waits for an answer
	default:
		panic("identity: a request of no kind")
	}
}

// NobodyKey is one of 256 keys, which spread the requests without a customer over the shards.
func NobodyKey(r *event.CustomerRequest) string {
	const digits = "0123456789abcdef"
	var sum byte
	for i := range len(r.ID) {
		sum = sum*37 + r.ID[i]
	}
	return string(append([]byte("nobody/"), digits[sum>>4], digits[sum&15]))
}

// CanStore reports whether an event's identifiers lead to a home.
func CanStore(ids []event.Identifier) bool { return len(ids) > 0 && validateIdentifiers(ids, 1) == nil }

func (o *Operator) routeRequest(c operators.Context, r *event.CustomerRequest) error {
	tx := o.beginTxn(c)
	switch queue := (inquiryQueue{tx}); {
	case queue.mustWait(r):
		queue.holdInquiry(r)
	case r.Earlier == nil && tx.status.HasDocuments:
		tx.followDocument(&event.MemberUpdated{Request: r})
	case r.Earlier == nil:
		tx.sendRequest(&event.MemberUpdated{Request: r})
	case tx.status.Excluded == "" && !tx.status.predatesReturn(r.Time): // it may have crossed an erasure, which the paths don't remember
		o.PassEarlier.Emit(c, c.Key(), r.Earlier)
	}
	return tx.finishCall()
}

// sendRequest sends a request to the home, or past it if the identifier stands for nobody.
func (tx *txn) sendRequest(m *event.MemberUpdated) {
	reason := tx.status.Excluded
	switch {
	case reason != "":
	case tx.status.predatesReturn(m.Request.Time):
		reason = event.NoCustomerErased
	case tx.status.Following && tx.o.waiting.Count(tx.c) >= maxWaiting:
		reason = event.NoCustomerBusy
	default:
		tx.sendToHome(m)
		return
	}
	tx.o.Requests.DeliverUnnamed(tx.c, m.Request, reason)
}
