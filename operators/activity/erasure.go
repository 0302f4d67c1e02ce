package activity

import (
	"slices"
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Locations keep their recent visitors, to attribute try-ons. This file passes an erasure on to
// them. It takes the same lane as what it erases, so it arrives later.

// maxErasedPlaces bounds the locations that an erasure must reach.
//
// Limit (customers): Stores in which store associates assist the same customer identifier within one day.
// Beyond (forgets visited_stores): In further stores, the assistance is not used to attribute fitting room try-ons to
// the customer.
const maxErasedPlaces = 2_000

// deleteVisits deletes one step of the identifier's rows, and tells the locations at which it is heard or has stayed.
func (o *Visits) deleteVisits(c operators.Context) operators.Progress {
	o.silenceTimer.Clear(c, "")
	rows := o.tracks.DeletePrefix(c, "")
	o.eraseSteps.Drain(c, operators.Drained{Table: o.stays.Spec, Visit: func(row string) { rows = append(rows, row) }})
	o.erasePresence(c, rows)
	if o.stays.HasRows(c) {
		return operators.More("")
	}
	o.Erased.EraseRows(c)
	return operators.Done()
}

func (o *Visits) continueErasure(c operators.Context, _ string) (operators.Progress, error) {
	return o.deleteVisits(c), nil
}

// erasePresence tells the locations among some rows of tracks and stays. Only an erasure without steps has too many.
func (o *Visits) erasePresence(c operators.Context, rows []string) {
	if c.Level() < feature.VisitorErasure {
		return
	}
	operators.CountForgotten(c, "visited_stores", len(rows)-maxErasedPlaces)
	rows = rows[:min(len(rows), maxErasedPlaces)]
	slices.Sort(rows)
	for _, row := range slices.Compact(rows) {
		if location, ok := strings.CutPrefix(row, operators.RowKey("location")); ok {
			o.ForgetVisitor.Emit(c, strings.TrimSuffix(location, operators.RowKey("")), &event.VisitorErased{Identifier: c.Key()})
		}
	}
}

// emitAssistance tells a location whom a guide has helped there, and remembers that it did.
func (o *Interactions) emitAssistance(c operators.Context, location string, msg *event.ActivityRecorded) {
	if c.Level() >= feature.VisitorErasure {
		if _, known := o.assistedAt.Get(c, location); !known && o.assistedAt.Count(c) == maxErasedPlaces {
			operators.CountForgotten(c, "visited_stores", 1)
			return
		}
		o.assistedAt.Set(c, location, CaseRef{Time: msg.Fact.Time})
		// Only the strongest identifier goes along: only its erasure finds this row.
		msg = &event.ActivityRecorded{Identifiers: msg.Identifiers[:1:1], Fact: msg.Fact}
	}
	o.Assistance.Emit(c, location, msg)
}

// erasedPerStep bounds one call of an erasure.
//
// Limit (customers): Receipts, cases, contacts and stores processed per step when erasing an identifier.
// Beyond (steps): Later steps erase the rest, including data that arrives meanwhile.
const erasedPerStep = 100

// newCaseErasure returns an erasure for the keys of cases. Without AtCase the core takes such a key for a name of
// the person, and deletes every dead letter that contains it.
func newCaseErasure(c operators.Context, at state.Time) *event.IdentifierErased {
	return &event.IdentifierErased{Time: at, AtCase: c.Level() >= feature.SteppedLetters}
}

// eraseListed passes an erasure on to one step of what the identifier lists. The last step deletes its other rows.
func (o *Interactions) eraseListed(c operators.Context, at state.Time) operators.Progress {
	erased := newCaseErasure(c, at)
	forgetVisitor := func(row string) { o.ForgetVisitor.Emit(c, row, &event.VisitorErased{Identifier: c.Key()}) }
	eraseContact := func(row string) { o.EraseContact.Emit(c, row, &event.ContactErased{Identifier: c.Key()}) }
	forgetCase := func(row string) { o.Forget.Emit(c, row, erased) }
	hasMore := o.eraseSteps.Drain(c,
		operators.Drained{Table: o.assistedAt.Spec, Visit: forgetVisitor},
		operators.Drained{Table: o.contacts.Spec, Visit: eraseContact},
		operators.Drained{Table: o.cases.Spec, Visit: forgetCase},
		operators.Drained{Table: o.orders.Spec, Visit: forgetCase})
	if hasMore {
		return operators.More("")
	}
	o.Erased.EraseRows(c)
	return operators.Done()
}

func (o *Interactions) continueErasure(c operators.Context, _ string) (operators.Progress, error) {
	erasure, _ := o.erasures.Get(c, rowErased)
	o.idleTimer.Clear(c, "")
	return o.eraseListed(c, erasure.Time), nil
}
