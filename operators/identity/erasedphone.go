package identity

import (
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// An event with a phone number and an email address arrives at the number, but its subject is the address. One
// person's erasure must not swallow the purchases of all who give the same number later. So an erased number passes
// such an event on, and the subject decides whether its own person is erased. An employee's number passes nothing on.

// isAbsentAt reports whether an event is from after the identifier's erasure, and before any opt-in.
func (p *Status) isAbsentAt(t state.Time) bool {
	return p.Erased != 0 && !p.predatesErasure(t) && (p.Excluded == Erased || p.predatesReturn(t))
}

// defersTo reports whether this identifier is an erased phone number that leaves an event to a key or type.
func (tx *txn) defersTo(other string, t state.Time) bool {
	self := tx.c.Key()
	return tx.status.isAbsentAt(t) && TypeOf(self) == typePhone && tx.guards.compareCandidates(other, self) < 0 &&
		!tx.o.isStaff(tx.c, tx.status.StaffAlias)
}

// FindSubject is for an event that the absence of its anchor covers. If the anchor is a phone number that leaves the
// event to another identifier, it returns that identifier's key. Otherwise it returns "".
func (a *Absence) FindSubject(g *Guards, who []event.Identifier, t state.Time) string {
	if t <= a.Erased || !CanStore(who) || Anchor(who).Type != typePhone {
		return ""
	}
	if first := g.listCandidates(who)[0]; first != AnchorKey(who) {
		return first
	}
	return ""
}
