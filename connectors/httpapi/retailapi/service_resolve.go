package retailapi

import (
	"context"
	"net/http"
	"slices"
	"time"

	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/engine/core"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/service"
	"anabranch.dev/state"
)

// ContactResolution says how a contact has ended.
type ContactResolution struct {
	Outcome string `json:"outcome" enum:"solved,refunded,given_up"` // how the contact ended
}

type resolveInput struct {
	ContactInput
	WriteInput
	Body ContactResolution
}

func (a *serviceAPI) resolveContact(ctx context.Context, in *resolveInput) (*outcomeResponse, error) {
	served, err := a.requireServedContact(ctx, in.ContactInput)
	if err != nil {
		return nil, err
	}
	// Without a source only a case is resolved. Otherwise a repeat could find a namesake, and end that too.
	if in.Source != served.Source {
		return nil, problem.New(http.StatusConflict, problem.CodeRefused,
			"no open case has this id; to resolve a contact without a case, specify its source")
	}
	if served.State == service.EndResolved {
		return &outcomeResponse{Index: served.index, Body: ServiceOutcome{Outcome: core.OutcomeDuplicate}}, nil
	}
	if served.isShadowed() {
		return nil, problem.New(http.StatusConflict, problem.CodeRefused,
			"another contact with this id is open, and must end first")
	}
	resolved := &event.ServiceResolved{Case: served.name, Order: served.Order, Outcome: in.Body.Outcome}
	if !served.IsLive { // a live one counts for whoever has it when it ends, and a transfer may come first
		resolved.Staff = served.Agent
	}
	if served.Identifier != "" { // without a case, nothing else leads to the customer
		resolved.Customer = []event.Identifier{event.IdentifierOf(served.Identifier)}
	}
	at := max(state.TimeOf(time.Now()), served.Heard)
	answer, err := a.submitWrite(ctx, serviceWrite{request: in, eventType: "service.resolved", payload: resolved, source: served.Source, at: at})
	if err != nil {
		return nil, err
	}
	if err := a.confirmResolution(ctx, served, at, answer.Body.Outcome == core.OutcomeDuplicate); err != nil {
		return nil, err
	}
	return answer, nil
}

// confirmResolution returns a problem unless the contact ends as resolved. A repeat looks only once: the time
// of the first request is not known, so nothing would show that a message has overtaken it.
func (a *serviceAPI) confirmResolution(ctx context.Context, served *servedContact, at state.Time, isRepeat bool) error {
	after, err := a.awaitContact(ctx, served.name, served.Source, func(v *service.ContactView) bool {
		return isRepeat || v.State == service.EndResolved || v.Heard > at
	})
	switch {
	case err != nil || after == nil || after.State == service.EndResolved:
		return err
	case isRepeat:
		return problem.New(http.StatusConflict, problem.CodeRefused,
			"this request was already processed, but the contact is not resolved now; review the contact, "+
				"then resolve it with a new request")
	}
	return problem.New(http.StatusConflict, problem.CodeRefused, "the customer has written again, so the contact stays open")
}

// isShadowed reports whether a resolution would end a namesake instead. It ends what is going on: the case,
// or else the contact of its own source, or else any.
func (c *servedContact) isShadowed() bool {
	return slices.ContainsFunc(c.namesakes, func(other service.ContactView) bool { return !c.IsLive || other.Source == "" })
}
