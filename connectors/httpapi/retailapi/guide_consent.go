package retailapi

import (
	"context"
	"crypto/sha256"
	"fmt"
	"net/http"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/state"
)

// GuideConsentChange is what a customer has told a guide.
type GuideConsentChange struct {
	Customer string `json:"customer" minLength:"1" doc:"the customer id from the customer card"`
	Purpose  string `json:"purpose" enum:"marketing,profiling,automated_decision"`
	Medium   string `json:"medium,omitempty" enum:"push,email,phone,wechat,weibo" doc:"the medium that the consent applies to; default: all media"`
	Granted  bool   `json:"granted" doc:"false withdraws the consent"`
}

type consentInput struct {
	Key  string `header:"Idempotency-Key" required:"true" maxLength:"255" doc:"makes retries safe: requests with the same key and body are recorded once"`
	Body GuideConsentChange
}

// GuideConsentOutcome says that a consent is replicated. The card shows it a moment later.
type GuideConsentOutcome struct {
	Outcome string `json:"outcome" enum:"applied,duplicate"`
}

// recordConsent makes the event itself, because a guide knows no identifier of the customer and must not name any.
func (a *guideAPI) recordConsent(ctx context.Context, in *consentInput) (*route.Response[GuideConsentOutcome], error) {
	served, err := a.requireServedCustomer(ctx, typeCustomer, in.Body.Customer)
	if err != nil {
		return nil, err
	}
	anchor, err := a.findStrongestIdentifier(ctx, served)
	if err != nil {
		return nil, err
	}
	if err := a.Audit.RecordCustomers(ctx, served.Profile.Customer); err != nil {
		return nil, err
	}
	change := &event.ConsentChanged{Identifiers: []event.Identifier{anchor},
		Purpose: in.Body.Purpose, Medium: in.Body.Medium, Granted: in.Body.Granted, Reason: "told_guide"}
	// The body is a part of the id, so that a key which is used again can't swallow a withdrawal.
	id := fmt.Sprintf("consent-%x", sha256.Sum256(fmt.Appendf(nil, "%q %q %q %q %t", in.Key, in.Body.Customer, change.Purpose, change.Medium, change.Granted)))
	reply, err := a.Cluster.Submit(ctx, operators.Event{Type: "consent.changed", Source: backend.APISource, ID: id,
		Time: state.TimeOf(time.Now()), Payload: state.Nested{Value: change}}, false)
	if err != nil {
		return nil, problem.OfCommand("record the consent", err)
	}
	if !backend.IsAccepted(reply) {
		return nil, problem.OfReply(reply)
	}
	return &route.Response[GuideConsentOutcome]{Index: reply.Index, Body: GuideConsentOutcome{Outcome: reply.Outcome}}, nil
}

// findStrongestIdentifier returns the identifier that keeps a consent with the person if the customer is ever split.
func (a *guideAPI) findStrongestIdentifier(ctx context.Context, served *servedCustomer) (event.Identifier, error) {
	members, _, err := backend.Query[customer.Members](ctx, a.Stages, "customer", "members", served.home, &customer.Question{Identifier: served.key}, connectors.Linearizable)
	if err != nil || len(members.Keys) == 0 { // the cause would name a pseudonym
		return event.Identifier{}, problem.New(http.StatusServiceUnavailable, problem.CodeUnavailable,
			"the consent was not recorded, because the customer can't be read now; retry the request")
	}
	return identity.StrongestFirst(route.MapBodies(members.Keys, event.IdentifierOf))[0], nil
}
