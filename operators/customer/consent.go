package customer

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// consentStore keeps consents and refusals with their identifier, one row per purpose, medium and brand.
// For a large home it also keeps those in force for each customer.
type consentStore struct {
	*call

	consents       operators.Table[event.Consent]
	latestConsents operators.Table[event.Consent]
}

// storeConsent stores a consent or refusal, and counts its row in m, which it does not store. It returns
// false if the identifier's rows are full and none can be spared.
func (cs *consentStore) storeConsent(key string, m *Member, consent *event.Consent) bool {
	isStored := cs.storeRow(key, m, consent)
	if isStored && cs.large != nil {
		cs.indexConsent(m.Customer, consent)
	}
	return isStored
}

// storeRow is storeConsent without the index.
func (cs *consentStore) storeRow(key string, m *Member, consent *event.Consent) bool {
	row := consentRow(key, consent)
	before, known := cs.consents.Get(cs.c, row)
	if !known {
		if m.Consents >= maxConsents && !cs.hasReservedRow(consent) {
			operators.CountForgotten(cs.c, "consents", 1) // this one, or the one that makes room
			spare := cs.findSpareConsent(key, consent)
			if spare == "" {
				return false
			}
			cs.evictConsent(spare, m)
		}
		m.Consents++
	}
	if !known || consent.Overrides(&before) {
		cs.consents.Set(cs.c, row, cs.noteReplaced(*consent, &before))
	} else if now := cs.noteReplaced(before, consent); now != before {
		cs.consents.Set(cs.c, row, now)
	}
	return true
}

// noteReplaced lets a grant remember the withdrawal that it replaces. After a split, that withdrawal must still
// override the older grants of the customer's other identifiers.
func (cs *consentStore) noteReplaced(x event.Consent, replaced *event.Consent) event.Consent {
	if withdrawal := findWithdrawal(replaced); withdrawal != nil && x.Granted && cs.c.Level() >= feature.Subjects {
		x.Withdrawn = max(x.Withdrawn, withdrawal.Time)
	}
	unambiguous := max(findUnambiguous(&x), findUnambiguous(replaced))
	x.IsAmbiguous = x.IsAmbiguous || replaced.IsAmbiguous && x.Time == replaced.Time // a copy of the same withdrawal
	if x.IsAmbiguous && !x.Granted {
		x.Withdrawn = unambiguous // see [consentGuard.passToExtension]
	}
	return x
}

// findUnambiguous returns the time of a row's latest withdrawal, or 0. It skips one that is marked as ambiguous.
func findUnambiguous(x *event.Consent) state.Time {
	if x.Granted || x.IsAmbiguous {
		return x.Withdrawn
	}
	return x.Time
}

// listStored returns the rows of an identifier as they are stored.
func (cs *consentStore) listStored(key string) (all []event.Consent) {
	cs.consents.Each(cs.r, operators.RowKey(key), func(_ string, x *event.Consent) { all = append(all, *x) })
	return all
}

// hideReplaced clears what only stored rows need.
func hideReplaced(list []event.Consent) []event.Consent {
	for i := range list {
		list[i].Withdrawn, list[i].IsAmbiguous = 0, false
	}
	return list
}

// exceedsBrandShare reports whether a consent needs a row beyond maxBrandConsents. With all rows, one brand could
// evict the others' consents.
func (cs *consentStore) exceedsBrandShare(key string, m *Member, x *event.Consent) bool {
	if x.Brand == "" || x.Medium == "" || m.Consents < maxBrandConsents || cs.findConsent(key, x) != nil {
		return false
	}
	own := slices.DeleteFunc(cs.listStored(key), func(other event.Consent) bool {
		return !event.IsSameWord(cs.c.Level(), other.Brand, x.Brand)
	})
	return len(own) >= maxBrandConsents
}

// hasReservedRow reports whether a consent is stored beyond the limit. Those are the few refusals of a whole purpose, or of
// all. Otherwise other brands' refusals could leave no room for one.
func (cs *consentStore) hasReservedRow(x *event.Consent) bool {
	return cs.c.Level() >= feature.BrandCustomers && !x.Granted && x.Brand+x.Medium == "" &&
		(x.Purpose == "" || slices.Contains(event.ConsentPurposes, x.Purpose))
}

// widenRefusal returns the refusal of a refusal's whole purpose, in the spelling that has a reserved row.
func (cs *consentStore) widenRefusal(x *event.Consent) *event.Consent {
	widened := &event.Consent{Purpose: x.Purpose, Time: x.Time}
	switch {
	case cs.c.Level() < feature.BrandCustomers:
	case event.IsWildcard(x.Purpose):
		widened.Purpose = ""
	default:
		widened.Purpose = event.RespellWord(cs.c.Level(), event.ConsentPurposes, x.Purpose)
	}
	return widened
}

