package brandrecord

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/lib/vocabulary"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// An identifier's own consents share one limit, so other brands can fill it. The records therefore have each consent once
// more. A brand is shown both, since only the identifier has those from while the switch was off.

const (
	// Limit (customers): Consents and opt-outs kept per customer identifier for one brand. Entries that apply to all
	// brands have a separate limit of the same size.
	// Beyond (forgets brand_consents): The oldest entry is dropped. Dropping an opt-out also withdraws all earlier
	// consents.
	maxConsents     = 32
	maxConsentBytes = 8 << 10 // of their texts
)

// AddConsent keeps a consent or refusal with the brand that it names. One for all brands goes to the shop's record.
func (k *Keeper) AddConsent(key, ownID string, consent *event.Consent) {
	brand := consent.Brand
	if isForAllBrands(consent) {
		brand = ""
	}
	x := k.openRecord(key, ownID, brand, consent.Time)
	x.Consents = k.trimConsents(mergeConsent(x.Consents, consent), brand)
	k.records.Put(k.Home.Context(), recordRow(brand, key), x)
	k.reviewUnlessCrowded(brand, consent.Time)
}

// RevokeGrant deletes the copy of a grant that its identifier no longer has.
func (k *Keeper) RevokeGrant(key string, grant *event.Consent) {
	c, row := k.Home.Context(), recordRow(grant.Brand, key)
	if x, isKnown := k.records.Get(c, row); isKnown {
		x.Consents = slices.DeleteFunc(slices.Clone(x.Consents), func(stored event.Consent) bool {
			return stored.Granted && compareScopes(stored, *grant) == 0
		})
		k.records.Set(c, row, x)
	}
}

// NoteWidened marks a refusal of a whole purpose that the person has not given. An identifier stores one in
// place of a narrower refusal for which it has no room, and that may be another brand's. replaced is what the identifier
// has had in that row, or nil. It is kept, since it may be from while the switch was off.
func (k *Keeper) NoteWidened(key, ownID string, refusal, replaced *event.Consent) {
	x := k.openRecord(key, ownID, "", refusal.Time)
	if replaced != nil && !slices.Contains(x.Widened, *replaced) {
		x.Consents = k.trimConsents(mergeConsent(x.Consents, replaced), "")
	}
	x.Widened = k.trimConsents(mergeConsent(x.Widened, refusal), "")
	k.records.Put(k.Home.Context(), recordRow("", key), x)
}

func isForAllBrands(x *event.Consent) bool {
	return x.Brand == "" || !x.Granted && event.IsWildcard(x.Brand)
}

func appliesTo(x *event.Consent, brand string) bool {
	return isForAllBrands(x) || vocabulary.Equal(x.Brand, brand)
}

func compareScopes(a, b event.Consent) int {
	return cmp.Or(cmp.Compare(a.Purpose, b.Purpose), cmp.Compare(a.Medium, b.Medium), cmp.Compare(a.Brand, b.Brand))
}

// mergeConsent returns a copy of a list that has the latest word on each purpose, medium and brand, oldest first.
func mergeConsent(list []event.Consent, x *event.Consent) []event.Consent {
	list = slices.Clone(list)
	switch at := slices.IndexFunc(list, func(other event.Consent) bool { return compareScopes(other, *x) == 0 }); {
	case at < 0:
		list = append(list, *x)
	case x.Overrides(&list[at]):
		list[at] = *x
	}
	slices.SortStableFunc(list, func(a, b event.Consent) int { return cmp.Compare(a.Time, b.Time) })
	return list
}

// trimConsents brings a list that no row shares within the limits. It never lifts a refusal.
func (k *Keeper) trimConsents(list []event.Consent, brand string) []event.Consent {
	for len(list) > maxConsents || countConsentBytes(list) > maxConsentBytes {
		at := slices.IndexFunc(list, func(x event.Consent) bool { return compareScopes(x, event.Consent{Brand: brand}) != 0 })
		oldest := list[at]
		list = slices.Delete(list, at, at+1)
		if !oldest.Granted {
			list = mergeConsent(list, &event.Consent{Brand: brand, Time: oldest.Time})
		}
		operators.CountForgotten(k.Home.Context(), "brand_consents", 1)
	}
	return list
}

func countConsentBytes(list []event.Consent) (n int) {
	for i := range list {
		n += len(list[i].Purpose) + len(list[i].Medium) + len(list[i].Brand)
	}
	return n
}

// ListConsents returns the consents and refusals that apply to the customer's brands, sorted by purpose, medium and
// brand. shared are all that the identifiers have themselves, also the overridden ones, since what overrides them may be hidden.
func (u *Customer) ListConsents(shared []event.Consent) (list []event.Consent) {
	shared = slices.Clone(shared)
	for _, key := range u.keys {
		if shop := u.store.records.Stored(u.reader, recordRow("", key)); shop != nil {
			list = append(list, shop.Consents...)
			shared = slices.DeleteFunc(shared, func(x event.Consent) bool { return slices.Contains(shop.Widened, x) })
		}
		list = u.appendOwnConsents(list, key)
	}
	for i := range shared {
		if slices.ContainsFunc(u.records, func(x *Record) bool { return appliesTo(&shared[i], x.Brand) }) {
			list = append(list, shared[i])
		}
	}
	slices.SortFunc(list, func(a, b event.Consent) int {
		return cmp.Or(compareScopes(a, b), cmp.Compare(b.Time, a.Time), compareGrants(a, b))
	})
	list = slices.CompactFunc(list, func(a, b event.Consent) bool { return compareScopes(a, b) == 0 })
	return event.ConsentsAt(operators.LevelOf(u.reader), list).AlignSpellings()
}

// appendOwnConsents adds those of an identifier that name one of the customer's brands. Each spelling of a brand has its own record.
func (u *Customer) appendOwnConsents(list []event.Consent, key string) []event.Consent {
	u.store.timelines.Each(u.reader, operators.RowKey(key), func(_ string, t *Timeline) {
		if slices.ContainsFunc(u.records, func(x *Record) bool { return vocabulary.Equal(x.Brand, t.Brand) }) {
			list = append(list, u.store.records.Stored(u.reader, recordRow(t.Brand, key)).Consents...)
		}
	})
	return list
}

// compareGrants puts a refusal first.
func compareGrants(a, b event.Consent) int {
	switch {
	case a.Granted == b.Granted:
		return 0
	case a.Granted:
		return 1
	}
	return -1
}
