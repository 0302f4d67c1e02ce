package customer

import (
	"cmp"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
)

// change notes a customer who has other identifiers than before.
func (s *settlement) change(c *identity.Customer) {
	stayed, others := 0, []string{} // whose his new identifiers were
	listed := map[string]bool{}
	for _, key := range c.Members {
		if was := s.resident(key).was; was == c.ID {
			stayed++
		} else if !listed[was] {
			others, listed[was] = append(others, was), true
		}
	}
	if len(others) == 0 && s.sizes[c.ID] == stayed && !s.misled(c) {
		return
	}
	if s.left--; s.left < 0 {
		return
	}
	size := len(c.Members)
	if s.summary != nil {
		if size = int(s.summary.Traits.Size); s.formerID == c.ID {
			stayed += size - len(c.Members)
		}
	}
	if most := int(s.guards.AlertAbove); size > most && stayed <= most {
		s.do(Task{Kind: taskAlertLarge, Customer: c.ID, Number: int64(size)})
	}
	s.changed = append(s.changed, c)
	s.part(c, others)
}

// misled says whether some id was told to lead to one that has moved away since, and led
// here through it.
func (s *settlement) misled(c *identity.Customer) bool {
	return slices.ContainsFunc(c.Members, func(key string) bool {
		into := s.resident(key).Into
		return into != "" && into != c.ID && !s.has(c, into)
	})
}

// part says outside of which customers this one is no part any more. Whatever ids they
// have heard of are to lead to who has the identifier that an id was made of.
func (s *settlement) part(c *identity.Customer, others []string) {
	head := s.findFounder(c.ID)
	if !head.Told && s.lived(c) {
		for _, was := range others {
			if r := s.findFounder(was); r != nil && r.Told && !s.has(c, was) {
				s.split(was, head)
			}
		}
	}
	for _, key := range c.Members {
		if r := s.resident(key); r.Into != "" && !s.has(c, r.Into) {
			if !s.has(c, r.was) {
				s.split(r.was, r)
			}
			r.Into = ""
		}
	}
	head.Into = ""
}

// join says outside which ids are other names of a customer, and returns the link that
// has joined him with somebody.
func (s *settlement) join(c *identity.Customer) (joined *event.LinkEvidence) {
	head := s.findFounder(c.ID)
	for _, key := range c.Members {
		r := s.resident(key)
		if r != head && r.Told && r.Into == "" {
			if link := s.merge(c, head, r); link != nil {
				joined = link
			}
		}
	}
	label, known := c.ID, identifiesPerson(c.Members)
	if s.summary != nil {
		label, known = s.summary.Label, s.summary.Identified
	}
	for _, key := range c.Members {
		r := s.resident(key)
		r.Customer = label
		s.do(Task{Kind: taskAssign, Key: key, Customer: label,
			Assignment: &Assignment{Told: r.Told, Into: r.Into, Version: r.Version, Head: r == head, Identified: known}})
	}
	return joined
}

// assign gives a member to a customer.
func (h *home) assign(key, label string, a *Assignment) {
	r := resident{key: key, Member: *h.o.members.Stored(h.c, key)}
	if !a.Head && len(r.Stages) > 0 {
		h.move(r.Stages, nil)
		r.Stages = nil
	}
	h.name(&r, a.Identified)
	r.Customer, r.Told, r.Into, r.Version = label, a.Told, a.Into, a.Version
	h.o.members.Set(h.c, key, r.Member)
}

// has says whether a customer has the identifier that an id was made of.
func (s *settlement) has(c *identity.Customer, id string) bool {
	r := s.findFounder(id)
	return r != nil && s.now[r.key] == c.ID
}

// lived says whether anything was done or said with a customer's identifiers.
func (s *settlement) lived(c *identity.Customer) bool {
	return slices.ContainsFunc(c.Members, func(key string) bool { return s.resident(key).First != 0 })
}

// merge says that the id of an identifier is another name of a customer.
func (s *settlement) merge(c *identity.Customer, head, r *resident) *event.LinkEvidence {
	link := s.between(c, r.was)
	s.announceSuccession(Task{Kind: taskMerge, Customer: c.ID, Evidence: link}, head, r)
	r.Into, head.Told = c.ID, true
	return link
}

