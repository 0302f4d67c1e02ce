package action

import (
	"slices"
	"strconv"
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// decide offers the best candidate that is allowed, and tells what has stopped those
// before it.
func (o *Operator) decide(c operators.Context, m *moment) {
	if len(m.applies) == 0 {
		if m.late {
			m.head.Late++
			o.heads.Set(c, "", m.head)
		}
		return
	}
	m.weigh()
	var best *candidate
	for i := range m.candidates {
		x := &m.candidates[i]
		limit := ""
		switch {
		case x.fate != "" && x.fate != ReasonCoolDown:
			continue
		case best != nil:
			x.fate = fateWeaker
			continue
		case m.worthless(x):
			x.fate = fateNothing
			continue
		case x.fate == "":
			x.fate, limit = m.stopped(x)
		}
		if x.fate == "" {
			x.fate, best = fateOffered, x
			continue
		}
		o.suppress(c, m, x, limit)
	}
	if best != nil {
		o.offer(c, m, best)
		o.heads.Set(c, "", m.head)
	}
}

// worthless says whether it is better to do nothing. What he has asked for is done.
func (m *moment) worthless(x *candidate) bool {
	return x.rule.Purpose == event.PurposeMarketing && x.score.Priority < m.p.Nothing
}

func (m *moment) ref() event.PolicyRef {
	return event.PolicyRef{Name: policy.NameActions, Version: m.policy.Version}
}

// suppress tells what was stopped, and why: of one cause once a day for the same reason.
func (o *Operator) suppress(c operators.Context, m *moment, x *candidate, limit string) {
	if before, known := o.causes.Get(c, x.cause); known && before.Stopped == x.fate && m.now < before.Time+state.Day {
		return
	}
	o.causes.Set(c, x.cause, Told{Time: m.now, Stopped: x.fate})
	o.Suppressed.Emit(c, c.Key(), &event.ActionSuppressed{Customer: c.Key(), Action: x.rule.Action, Trigger: m.trigger.Kind,
		Reason: x.fate, Cap: limit, Rule: x.rule.Rule, Policy: m.ref(), Causes: m.causes})
}

// offer tells somebody what to do, and keeps why.
func (o *Operator) offer(c operators.Context, m *moment, x *candidate) {
	o.causes.Set(c, x.cause, Told{Time: m.now})
	facts := m.factsFor(x)
	e := &event.ActionOffered{Customer: c.Key(), Action: x.rule.Action, To: x.to, Trigger: m.trigger.Kind,
		Message: m.message(x, &facts), Facts: facts, Score: x.score, Rule: x.rule.Rule, Policy: m.ref(),
		Valid: m.since() + x.rule.Valid, Causes: m.causes}
	id := o.Offered.Emit(c, c.Key(), e)
	o.Told.Emit(c, id, &event.AlertTold{Alert: id, Customer: c.Key(), First: id})
	m.approached(id, x.rule)
	if x.rule.Purpose == event.PurposeMarketing {
		m.countItems(x, &facts)
	}
	a := &Alert{ID: id, Time: m.now, State: StateOpen, Offer: *e, Trigger: brief(m.trigger), Purpose: x.rule.Purpose, Segment: m.segment(),
		Candidates: m.explained(), Escalation: x.rule.Escalation}
	o.alerts.Put(c, id, a)
	if len(a.Escalation) > 0 {
		o.escalate.Set(c, id, m.now+a.Escalation[0].After)
	}
}

// brief is what is kept of a trigger: all that a rule may ask for, and where it is told.
func brief(f *event.Fact) event.Fact {
	return event.Fact{Kind: clip(f.Kind), Time: f.Time, Until: f.Until, Source: clip(f.Source), ID: clip(f.ID), Channel: clip(f.Channel),
		Location: clip(f.Location), Zone: clip(f.Zone), District: clip(f.District), SKU: clip(f.SKU), Brand: clip(f.Brand),
		Category: clip(f.Category), Quantity: f.Quantity, Staff: clip(f.Staff), Order: clip(f.Order), Case: clip(f.Case),
		Medium: clip(f.Medium), Reason: clip(f.Reason)}
}

// clip leaves out what nobody would write.
func clip(text string) string {
	if len(text) > maxText {
		return ""
	}
	return text
}

// countItems keeps the share of new ones.
func (m *moment) countItems(x *candidate, f *event.ActionFacts) {
	if x.item == nil {
		return
	}
	count := func(isNew bool) {
		m.head.Items++
		if isNew {
			m.head.New++
		}
	}
	count(x.item.New)
	for i := range f.Others {
		count(f.Others[i].New)
	}
}

// explained are the candidates as they are kept.
func (m *moment) explained() []Candidate {
	list := make([]Candidate, 0, min(len(m.candidates), MaxCandidates))
	for i := range m.candidates[:cap(list)] {
		list = append(list, m.candidates[i].explained())
	}
	return list
}

func (c *candidate) explained() Candidate {
	e := Candidate{Rule: c.rule.Rule, Action: c.rule.Action, Score: c.score, For: c.learned.For, Against: c.learned.Against, Fate: c.fate}
	if c.item != nil {
		e.SKU = c.item.SKU
	}
	return e
}

// maxNamed is how many SKUs a message names as viewed, and as tried.
const maxNamed = 8

// factsFor are the facts that an action rests on.
func (m *moment) factsFor(x *candidate) event.ActionFacts {
	f := event.ActionFacts{Reason: clip(m.trigger.Reason), Order: clip(m.trigger.Order), Case: clip(m.trigger.Case)}
	for i := range m.person.Interests {
		n := &m.person.Interests[i]
		if m.cooled(n.SKU, n) || !m.speaksOf(x, n.SKU, n) {
			continue
		}
		if n.Viewed > 0 && len(f.Viewed) < maxNamed {
			f.Viewed = append(f.Viewed, n.SKU)
		}
		if n.Tried > 0 && len(f.Tried) < maxNamed {
			f.Tried = append(f.Tried, n.SKU)
		}
	}
	if x.item == nil {
		return f
	}
	found := &x.item.Found
	f.SKU, f.StockHere, f.Elsewhere = x.item.SKU, found.Here, found.Places
	f.Nearest = nearest(found)
	for i := range m.items {
		it := &m.items[i]
		if it != x.item && x.rule.About == event.AboutInterests && !it.Exchange && it.Known && !it.cooled && m.speaksOf(x, it.SKU, it.interest) &&
			(!it.New || it.Found.Here+it.Found.Elsewhere > 0) {
			f.Others = append(f.Others, event.ActionItem{SKU: it.SKU, New: it.New, StockHere: it.Found.Here, Nearest: nearest(&it.Found)})
		}
	}
	if x.rule.To == event.ToCustomer && found.Here+found.Elsewhere > 0 {
		f.Promise = m.promise(x.item)
	}
	return f
}

func nearest(f *event.StockFound) *event.StockNear {
	if len(f.Places) == 0 {
		return nil
	}
	return &f.Places[0]
}

// promise is what he can rely on if he orders an item now.
func (m *moment) promise(it *item) *event.Promise {
	p := &event.Promise{By: m.now + m.p.Delivery, ReturnDays: policy.Allocation(m.r, m.o.Policies).Allocation.ReturnDays}
	if x := m.o.Products.Get(m.r, it.SKU); x != nil {
		if x.ReturnDays > 0 {
			p.ReturnDays = x.ReturnDays
		}
		p.WarrantyDays = x.WarrantyDays
	}
	for i := range it.Found.Places {
		at := it.Found.Places[i].Location
		if l := m.o.Locations.Get(m.r, at); l != nil && l.TakesReturns {
			p.Returns = at
			break
		}
	}
	return p
}

// message says in words what an action is about, in the order of the facts.
func (m *moment) message(x *candidate, f *event.ActionFacts) string {
	var parts []string
	if x.rule.Warranty {
		parts = append(parts, m.trigger.SKU)
	}
	if x.rule.Say != "" {
		parts = append(parts, x.rule.Say)
	}
	if m.trigger.Reason == event.ReasonTierGained {
		parts = append(parts, m.person.Value.Entitlements...)
	}
	for i, sku := range f.Viewed {
		if i < maxInterests {
			parts = append(parts, "looked at "+sku+m.timesViewed(sku))
		}
	}
	for i, sku := range f.Tried {
		if i < maxInterests {
			parts = append(parts, "tried "+sku)
		}
	}
	switch {
	case f.SKU == "":
	case x.rule.About == event.AboutExchange:
		parts = append(parts, f.SKU+": "+exchange(f.Elsewhere))
	default:
		parts = append(parts, m.stock(f.SKU, x.item.New, f.StockHere, f.Nearest))
	}
	for i := range f.Others {
		o := &f.Others[i]
		parts = append(parts, m.stock(o.SKU, o.New, o.StockHere, o.Nearest))
	}
	return strings.Join(parts, "; ")
}

func (m *moment) timesViewed(sku string) string {
	for i := range m.person.Interests {
		if x := &m.person.Interests[i]; x.SKU == sku && x.Viewed > 1 {
			return " " + strconv.FormatInt(x.Viewed, 10) + " times"
		}
	}
	return ""
}

// stock says where an item is. Who is in no store has none here.
func (m *moment) stock(sku string, isNew bool, here int64, near *event.StockNear) string {
	text := sku + ": "
	if isNew {
		text = "new to him: " + text
	}
	at, _, _ := m.position()
	if at != "" {
		text += strconv.FormatInt(here, 10) + " here"
	}
	switch {
	case near == nil && at == "":
		text += "sold out"
	case near != nil && at != "":
		text += ", "
		fallthrough
	case near != nil:
		text += strconv.FormatInt(near.ATP, 10) + " at " + near.Location
	}
	return text
}

// exchange names the two nearest places that have it.
func exchange(places []event.StockNear) string {
	if len(places) == 0 {
		return "no place has it for an exchange"
	}
	text := "exchange at " + place(&places[0])
	if len(places) > 1 {
		text += ", next " + place(&places[1])
	}
	return text
}

func place(p *event.StockNear) string {
	if p.Metres == 0 {
		return p.Location
	}
	return p.Location + " (" + strconv.FormatInt(p.Metres, 10) + " m)"
}

// Roles of those who are told, in the order in which an alert goes up. Guides and
// agents are on one level.
const (
	roleGuide = "guide"
	roleAgent = "agent"
)

var superiors = []string{"store", "area", "supervisor", "operations", "merchandise"}

// addressee finds who is to act; none is a rule's bad luck.
func (m *moment) addressee(r *policy.ActionRule) (to event.Addressee, found bool) {
	switch r.To {
	case event.ToGuide:
		return m.guide()
	case event.ToAgent:
		return event.Addressee{Role: roleAgent, Location: clip(m.trigger.Location), Staff: clip(m.trigger.Staff)}, true
	}
	if len(m.person.Media) == 0 {
		return to, false
	}
	return event.Addressee{Medium: m.medium("")}, true
}

// guide is who serves him, else who asked, else the first guide of the place.
func (m *moment) guide() (to event.Addressee, found bool) {
	to = event.Addressee{Role: roleGuide, Location: clip(m.trigger.Location), Staff: clip(m.trigger.Staff)}
	if p := m.person.Presence; p != nil && p.Location != "" {
		to.Location = p.Location
		if p.Staff != "" {
			to.Staff = p.Staff
		}
	}
	if to.Staff == "" {
		to.Staff = m.o.at(m.r, to.Location, roleGuide)
	}
	return to, to.Staff != ""
}

// at is the first employee of a role at a place, or "".
func (o *Operator) at(r operators.Reader, location, role string) (staff string) {
	if location == "" {
		return ""
	}
	o.Owners.Scan(r, reference.PostRows(location, role), func(_ string, s *reference.Owner) bool {
		staff = s.Staff
		return false
	})
	return staff
}

// maxChain is how many managers are looked at; a chain may go in a circle.
const maxChain = 16

// superior is who is told next of an alert: the first manager up the chain of whose
// role nobody was told. Where the chain is not known it is the next role, at the
// place if there is somebody.
func (o *Operator) superior(r operators.Reader, told []event.Addressee) (to event.Addressee, found bool) {
	last := told[len(told)-1]
	known := func(role string) bool {
		return slices.ContainsFunc(told, func(a event.Addressee) bool { return a.Role == role })
	}
	staff := last.Staff
	for range maxChain {
		s := o.Staff.Get(r, staff)
		if s == nil || s.Manager == "" {
			break
		}
		staff = s.Manager
		if m := o.Staff.Get(r, staff); m != nil && m.Role != "" && !known(m.Role) &&
			!slices.ContainsFunc(told, func(a event.Addressee) bool { return a.Staff == staff }) {
			return event.Addressee{Role: m.Role, Location: m.Location, Staff: staff}, true
		}
	}
	if last.Staff != "" && o.Staff.Get(r, last.Staff) != nil {
		return to, false // he has no one above him
	}
	next := slices.Index(superiors, last.Role) + 1 // guides and agents are below the first
	if next >= len(superiors) {
		return to, false
	}
	to = event.Addressee{Role: superiors[next], Location: last.Location}
	to.Staff = o.at(r, to.Location, to.Role)
	return to, true
}
