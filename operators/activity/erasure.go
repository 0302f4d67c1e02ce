package activity

import (
	"math"
	"slices"
	"strings"

	"anabranch.dev/internal/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
)

// Locations keep their recent visitors, to attribute try-ons. This file passes an erasure on to
// them. It takes the same lane as what it erases, so it arrives later.

// maxErasedPlaces bounds the locations that an erasure must reach.
//
// Limit (customers): Stores at which one identifier is known as a visitor, and as many at which it was helped within a day.
// Beyond (forgets visited_stores): Further help gets no try-on. An erasure leaves further stores out, which forget a visitor after 12 hours.
const maxErasedPlaces = 2_000

// erasePresence tells the locations at which the identifier is heard or has stayed.
func (o *Visits) erasePresence(c operators.Context) {
	if c.Level() < feature.VisitorErasure {
		return
	}
	rows := append(o.tracks.Keys(c, ""), o.stays.Keys(c, "")...)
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

// eraseListed passes an erasure on to all that the identifier lists, and deletes its rows. It reports whether that is
// done. Otherwise a timer takes the next step.
func (o *Interactions) eraseListed(c operators.Context, e *event.IdentifierErased) (done bool) {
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
	done := o.eraseListed(c, &event.IdentifierErased{Time: erasure.Time})
	o.idleTimer.Clear(c, "")
	if done {
		identity.MarkErasing(c, false)
	}
	return nil
}
