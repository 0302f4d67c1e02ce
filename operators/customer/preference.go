package customer

import "anabranch.dev/operators/event"

// preferenceRecorder adds what a person has said of themselves, consents and traits, to the member that brought it.
type preferenceRecorder struct {
	*call
	brands    *brandKeeper
	consents  *consentStore
	traits    *traitStore
	afterFact *factPublisher
	sightings *sightingRecorder
}

const kindConsentChanged = "consent.changed"

func (pr *preferenceRecorder) recordConsent(key string, m Member, consent *event.Consent) {
	if pr.policies.keepsBrands {
		pr.brands.AddConsent(key, m.OwnID, consent)
	}
	pr.storeOrWiden(key, m, consent)
}

// storeOrWiden stores a consent or refusal with its identifier. When the rows are full a consent may
// be dropped, but a refusal is widened.
func (pr *preferenceRecorder) storeOrWiden(key string, m Member, consent *event.Consent) {
	stored := pr.consents.storeConsent(key, &m, consent)
	if !stored {
		if widened := pr.consents.widenRefusal(consent); !consent.Granted && *widened != *consent {
			if pr.policies.keepsBrands {
				pr.brands.NoteWidened(key, m.OwnID, widened, pr.consents.findConsent(key, widened))
			}
			pr.storeOrWiden(key, m, widened)
		}
		return
	}
	pr.sightings.markSeen(key, m, consent.Time)
	cause := pr.c.Cause()
	pr.afterFact.reactToFact(key, &event.Fact{Kind: kindConsentChanged, Time: consent.Time, Source: cause.Source, ID: cause.ID, Brand: consent.Brand,
		Medium: consent.Medium, Reason: consent.Purpose})
}

// recordTraits stores traits with their identifier.
func (pr *preferenceRecorder) recordTraits(key string, m Member, traits []event.Trait) {
	pr.traits.storeTraits(key, m.Customer, traits)
	at, cause := traits[0].Time, pr.c.Cause()
	pr.sightings.markSeen(key, m, at)
	pr.afterFact.reactToFact(key, &event.Fact{Kind: event.FactTraitsChanged, Time: at, Source: cause.Source, ID: cause.ID})
}
