package customer

import (
	"math"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// resident is an identifier that lives here.
type resident struct {
	key string
	was string // customer before
	Member
}

// all lists who lives here, by key.
func (v *view) all() []resident {
	list, label, id := make([]resident, 0, v.o.members.Count(v.r)), "", ""
	v.o.members.Scan(v.r, "", func(row string, m *Member) bool {
		if !m.Erased {
			if m.Customer != label {
				label, id = m.Customer, v.customerID(m.Customer)
			}
			list = append(list, resident{row, id, *m})
		}
		return true
	})
	return list
}

// appendMembers appends the identifiers of a customer, by his label in a large home.
func (v *view) appendMembers(list []resident, id string) []resident {
	v.o.members.Scan(v.r, "", func(row string, m *Member) bool {
		if m.Customer == id && !m.Erased {
			list = append(list, resident{row, m.Customer, *m})
		}
		return true
	})
	return list
}

func (v *view) allLinks() []identity.Link {
	list := make([]identity.Link, 0, v.o.links.Count(v.r))
	v.o.links.Scan(v.r, "", func(_ string, l *Link) bool {
		list = append(list, identity.Link{A: l.A, B: l.B, Evidence: l.Evidence})
		return true
	})
	return list
}

func members(list []resident) []identity.Member {
	all := make([]identity.Member, 0, len(list))
	for i := range list {
		all = append(all, list[i].member())
	}
	return all
}

// changesAtOnce is for how many customers one call says what has become of them.
const changesAtOnce = 100

// settlement is one division of a home into customers.
type settlement struct {
	*home
	links     []identity.Link
	residents []resident // by key, as they were
	because   *event.LinkEvidence
	left      int                  // changes that this call may still make
	changed   []*identity.Customer // who have other identifiers than before

	// These are only looked up.
	byKey, byName map[string]*resident
	sizes         map[string]int                    // how many identifiers a customer had
	now           map[string]string                 // whose an identifier is
	reasons       map[string]*event.LinkEvidence    // by customer, in place of because
	bridges       map[[2]string]*event.LinkEvidence // see between

	// If residents are only some of one customer's: what he is now, and whose the others were.
	summary  *Summary
	formerID string
}

func (h *home) loadGuards() {
	p := policy.Identity(h.c, h.o.Policies)
	h.guards, h.policy = identity.NewGuards(p.Identity), p.Version
}

func (h *home) newSettlement(residents []resident, links []identity.Link) *settlement {
	n := len(residents)
	s := &settlement{home: h, links: links, residents: residents, left: math.MaxInt, sizes: map[string]int{},
		byKey: make(map[string]*resident, n), byName: make(map[string]*resident, n), now: make(map[string]string, n)}
	if h.gone != nil {
		s.byName[h.gone.Name] = &resident{Member: *h.gone}
	}
	for i := range residents {
		r := &residents[i]
		s.byKey[r.key], s.byName[r.Name] = r, r
		s.sizes[r.was]++
	}
	return s
}

func (s *settlement) setCustomers(customers []identity.Customer) {
	for _, c := range customers {
		for _, key := range c.Members {
			s.now[key] = c.ID
		}
	}
}

// regroup gives members to their customers and says so outside. It returns the ids of those who
// have changed, with the link that has joined each with somebody, if any.
func (s *settlement) regroup(customers []identity.Customer) map[string]*event.LinkEvidence {
	for i := range customers {
		s.change(&customers[i])
	}
	joined := map[string]*event.LinkEvidence{}
	for _, c := range s.changed {
		joined[c.ID] = s.join(c)
	}
	return joined
}

// settle divides a small home into customers, says what has changed, and sends away who is
// no longer linked with the home's own identifier. Whoever is linked with somebody
// that has not arrived yet stays as he was.
func (h *home) settle(because *event.LinkEvidence) {
	h.loadGuards()
	s := h.newSettlement(h.all(), h.allLinks())
	s.because, s.left = because, changesAtOnce
	parts := slices.DeleteFunc(identity.Components(s.links, members(s.residents)), s.incomplete())
	customers, refused := identity.Partition(s.links, s.within(parts), h.guards)
	s.setCustomers(customers)
	joined := s.regroup(customers)
	for _, c := range s.changed {
		h.greet(c.ID, joined[c.ID])
	}
	s.proposeRefused(refused)
	for _, p := range parts {
		if p.Members[0] == h.c.Key() {
			continue
		}
		if s.left--; s.left >= 0 {
			h.hand(p.Members, p.Members[0])
		}
	}
	if s.left < 0 {
		h.o.Forward.Emit(h.c, h.c.Key(), h.again())
	}
}

// again asks this home to settle once more.
func (h *home) again() (m *event.MemberTold) {
	h.o.members.Scan(h.c, "", func(key string, _ *Member) bool {
		m = h.invitation(key, key, h.c.Key())
		return false
	})
	return m
}

// within lists the members of some parts.
func (s *settlement) within(parts []identity.Customer) (list []identity.Member) {
	var keys []string
	for i := range parts {
		keys = append(keys, parts[i].Members...)
	}
	slices.Sort(keys)
	for _, m := range members(s.residents) {
		if contains(keys, m.Key) {
			list = append(list, m)
		}
	}
	return list
}

func contains(sorted []string, key string) bool {
	_, found := slices.BinarySearch(sorted, key)
	return found
}

// incomplete finds parts with a link to an identifier that is not here.
func (s *settlement) incomplete() func(identity.Customer) bool {
	var waits []string
	for i := range s.links {
		a, b := s.resident(s.links[i].A) != nil, s.resident(s.links[i].B) != nil
		if a && !b {
			waits = append(waits, s.links[i].A)
		}
		if b && !a {
			waits = append(waits, s.links[i].B)
		}
	}
	slices.Sort(waits)
	return func(p identity.Customer) bool {
		return slices.ContainsFunc(p.Members, func(key string) bool { return contains(waits, key) })
	}
}

func (s *settlement) resident(key string) *resident { return s.byKey[key] }

// findFounder finds the identifier that a customer was named after, also if it has just gone.
func (s *settlement) findFounder(id string) *resident { return s.byName[id] }

// leave drops an identifier that stands for nobody. If he was erased, so are all
// others of the same person.
func (h *home) leave(key string, m Member, e *event.MemberTold) {
	h.move(m.Stages, nil)
	if e.Leave == identity.Erased && m.Told {
		h.o.Erased.Emit(h.c, m.Name, &event.CustomerErased{Customer: m.Name})
	}
	if h.large != nil && m.Erased && !h.large.Erasing { // the index knows it no more
		for _, keeper := range taken(h.c, h.o.awaited, hold.Key(key)) {
			h.withdrawLink(keeper.Key, key, nil)
		}
		h.remove(key, identity.Erased)
		return
	}
	gone := map[string]bool{key: true}
	if e.Leave == identity.Erased {
		h.eraseOthers(key, &m, e.Erased, gone)
	}
	var links []string
	h.o.links.Scan(h.c, "", func(row string, l *Link) bool {
		if gone[l.A] || gone[l.B] {
			links = append(links, row)
		}
		return true
	})
	for _, row := range links {
		h.do(Task{Kind: taskUnlink, Key: row})
	}
	if h.large != nil {
		h.do(Task{Kind: taskRemove, Key: key, Other: e.Leave})
		return
	}
	h.remove(key, e.Leave)
	h.settle(nil)
}

// remove deletes a member that has no links any more, and tells its identifier.
func (h *home) remove(key, reason string) {
	m, _ := h.o.members.Get(h.c, key)
	h.clear(&resident{key: key, Member: m})
	h.o.members.Delete(h.c, key)
	h.o.Placed.Emit(h.c, key, &event.MemberPlaced{Move: m.Moves})
	if reason != identity.Erased {
		h.gone = &m
	}
}

// erasedAtOnce is how many identifiers of one person a home without tasks erases in one call: it
// may have to tell 64 places of each. Whoever leaves takes the next ones with him.
const erasedAtOnce = 100

// eraseOthers erases who belonged to the same person at a time, and who is left of those before,
// and adds them to erased. All stand for nobody from now on, so that no one becomes another
// customer's while he waits; who has been told has no customer any more.
func (h *home) eraseOthers(key string, gone *Member, at state.Time, erased map[string]bool) {
	var linked, others []string
	if !gone.Erased {
		linked = h.linked(key, at)
	}
	h.o.members.Scan(h.c, "", func(row string, m *Member) bool {
		if row != key && m.Customer != "" && (m.Erased || m.Customer == gone.Customer && contains(linked, row)) {
			others = append(others, row)
		}
		return true
	})
	for i, other := range others {
		if i < erasedAtOnce || h.large != nil {
			erased[other] = true
			h.do(Task{Kind: taskErase, Key: other, Number: int64(at)})
			continue
		}
		m, _ := h.o.members.Get(h.c, other)
		m.Erased = true
		h.o.members.Set(h.c, other, m)
	}
}

// erase empties a member and asks its identifier to leave.
func (h *home) erase(key string, at state.Time) {
	r := resident{key: key, Member: *h.o.members.Stored(h.c, key)}
	h.o.Erase.Emit(h.c, key, &event.IdentifierErased{Time: at})
	h.clear(&r)
	h.move(r.Stages, nil)
	r.Erased, r.Customer, r.Stages = true, "", nil
	r.Items, r.Consents, r.Stay = 0, 0, Stay{}
	h.o.members.Set(h.c, key, r.Member)
}

// clear deletes all that an identifier has brought.
func (h *home) clear(r *resident) {
	h.name(r, false)
	h.deletePartial(r.key)
	for _, row := range rowsOf(h.c, h.o.timeline, hold.Key(r.key)) {
		h.o.timeline.Delete(h.c, row)
	}
	for _, row := range rowsOf(h.c, h.o.consents, hold.Key(r.key)) {
		h.o.consents.Delete(h.c, row)
	}
	h.forget(r.Name)
}
