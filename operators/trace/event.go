package trace

import (
	"cmp"
	"slices"
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// Event joins the copies of one event and its error declarations. Its key is their hash, which
// events with different eventIDs may share; see twin.go.
type Event struct {
	Captured operators.In[event.EPCISEvent] `name:"epcis.event" call:"captureEvent" since:"feature.EPCIS" topic:"rfid" key:"e.Hash" opts:"any_age"` // a delivery's document tells of goods that were packed months ago
	Admitted operators.In[Admission]        `name:"epcis.admitted" call:"admitEvent"`
	Late     operators.In[Refusal]          `name:"booking.refused" call:"refuseEvent"`

	Claimed  operators.Out[event.EPCISEvent] `name:"epcis.claimed"`   // key: an [IDKey]
	Archived operators.Out[Entry]            `name:"epcis.archived"`  // key: [PeriodOf]
	Packed   operators.Out[Packing]          `name:"object.packed"`   // key: container
	Refused  operators.Out[Refusal]          `name:"booking.refused"` // to Late
	Fanout   Fanout                          `opts:"part"`

	Sites    operators.Broadcast[reference.Site] `name:"sites"`
	Policies operators.Broadcast[event.Policy]   `name:"policies"`

	status       operators.Table[status]  `name:"status" lifetime:"Kept"`       // "" for the first event; see [twinRows]
	declarations operators.Table[mark]    `name:"declarations" lifetime:"Kept"` // by time and eventID
	meaning      operators.Table[meaning] `name:"meaning" lifetime:"Kept"`      // in pieces, by number
}

// status is what has been heard of an event.
type status struct {
	Captured bool   `v:"captured"`
	Declared bool   `v:"declared"`
	BookedBy string `v:"booked_by"`                              // the first source that policy named
	Reversed bool   `v:"reversed"`                               // declared by that source, or one that policy names
	EventID  string `v:"event_id" since:"feature.EPCISEventIDs"` // empty: no copy had one of its own
}

func (s status) isBooked() bool { return s.BookedBy != "" && !s.Reversed }
func (s status) isValid() bool  { return s.isBooked() || s.Captured && !s.Declared }

func (s status) differsFrom(other status) bool {
	return s.isValid() != other.isValid() || s.isBooked() != other.isBooked()
}

// mark is a row whose key says it all.
type mark struct {
	Since state.Time `v:"since"`
}

const (
	// Kept is how long after its capture an event can be queried and reversed.
	//
	// Limit (retention): An EPCIS event, since its capture.
	// Beyond: The event cannot be queried or reversed.
	Kept = 92 * state.Day
	// maxBookingAge is the age limit of other stock events. It must be below Kept, or a forgotten
	// event could be booked again.
	maxBookingAge = 31 * state.Day
)

func (o *Event) captureEvent(c operators.Context, e *event.EPCISEvent) error {
	if e.Doubt != "" && c.Level() >= feature.EPCISDoubts && e.IsFrom(c.Cause().Source, policy.Stock(c, o.Policies).Stock.EPCIS.Sources) {
		return operators.Rejectf(CodeNotBooked, "%s", operators.Public(e.Doubt))
	}
	if e.Place != "" && c.Level() >= feature.LocationURIs {
		e = new(*e)
		e.Place, e.GLN = "", e.Place+" "+e.GLN
	}
	row, known := o.findRow(c, e)
	if !known {
		o.Claimed.Emit(c, IDKey(e.EventID), e)
		return nil
	}
	return o.applyEvent(c, e, row, c.Cause().Source)
}

// applyEvent notes an event or declaration in a row of status, and tells the objects what that changes.
func (o *Event) applyEvent(c operators.Context, e *event.EPCISEvent, row, source string) error {
	first := o.readFirst(c)
	before, _ := o.status.Get(c, row)
	after, isNew := before, false
	if e.Declared != 0 {
		isNew = o.noteDeclaration(c, e, source, &after, cmp.Or(before.BookedBy, first.BookedBy))
	} else {
		isNew = o.noteCapture(c, e, source, &after, row)
	}
	if !isNew && after == before {
		return operators.ErrDuplicate
	}
	o.status.Set(c, row, after)
	if isNew {
		position := formatPosition(c.EventTime(), e)
		if id := distinguishingID(c, e); id != "" && (row != "" || e.Declared != 0) {
			position += hashKey(id)
		}
		o.Archived.Emit(c, PeriodOf(position), &Entry{Position: position, Hash: e.Hash, EventID: e.EventID, Recorded: c.LogTime(), Body: e.Body})
	}
	shares, firstAfter := 1, o.readFirst(c)
	if strings.HasPrefix(row, twinRows) && after.differsFrom(before) {
		if firstAfter.differsFrom(first) {
			shares++
		}
		twin := o.readMeaning(c, e)
		twin.Event = countClasses(twin.Event)
		twin.Event.Hash += "#" + hashKey(e.EventID)
		o.tellObjects(c, &twin, after, shares)
	}
	if firstAfter.differsFrom(first) {
		o.tellObjects(c, new(o.readMeaning(c, e)), firstAfter, shares)
	}
	return nil
}

// isBooking reports whether policy books an event, or lets a declaration reverse a booking.
func (o *Event) isBooking(c operators.Context, e *event.EPCISEvent, source string) bool {
	sources := policy.Stock(c, o.Policies).Stock.EPCIS.Sources
	return (event.StepSign(e.Step) != 0 || e.Hash != c.Key()) && e.IsFrom(source, sources)
}

func (o *Event) noteDeclaration(c operators.Context, e *event.EPCISEvent, source string, s *status, bookedBy string) (isNew bool) {
	s.Declared, s.Reversed = true, s.Reversed || o.isBooking(c, e, source) || source == bookedBy
	if len(e.Body) == 0 && c.Level() >= feature.EPCISEventIDs { // it came before its event, and was archived then
		return false
	}
	row := e.Declared.String() + distinguishingID(c, e)
	isNew = o.declarations.Stored(c, row) == nil && o.declarations.Stored(c, e.Declared.String()) == nil
	o.declarations.Set(c, row, mark{c.LogTime()})
	return isNew
}

func (o *Event) noteCapture(c operators.Context, e *event.EPCISEvent, source string, s *status, row string) (isNew bool) {
	isNew, s.Captured = !s.Captured, true
	if isNew && row == "" && c.Level() >= feature.EPCISEventIDs {
		o.storeMeaning(c, e)
	}
	if id := distinguishingID(c, e); id != "" && s.EventID == "" {
		loose, _ := o.status.Get(c, looseRows+id)
		o.status.Delete(c, looseRows+id)
		s.EventID, s.Declared, s.Reversed, isNew = id, s.Declared || loose.Declared, s.Reversed || loose.Reversed, true
	}
	switch {
	case s.BookedBy != "" || !o.isBooking(c, e, source):
	case c.EventTime() < c.LogTime()-maxBookingAge:
		o.Refused.Emit(c, c.Key(), &Refusal{Hash: e.Hash})
	case len(e.Objects)+len(e.Consumed) == 0 && c.Level() >= feature.EPCISDoubts:
		o.Refused.Emit(c, c.Key(), &Refusal{Hash: e.Hash, Empty: true})
		fallthrough
	default:
		s.BookedBy = source
	}
	return isNew
}

func (*Event) refuseEvent(_ operators.Context, e *Refusal) error {
	if e.Empty {
		return operators.Rejectf(CodeNotBooked, "the EPCIS event is kept, but names no goods")
	}
	return operators.Rejectf(operators.CodeLate, "the EPCIS event is kept, but too old to change stock")
}

// tellObjects states an event or takes it back, within one of several shares of the call's bounds.
func (o *Event) tellObjects(c operators.Context, told *meaning, s status, shares int) {
	e, withdrawn := &told.Event, !s.isValid()
	if e.Parent != "" {
		children := e.Children
		if len(children) == 0 && e.Action == event.EPCISDelete {
			children = []event.Object{{Key: allChildren}}
		}
		o.Packed.Emit(c, e.Parent, &Packing{Hash: e.Hash, Time: told.Time, Action: e.Action, Children: children, Withdrawn: withdrawn})
	}
	m := Move{Hash: e.Hash, Time: told.Time, Step: e.Step, GLN: e.GLN, Books: s.isBooked()}
	m.Location, m.Zone = reference.FindSite(c, o.Sites, e.GLN)
	if m.isPlacing() || m.Books || withdrawn {
		moved, shares := Moved{Move: m, Withdrawn: withdrawn, Reach: maxReach}, shares*(1+min(len(e.Consumed), 1))
		o.Fanout.sendMove(c, moved, qualifyClasses(e.Objects, e.Hash), shares)
		moved.Move.Step = event.StepConsumed
		o.Fanout.sendMove(c, moved, qualifyClasses(e.Consumed, e.Hash), shares)
	}
	if e.Parent != "" && e.Action != event.EPCISDelete && c.Level() >= feature.EPCISContainers {
		packed := Moved{Move: Move{Hash: e.Hash, Time: told.Time, Step: stepPacked}}
		instances := slices.DeleteFunc(slices.Clone(e.Children), func(o event.Object) bool { return o.Class })
		o.Fanout.sendMove(c, packed.passOn(e.Parent, withdrawn, maxReach), instances, shares)
	}
}

// qualifyClasses makes each quantity an object of its own, named after the event that stated it.
func qualifyClasses(objects []event.Object, hash string) []event.Object {
	objects = slices.Clone(objects)
	for i := range objects {
		if objects[i].Class {
			objects[i].Key += hash
		}
	}
	return objects
}
