package retailapi

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// servedCustomer is a customer whom the caller may serve now.
type servedCustomer struct {
	*person
	presence *event.Presence // nil unless they are in one of the caller's stores
	isOwn    bool
}

// findServedCustomer returns a customer who is in one of the caller's stores or is the caller's own, and otherwise nil.
// It does not tell a stranger from an employee, an erased person or a customer who is elsewhere.
func (a *guideAPI) findServedCustomer(
	ctx context.Context, identifierType, value string, d detail,
) (*servedCustomer, error) {
	found, err := a.people.findPerson(ctx, identifierType, value, d, connectors.Linearizable)
	if err != nil {
		p, isProblem := errors.AsType[*problem.Problem](err)
		switch {
		case isProblem && p.Status == http.StatusNotFound:
			return nil, nil
		case isProblem && p.Status == http.StatusBadRequest: // it follows from the request alone
			return nil, err
		}
		// The cause may show a part of a pseudonym, or that a customer is being moved.
		return nil, problem.New(http.StatusServiceUnavailable, problem.CodeUnavailable,
			"customers can't be read now; retry the request")
	}
	c := access.CallerOf(ctx)
	served := &servedCustomer{person: found, isOwn: isOwnCustomer(c, found.Timeline, state.TimeOf(time.Now()))}
	if at := found.Profile.Presence; at != nil && at.Location != "" && c.HasLocation(at.Location) {
		served.presence = at
	}
	if served.presence == nil && !served.isOwn {
		return nil, nil
	}
	return served, nil
}

// requireServedCustomer is findServedCustomer for a request that is about this customer.
func (a *guideAPI) requireServedCustomer(
	ctx context.Context, identifierType, value string, d detail,
) (*servedCustomer, error) {
	served, err := a.findServedCustomer(ctx, identifierType, value, d)
	if served != nil || err != nil {
		return served, err
	}
	c := access.CallerOf(ctx)
	if c.Staff == "" {
		return nil, problem.New(http.StatusNotFound, problem.CodeNotFound,
			"no such customer is in the token's stores now, and token "+c.Name+" has no customers of its own, because it has no staff id")
	}
	return nil, problem.New(http.StatusNotFound, problem.CodeNotFound,
		"no such customer is in the token's stores now, or among this store associate's own customers")
}

// ownedFor is how long a customer stays the own of the guide who has served them last.
const ownedFor = 30 * state.Day

// servingKinds are the facts whose employee has served the customer. The role guide can send none of them,
// so no guide can make a stranger their own.
var servingKinds = []string{"staff.assisted", "code.scanned", "sale.completed"}

// isOwnCustomer reports whether the caller's employee is dedicated to a customer, or was the last to serve
// them, lately and in one of the caller's stores. A timeline has only the newest facts, and those first.
func isOwnCustomer(c *access.Caller, timeline []event.Fact, now state.Time) bool {
	if c.Staff == "" {
		return false
	}
	dedicated := slices.IndexFunc(timeline, func(f event.Fact) bool { return f.Kind == event.FactAgentDedicated })
	if dedicated >= 0 && timeline[dedicated].Staff == c.Staff {
		return true
	}
	served := slices.IndexFunc(timeline, func(f event.Fact) bool { return f.Staff != "" && slices.Contains(servingKinds, f.Kind) })
	if served < 0 {
		return false
	}
	last := &timeline[served]
	return last.Staff == c.Staff && c.HasLocation(last.Location) && now-last.Time < ownedFor
}
