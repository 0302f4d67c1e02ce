package retailapi

import (
	"context"
	"slices"
	"strings"
	"time"

	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
)

// API error (of one event): A grant of consent or a trait applies to nobody, because other people use its identifiers
// too. Specify an identifier that only the person uses.
const codeNoSubject = "no_subject"

const adviceOwnIdentifier = "; specify an identifier that only this person uses"

// forecastEvent is a [httpapi.Domain.Forecast]. The cluster decides whom an event is about only after it has replied.
func forecastEvent(
	ctx context.Context, stages *backend.Stages, events []operators.Event, deadline time.Time,
) httpapi.Forecast {
	_, isErasure := events[0].Payload.Value.(*event.SubjectErased)
	ids, brand := listPreferenceIdentifiers(events[0].Payload.Value)
	if !isErasure && len(ids) == 0 || !stages.HasLevel(feature.Subjects) || !stages.HasQuery("customer", "standing") {
		return httpapi.Forecast{}
	}
	ctx, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	homes := &homeFinder{stages: stages}
	if isErasure {
		return homes.forecastErasure(ctx, events)
	}
	return homes.forecastPreference(ctx, ids, customer.Question{GrantTime: events[0].Time, Brand: brand})
}

// listPreferenceIdentifiers returns the identifiers of an event that has no effect without a subject, and the brand
// that its grant is for.
func listPreferenceIdentifiers(payload any) (ids []event.Identifier, brand string) {
	switch e := payload.(type) {
	case *event.ConsentChanged:
		if e.Granted {
			ids, brand = e.Identifiers, e.Brand
		}
	case *event.TraitsChanged:
		if !slices.ContainsFunc(e.Traits, func(t event.TraitChange) bool { return t.Withdrawn }) {
			ids = e.Identifiers
		}
	}
	// A brand must not learn about the retailer's customers. An authenticated link can settle whose an identifier is.
	if slices.ContainsFunc(ids, func(id event.Identifier) bool { return id.Brand != "" }) || identity.OptsIn(ids) {
		return nil, ""
	}
	return ids, brand
}

// forecastPreference refuses a grant or traits if each candidate for their subject is shared or contested.
func (h *homeFinder) forecastPreference(
	ctx context.Context, ids []event.Identifier, question customer.Question,
) httpapi.Forecast {
	unreadable := httpapi.Forecast{Detail: "the identifiers can't be checked now; " + // a cause could name a pseudonym
		"an identity.alert of the kind not_applied follows if the event applies to nobody"}
	guards, err := h.readGuards(ctx)
	if err != nil {
		return unreadable
	}
	var skipped []string
	for _, key := range guards.ListSubjects(ids) {
		question.Identifier = key
		standing, err := h.readCandidate(ctx, guards, question)
		reason := identity.Contested
		switch {
		case err != nil:
			return unreadable
		case standing.Excluded == identity.Shared:
			reason = identity.Shared
		case !standing.IsContested:
			return httpapi.Forecast{}
		}
		skipped = append(skipped, identity.ShortKey(key)+" ("+reasonsToLeave[reason]+")")
	}
	return httpapi.Forecast{Refusal: codeNoSubject, SparesDuplicate: true,
		Detail: "not applied to " + strings.Join(skipped, ", ") + adviceOwnIdentifier}
}

// readCandidate does not query the home of an account, which is never contested.
func (h *homeFinder) readCandidate(
	ctx context.Context, guards *identity.Guards, question customer.Question,
) (event.Standing, error) {
	if guards.ClassOf(question.Identifier) != identity.ClassAccount {
		return h.queryStanding(ctx, &question)
	}
	place, err := h.readPlace(ctx, question.Identifier)
	if place == nil {
		return event.Standing{}, err
	}
	return event.Standing{Excluded: place.Excluded}, nil
}
