package retailapi

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"strings"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/operators"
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
	key   string // of the identifier that was asked for
	index uint64 // log index of the home's group
}

// detail says how much of a person a lookup reads.
type detail struct {
	links bool
	brand string // only what they did with it; a person who did nothing is not found

	recipients bool // also their encrypted recipients
}

var (
	profileOnly = detail{}
	withLinks   = detail{links: true}
)

// typeCustomer is the identifier type for a lookup by customer id.
const typeCustomer = "customer"

// personFinder finds a customer by what a request names them with.
type personFinder struct {
	homes  *homeFinder
	intake *backend.Intake // whose decoder pseudonymises
}

func newPersonFinder(stages *backend.Stages, intake *backend.Intake) *personFinder {
	return &personFinder{homes: &homeFinder{stages: stages}, intake: intake}
}

// findPerson tries each pseudonym that an erasure would reach, the current one first.
func (f *personFinder) findPerson(ctx context.Context, typ, value string, d detail, consistency connectors.Consistency) (*person, error) {
	if strings.EqualFold(typ, typeCustomer) {
		key, err := f.homes.keyOfCustomer(ctx, value, consistency)
		if err != nil {
			return nil, err
		}
		return f.homes.findByKey(ctx, key, d, consistency)
	}
	// What an earlier release has stored under a placeholder is shown with its links, so that it can be split or erased.
	// But a till that sends one must not get offers for those people.
	if !d.links && wire.IdentifiesNobody(typ, value) {
		return nil, refuseNobody()
	}
	keys, err := f.identifierKeys(ctx, typ, value)
	if err != nil {
		return nil, err
	}
	keys, err = f.resolveBareNumbers(ctx, keys, consistency)
	if err != nil {
		return nil, problem.Of("identifier", err)
	}
	var reason *problem.Problem
	for _, key := range keys {
		found, err := f.homes.findByKey(ctx, key, d, consistency)
		var p *problem.Problem
		if !errors.As(err, &p) || p.Status != http.StatusNotFound {
			return found, err
		}
		if reason == nil || reason.Code == problem.CodeNotFound && p.Code != problem.CodeNotFound {
			reason = p
		}
	}
	return nil, reason
}

// resolveBareNumbers returns the keys to look up. A phone number counts without its extension only if the extension
// is unknown, and the number has a customer or an erasure that holds for its extensions.
func (f *personFinder) resolveBareNumbers(
	ctx context.Context, keys []string, consistency connectors.Consistency,
) ([]string, error) {
	own, bare := identity.SplitBareNumbers(keys)
	if len(bare) == 0 {
		return own, nil
	}
	var usable []string
	for i, key := range slices.Concat(own, bare) {
		place, _, err := backend.Query[identity.Status](ctx, f.homes.stages, "identifier", "place", key,
			&operators.NoQuestion{}, consistency)
		switch {
		case errors.Is(err, connectors.ErrNotFound):
		case err != nil:
			return nil, err
		case place.Home == "" && place.Excluded == "":
		case i < len(own):
			return own, nil
		case place.HoldsExtensions() || place.ErasesExtensions():
			usable = append(usable, key)
		}
	}
	if len(usable) == 0 {
		return own, nil
	}
	return usable, nil
}

// identifierKeys returns a raw identifier's keys by decoding it as an erasure. The decoder's error
// is not passed on, because it would quote the identifier.
func (f *personFinder) identifierKeys(ctx context.Context, typ, value string) (keys []string, err error) {
	type identifier struct {
		Type  string `json:"type"`
		Value string `json:"value"`
	}
	body, err := json.Marshal(map[string]any{"identifiers": []identifier{{typ, value}}})
	if err != nil {
		return nil, problem.Of("identifier", err)
	}
	members, err := f.intake.DecodeEvents(body, backend.NewBodyHeaders(ctx), backend.EnvelopeDefaults{ID: "query", Type: "subject.erased"})
	for _, e := range slices.Concat(members...) {
		if named, ok := e.Payload.Value.(*event.SubjectErased); ok {
			for _, id := range named.Identifiers {
				keys = append(keys, event.IdentifierKey(id))
			}
		}
	}
	if err != nil || len(keys) == 0 {
		return nil, refuseNobody()
	}
	return keys, nil
}

func refuseNobody() error {
	return problem.New(http.StatusBadRequest, problem.CodeBadParameter,
		"the identifier is invalid: specify a type, such as phone, and a valid value of that type, such as the phone number")
}
