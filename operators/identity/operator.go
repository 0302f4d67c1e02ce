package identity

import (
	"slices"
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// Operator knows what stands for whom. Its key is an identifier's.
type Operator struct {
	Told    operators.In[event.PersonTold]     // to the first identifier
	Linked  operators.In[event.IdentityLinked] // these to the [Anchor]
	Split   operators.In[event.IdentitySplit]
	Consent operators.In[event.ConsentChanged]
	Erased  operators.In[event.SubjectErased]

	Described operators.In[event.IdentityDescribed]
	Matched   operators.In[event.PairMatched]    // from a block
	Candidate operators.Out[event.CandidateTold] // to a block, see [matching.Block]

	PairTold   operators.In[event.PairTold]
	Sought     operators.In[event.MemberTold] // for whoever knows no home of this identifier
	Placed     operators.In[event.MemberPlaced]
	EraseAsked operators.In[event.IdentifierErased]

	Member operators.Out[event.MemberTold]       // to the home
	Seek   operators.Out[event.MemberTold]       // to other identifiers
	Pair   operators.Out[event.PairTold]         // to other identifiers
	Erase  operators.Out[event.IdentifierErased] // to other identifiers
	Alert  operators.Out[event.IdentityAlert]

	Policies operators.Broadcast[event.Policy]
	Owners   operators.Broadcast[reference.Owner] // devices and cards of employees

	following operators.Timer

	place    operators.Table[Place]
	partners operators.Table[Partner]          // row: the other identifier's key
	waiting  operators.Table[event.MemberTold] // row: number, 16 digits
	traces   operators.Table[Trace]            // row: a home that still passes on what comes for him

	descriptions operators.Table[Description] // one row
}

// MaxPartners is with how many others an identifier may be linked. One that meets more, as
// a card that is paid with by a new token each time, keeps those that it has.
const MaxPartners = 1_000

// maxWaiting bounds what waits for an identifier's home to say where it is.
const maxWaiting = 8_000

// Bounds of the identifiers of one event.
const (
	maxIdentifiers = 64  // as many as a record may have
	maxBytes       = 120 // of type and pseudonym
)

// Place is what is known of the identifier itself.
type Place struct {
	Home      string     `v:"home"`      // where all is kept that has to do with the person; "": nothing is
	Move      int64      `v:"move"`      // how often he had moved when he came there
	Following bool       `v:"following"` // the home is asked where it is
	Waiting   int64      `v:"waiting"`   // number of the last that waits
	Barred    string     `v:"barred"`    // why it stands for nobody: shared, staff, erased
	Erased    state.Time `v:"erased"`    // event time
	Erasures  int64      `v:"erasures"`  // or how often he has come to the staff: then he has another id
	Dropped   int64      `v:"dropped"`   // events that were nobody's
}

// Trace is a move that began at a home.
type Trace struct {
	Move int64 `v:"move"`
}

// Why an identifier stands for nobody.
const (
	Shared = "shared"
	Staff  = "staff"
	Erased = "erased"
)

const rowPlace = "place"

// Declare implements operators.Operator.
func (o *Operator) Declare(d *operators.Declaration) {
	o.place = operators.Keeps[Place](d, "place", operators.MaxRows(1))
	o.partners = operators.Keeps[Partner](d, "partners", operators.MaxRows(MaxPartners))
	o.waiting = operators.Keeps[event.MemberTold](d, "waiting", operators.MaxRows(maxWaiting))
	o.traces = operators.Keeps[Trace](d, "traces", operators.MaxRows(maxWaiting))
	o.descriptions = operators.Keeps[Description](d, "descriptions", operators.MaxRows(1))
	o.Policies = operators.Reads[event.Policy](d, "policies")
	o.Owners = operators.Reads[reference.Owner](d, "owners")

	o.Member = operators.Emits[event.MemberTold](d, "member.told")
	o.Seek = operators.Emits[event.MemberTold](d, "member.sought")
	o.Pair = operators.Emits[event.PairTold](d, "pair.told")
	o.Erase = operators.Emits[event.IdentifierErased](d, "identifier.erased")
	o.Candidate = operators.Emits[event.CandidateTold](d, "candidate.told")
	o.Alert = operators.Emits[event.IdentityAlert](d, "identity.alert")

	o.Told = operators.On(d, "person.told", o.told)
	o.Linked = operators.On(d, "identity.linked", o.linked)
	o.Split = operators.On(d, "identity.split", o.split)
	o.Consent = operators.On(d, "consent.changed", o.consent)
	o.Erased = operators.On(d, "subject.erased", o.erased)
	o.Described = operators.On(d, "identity.described", o.described)
	o.Matched = operators.On(d, "pair.matched", o.matched)
	o.PairTold = operators.On(d, "pair.told", o.pairTold)
	o.Sought = operators.On(d, "member.told", o.sought)
	o.Placed = operators.On(d, "member.placed", o.placed)
	o.EraseAsked = operators.On(d, "identifier.erased", o.eraseAsked)
	o.following = operators.OnTimer(d, "follow", operators.LogClock, o.follow)
	operators.Answers(d, "place", o.answer)
}

// desk is one call: the identifier's place and what the policy says.
type desk struct {
	o      *Operator
	c      operators.Context
	place  Place
	before Place
	guards Guards
	err    error // why the call is to be undone
}

func (o *Operator) open(c operators.Context) *desk {
	p, _ := o.place.Get(c, rowPlace)
	d := operators.Scratch[desk](c)
	*d = desk{o: o, c: c, place: p, before: p, guards: Guards{policy.Identity(c, o.Policies).Identity}}
	switch staff := isStaff(c, o.Owners); {
	case staff && p.Barred == "":
		d.bar(Staff)
	case !staff && p.Barred == Staff: // no more
		d.place.Barred = ""
	}
	return d
}

// isStaff says whether the identifier is an employee's own device or card.
func isStaff(r operators.Reader, owners operators.Broadcast[reference.Owner]) bool {
	typ, value, _ := strings.Cut(r.Key(), ":")
	return reference.IsStaff(r, owners, event.Identifier{Type: typ, Value: value})
}

// close stores what has changed.
func (d *desk) close() error {
	if d.place != d.before {
		d.o.place.Set(d.c, rowPlace, d.place)
	}
	return d.err
}

// Question asks where an identifier's person is kept.
type Question struct{}

// Visit lists no fields.
func (q *Question) Visit(state.Visitor) {}

func (o *Operator) answer(r operators.Reader, _ *Question) (*Place, error) {
	p, known := o.place.Get(r, rowPlace)
	switch staff := isStaff(r, o.Owners); {
	case staff && p.Barred == "":
		p.Barred, known = Staff, true
	case !staff && p.Barred == Staff:
		p.Barred = ""
	}
	if !known {
		return nil, nil
	}
	return &p, nil
}

// CodeIdentifiers is the code of an event whose identifiers make no sense.
const CodeIdentifiers = "identifiers_invalid"

// RuleTogether is the rule of identifiers that came with one event.
const RuleTogether = "together"

// told takes in what somebody did. Identifiers that come together are linked by that.
func (o *Operator) told(c operators.Context, e *event.PersonTold) error {
	if err := check(e.Identifiers, 1); err != nil {
		return err
	}
	d := o.open(c)
	d.together(e.Identifiers, e.Fact.Time, e.Fact.Source, e.Fact.ID)
	if d.admits(e.Fact.Time, false) {
		d.send(&event.MemberTold{Fact: &e.Fact})
	}
	return d.close()
}

func (o *Operator) linked(c operators.Context, e *event.IdentityLinked) error {
	if err := check(e.Identifiers, 2); err != nil {
		return err
	}
	d := o.open(c)
	d.admits(c.EventTime(), e.Authenticated)
	d.pairs(e.Identifiers, &event.LinkEvidence{Source: c.Cause().Source, ID: c.Cause().ID, Rule: e.Rule,
		Time: c.EventTime(), Authenticated: e.Authenticated})
	return d.close()
}

// split withdraws what links any two of the identifiers.
func (o *Operator) split(c operators.Context, e *event.IdentitySplit) error {
	if err := check(e.Identifiers, 2); err != nil {
		return err
	}
	d := o.open(c)
	ev := event.LinkEvidence{Source: c.Cause().Source, ID: c.Cause().ID, Rule: e.Rule, Time: c.EventTime()}
	for i := range e.Identifiers {
		for j := range e.Identifiers[:i] {
			d.pair(event.IdentifierKey(e.Identifiers[i]), event.IdentifierKey(e.Identifiers[j]), &ev, true)
		}
	}
	return d.close()
}

// consent keeps what was said with each identifier that it was said for: it holds for
// whoever that turns out to be.
func (o *Operator) consent(c operators.Context, e *event.ConsentChanged) error {
	if err := check(e.Identifiers, 1); err != nil {
		return err
	}
	d, cause := o.open(c), c.Cause()
	d.together(e.Identifiers, c.EventTime(), cause.Source, cause.ID)
	said := &event.Consent{Purpose: e.Purpose, Medium: e.Medium, Brand: e.Brand, Granted: e.Granted, Time: c.EventTime()}
	for _, i := range e.Identifiers {
		key := event.IdentifierKey(i)
		if key != c.Key() {
			o.Seek.Emit(c, key, &event.MemberTold{Identifier: key, Consent: said})
		} else if d.admits(c.EventTime(), e.Granted) {
			d.send(&event.MemberTold{Consent: said})
		}
	}
	return d.close()
}

// check refuses identifiers that make no sense.
func check(ids []event.Identifier, least int) error {
	if len(ids) < least || len(ids) > maxIdentifiers {
		return operators.Rejectf(CodeIdentifiers, "%d identifiers, want %d to %d", len(ids), least, maxIdentifiers)
	}
	for i := range ids {
		if ids[i].Type == "" || ids[i].Value == "" || len(ids[i].Type)+len(ids[i].Value) > maxBytes {
			return operators.Rejectf(CodeIdentifiers, "identifier %d: type or value is missing or too long", i)
		}
	}
	return nil
}

// together links identifiers that came with one event; the person has proved it if he
// has proved each.
func (d *desk) together(ids []event.Identifier, t state.Time, source, id string) {
	if len(ids) < 2 {
		return
	}
	proved := !slices.ContainsFunc(ids, func(i event.Identifier) bool { return !i.Authenticated })
	d.pairs(ids, &event.LinkEvidence{Source: source, ID: id, Rule: RuleTogether, Time: t, Authenticated: proved})
}

// pairs links the strongest identifier with each of the others.
func (d *desk) pairs(ids []event.Identifier, ev *event.LinkEvidence) {
	anchor := Anchor(ids)
	for i := range ids {
		if other := &ids[i]; Compare(anchor, other) != 0 {
			d.pair(event.IdentifierKey(*anchor), event.IdentifierKey(*other), ev, false)
		}
	}
}

// renew lets who was erased begin anew when he proves who he is, or allows something,
// after it.
func (d *desk) renew(t state.Time, proof bool) {
	if d.place.Barred == Erased && proof && t > d.place.Erased {
		d.place.Barred = ""
	}
}

// admits says whether something that happened at an event time counts for anybody.
func (d *desk) admits(t state.Time, proof bool) bool {
	d.renew(t, proof)
	if d.place.Barred == "" && !d.place.past(t) {
		return true
	}
	d.place.Dropped++
	return false
}

// past says whether something happened before he was erased.
func (p *Place) past(t state.Time) bool { return t != 0 && t <= p.Erased }
