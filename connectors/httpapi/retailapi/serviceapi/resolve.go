package serviceapi

import (
	"context"
	"net/http"
	"slices"
	"time"

	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/service"
	"anabranch.dev/state"
)

// ContactResolution says how a contact has ended.
type ContactResolution struct {
	Outcome string `json:"outcome" enum:"solved,refunded,given_up"`
}

type resolveInput struct {
	ContactInput
	WriteInput
	Body ContactResolution
}

func (a *api) resolveContact(ctx context.Context, in *resolveInput) (*outcomeResponse, error) {
	served, err := a.requireServedContact(ctx, in.ContactInput)
	if err != nil {
		return nil, err
	}
	if served.State == service.EndResolved {
		return &outcomeResponse{Index: served.index, Body: ServiceOutcome{Outcome: outcomeDuplicate}}, nil
	}
	if served.isShadowed() {
		return nil, problem.New(http.StatusConflict, problem.CodeRefused, "another contact of this name is going on, and must end first")
	}
	// It counts for the agent who has it, also if a supervisor resolves it.
	resolved := &event.ServiceResolved{Case: served.name, Staff: served.Agent, Order: served.Order, Outcome: in.Body.Outcome}
	if served.Identifier != "" { // without a case, nothing else leads to the customer
		resolved.Customer = []event.Identifier{event.IdentifierOf(served.Identifier)}
	}
	at := max(state.TimeOf(time.Now()), served.Heard)
	answer, err := a.submitWrite(ctx, write{request: in, eventType: "service.resolved", payload: resolved, source: served.Source, at: at})
	if err != nil || answer.Body.Outcome == outcomeDuplicate {
		return answer, err
	}
	after, err := a.awaitContact(ctx, served, func(v *service.ContactView) bool { return v.State == service.EndResolved || v.Heard > at })
	if err != nil {
		return nil, err
	}
	if after != nil && after.IsLive {
		return nil, problem.New(http.StatusConflict, problem.CodeRefused, "the customer has written again, so the contact goes on")
	}
	return answer, nil
}

// isShadowed reports whether a resolution would end a namesake instead. It ends what is going on: the case,
// or else the contact of its own source, or else any.
func (c *servedContact) isShadowed() bool {
	return slices.ContainsFunc(c.namesakes, func(other service.ContactView) bool { return !c.IsLive || other.Source == "" })
}
