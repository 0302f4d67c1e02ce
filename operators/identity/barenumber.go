package identity

import (
	"slices"
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Below feature.Subjects, a phone number was stored without its extension. Strangers may share that bare number, so
// it is never linked to an extension. Only lookups and erasures fall back to it, and only to a customer from that
// time. An extension inherits the number's erasure or withdrawals of consent from that time.

// These mark an extension's request to its bare number, and the response.
const (
	ruleIfErased        = "\x00if_erased"
	ruleNumberWasErased = "\x00number_was_erased"
)

// RouteBequest is the kind of [event.SubjectRoute] that asks a bare number's home for the withdrawals that the
// extension in Others inherits, and that takes each of them there.
const RouteBequest = "bequest"

// SplitBareNumbers divides an erasure's keys into those that it names, and the stored keys of its bare numbers.
func SplitBareNumbers(keys []string) (named, bare []string) {
	for _, key := range keys {
		if TypeOf(key) == event.TypeBareNumber {
			bare = append(bare, findStoredKey(key))
		} else {
			named = append(named, key)
		}
	}
	return named, bare
}

// findStoredKey returns the phone key for that of a bare number, and any other key as it is.
func findStoredKey(key string) string {
	if TypeOf(key) != event.TypeBareNumber {
		return key
	}
	return typePhone + strings.TrimPrefix(key, event.TypeBareNumber)
}

// markBareNumber is the reverse of findStoredKey, for the keys among bare.
func markBareNumber(key string, bare []string) string {
	if !slices.Contains(bare, key) {
		return key
	}
	return event.TypeBareNumber + strings.TrimPrefix(key, typePhone)
}

// DropUnusedNumbers returns the standings that an erasure decides about. A bare number is among them only if it has a
// customer, and no named phone number is known. An erased one is known, or a repeat would take a second customer.
//
// If both the request and that customer have more than a phone number, the number proves nothing. It counts as
// contested, and so goes only with a customer whom another identifier erases.
func DropUnusedNumbers(standings []event.Standing, bare []string) []event.Standing {
	hasOwn := slices.ContainsFunc(standings, func(s event.Standing) bool {
		isKnown := s.Customer != "" || s.Excluded != ""
		return isKnown && TypeOf(s.Identifier) == typePhone && !slices.Contains(bare, s.Identifier)
	})
	standings = slices.DeleteFunc(slices.Clone(standings), func(s event.Standing) bool {
		return slices.Contains(bare, s.Identifier) && (hasOwn || s.Customer == "")
	})
	tellsBuyer := func(key string) bool { return NamesPerson(key) && TypeOf(key) != typePhone }
	namesBuyer := slices.ContainsFunc(standings, func(s event.Standing) bool { return tellsBuyer(s.Identifier) })
	for i := range standings {
		if s := &standings[i]; namesBuyer && slices.Contains(bare, s.Identifier) {
			s.IsContested = s.IsContested || slices.ContainsFunc(s.Types, tellsBuyer)
		}
	}
	return standings
}

// ErasesExtensions reports whether a phone number has an erasure that may have been requested with an extension.
func (p *Status) ErasesExtensions() bool { return p.Excluded == Erased && !p.SparesExtensions }

// HoldsExtensions reports whether a phone number has a customer who may have been stored with an extension.
func (p *Status) HoldsExtensions() bool {
	return p.Excluded == "" && p.Home != "" && !p.SparesExtensions
}

// isUpgraded reports whether the cluster tells extensions apart, but once did not.
func isUpgraded(c operators.Context) bool {
	return c.Level() >= feature.Subjects && !operators.IsFoundedSince(c, feature.Subjects)
}

// numberTxn does the work of a bare number or an extension within a call.
type numberTxn struct{ *txn }

// noteNewMember runs when an identifier gets its first home.
func (tx numberTxn) noteNewMember() {
	if tx.status.Excluded == "" && TypeOf(tx.c.Key()) == typePhone && isUpgraded(tx.c) {
		tx.status.SparesExtensions = true
	}
}

// isSpared reports whether a survey asks about a bare number that no extension stands for.
func (tx numberTxn) isSpared(m *event.MemberUpdated) bool {
	return TypeOf(m.Identifier) == event.TypeBareNumber && !tx.status.HoldsExtensions()
}

// passToExtension runs at a bare number. It passes on the number's erasure, or has its home pass on the withdrawals.
func (tx numberTxn) passToExtension(extension string) {
	switch {
	case !isUpgraded(tx.c):
	case tx.status.ErasesExtensions():
		tx.passErasure(extension, ruleNumberWasErased)
	case tx.status.HoldsExtensions() && tx.o.waiting.Count(tx.c) < maxWaiting: // or else the next event asks again
		tx.sendToHome(&event.MemberUpdated{Route: &event.SubjectRoute{Kind: RouteBequest, Others: []string{extension}}})
	}
}

// inheritWithdrawal runs at an extension.
func (tx numberTxn) inheritWithdrawal(m *event.MemberUpdated) {
	tx.status.HasNumbersWithdrawals = true
	tx.sendToEach([]string{tx.c.Key()}, event.RouteCopy, event.MemberUpdated{Consent: m.Consent})
}

// inheritErasure runs at an extension. That may be a stranger's, so the erasure takes no other identifier.
func (tx numberTxn) inheritErasure(ev *event.LinkEvidence) {
	if tx.status.Erased == 0 {
		tx.status.NumberErased = ev.Time
		tx.o.Erase.Emit(tx.c, tx.c.Key(), &event.IdentifierErased{Time: ev.Time, Alone: true})
	}
}

// hasInheritedErasure reports whether an extension's latest erasure is that of its bare number.
func (p *Status) hasInheritedErasure() bool { return p.Erased != 0 && p.Erased == p.NumberErased }

// mayBeStranger reports whether an event that an erased identifier ignores may be from somebody who was never erased.
func (p *Status) mayBeStranger(t state.Time) bool { return p.hasInheritedErasure() && p.isAbsentAt(t) }

// declineOffer handles a message that this identifier has not admitted. After an inherited erasure, the message's
// other personal identifiers know better whether their person is erased. So does the subject after any erasure of
// a phone number. No device stands in for them.
func (tx numberTxn) declineOffer(m *event.MemberUpdated) {
	isSelf := func(key string) bool { return key == tx.c.Key() }
	others, t := slices.DeleteFunc(slices.Clone(tx.guards.keepPersonal(m.Route.Others)), isSelf), timeOf(m)
	switch {
	case len(others) > 0 && tx.status.mayBeStranger(t):
		m.Route.Others = others
		tx.passOffer(m)
	case len(others) > 0 && tx.defersTo(others[0], t):
		m.Route.Others = others[:1] // if the subject is erased too, no further identifier may learn of this one
		tx.passOffer(m)
	default:
		tx.releaseOrder(m)
	}
}

// Spares reports whether an event that the absence covers must still reach the identifier with this key, which passes
// it on. The absence may be nil.
func (a *Absence) Spares(key string, who []event.Identifier, t state.Time) bool {
	return a != nil && a.IsInherited && t > a.Erased && slices.ContainsFunc(who, func(id event.Identifier) bool {
		return NamesPerson(id.Type) && event.IdentifierKey(id) != key
	})
}

// ListReceiptHolders returns the identifier that keeps a buyer's receipt, or nil. The buyer's others follow if
// [Absence.Spares] or [Absence.FindSubject] may need them.
func ListReceiptHolders(c operators.Context, who []event.Identifier) []event.Identifier {
	switch anchor := Anchor(who); {
	case anchor == nil:
		return nil
	case len(who) > 1 && anchor.Type == typePhone && c.Level() >= feature.Subjects:
		return StrongestFirst(who)
	default:
		return []event.Identifier{*anchor}
	}
}
