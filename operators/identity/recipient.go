package identity

import (
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// An identifier of a type that the retailer has chosen as a recipient comes with its encrypted value, which its home
// keeps. The value is sent before the event's links and facts, so that an offer that they trigger can name it.

// sendRecipients precedes an event's links. It sends nothing while the anchor ignores the event, because the other
// identifiers may be those of the same erased person or employee. With a shared anchor, it sends only the values of
// identifiers that are linked with each other, because an erasure follows links.
func (tx *txn) sendRecipients(ids []event.Identifier, at state.Time) {
	for i := range ids {
		if ids[i].Sealed == "" {
			continue
		}
		if tx.status.admitsRecipient(at) || tx.status.Excluded == Shared && isLinkedWithoutAnchor(ids, &ids[i]) {
			sendRecipient(tx, &ids[i], at)
		}
	}
}

// isLinkedWithoutAnchor reports whether an event whose anchor is shared links an identifier; see [txn.linkToAnchor].
func isLinkedWithoutAnchor(ids []event.Identifier, id *event.Identifier) bool {
	if len(ids) < 3 {
		return false
	}
	sorted := StrongestFirst(ids)
	return sorted[0].Type == typePhone && sorted[1].Type == typeEmail && Compare(&sorted[1], id) <= 0
}

// sendSubjectRecipient precedes a fact, a consent or traits. If their anchor is shared, it sends the value of the
// identifier that they are offered to instead.
func sendSubjectRecipient(tx *txn, ids []event.Identifier, at state.Time) {
	if tx.status.Excluded != Shared || !slices.ContainsFunc(ids, func(id event.Identifier) bool { return id.Sealed != "" }) {
		return
	}
	subjects := slices.DeleteFunc(tx.guards.ListSubjects(ids), func(key string) bool { return key == tx.c.Key() })
	if len(subjects) == 0 {
		return
	}
	id := &ids[slices.IndexFunc(ids, func(id event.Identifier) bool { return event.IdentifierKey(id) == subjects[0] })]
	if id.Sealed != "" && !isLinkedWithoutAnchor(ids, id) {
		sendRecipient(tx, id, at)
	}
}

func sendRecipient(tx *txn, id *event.Identifier, at state.Time) {
	key := event.IdentifierKey(*id)
	m := &event.MemberUpdated{Identifier: key, Recipient: &event.RecipientSeen{Sealed: id.Sealed, Time: at}}
	if key != tx.c.Key() {
		tx.o.Seek.Emit(tx.c, key, m)
	} else if tx.status.Excluded == "" {
		tx.sendToHome(m)
	}
}

// repeatRecipients follows an event's links, if the event has ended the anchor's erasure, or may end that of another
// identifier. The other identifiers learn of that only from the links.
func (tx *txn) repeatRecipients(ids []event.Identifier, at state.Time, isAuthenticated bool) {
	switch {
	case tx.before.Excluded == Erased && tx.status.Excluded == "":
		tx.sendRecipients(ids, at)
	case isAuthenticated && tx.status.admitsRecipient(at):
		for i := range ids {
			if ids[i].Sealed != "" && event.IdentifierKey(ids[i]) != tx.c.Key() {
				sendRecipient(tx, &ids[i], at)
			}
		}
	}
}

// admitsRecipient is like admitEvent, but never ends an erasure.
func (p *Status) admitsRecipient(at state.Time) bool {
	return p.Excluded == "" && !p.predatesReturn(at) && !p.predatesErasure(at)
}
