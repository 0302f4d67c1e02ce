package customer

import (
	"anabranch.dev/operators/credit"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
)

// requestRouter handles the requests that reach a home through an identifier because they need its customer.
type requestRouter struct {
	*call
	journeys   *journeyStore
	agents     *agentTracker
	recipients *recipientStore

	requests *identity.Requests
}

// deliverRequest gives a member's request its customer id.
func (rr *requestRouter) deliverRequest(key string, m *Member, r *event.CustomerRequest) {
	switch {
	case m.Erased:
		rr.requests.DeliverUnnamed(rr.c, r, event.NoCustomerErased)
	case r.Routed != nil:
		rr.agents.recordRouting(key, *m, r.Routed)
	case r.Sale != nil:
		rr.journeys.updateJourneys(m.Customer, func(u *credit.Customer) { u.AddSale(key, r) })
	case r.Referral != nil:
		rr.journeys.updateJourneys(m.Customer, func(u *credit.Customer) { u.AddReferral(key, rr.roster.customerID(m.Customer), r) })
	case r.Touch != nil:
		rr.journeys.updateJourneys(m.Customer, func(u *credit.Customer) { u.AddCampaignTouch(key, r.Touch) })
	case r.Due != nil:
		rr.journeys.updateJourneys(m.Customer, func(u *credit.Customer) { u.RequestEarlierPaths(key, r.Due) })
	case r.Inquiry != nil:
		rr.requests.Deliver(rr.c, rr.agents.answerInquiry(m, r), rr.roster.customerID(m.Customer))
	case r.Claim != nil:
		claim := *r
		claim.Recipients = rr.recipients.listRecipients(m.Customer)
		rr.requests.Deliver(rr.c, &claim, rr.roster.customerID(m.Customer))
	default:
		rr.requests.Deliver(rr.c, r, rr.roster.customerID(m.Customer))
	}
}
