package identity

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Only the identifier knows whether its person has opted back in after an erasure. The stages that
// see an event first would store receipts, cases and visits meanwhile, so it announces each change to them.
// They have its key, and hence its shard: the announcement arrives before the next event does.

// Absence is the time from which nothing about an erased identifier may be kept. It begins
// before the first event, and ends when the person opts back in.
type Absence struct {
	Erased   state.Time `v:"erased"`   // event time of the latest erasure
	Returned state.Time `v:"returned"` // event time of the earliest opt-in after it, or 0

	IsInherited bool `v:"inherited" since:"feature.Subjects" rare:"true"` // from a bare number; see [Absence.Spares]
}

// Covers reports whether the events of a time are ignored.
func (a *Absence) Covers(t state.Time) bool { return a.Returned == 0 || t < a.Returned }

// AbsenceChanged ("absence.changed") goes from an identifier to the other stages with its key.
type AbsenceChanged struct {
	Absence Absence `v:"absence"`
	// Overdue says that the erasure was applied below feature.ErasedBuyers, so rows may have been stored since.
	Overdue bool `v:"overdue"`
}

// Erases implements operators.Erasing. Until an overdue announcement, the core does not know the name as erased.
func (e *AbsenceChanged) Erases(key string) (name string, erases bool) {
	if !e.Overdue || e.Absence.Returned != 0 {
		return "", false
	}
	return new(event.IdentifierErased).Erases(key)
}

// OptsIn reports whether the identifiers of an event end the absence of the strongest.
func OptsIn(ids []event.Identifier) bool {
	return CanStore(ids) && areAuthenticated(ids) &&
		slices.ContainsFunc(ids, func(i event.Identifier) bool { return Compare(&i, &ids[0]) != 0 })
}

func areAuthenticated(ids []event.Identifier) bool {
	return !slices.ContainsFunc(ids, func(i event.Identifier) bool { return !i.Authenticated })
}

// absence is for an identifier that was erased. If it is shared, or no return is on record, its absence ends
// with the erasure.
func (p *Status) absence() Absence {
	if p.Excluded == Erased {
		return Absence{Erased: p.Erased, IsInherited: p.hasInheritedErasure()}
	}
	return Absence{Erased: p.Erased, Returned: max(p.Returned, p.Erased+1), IsInherited: p.hasInheritedErasure()}
}

// predatesReturn reports whether an event is from before the erasure, or from between it and the opt-in.
func (p *Status) predatesReturn(t state.Time) bool {
	return p.predatesErasure(t) || t != 0 && t < p.Returned
}

// liftErasure readmits an erased identifier after a later authentication or consent. The earliest one counts,
// in any order of arrival.
func (tx *txn) liftErasure(t state.Time, proof bool) {
	s := &tx.status
	switch {
	case !proof || t <= s.Erased:
	case s.Excluded == Erased:
		s.Excluded = ""
		if tx.c.Level() >= feature.ErasedBuyers {
			s.Returned = t
		}
	case t < s.Returned:
		s.Returned = t
	}
}

// announceAbsence runs at the end of each call at an identifier that was erased.
func (tx *txn) announceAbsence() {
	now, before := &tx.status, &tx.before
	if tx.c.Level() < feature.ErasedBuyers || before.Announced && now.absence() == before.absence() {
		return
	}
	now.Announced = true
	// A new erasure reaches those stages itself, and needs their rows to find what else to erase.
	overdue := !before.Announced && before.Erased == now.Erased
	tx.o.Absent.Emit(tx.c, tx.c.Key(), &AbsenceChanged{Absence: now.absence(), Overdue: overdue})
}

// refuseEvent returns the error of a faulty event, unless the event would have been ignored anyway. Its
// dead letter would hold the erased identifier.
func (o *Operator) refuseEvent(c operators.Context, ids []event.Identifier, err error) error {
	if s := o.status.Stored(c, rowStatus); c.Level() < feature.ErasedBuyers || s == nil || s.Excluded != Erased || OptsIn(ids) {
		return err
	}
	return nil
}