// findConsent returns what an identifier has in the row of a consent, or nil.
func (cs *consentStore) findConsent(key string, consent *event.Consent) *event.Consent {
	return cs.consents.Stored(cs.c, consentRow(key, consent))
}

// findSpareConsent returns the row that may make room for a refusal, or "". That is a specific consent,
// which at worst is asked for again, or a specific refusal that the new one covers.
func (cs *consentStore) findSpareConsent(key string, consent *event.Consent) (spare string) {
	if consent.Granted {
		return ""
	}
	all := consent.Brand+consent.Medium == ""
	cs.consents.Scan(cs.c, operators.RowKey(key), func(row string, x *event.Consent) bool {
		isCovered := all && event.IsSameWord(cs.c.Level(), x.Purpose, consent.Purpose) &&
			(consent.Overrides(x) || cs.c.Level() < feature.BrandCustomers) // a consent may lie between a late refusal and x
		if x.Brand+x.Medium != "" && (x.Granted || isCovered) {
			spare = row
		}
		return spare == ""
	})
	return spare
}

func (cs *consentStore) evictConsent(row string, m *Member) {
	cs.consents.Delete(cs.c, row)
	m.Consents--
	if cs.large != nil {
		cs.large.Dirty = true // the index still has it
	}
}

func consentRow(key string, s *event.Consent) string {
	return operators.RowKey(key, s.Purpose, s.Medium, s.Brand)
}

// mergeConsents returns the consents in force across some members.
func (cs *consentStore) mergeConsents(list []resident) (all []event.Consent) {
	for i := range list {
		if list[i].Consents == 0 {
			continue
		}
		cs.consents.Each(cs.r, operators.RowKey(list[i].key), func(_ string, consent *event.Consent) {
			n, known := slices.BinarySearchFunc(all, consent, func(a event.Consent, b *event.Consent) int {
				return cmp.Or(cmp.Compare(a.Purpose, b.Purpose), cmp.Compare(a.Medium, b.Medium), cmp.Compare(a.Brand, b.Brand))
			})
			if !known {
				all = slices.Insert(all, n, *consent)
			} else if consent.Overrides(&all[n]) {
				all[n] = *consent
			}
		})
	}
	return hideReplaced(all)
}

// listConsents returns all rows of some members, also those that another member's override.
func (cs *consentStore) listConsents(list []resident) (all []event.Consent) {
	for i := range list {
		cs.consents.Each(cs.r, operators.RowKey(list[i].key), func(_ string, consent *event.Consent) { all = append(all, *consent) })
	}
	return hideReplaced(all)
}

// grantsConsent reports whether a customer allows anything at all.
func (cs *consentStore) grantsConsent(label string, list []resident) bool {
	isGranted := func(c event.Consent) bool { return c.Granted }
	if cs.large != nil {
		return slices.ContainsFunc(cs.indexedConsents(label), isGranted)
	}
	return slices.ContainsFunc(cs.mergeConsents(list), isGranted)
}

func (cs *consentStore) indexConsent(label string, consent *event.Consent) {
	row := consentRow(label, consent)
	if before, known := cs.latestConsents.Get(cs.c, row); !known || consent.Overrides(&before) {
		cs.latestConsents.Set(cs.c, row, *consent)
	}
}

// indexConsentsOf adds all consents of an identifier to those of its customer.
func (cs *consentStore) indexConsentsOf(key, label string) {
	cs.consents.Scan(cs.c, operators.RowKey(key), func(_ string, consent *event.Consent) bool {
		cs.indexConsent(label, consent)
		return true
	})
}

func (cs *consentStore) indexedConsents(label string) (all []event.Consent) {
	cs.latestConsents.Each(cs.r, operators.RowKey(label), func(_ string, consent *event.Consent) {
		all = append(all, *consent)
	})
	return hideReplaced(all)
}

func (cs *consentStore) countIndexedConsents() int { return cs.latestConsents.Count(cs.c) }

func (cs *consentStore) takeConsents(key string) []event.Consent {
	return cs.consents.TakePrefix(cs.c, operators.RowKey(key))
}

// storeHandedConsents stores what takeConsents has returned.
func (cs *consentStore) storeHandedConsents(key string, consents []event.Consent) {
	for i := range consents {
		cs.consents.Set(cs.c, consentRow(key, &consents[i]), consents[i])
	}
}

func (cs *consentStore) deleteConsents(key string) {
	cs.consents.DeletePrefix(cs.c, operators.RowKey(key))
}
