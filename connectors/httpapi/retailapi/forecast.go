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
	subject, skipped, err := h.findSubject(ctx, ids, question)
	switch {
	case err != nil: // its text could name a pseudonym
		return httpapi.Forecast{Detail: "the identifiers can't be checked now; " +
			"an identity.alert of the kind not_applied follows if the event applies to nobody"}
	case subject != "":
		return httpapi.Forecast{}
	}
	var names []string
	for _, standing := range skipped {
		reason := identity.Contested
		if standing.Excluded == identity.Shared {
			reason = identity.Shared
		}
		names = append(names, identity.ShortKey(standing.Identifier)+" ("+reasonsToLeave[reason]+")")
	}
	return httpapi.Forecast{Refusal: codeNoSubject, SparesDuplicate: true,
		Detail: "not applied to " + strings.Join(names, ", ") + adviceOwnIdentifier}
}
