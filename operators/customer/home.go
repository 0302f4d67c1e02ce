package customer

import (
	"anabranch.dev/internal/testing/planted"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// home is one call. A stage has one, which its calls use one after the other.
type home struct {
	view
	c      operators.Context
	guards *identity.Guards // while it is settled
	gone   *Member          // who has just turned out to stand for nobody
	policy int64            // version of the guards
	meter  *meter           // of a large home,
	plan   []Task           // and what it does next, before the tasks that are stored

	// Of the customer who was looked at last.
	listed []resident
	parts  []*Partial
	valued Silence
}

// view is what can be read of a home.
type view struct {
	o     *Operator
	r     operators.Reader
	rules *ValueRules
	large *Large // nil in a small home
}

func (o *Operator) open(c operators.Context) *home {
	h := operators.Scratch[home](c)
	if p := policy.Value(c, o.Policies); !h.rules.Of(p) {
		h.rules = NewValueRules(p)
	}
	*h = home{view: view{o: o, r: c, rules: h.rules}, c: c, listed: h.listed, parts: h.parts}
	h.openLarge()
	return h
}

func (o *Operator) told(c operators.Context, e *event.MemberTold) error {
	h, number := o.open(c), max(0, -e.Hops)
	if number != 0 { // it comes from the inbox
		released := *e
		released.Hops, e = 0, &released
	}
	if h.large == nil {
		h.dispatch(e)
		return nil
	}
	h.receive(e, number)
	h.close()
	return nil
}

// dispatch takes in what is for a person, or passes it on to where he is.
func (h *home) dispatch(e *event.MemberTold) {
	o, c := h.o, h.c
	m, here := o.members.Get(c, e.Identifier)
	switch {
	case e.Cleared != 0:
		h.cleared(e.Identifier, e.Cleared)
		return
	case !here && e.Name != "":
		m = Member{Name: e.Name, Customer: e.Name, Moves: e.Move}
		if h.large != nil || e.Fact == nil || e.Fact.Kind == event.FactUnnamed { // any other fact stores it
			o.members.Set(c, e.Identifier, m)
		}
		if h.large != nil {
			h.large.Dirty = true
			h.indexMember(e.Identifier)
		}
	case !here, e.Move != m.Moves && e.Move != event.Wherever:
		if !planted.Is("customer: nothing passed on to a new home") {
			h.passOn(e)
		}
		return
	}
	switch {
	case e.Follow:
		o.Placed.Emit(c, e.Identifier, &event.MemberPlaced{Home: c.Key(), Move: m.Moves})
	case e.Leave != "":
		h.leave(e.Identifier, m, e)
	case m.Erased:
	case e.Fact != nil && e.Fact.Kind == event.FactUnnamed:
		h.unnamed(e.Identifier, m, e.Fact)
	case e.Fact != nil:
		h.fact(e.Identifier, m, e.Fact)
	case e.Consent != nil:
		h.consent(e.Identifier, m, e.Consent)
	case e.Link != nil:
		h.link(e.Identifier, e.Link)
	case e.Meeting != nil:
		h.meet(e.Identifier, e.Meeting)
	case e.Likeness != nil:
		h.resembles(h.customerID(m.Customer), e.Likeness)
	}
}

func (h *home) fact(key string, m Member, f *event.Fact) {
	part, _ := h.o.partials.Get(h.c, key)
	stay, items := m.Stay, m.Items
	if f.Kind != event.FactDescribed { // he has done nothing
		h.addToTimeline(key, &m, &part, f)
	}
	h.addFact(key, &m, &part, f)
	if m.Stay.see(f); h.large != nil {
		h.indexStay(m.Customer, key, stay, m.Stay)
	}
	if m.Stay != stay || m.Items != items || m.precededBy(f.Time) {
		h.seen(key, m, f.Time)
	}
	h.react(key, f)
}

// precededBy says whether a time is before all that was done with an identifier.
func (m *Member) precededBy(t state.Time) bool { return m.First == 0 || t < m.First }

// react tells what follows from a fact for an identifier's customer. If the fact calls for a pass
// that may run now, that comes first: he may be another after it.
func (h *home) react(key string, f *event.Fact) {
	if l := h.large; l != nil && l.Dirty && h.c.LogTime() >= l.Earliest {
		h.repartition("", nil)
		h.do(Task{Kind: taskReact, Key: key, Fact: f})
	} else if m := h.o.members.Stored(h.c, key); m != nil {
		h.tell(h.customerID(m.Customer), false, f, f.ID)
	}
}

func (h *home) consent(key string, m Member, said *event.Consent) {
	row := consentRow(key, said)
	before, known := h.o.consents.Get(h.c, row)
	if !known {
		if m.Consents >= maxConsents && !h.makeRoom(key, &m, said) {
			if !said.Granted && said.Brand+said.Medium != "" { // too much is refused to keep it one by one
				h.consent(key, m, &event.Consent{Purpose: said.Purpose, Time: said.Time})
			}
			return
		}
		m.Consents++
	}
	if !known || holds(said, &before) {
		h.o.consents.Set(h.c, row, *said)
	}
	if h.large != nil {
		h.indexConsent(m.Customer, said)
	}
	h.seen(key, m, said.Time)
	cause := h.c.Cause()
	h.react(key, &event.Fact{Kind: "consent.changed", Time: said.Time, Source: cause.Source, ID: cause.ID, Brand: said.Brand,
		Medium: said.Medium, Reason: said.Purpose})
}

// makeRoom forgets something that he has allowed, so that a refusal is not lost where there
// is no room: at worst he is asked for it again. Who refuses all has what he refused of it
// forgotten.
func (h *home) makeRoom(key string, m *Member, said *event.Consent) bool {
	spare := ""
	if !said.Granted {
		all := said.Brand+said.Medium == ""
		h.o.consents.Scan(h.c, hold.Key(key), func(row string, x *event.Consent) bool {
			if x.Brand+x.Medium != "" && (x.Granted || all && x.Purpose == said.Purpose) {
				spare = row
			}
			return spare == ""
		})
	}
	if spare == "" {
		return false
	}
	h.o.consents.Delete(h.c, spare)
	m.Consents--
	if h.large != nil {
		h.large.Dirty = true // the index still has it
	}
	return true
}

// holds says whether what was said overrules something else that was said of the same:
// the later holds, and of two at one time the refusal.
func holds(said, other *event.Consent) bool {
	return said.Time > other.Time || said.Time == other.Time && !said.Granted
}

// seen stores a member with which something was done at a time. If it is older than
// all that was known, he may be named after another identifier now.
func (h *home) seen(key string, m Member, t state.Time) {
	before := m
	older := m.precededBy(t)
	if older {
		m.First = t
	}
	h.o.members.Set(h.c, key, m)
	if older && h.large != nil {
		h.observe(&resident{key: key, Member: before}, t)
	} else if older && h.o.members.Count(h.c) > 1 {
		h.settle(nil)
	}
}

func consentRow(key string, s *event.Consent) string {
	return hold.Key(key, s.Purpose, s.Medium, s.Brand)
}

func factRow(key string, f *event.Fact) string {
	return hold.Key(key, hold.Number(uint64(f.Time)), f.Source, f.ID, f.Kind, f.SKU)
}

// addToTimeline keeps a fact as long as there are not too many newer ones. The partial, which
// does not have the fact yet, counts them: unlike the member it is written with each anyway.
func (h *home) addToTimeline(key string, m *Member, part *Partial, f *event.Fact) {
	row := factRow(key, f)
	if f.Time <= part.Newest && h.o.timeline.Stored(h.c, row) != nil {
		return
	}
	h.o.timeline.Put(h.c, row, f)
	switch {
	case m.Items+part.Items >= MaxTimeline:
		h.o.timeline.Delete(h.c, firstRows(h.c, h.o.timeline, hold.Key(key), 1)[0])
	case m.Items == 0 || h.c.Level() < journalLevel:
		m.Items++
	default:
		part.Items++
	}
}

func rowsOf[R any](c operators.Context, t operators.Table[R], prefix string) (rows []string) {
	t.Scan(c, prefix, func(row string, _ *R) bool {
		rows = append(rows, row)
		return true
	})
	return rows
}

// Stay is where an identifier was seen last: when the newest stay of each kind has begun,
// and when the newest that is over has ended.
type Stay struct {
	Location      string     `v:"location"`
	Arrived       state.Time `v:"arrived"`
	Left          state.Time `v:"left"`
	Zone          string     `v:"zone"`
	ZoneEntered   state.Time `v:"zone_entered"`
	ZoneLeft      state.Time `v:"zone_left"`
	District      string     `v:"district"`
	DistrictEnter state.Time `v:"district_entered"`
	DistrictLeft  state.Time `v:"district_left"`
	Staff         string     `v:"staff"`
	Served        state.Time `v:"served"`
}

// see takes a fact in. The order matters only where two places are near enough to hear him
// at a time: who has gone over to the second has not left it when his visit to the first
// turns out to be over. That he has come is told long before that.
func (s *Stay) see(f *event.Fact) {
	switch f.Kind {
	case event.FactVisitStarted:
		newest(&s.Location, &s.Arrived, f.Location, f.Time)
	case event.FactVisitEnded, event.FactVisitWithdrawn:
		until := max(f.Time, f.Until)
		if f.Location == s.Location && s.Arrived <= until+slack { // other evidence of it was a little later
			until = max(until, s.Arrived)
		}
		if f.Location == s.Location || f.Time >= s.Arrived {
			s.Left = max(s.Left, until)
		}
	case event.FactZoneEntered:
		newest(&s.Zone, &s.ZoneEntered, f.Zone, f.Time)
	case event.FactZoneLeft:
		s.ZoneLeft = max(s.ZoneLeft, f.Time, f.Until)
	case event.FactDistrictEntered:
		newest(&s.District, &s.DistrictEnter, f.District, f.Time)
	case event.FactDistrictLeft, event.FactDistrictWithdrawn:
		if f.District == s.District || f.Time >= s.DistrictEnter {
			s.DistrictLeft = max(s.DistrictLeft, f.Time, f.Until)
		}
	}
	if f.Staff != "" {
		newest(&s.Staff, &s.Served, f.Staff, f.Time)
	}
}

func newest(value *string, at *state.Time, other string, t state.Time) {
	if t > *at || t == *at && other > *value {
		*value, *at = other, t
	}
}

// longest is how long somebody stays at most. If it was never told that he has gone, he has.
const longest = 12 * state.Hour

// presence is where a customer is at a time, by the newest of his identifiers' stays; nil
// if he is nowhere.
func presence(list []resident, at state.Time) *event.Presence {
	var in *Stay
	district := ""
	for i := range list {
		s := &list[i].Stay
		if s.Arrived > max(s.Left, at-longest) && (in == nil || s.Arrived > in.Arrived) {
			in = s
		}
		if s.DistrictEnter > max(s.DistrictLeft, at-longest) {
			district = s.District
		}
	}
	if in == nil && district == "" {
		return nil
	}
	where := event.Presence{District: district}
	if in == nil {
		return &where
	}
	where.Location, where.Since = in.Location, in.Arrived
	if in.ZoneEntered > in.ZoneLeft && in.ZoneEntered >= in.Arrived {
		where.Zone = in.Zone
	}
	served := state.Time(0)
	for i := range list {
		if s := &list[i].Stay; s.Served >= in.Arrived && s.Served > served {
			where.Staff, served = s.Staff, s.Served
		}
	}
	return &where
}
