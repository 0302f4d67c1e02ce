package httpapi

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"strings"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
)

// person is the customer behind an identifier. A lookup pseudonymises the raw identifier, asks
// its key for the customer's home, and follows moves from there. Errors show only the
// identifier's type and six digits of its pseudonym.
type person struct {
	*customer.View
	home  string
	index uint64 // log index of the home's group
}

// detail says how much of a person a lookup reads.
type detail int

const (
	profileOnly detail = iota
	withLinks
)

// typeCustomer is the identifier type for a lookup by customer id.
const typeCustomer = "customer"

const (
	// moveTimeout is how long a lookup waits for a customer who is moving between homes.
	moveTimeout = 2 * time.Second
	// moveRetryInterval is the pause between its attempts.
	moveRetryInterval = 20 * time.Millisecond
)

// findPerson tries each pseudonym that an erasure would reach, the current one first.
func (a *api) findPerson(ctx context.Context, typ, value string, d detail, consistency connectors.Consistency) (*person, error) {
	if strings.EqualFold(typ, typeCustomer) {
		key, err := a.keyOfCustomer(ctx, value, consistency)
		if err != nil {
			return nil, err
		}
		return a.findByKey(ctx, key, d, consistency)
	}
	keys, err := a.identifierKeys(typ, value)
	if err != nil {
		return nil, err
	}
	var reason *Problem
	for _, key := range keys {
		found, err := a.findByKey(ctx, key, d, consistency)
		var p *Problem
		if !errors.As(err, &p) || p.Status != http.StatusNotFound {
			return found, err
		}
		if reason == nil || reason.Code == codeNotFound && p.Code != codeNotFound {
			reason = p
		}
	}
	return nil, reason
}

func (a *api) findByKey(ctx context.Context, key string, d detail, consistency connectors.Consistency) (*person, error) {
	shown := identity.ShortKey(key)
	for until := time.Now().Add(moveTimeout); time.Now().Before(until); {
		place, _, err := queryStage[identity.Status](ctx, a, "identifier", "place", key, &identity.Question{}, consistency)
		if err != nil && !errors.Is(err, connectors.ErrNotFound) {
			return nil, problemOf(shown, err)
		}
		if place == nil || place.Excluded != "" || place.Home == "" {
			return nil, problemOfIdentifier(shown, place)
		}
		p, err := a.queryHome(ctx, place.Home, key, d, consistency)
		if err != nil {
			return nil, problemOf(shown, err)
		}
		if p != nil {
			return p, nil
		}
		select {
		case <-ctx.Done():
			return nil, problemOf(shown, ctx.Err())
		case <-time.After(moveRetryInterval):
		}
	}
	return nil, newProblem(http.StatusServiceUnavailable, codeUnavailable, shown+": all that is known is just being moved; ask again")
}

// maxMoves is how many moves are followed before the identifier is queried again.
const maxMoves = 8

// queryHome queries a home and follows the customer's moves. It returns nil while they are in transit.
func (a *api) queryHome(ctx context.Context, home, key string, d detail, consistency connectors.Consistency) (*person, error) {
	for range maxMoves {
		view, index, err := queryStage[customer.View](ctx, a, "customer", "customer", home, &customer.Question{Identifier: key, Links: d == withLinks}, consistency)
		switch {
		case errors.Is(err, connectors.ErrNotFound):
			return nil, nil
		case err != nil:
			return nil, err
		case view.Moved == "":
			return &person{view, home, index}, nil
		}
		home = view.Moved
	}
	return nil, nil
}

// problemOfIdentifier explains why an identifier belongs to no customer.
func problemOfIdentifier(shown string, place *identity.Status) *Problem {
	code, text := codeNotFound, "nothing is known of who that is"
	if place != nil {
		switch place.Excluded {
		case identity.Shared:
			code, text = codeShared, "many persons use it, so it stands for none of them"
		case identity.Staff:
			code, text = codeStaff, "it is an employee's own, and nothing is kept of employees"
		case identity.Erased:
			code, text = codeErased, "this person was erased"
		}
	}
	return newProblem(http.StatusNotFound, code, shown+": "+text)
}

// keyOfCustomer returns the key of the identifier from which a customer id was derived.
func (a *api) keyOfCustomer(ctx context.Context, value string, consistency connectors.Consistency) (string, error) {
	if err := checkKey("customer", value); err != nil {
		return "", err
	}
	entry, _, err := queryStage[customer.DirectoryEntry](ctx, a, "directory", "entry", value, &customer.DirectoryQuestion{Customer: value}, consistency)
	switch {
	case errors.Is(err, connectors.ErrNotFound):
		return "", newProblem(http.StatusNotFound, codeNotFound, "no customer has this id")
	case err != nil:
		return "", problemOf("customer", err)
	case entry.Identifier == "":
		return "", newProblem(http.StatusNotFound, codeErased, "this person was erased")
	}
	return entry.Identifier, nil
}

// identifierKeys returns a raw identifier's keys by decoding it as an erasure. The decoder's error
// is not passed on, because it would quote the identifier.
func (a *api) identifierKeys(typ, value string) (keys []string, err error) {
	type identifier struct {
		Type  string `json:"type"`
		Value string `json:"value"`
	}
	body, err := json.Marshal(map[string]any{"identifiers": []identifier{{typ, value}}})
	if err != nil {
		return nil, problemOf("identifier", err)
	}
	members, err := a.decodeEvents(body, bodyHeaders{}, envelopeDefaults{id: "query", eventType: "subject.erased"})
	for _, e := range slices.Concat(members...) {
		if named, ok := e.Payload.Value.(*event.SubjectErased); ok {
			for _, id := range named.Identifiers {
				keys = append(keys, event.IdentifierKey(id))
			}
		}
	}
	if err != nil || len(keys) == 0 {
		return nil, newProblem(http.StatusBadRequest, codeBadParameter,
			"the identifier names nobody: its type is a word such as phone, its value what the person is known by there")
	}
	return keys, nil
}
