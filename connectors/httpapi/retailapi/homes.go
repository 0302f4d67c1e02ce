package retailapi

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/internal/lib/wait"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/identity"
)

// homeFinder finds a customer by an id or a pseudonym, wherever they have moved. It never sees a raw identifier.
type homeFinder struct {
	stages *backend.Stages
}

const (
	// moveTimeout is how long a lookup waits for a customer who is moving between homes.
	moveTimeout = 2 * time.Second
	// moveRetryInterval is the pause between its attempts.
	moveRetryInterval = 20 * time.Millisecond
)

func (h *homeFinder) findByKey(ctx context.Context, key string, d detail, consistency connectors.Consistency) (*person, error) {
	shown := identity.ShortKey(key)
	for until := time.Now().Add(moveTimeout); time.Now().Before(until); {
		place, _, err := backend.Query[identity.Status](ctx, h.stages, "identifier", "place", key, &operators.NoQuestion{}, consistency)
		if err != nil && !errors.Is(err, connectors.ErrNotFound) {
			return nil, problem.Of(shown, err)
		}
		if place == nil || place.Excluded != "" || place.Home == "" {
			return nil, problemOfIdentifier(shown, place)
		}
		p, err := h.queryHome(ctx, place.Home, key, d, consistency)
		if err != nil {
			return nil, problem.Of(shown, err)
		}
		if p != nil && d.brand != "" && p.BrandCustomer == "" {
			return nil, refuseStranger()
		}
		if p != nil {
			return p, nil
		}
		if !wait.Sleep(ctx, moveRetryInterval) {
			return nil, problem.Of(shown, ctx.Err())
		}
	}
	return nil, problem.New(http.StatusServiceUnavailable, problem.CodeUnavailable,
		shown+": the customer's data is being moved; retry the request")
}

// maxMoves is how many moves are followed before the identifier is queried again.
const maxMoves = 8

// queryHome queries a home and follows the customer's moves. It returns nil while they are in transit.
func (h *homeFinder) queryHome(ctx context.Context, home, key string, d detail, consistency connectors.Consistency) (*person, error) {
	for range maxMoves {
		question := &customer.Question{Identifier: key, Links: d.links, Brand: d.brand, Recipients: d.recipients}
		view, index, err := backend.Query[customer.View](ctx, h.stages, "customer", "customer", home, question, consistency)
		switch {
		case errors.Is(err, connectors.ErrNotFound):
			return nil, nil
		case err != nil:
			return nil, err
		case view.Moved == "":
			return &person{view, home, key, index}, nil
		}
		home = view.Moved
	}
	return nil, nil
}

// problemOfIdentifier explains why an identifier belongs to no customer.
func problemOfIdentifier(shown string, place *identity.Status) *problem.Problem {
	code, text := problem.CodeNotFound, "no customer has this identifier"
	if place != nil {
		switch place.Excluded {
		case identity.Shared:
			code, text = codeShared, "the identifier is shared by too many people to identify a customer"
		case identity.Staff:
			code, text = codeStaff, "the identifier belongs to an employee, and employees have no profiles"
		case identity.Erased:
			code, text = codeErased, "this person was erased"
		}
	}
	return problem.New(http.StatusNotFound, code, shown+": "+text)
}

// keyOfCustomer returns the key of the identifier from which a customer id was derived.
func (h *homeFinder) keyOfCustomer(ctx context.Context, value string, consistency connectors.Consistency) (string, error) {
	if err := backend.CheckKey("customer", value); err != nil {
		return "", err
	}
	entry, _, err := backend.Query[customer.DirectoryEntry](ctx, h.stages, "directory", "entry", value, &customer.DirectoryQuestion{Customer: value}, consistency)
	switch {
	case errors.Is(err, connectors.ErrNotFound):
		return "", problem.New(http.StatusNotFound, problem.CodeNotFound, "no customer has this id")
	case err != nil:
		return "", problem.Of("customer", err)
	case entry.Identifier == "":
		return "", problem.New(http.StatusNotFound, codeErased, "this person was erased")
	}
	return entry.Identifier, nil
}

// listCustomerNames returns a customer's id, the ids that were merged into it, and the keys of their identifiers.
func (h *homeFinder) listCustomerNames(ctx context.Context, id string, consistency connectors.Consistency) ([]string, error) {
	key, err := h.keyOfCustomer(ctx, id, consistency)
	if err != nil {
		return nil, err
	}
	p, err := h.findByKey(ctx, key, profileOnly, consistency)
	if err != nil {
		return nil, err
	}
	members, _, err := backend.Query[customer.Members](ctx, h.stages, "customer", "members", p.home, &customer.Question{Identifier: key}, consistency)
	if errors.Is(err, connectors.ErrNotFound) {
		err = fmt.Errorf("%w: the customer's data is being moved; retry the request", connectors.ErrUnavailable)
	}
	if err != nil {
		return nil, problem.Of("customer", err)
	}
	return slices.Concat([]string{p.Profile.Customer}, p.Aliases, members.Keys), nil
}
