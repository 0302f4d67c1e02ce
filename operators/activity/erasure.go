package activity

import (
	"math"
	"slices"
	"strings"

	"anabranch.dev/internal/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/state"
)

// Locations keep their recent visitors, to attribute try-ons. This file passes an erasure on to
// them. It takes the same lane as what it erases, so it arrives later.

// maxErasedPlaces bounds the locations that an erasure must reach.
//
// Limit (customers): Stores at which one identifier was helped within a day.
// Beyond (forgets visited_stores): Help at a further store gets no try-on.
const maxErasedPlaces = 2_000

// deleteVisits deletes the identifier's rows, and tells the locations at which it is heard or has stayed. It reports
// whether that is done. Otherwise a timer takes the next step.
func (o *Visits) deleteVisits(c operators.Context) (done bool) {
	done = c.Level() < feature.SteppedScans || o.stays.Count(c) <= erasedPerStep
	if done {
		o.erasePresence(c, append(o.tracks.Keys(c, ""), o.stays.Keys(c, "")...))
		o.Erased.EraseRows(c)
	} else {
		stays := o.stays.DeleteKeys(c, o.stays.FirstKeys(c, "", erasedPerStep))
		o.erasePresence(c, append(o.tracks.DeletePrefix(c, ""), stays...))
		o.eraseTimer.Set(c, "", operators.NextStep(c))
		identity.MarkErasing(c, true)
	}
	o.silenceTimer.Clear(c, "")
	return done
}

func (o *Visits) continueErasure(c operators.Context, _ string) error {
	done := o.deleteVisits(c)
	if done {
		identity.MarkErasing(c, false)
	}
	return nil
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
// Limit (customers): Receipts, cases, contacts and stores of an identifier that one step of its erasure reaches.
// Beyond (steps): The others follow. What the identifier brings in those milliseconds is erased too.
const erasedPerStep = 100

// newCaseErasure returns an erasure for the keys of cases. Without AtCase the core takes such a key for a name of
// the person, and deletes every dead letter that contains it.
func newCaseErasure(c operators.Context, at state.Time) *event.IdentifierErased {
	return &event.IdentifierErased{Time: at, AtCase: c.Level() >= feature.SteppedLetters}
}

// eraseListed passes an erasure on to all that the identifier lists, and deletes its rows. It reports whether that is
// done. Otherwise a timer takes the next step.
func (o *Interactions) eraseListed(c operators.Context, at state.Time) (done bool) {
	e := newCaseErasure(c, at)
	lists := [...]struct {
		table  operators.Table[CaseRef]
		notify func(row string)
	}{
		{o.assistedAt, func(row string) { o.ForgetVisitor.Emit(c, row, &event.VisitorErased{Identifier: c.Key()}) }},
		{o.contacts, func(row string) { o.EraseContact.Emit(c, row, &event.ContactErased{Identifier: c.Key()}) }},
		{o.cases, func(row string) { o.Forget.Emit(c, row, e) }},
		{o.orders, func(row string) { o.Forget.Emit(c, row, e) }},
	}
	left := erasedPerStep
	if c.Level() < feature.SteppedScans {
		left = math.MaxInt
	}
	for _, list := range lists {
		rows := list.table.FirstKeys(c, "", left)
		for _, row := range rows {
			list.notify(row)
		}
		if c.Level() >= feature.SteppedScans { // or the next step would find them again
			list.table.DeleteKeys(c, rows)
		}
		left -= len(rows)
		if left == 0 {
			o.eraseTimer.Set(c, "", operators.NextStep(c))
			identity.MarkErasing(c, true)
			return false
		}
	}
	o.Erased.EraseRows(c)
	return true
}

func (o *Interactions) continueErasure(c operators.Context, _ string) error {
	erasure, _ := o.erasures.Get(c, rowErased)
	done := o.eraseListed(c, erasure.Time)
	o.idleTimer.Clear(c, "")
	if done {
		identity.MarkErasing(c, false)
	}
	return nil
}
