package activity

import (
	"cmp"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// [Interactions] and [Visits] each keep a copy of an erased identifier's [identity.Absence], and store nothing
// that it covers. The copy never expires, since the person may stay away for years.

// beginAbsence covers the time up to an erasure, unless the identifier has announced more.
func beginAbsence(c operators.Context, absences operators.Table[identity.Absence], erased state.Time) {
	if c.Level() < feature.ErasedBuyers {
		return
	}
	if a := absences.Stored(c, ""); a == nil || a.Erased < erased {
		absences.Set(c, "", identity.Absence{Erased: erased, Returned: erased + 1})
	}
}

// isErased reports whether the person's events of a time are ignored. An erasure from below
// feature.ErasedBuyers is unknown here until the next fact has reached the identifier; see recordAbsence.
func (o *Interactions) isErased(c operators.Context, at state.Time) bool {
	if c.Level() < feature.ErasedBuyers {
		return o.predatesErasure(c, at)
	}
	a := o.absences.Stored(c, "")
	return a != nil && a.Covers(at)
}

// isIgnored is isErased for an event that may name other identifiers too.
func (o *Interactions) isIgnored(c operators.Context, who []event.Identifier, at state.Time) bool {
	return o.isErased(c, at) && (c.Level() < feature.Subjects || !o.absences.Stored(c, "").Spares(c.Key(), who, at))
}

// findDeferredSubject is [identity.Absence.FindSubject] for an event that isIgnored. An event with such a subject goes
// on to the identifier, but leaves no row here, because the subject may be erased too.
func (o *Interactions) findDeferredSubject(c operators.Context, who []event.Identifier, at state.Time) string {
	if len(who) < 2 || c.Level() < feature.Subjects {
		return ""
	}
	a := o.absences.Stored(c, "")
	if a == nil || !a.Covers(at) || reference.IsStaff(c, o.StaffIndex, c.Key()) {
		return ""
	}
	return a.FindSubject(identity.NewGuards(policy.Identity(c, o.Policies).Identity), who, at)
}

// passCase has the subject of a deferred event keep its receipt or service case.
func (o *Interactions) passCase(c operators.Context, who []event.Identifier, f *event.Fact) {
	if key := o.findDeferredSubject(c, who, f.Time); key != "" {
		o.PassCase.Emit(c, key, &event.ActivityRecorded{Identifiers: []event.Identifier{event.IdentifierOf(key)}, Fact: *f})
	}
}

// optIn ends the absence if an event proves who the person is, and reports whether it does. The identifier
// will decide the same, but too late for the rows that this event leaves here.
func (o *Interactions) optIn(c operators.Context, who []event.Identifier, at state.Time) bool {
	a := o.absences.Stored(c, "")
	if a == nil || at <= a.Erased || !identity.OptsIn(who) {
		return false
	}
	o.absences.Set(c, "", identity.Absence{Erased: a.Erased, Returned: at})
	return true
}

// recordAbsence also deletes what was stored while the absence was unknown.
func (o *Interactions) recordAbsence(c operators.Context, e *identity.AbsenceChanged) error {
	o.absences.Set(c, "", e.Absence)
	if !e.Overdue {
		return nil
	}
	if e.Absence.Returned == 0 {
		o.contacts.DeletePrefix(c, "") // they go on, and hear from the identifier that they are nobody's
		o.eraseSteps.Continue(c, o.eraseListed(c, e.Absence.Erased))
		o.idleTimer.Clear(c, "")
		return nil
	}
	o.absenceSteps.Continue(c, o.forgetAbsentCases(c, ""))
	return nil
}

// forgetAbsentCases erases one step of the cases and orders of an absence that has ended, from a row on.
func (o *Interactions) forgetAbsentCases(c operators.Context, from string) operators.Progress {
	absence, _ := o.absences.Get(c, "")
	erased := newCaseErasure(c, absence.Erased)
	next := "" // both lists go on at the lower of their next rows
	for _, list := range [...]operators.Table[CaseRef]{o.cases, o.orders} {
		var covered []string
		rest := operators.ScanPage(c, list, from, o.absenceSteps.Limit(c)/2, func(row string, ref *CaseRef) {
			if absence.Covers(ref.Time) {
				covered = append(covered, row)
			}
		})
		if rest != "" {
			next = min(cmp.Or(next, rest), rest)
		}
		for _, row := range list.DeleteKeys(c, covered) {
			o.Forget.Emit(c, row, erased)
		}
	}
	return operators.MoreFrom(next)
}

func (o *Interactions) continueForgetting(c operators.Context, from string) (operators.Progress, error) {
	return o.forgetAbsentCases(c, from), nil
}

// isErased reports whether the current event is ignored.
func (tx *txn) isErased() bool {
	at := tx.c.EventTime()
	if tx.c.Level() >= feature.ErasedBuyers {
		if a := tx.o.absences.Stored(tx.c, ""); a != nil {
			return a.Covers(at)
		}
	}
	e, erased := tx.o.erasures.Get(tx.c, rowErased)
	return erased && at <= e.Time
}

// optsIn reports whether evidence ends the absence. The announcement of that comes behind it.
func (tx *txn) optsIn(e *event.ActivityRecorded) bool {
	a := tx.o.absences.Stored(tx.c, "")
	return a != nil && tx.c.EventTime() > a.Erased && identity.OptsIn(e.Identifiers)
}

// recordAbsence also deletes what was stored while the absence was unknown. If the person is back, their
// rows stay: a visit may be under way, and the identifier drops the facts of earlier ones.
func (o *Visits) recordAbsence(c operators.Context, e *identity.AbsenceChanged) error {
	o.absences.Set(c, "", e.Absence)
	if e.Overdue && e.Absence.Returned == 0 {
		o.eraseSteps.Continue(c, o.deleteVisits(c))
	}
	return nil
}
