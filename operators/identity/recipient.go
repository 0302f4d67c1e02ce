package identity

import (
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// An identifier of a type that the retailer has chosen as a recipient comes with its encrypted value, which its home
// keeps. The value is sent before the event's links and facts, so that an offer that they trigger can name it.

// sendRecipients precedes an event's links. It sends nothing while the anchor ignores the event, because the other
// identifiers may be those of the same erased person or employee. A shared anchor says nothing about the others.
func (tx *txn) sendRecipients(ids []event.Identifier, at state.Time) {
	for i := range ids {
		if ids[i].Sealed == "" || tx.status.Excluded != Shared && !tx.status.admitsRecipient(at) {
			continue
		}
		key := event.IdentifierKey(ids[i])
		m := &event.MemberUpdated{Identifier: key, Recipient: &event.RecipientSeen{Sealed: ids[i].Sealed, Time: at}}
		if key != tx.c.Key() {
			tx.o.Seek.Emit(tx.c, key, m)
		} else if tx.status.Excluded == "" {
			tx.sendToHome(m)
		}
	}
}

// repeatRecipients follows an event's links, if the event has ended the anchor's erasure. Only now do the other
// identifiers know of that.
func (tx *txn) repeatRecipients(ids []event.Identifier, at state.Time) {
	if tx.before.Excluded == Erased && tx.status.Excluded == "" {
		tx.sendRecipients(ids, at)
	}
}

// admitsRecipient is like admitEvent, but never ends an erasure.
func (p *Status) admitsRecipient(at state.Time) bool {
	return p.Excluded == "" && !p.predatesReturn(at) && !p.predatesErasure(at)
}
