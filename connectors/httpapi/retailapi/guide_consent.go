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
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/state"
)

// GuideConsentChange is what a customer has told a guide.
type GuideConsentChange struct {
	Customer string `json:"customer" minLength:"1" doc:"the customer id from the customer card"`
	Purpose  string `json:"purpose" enum:"marketing,profiling,automated_decision"` // what the consent is for
	Medium   string `json:"medium,omitempty" enum:"push,email,phone,wechat,weibo" doc:"the medium that the consent applies to; default: all media"`
	Granted  bool   `json:"granted" doc:"false withdraws the consent"`
}

type consentInput struct {
	Key  string `header:"Idempotency-Key" required:"true" maxLength:"255" doc:"makes retries safe: requests with the same key and body are recorded once"`
	Body GuideConsentChange
}

// GuideConsentOutcome says that a consent is replicated. The card shows it a moment later.
type GuideConsentOutcome struct {
	Outcome string `json:"outcome" enum:"applied,duplicate"` // whether the consent was recorded now or earlier
}

// recordConsent makes the event itself, because a guide knows no identifier of the customer and must not name any.
func (a *guideAPI) recordConsent(ctx context.Context, in *consentInput) (*route.Response[GuideConsentOutcome], error) {
	served, err := a.requireServedCustomer(ctx, typeCustomer, in.Body.Customer, profileOnly)
	if err != nil {
		return nil, err
	}
	anchor, err := a.chooseIdentifier(ctx, served, in.Body.Granted)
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

// chooseIdentifier returns the identifier that keeps a consent with the person if the customer is ever split. It avoids
// an identifier that another customer uses too: there a grant is ignored, and a withdrawal applies to both.
func (a *guideAPI) chooseIdentifier(
	ctx context.Context, served *servedCustomer, grants bool,
) (event.Identifier, error) {
	unreadable := problem.New(http.StatusServiceUnavailable, problem.CodeUnavailable, // a cause would name a pseudonym
		"the consent was not recorded, because the customer can't be read now; retry the request")
	members, _, err := backend.Query[customer.Members](ctx, a.Stages, "customer", "members", served.home,
		&customer.Question{Identifier: served.key}, connectors.Linearizable)
	if err != nil || len(members.Keys) == 0 {
		return event.Identifier{}, unreadable
	}
	ids := route.MapBodies(members.Keys, event.IdentifierOf)
	if !a.Stages.HasLevel(feature.Subjects) {
		return *identity.Anchor(ids), nil
	}
	switch key, _, err := a.people.homes.findSubject(ctx, ids, customer.Question{}); {
	case err != nil:
		return event.Identifier{}, unreadable
	case key != "":
		return event.IdentifierOf(key), nil
	case grants:
		return event.Identifier{}, problem.New(http.StatusConflict, problem.CodeRefused,
			"the consent was not recorded, because other customers use this customer's identifiers too")
	}
	return *identity.Anchor(ids), nil
}
