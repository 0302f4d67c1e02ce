package retailapi

import (
	"context"
	"errors"
	"net/http"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/policy"
)

// readGuards returns the guards of the identity policy in force.
func (h *homeFinder) readGuards(ctx context.Context) (*identity.Guards, error) {
	answer, err := backend.QueryIfKnown[policy.Answer](ctx, h.stages, "policy", "policy", policy.NameIdentity,
		&policy.Question{})
	if err != nil {
		return nil, err
	}
	if answer == nil { // the topology takes no policies
		return identity.NewGuards(policy.Default(policy.NameIdentity).Identity), nil
	}
	return identity.NewGuards(answer.Current.Identity), nil
}

// readStanding says whose an identifier is. Below feature.Subjects it only says whether the identifier is excluded,
// because some node may not know the query.
func (h *homeFinder) readStanding(ctx context.Context, key string) (event.Standing, error) {
	return h.queryStanding(ctx, &customer.Question{Identifier: key})
}

func (h *homeFinder) queryStanding(ctx context.Context, q *customer.Question) (event.Standing, error) {
	key := q.Identifier
	standing := event.Standing{Identifier: key}
	place, err := h.readPlace(ctx, key)
	if err != nil || place == nil {
		return standing, err
	}
	standing.Excluded = place.Excluded
	if !h.stages.HasLevel(feature.Subjects) {
		return standing, nil
	}
	atHome, err := queryMember[event.Standing](ctx, h, "standing", q, place)
	if atHome == nil {
		return standing, err
	}
	return *atHome, nil
}

// findSubject returns the first candidate for an event's subject that is neither shared nor contested, or "". It also
// returns the candidates before that one. question has the time and brand of a grant, if the event is one.
func (h *homeFinder) findSubject(
	ctx context.Context, ids []event.Identifier, question customer.Question,
) (key string, skipped []event.Standing, err error) {
	guards, err := h.readGuards(ctx)
	if err != nil {
		return "", nil, err
	}
	for _, key := range guards.ListSubjects(ids) {
		question.Identifier = key
		standing, err := h.readCandidate(ctx, guards, question)
		if err != nil {
			return "", nil, err
		}
		if standing.Excluded != identity.Shared && !standing.IsContested {
			return key, skipped, nil
		}
		skipped = append(skipped, standing)
	}
	return "", skipped, nil
}

// readCandidate does not query the home of an account, which is never contested.
func (h *homeFinder) readCandidate(
	ctx context.Context, guards *identity.Guards, question customer.Question,
) (event.Standing, error) {
	if guards.ClassOf(question.Identifier) != identity.ClassAccount {
		return h.queryStanding(ctx, &question)
	}
	standing := event.Standing{Identifier: question.Identifier}
	place, err := h.readPlace(ctx, question.Identifier)
	if place != nil {
		standing.Excluded = place.Excluded
	}
	return standing, err
}

// readPlace returns nil for an unknown identifier.
func (h *homeFinder) readPlace(ctx context.Context, key string) (*identity.Status, error) {
	return backend.QueryIfKnown[identity.Status](ctx, h.stages, "identifier", "place", key, &operators.NoQuestion{})
}

// findIfKnown returns the customer of an identifier, or nil if the identifier is nobody's.
func (h *homeFinder) findIfKnown(ctx context.Context, key string) (*person, error) {
	found, err := h.findByKey(ctx, key, profileOnly, connectors.Linearizable)
	if p, ok := errors.AsType[*problem.Problem](err); ok && p.Status == http.StatusNotFound {
		return nil, nil
	}
	return found, err
}

// queryMember queries the home of an identifier. It returns nil if the identifier is nobody's.
func queryMember[A any](
	ctx context.Context, h *homeFinder, query string, question *customer.Question, place *identity.Status,
) (*A, error) {
	if place == nil || place.Excluded != "" || place.Home == "" {
		return nil, nil
	}
	for home := place.Home; ctx.Err() == nil; {
		answer, _, err := backend.Query[A](ctx, h.stages, "customer", query, home, question, connectors.Linearizable)
		if !errors.Is(err, connectors.ErrNotFound) {
			return answer, err
		}
		// The customer is moving. Following them reads their whole profile, which is why it comes second.
		moved, err := h.findIfKnown(ctx, question.Identifier)
		if moved == nil {
			return nil, err
		}
		home = moved.home
	}
	return nil, ctx.Err()
}
