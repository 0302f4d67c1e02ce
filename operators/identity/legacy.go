package identity

import "anabranch.dev/operators/event"

// This file has what the levels below feature.Subjects do instead of choosing a subject.

// recordLegacyConsent sends a grant or a withdrawal to each of its identifiers.
func (tx *txn) recordLegacyConsent(ids []event.Identifier, consent *event.Consent) {
	c := tx.c
	tx.linkCooccurring(ids, consent.Time, c.Cause().Source, c.Cause().ID)
	for _, i := range ids {
		key := event.IdentifierKey(i)
		if key != c.Key() {
			tx.o.Seek.Emit(c, key, &event.MemberUpdated{Identifier: key, Consent: consent})
		} else if tx.admitEvent(consent.Time, consent.Granted) {
			tx.sendToHome(&event.MemberUpdated{Consent: consent})
		}
	}
}

// recordLegacyTraits gives traits to the anchor, and the withdrawn ones to all other identifiers.
func (tx *txn) recordLegacyTraits(ids []event.Identifier, traits, withdrawn []event.Trait) {
	if tx.admitEvent(tx.c.EventTime(), false) {
		tx.sendToHome(&event.MemberUpdated{Traits: traits})
	}
	for _, i := range ids {
		if key := event.IdentifierKey(i); key != tx.c.Key() && len(withdrawn) > 0 {
			tx.o.Seek.Emit(tx.c, key, &event.MemberUpdated{Identifier: key, Traits: withdrawn})
		}
	}
}
