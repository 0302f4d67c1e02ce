package customer

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
)

// preferenceRecorder adds what a person has said of themselves, consents and traits, to the member that brought it.
type preferenceRecorder struct {
	*call
	brands    *brandKeeper
	consents  *consentStore
	traits    *traitStore
	afterFact *factPublisher
	sightings *sightingRecorder
	guard     *consentGuard

	seek operators.Out[event.MemberUpdated]
}

const kindConsentChanged = "consent.changed"

// recordPreference stores a consent or traits, unless they may be those of another user of the identifier.
func (pr *preferenceRecorder) recordPreference(m Member, e *event.MemberUpdated) {
	key := e.Identifier
	if e.Consent != nil && !e.Consent.Granted {
		pr.recordWithdrawal(m, e)
		return
	}
	switch isOwn := !pr.mayBeAnothers(e); {
	case isOwn && e.Consent != nil:
		pr.recordConsent(key, m, e.Consent, e.Route)
	case isOwn:
		pr.recordTraits(key, m, e.Traits, e.Route)
	case len(e.Route.Others) > 0:
		pr.seek.Emit(pr.c, e.Route.Others[0], identity.OfferToNext(e))
	case e.Route.Kind != event.RouteCopy:
		pr.guard.alertContested(key)
	}
}

// readUsage returns nil if nobody else can be using a message's identifier. Below feature.Subjects there is no route.
func (pr *preferenceRecorder) readUsage(e *event.MemberUpdated) *usage {
	if e.Route == nil {
		return nil
	}
	pr.policies.loadGuards(pr.c)
	if pr.policies.guards.ClassOf(e.Identifier) == identity.ClassAccount {
		return nil
	}
	return pr.roster.readUsage(pr.policies.guards, e.Identifier)
}

// mayBeAnothers reports whether the identifier of a grant or traits is contested, or came with that of its other user.
func (pr *preferenceRecorder) mayBeAnothers(e *event.MemberUpdated) bool {
	u := pr.readUsage(e)
	if u == nil || planted.Is("identity: a grant reaches all that it names") {
		return false
	}
	for _, next := range pr.roster.readResidents(e.Route.Others...) {
		if slices.Contains(u.otherUsers, next.formerID) {
			return true
		}
	}
	if e.Consent != nil {
		return u.isContestedAt(e.Consent.Time, cmp.Or(e.Route.Brand, e.Consent.Brand))
	}
	return u.isContestedAt(e.Traits[0].Time, e.Route.Brand)
}

// recordWithdrawal always stores a withdrawal of consent. From its subject, it also reaches the identifier's other
// users. A subject of whom nothing else is known does not tell which user of another identifier has sent it.
func (pr *preferenceRecorder) recordWithdrawal(m Member, e *event.MemberUpdated) {
	x := *e.Consent
	if e.Route != nil && e.Route.Kind != event.RouteCopy {
		if u := pr.readUsage(e); u != nil {
			x.IsAmbiguous = true
			pr.guard.spreadWithdrawal(u, &x)
		}
		if len(e.Route.Skipped) > 0 && len(pr.roster.readUsage(pr.policies.guards, e.Identifier).companions) == 0 {
			pr.withdrawForSkipped(e.Route.Skipped, &x, m.FirstSeen == 0 || m.FirstSeen == x.Time)
		}
	}
	pr.recordConsent(e.Identifier, m, &x, e.Route)
	if e.Route != nil && !e.Route.IsRepeat {
		pr.guard.crossLaterSplits(e.Identifier, &x)
	}
}

// withdrawForSkipped sends a withdrawal to the users of the event's other identifiers. A subject with a history of its
// own reaches only its household, which lives in this home, and not all who have given a store's phone number.
func (pr *preferenceRecorder) withdrawForSkipped(keys []string, x *event.Consent, isNew bool) {
	for _, key := range keys {
		if isNew || len(pr.roster.readResidents(key)) > 0 {
			pr.guard.sendWithdrawal(key, event.RouteUsers, x)
		}
	}
}

func (pr *preferenceRecorder) recordConsent(key string, m Member, consent *event.Consent, route *event.SubjectRoute) {
	if route != nil && pr.consents.exceedsBrandShare(key, &m, consent) {
		operators.CountForgotten(pr.c, "consents", 1)
		if consent.Granted {
			return
		}
		consent = &event.Consent{Purpose: consent.Purpose, Brand: consent.Brand, Time: consent.Time}
	}
	if pr.policies.keepsBrands {
		pr.brands.AddConsent(key, m.OwnID, &hideReplaced([]event.Consent{*consent})[0])
	}
	pr.storeOrWiden(key, m, consent, route)
}

// storeOrWiden stores a consent or refusal with its identifier. When the rows are full a consent may
// be dropped, but a refusal is widened.
func (pr *preferenceRecorder) storeOrWiden(key string, m Member, consent *event.Consent, route *event.SubjectRoute) {
	stored := pr.consents.storeConsent(key, &m, consent)
	if !stored {
		if widened := pr.consents.widenRefusal(consent); !consent.Granted && consentRow(key, widened) != consentRow(key, consent) {
			if pr.policies.keepsBrands {
				pr.brands.NoteWidened(key, m.OwnID, widened, pr.consents.findConsent(key, widened))
			}
			pr.storeOrWiden(key, m, widened, route)
		}
		return
	}
	pr.sightings.markSeen(key, m, consent.Time, nil, route)
	cause := pr.c.Cause()
	pr.afterFact.reactToFact(key, newConsentFact(consent, cause.Source, cause.ID))
}

// newConsentFact returns the trigger for a change of consent.
func newConsentFact(x *event.Consent, source, id string) *event.Fact {
	return &event.Fact{Kind: kindConsentChanged, Time: x.Time, Source: source, ID: id, Brand: x.Brand, Medium: x.Medium,
		Reason: x.Purpose}
}

// recordTraits stores traits with their identifier.
func (pr *preferenceRecorder) recordTraits(key string, m Member, traits []event.Trait, route *event.SubjectRoute) {
	pr.traits.storeTraits(key, m.Customer, traits)
	at, cause := traits[0].Time, pr.c.Cause()
	pr.sightings.markSeen(key, m, at, nil, route)
	pr.afterFact.reactToFact(key, &event.Fact{Kind: event.FactTraitsChanged, Time: at, Source: cause.Source, ID: cause.ID})
}
