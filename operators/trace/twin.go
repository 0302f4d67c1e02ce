package trace

import (
	"errors"
	"slices"
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Prefixes of rows of status, which an eventID follows.
const (
	// twinRows are events that differ from the first only in their eventID.
	twinRows = "twin/"
	// looseRows are declarations of an eventID that no event has. Some senders give a declaration a
	// new one, so it counts against the first event until its own comes.
	looseRows = "loose/"
)

// meaning is an event without its text, for a declaration that does not repeat it.
type meaning struct {
	Time  state.Time       `v:"time"`
	Event event.EPCISEvent `v:"event"`
}

// distinguishingID returns the eventID, unless that is a hash, which says nothing but the content.
func distinguishingID(c operators.Context, e *event.EPCISEvent) string {
	if c.Level() < feature.EPCISEventIDs || strings.HasPrefix(e.EventID, hashScheme) {
		return ""
	}
	return e.EventID
}

// findRow returns an event's row of status, unless the index must first say whose its eventID is.
func (o *Event) findRow(c operators.Context, e *event.EPCISEvent) (row string, known bool) {
	if c.Level() < feature.EPCISEventIDs || e.EventID == c.Key() {
		return "", true
	}
	if row = twinRows + e.EventID; o.status.Stored(c, row) != nil {
		return row, true
	}
	first, _ := o.status.Get(c, "")
	return "", first.EventID == e.EventID
}

func (o *Event) admitEvent(c operators.Context, a *Admission) error {
	e, first := &a.Event, o.readFirst(c)
	if a.Released {
		o.status.Delete(c, looseRows+e.EventID)
		if now := o.readFirst(c); now.differsFrom(first) && o.meaning.Count(c) > 0 {
			o.tellObjects(c, new(o.readMeaning(c, e)), now, 1)
		}
		return nil
	}
	if e.Hash != c.Key() && first.Captured && o.meaning.Count(c) == 0 {
		return operators.Rejectf(operators.CodeLate,
			"the EPCIS event was captured before the cluster upgrade, "+
				"so its error declaration must repeat the original event's content")
	}
	row, known := o.findRow(c, e)
	isDeclaredByID := o.status.Stored(c, looseRows+e.EventID) != nil
	switch {
	case known, distinguishingID(c, e) == "":
	case e.Declared != 0:
		row = looseRows + e.EventID
	case first.EventID != "", first.Captured && first.Declared && !a.Repeated && !isDeclaredByID: // or entered anew
		row = twinRows + e.EventID
	}
	if err := o.applyEvent(c, e, row, a.Source); !errors.Is(err, operators.ErrDuplicate) {
		return err
	}
	return nil
}

// readFirst returns the status of the first event, with the declarations that count against it.
func (o *Event) readFirst(c operators.Context) status {
	first, _ := o.status.Get(c, "")
	if c.Level() >= feature.EPCISEventIDs {
		o.status.Each(c, looseRows, func(_ string, loose *status) {
			first.Declared, first.Reversed = true, first.Reversed || loose.Reversed
		})
	}
	return first
}

func (o *Event) storeMeaning(c operators.Context, captured *event.EPCISEvent) {
	e, number := countClasses(*captured), uint64(0)
	store := func(piece event.EPCISEvent) {
		o.meaning.Set(c, operators.RowNumber(number), meaning{Time: c.EventTime(), Event: piece})
		number++
	}
	store(event.EPCISEvent{Hash: e.Hash, GLN: e.GLN, Step: e.Step, Parent: e.Parent, Action: e.Action})
	for some := range slices.Chunk(e.Objects, batchObjects) {
		store(event.EPCISEvent{Objects: some})
	}
	for some := range slices.Chunk(e.Consumed, batchObjects) {
		store(event.EPCISEvent{Consumed: some})
	}
	for some := range slices.Chunk(e.Children, batchObjects) {
		store(event.EPCISEvent{Children: some})
	}
}

// readMeaning returns what was stored, or for an event of an earlier feature level the copy at hand.
func (o *Event) readMeaning(c operators.Context, atHand *event.EPCISEvent) meaning {
	if c.Level() < feature.EPCISEventIDs || o.meaning.Count(c) == 0 {
		return meaning{Time: c.EventTime(), Event: *atHand}
	}
	m, _ := o.meaning.Get(c, operators.RowNumber(0))
	o.meaning.Each(c, "", func(_ string, piece *meaning) {
		m.Event.Objects = append(m.Event.Objects, piece.Event.Objects...)
		m.Event.Consumed = append(m.Event.Consumed, piece.Event.Consumed...)
		m.Event.Children = append(m.Event.Children, piece.Event.Children...)
	})
	return m
}

// countClasses takes a GTIN without a serial number in a list of EPCs for a quantity. As one
// object, it would be received or sold only once.
func countClasses(e event.EPCISEvent) event.EPCISEvent {
	for _, list := range []*[]event.Object{&e.Objects, &e.Consumed, &e.Children} {
		*list = slices.Clone(*list)
		for i, o := range *list {
			if !o.Class && o.LacksSerial() && o.Key != e.Parent {
				(*list)[i].Class, (*list)[i].Key = true, o.Key+" " // as a quantity without a unit is named
			}
		}
	}
	return e
}
