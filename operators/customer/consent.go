package customer

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

const kindConsentChanged = "consent.changed"

// recordConsent stores a consent or refusal with its identifier, one row per purpose, medium
// and brand. When the rows are full a consent may be dropped, but a refusal is widened.
func (tx *txn) recordConsent(key string, m Member, consent *event.Consent) {
	row := consentRow(key, consent)
	before, known := tx.o.consents.Get(tx.c, row)
	if !known {
		if m.Consents >= maxConsents && !tx.evictConsent(key, &m, consent) {
			if !consent.Granted && consent.Brand+consent.Medium != "" { // refuse the whole purpose instead
				tx.recordConsent(key, m, &event.Consent{Purpose: consent.Purpose, Time: consent.Time})
			}
			return
		}
		m.Consents++
	}
	if !known || overridesConsent(consent, &before) {
		tx.o.consents.Set(tx.c, row, *consent)
	}
	if tx.large != nil {
		tx.indexConsent(m.Customer, consent)
	}
	tx.markSeen(key, m, consent.Time)
	cause := tx.c.Cause()
	tx.reactToFact(key, &event.Fact{Kind: kindConsentChanged, Time: consent.Time, Source: cause.Source, ID: cause.ID, Brand: consent.Brand,
		Medium: consent.Medium, Reason: consent.Purpose})
}

// evictConsent makes room for a refusal. It drops a specific consent, which at worst is asked
// for again, or a specific refusal that the new one covers.
func (tx *txn) evictConsent(key string, m *Member, consent *event.Consent) bool {
	spare := ""
	if !consent.Granted {
		all := consent.Brand+consent.Medium == ""
		tx.o.consents.Scan(tx.c, operators.RowKey(key), func(row string, x *event.Consent) bool {
			if x.Brand+x.Medium != "" && (x.Granted || all && x.Purpose == consent.Purpose) {
				spare = row
			}
			return spare == ""
		})
	}
	if spare == "" {
		return false
	}
	tx.o.consents.Delete(tx.c, spare)
	m.Consents--
	if tx.large != nil {
		tx.large.Dirty = true // the index still has it
	}
	return true
}

// overridesConsent reports whether a consent replaces another: the later wins, and at the same
// time the refusal.
func overridesConsent(consent, other *event.Consent) bool {
	return consent.Time > other.Time || consent.Time == other.Time && !consent.Granted
}

func consentRow(key string, s *event.Consent) string {
	return operators.RowKey(key, s.Purpose, s.Medium, s.Brand)
}

// mergeConsents returns the consents in force across some members.
func (v *view) mergeConsents(list []resident) (all []event.Consent) {
	for i := range list {
		if list[i].Consents == 0 {
			continue
		}
		v.o.consents.Each(v.r, operators.RowKey(list[i].key), func(_ string, consent *event.Consent) {
			n, known := slices.BinarySearchFunc(all, consent, func(a event.Consent, b *event.Consent) int {
				return cmp.Or(cmp.Compare(a.Purpose, b.Purpose), cmp.Compare(a.Medium, b.Medium), cmp.Compare(a.Brand, b.Brand))
			})
			if !known {
				all = slices.Insert(all, n, *consent)
			} else if overridesConsent(consent, &all[n]) {
				all[n] = *consent
			}
		})
	}
	return all
}

func (tx *txn) indexConsent(label string, consent *event.Consent) {
	row := consentRow(label, consent)
	if before, known := tx.o.latestConsents.Get(tx.c, row); !known || overridesConsent(consent, &before) {
		tx.o.latestConsents.Set(tx.c, row, *consent)
	}
}

func (v *view) indexedConsents(label string) (all []event.Consent) {
	v.o.latestConsents.Each(v.r, operators.RowKey(label), func(_ string, consent *event.Consent) {
		all = append(all, *consent)
	})
	return all
}
