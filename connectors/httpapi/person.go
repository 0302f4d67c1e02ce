package httpapi

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"strings"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/state"
)

// A person is asked for by one of his identifiers, as it is typed. The node turns it
// into a pseudonym, as it does with those of events, and what is said of it from then
// on is its type and six digits. The identifier says at which home he is kept, and the
// home may say that he has moved on.

// typeCustomer is in the place of an identifier's type where a customer's own id is
// given, as alerts and values name him.
const typeCustomer = "customer"

// person is whom an identifier stands for.
type person struct {
	*customer.View
	index uint64 // of his home's group
}

const (
	// patience is how long somebody is looked for who is on his way between homes.
	patience = 2 * time.Second
	// lookAgain is how long to wait until he may have arrived.
	lookAgain = 20 * time.Millisecond
)

// find looks for a person under each pseudonym that an erasure would reach, the one of
// today's events first.
func (a *api) find(ctx context.Context, typ, value, consistency string) (*person, error) {
	if strings.EqualFold(typ, typeCustomer) {
		key, err := a.keyOfCustomer(ctx, value, consistency)
		if err != nil {
			return nil, err
		}
		return a.findByKey(ctx, key, consistency)
	}
	keys, err := a.pseudonyms(typ, value)
	if err != nil {
		return nil, err
	}
	var reason *Problem
	for _, key := range keys {
		found, err := a.findByKey(ctx, key, consistency)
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

func (a *api) findByKey(ctx context.Context, key, consistency string) (*person, error) {
	shown := identity.Short(key)
	for until := time.Now().Add(patience); time.Now().Before(until); {
		place, _, err := put[identity.Place](ctx, a, "identifier", "place", key, &identity.Question{}, consistency)
		if err != nil && !errors.Is(err, connectors.ErrNotFound) {
			return nil, problemOf(shown, err)
		}
		if place == nil || place.Barred != "" || place.Home == "" {
			return nil, nobody(shown, place)
		}
		p, err := a.atHome(ctx, place.Home, key, consistency)
		if err != nil {
			return nil, problemOf(shown, err)
		}
		if p != nil {
			return p, nil
		}
		select {
		case <-ctx.Done():
			return nil, problemOf(shown, ctx.Err())
		case <-time.After(lookAgain):
		}
	}
	p := problem(http.StatusServiceUnavailable, codeUnavailable, shown+": all that is known is just being moved; ask again")
	p.retryAfter = "1"
	return nil, p
}

// maxMoves is how often somebody is followed to another home before his identifier is
// asked again.
const maxMoves = 8

// atHome asks a home, and where he has gone from there. It is nil if he is on his way.
func (a *api) atHome(ctx context.Context, home, key, consistency string) (*person, error) {
	for range maxMoves {
		view, index, err := put[customer.View](ctx, a, "customer", "customer", home, &customer.Question{Identifier: key}, consistency)
		switch {
		case errors.Is(err, connectors.ErrNotFound):
			return nil, nil
		case err != nil:
			return nil, err
		case view.Moved == "":
			return &person{view, index}, nil
		}
		home = view.Moved
	}
	return nil, nil
}

// nobody says why an identifier stands for no person.
func nobody(shown string, place *identity.Place) *Problem {
	code, text := codeNotFound, "nothing is known of who that is"
	if place != nil {
		switch place.Barred {
		case identity.Shared:
			code, text = codeShared, "many persons use it, so it stands for none of them"
		case identity.Staff:
			code, text = codeStaff, "it is an employee's own, and nothing is kept of employees"
		case identity.Erased:
			code, text = codeErased, "this person was erased"
		}
	}
	return problem(http.StatusNotFound, code, shown+": "+text)
}

// keyOfCustomer is the key of the identifier that a customer was named after.
func (a *api) keyOfCustomer(ctx context.Context, value, consistency string) (string, error) {
	if err := checkKey("customer", value); err != nil {
		return "", err
	}
	entry, _, err := put[customer.DirectoryEntry](ctx, a, "directory", "entry", value, &customer.DirectoryQuestion{Customer: value}, consistency)
	switch {
	case errors.Is(err, connectors.ErrNotFound):
		return "", problem(http.StatusNotFound, codeNotFound, "no customer has this id")
	case err != nil:
		return "", problemOf("customer", err)
	case entry.Identifier == "":
		return "", problem(http.StatusNotFound, codeErased, "this person was erased")
	}
	return entry.Identifier, nil
}

// pseudonyms has an identifier read as one of an erasure. What the decoder says of one
// that is no good is not passed on: it would quote it.
func (a *api) pseudonyms(typ, value string) (keys []string, err error) {
	type identifier struct {
		Type  string `json:"type"`
		Value string `json:"value"`
	}
	body, err := json.Marshal(map[string]any{"identifiers": []identifier{{typ, value}}})
	if err != nil {
		return nil, problemOf("identifier", err)
	}
	events, err := a.decodeAll(body, envelopeDefaults{id: "query", eventType: "subject.erased"})
	for _, e := range events {
		if named, ok := e.Payload.Value.(*event.SubjectErased); ok {
			for _, id := range named.Identifiers {
				keys = append(keys, event.IdentifierKey(id))
			}
		}
	}
	if err != nil || len(keys) == 0 {
		return nil, problem(http.StatusBadRequest, codeBadParameter,
			"the identifier names nobody: its type is a word such as phone, its value what the person is known by there")
	}
	return keys, nil
}

// put puts a question to a stage that the API knows.
func put[A any](ctx context.Context, a *api, stage, query, key string, question state.Visitable, consistency string) (*A, uint64, error) {
	if a.cfg.Plan.Query(stage, query) == nil {
		return nil, 0, problem(http.StatusNotFound, codeNotFound, "this topology has no query "+stage+"?"+query)
	}
	answer, index, err := a.cfg.Cluster.Ask(ctx, stage, query, key, question, connectors.Consistency(consistency))
	if err != nil {
		return nil, 0, err
	}
	return any(answer).(*A), index, nil
}