// split says that the id of an identifier is no other name of somebody.
func (s *settlement) split(from string, r *resident) {
	s.announceSuccession(Task{Kind: taskSplit, Customer: from, Evidence: cmp.Or(s.reasons[s.now[r.key]], s.because)}, s.findFounder(from), r)
	r.Into, r.Told = "", true
}

// announceSuccession gives a merge or a split a version above all that was said of both, and announces it.
func (s *settlement) announceSuccession(t Task, customer, former *resident) {
	former.Version++
	if customer != nil {
		former.Version = max(former.Version, customer.Version+1)
		customer.Version, t.Key = former.Version, customer.key
	}
	t.Other, t.Number = former.Name, former.Version
	s.do(t)
}

// announce tells the directory of a merge or a split, and the actions of both whose past counts
// for whom.
func (h *home) announce(t *Task) {
	e := &event.CustomerSucceeded{Customer: t.Customer, Former: t.Other, Split: t.Kind == taskSplit, Version: t.Number}
	if e.Split {
		h.o.Split.Emit(h.c, e.Customer, &event.CustomerSplit{Customer: e.Customer, Other: e.Former, Link: t.Evidence})
	} else {
		h.o.Merged.Emit(h.c, e.Customer, &event.CustomerMerged{Customer: e.Customer, Loser: e.Former, Link: t.Evidence})
	}
	h.update(t.Key, e.Version)
	h.o.Succeeded.Emit(h.c, e.Customer, e)
	h.o.Succeeded.Emit(h.c, e.Former, e)
}

// between is the best link of what was another customer's with the rest.
func (s *settlement) between(c *identity.Customer, other string) *event.LinkEvidence {
	if s.bridges == nil {
		s.findBridges()
	}
	return s.bridges[[2]string{c.ID, other}]
}

func (s *settlement) findBridges() {
	s.bridges = map[[2]string]*event.LinkEvidence{}
	for i := range s.links {
		l := &s.links[i]
		id := s.now[l.A]
		if id == "" || id != s.now[l.B] || s.resident(l.A).was == s.resident(l.B).was {
			continue
		}
		for _, key := range [...]string{l.A, l.B} {
			at := [2]string{id, s.resident(key).was}
			if best := s.bridges[at]; best == nil || s.guards.Compare(&l.Evidence, best) < 0 {
				s.bridges[at] = &l.Evidence
			}
		}
	}
}

// update stores the version of what was said last of an identifier's name, if it is still here.
func (h *home) update(key string, version int64) {
	if m, here := h.o.members.Get(h.c, key); here {
		m.Version = version
		h.o.members.Set(h.c, key, m)
	}
}

// countStages tells the brands with which a customer has another stage now, and says
// whether there are any.
func (h *home) countStages(m *resident, now []event.BrandStage) bool {
	if slices.Equal(m.Stages, now) {
		return false
	}
	h.move(m.Stages, now)
	m.Stages = now
	return true
}

func (h *home) move(before, now []event.BrandStage) {
	for _, m := range StageMoves(before, now) {
		h.o.StageMoved.Emit(h.c, BrandKey(m.Brand), &m)
	}
}

// payment is the type of identifiers that name nobody.
const payment = "payment_token"

// identifiesPerson says whether there is more than payments among some identifiers.
func identifiesPerson(keys []string) bool {
	return slices.ContainsFunc(keys, func(key string) bool { return identity.TypeOf(key) != payment })
}

// name notes of an identifier whether anything else is known of whose it is. Orders that
// named nobody but a payment are found or lost by that.
func (h *home) name(r *resident, known bool) {
	if identity.TypeOf(r.key) != payment || r.Found == known {
		return
	}
	r.Found = known
	part, _ := h.o.partials.Get(h.c, r.key)
	h.found(&part, !known)
}

// found tells the places where orders were taken. Those that name none are counted nowhere.
func (h *home) found(part *Partial, lost bool) {
	for _, n := range part.Found(lost) {
		if n.Location != "" {
			h.o.Counted.Emit(h.c, n.Location, &n)
		}
	}
}

// unnamed takes in that an order named nobody but the payment.
func (h *home) unnamed(key string, m Member, f *event.Fact) {
	if f.Location == "" {
		return
	}
	part, _ := h.o.partials.Get(h.c, key)
	h.addFact(key, &m, &part, f)
	if m.Found {
		var one Partial
		one.Add(f, h.rules)
		h.found(&one, false)
	}
}
