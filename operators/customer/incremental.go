package customer

import (
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/identity"
	"anabranch.dev/state"
)

// Most changes give what [identity.Partition] would without a pass over the home:
//
//   - a new or better link within a customer changes nobody's identifiers;
//   - two customers whom the guards allow together are joined by any link between them;
//   - a link that comes after all of theirs in canonical order is judged by what they are now.
//
// Every other change makes the home dirty, and counts with the next pass.

// upToDate says whether the index has what a pass would find.
func (h *home) upToDate() bool {
	return !h.large.Dirty && !h.large.Misplaced && h.large.Policy == h.policy
}

func (r *resident) member() identity.Member {
	return identity.Member{Key: r.key, Name: r.Name, First: r.First}
}

// observe takes in that an identifier was seen or linked at a time.
func (h *home) observe(r *resident, at state.Time) {
	s := h.summary(r.Customer)
	before := s.Traits
	if !h.upToDate() || !s.Traits.Observe(r.member(), at) {
		h.large.Dirty = true
	} else if s.Traits.ID != before.ID || s.Traits.First != before.First {
		h.planChange(&s, &before, nil, nil)
		for h.runNextTask() { // they are few, and the caller goes on with his new id
		}
	}
}

// indexLink takes in a link that was stored, in place of another one or of nil.
func (h *home) indexLink(l *identity.Link, before *Link) {
	ends := h.residents(l.A, l.B)
	if len(ends) < 2 {
		h.o.awaited.Set(h.c, hold.Key(l.B, l.A), MemberRef{l.A})
		return
	}
	a, b := h.summary(ends[0].Customer), h.summary(ends[1].Customer)
	if before != nil {
		was := before.Evidence.Time
		if h.guards.Compare(&l.Evidence, &before.Evidence) > 0 || (l.Evidence.Time > was || l.Evidence.Time == 0) &&
			(a.Traits.DependsOn(ends[0].member(), was) || b.Traits.DependsOn(ends[1].member(), was)) {
			h.large.Dirty = true
		}
	}
	if a.Label != b.Label && !h.refuses(l, &a, &b) {
		h.large.Dirty = true
	}
	if ends[1].Name < ends[0].Name { // which wins if both are older than he was: he is renamed once
		slices.Reverse(ends)
	}
	h.observe(&ends[0], l.Evidence.Time)
	h.observe(&ends[1], l.Evidence.Time)
}

// refuses says whether a link between two customers is certainly refused, and nothing else follows.
func (h *home) refuses(l *identity.Link, a, b *Summary) bool {
	weakest := h.weaker(a.Weakest, b.Weakest)
	return (weakest == nil || h.guards.Compare(&l.Evidence, weakest) > 0) && l.Evidence.Rule != identity.RuleMatched &&
		!h.guards.Allows(&a.Traits, &b.Traits, l.Evidence.Authenticated)
}

// withdrawLink deletes a link of a large home, if it is there.
func (h *home) withdrawLink(keeper, other string, because *event.LinkEvidence) {
	if h.o.links.Stored(h.c, hold.Key(keeper, other)) == nil {
		return
	}
	h.o.links.Delete(h.c, hold.Key(keeper, other))
	h.o.awaited.Delete(h.c, hold.Key(other, keeper))
	counted := len(h.residents(keeper, other)) == 2
	h.large.Dirty = h.large.Dirty || counted || h.large.Misplaced
	if counted && because != nil {
		h.o.withdrawn.Set(h.c, keeper, *because)
		h.o.withdrawn.Set(h.c, other, *because)
	}
}

// newcomers are identifiers that have come together.
type newcomers struct {
	keys    []string        // sorted
	inner   []identity.Link // among them
	bridges []identity.Link // from one of them, A, to one in the index, B
	outward []identity.Link // to others
}

// attach plans what becomes of newcomers who are one customer and are linked with one
// customer here. It is false if that takes a pass.
func (h *home) attach(keys []string) bool {
	list := h.residents(keys...)
	n := h.linksOf(list)
	if n == nil || len(n.bridges) == 0 || n.keys[0] < h.c.Key() || !selfContained(list) {
		return false
	}
	links := slices.Concat(n.inner, n.bridges)
	customers, _ := identity.Partition(links, members(list), h.guards)
	if len(customers) > 1 {
		return false
	}
	guest := Summary{Label: customers[0].ID, Traits: h.guards.TraitsOf(customers, links, members(list))[0], Identified: identifiesPerson(n.keys)}
	for i := range n.inner {
		guest.Weakest = h.weaker(guest.Weakest, &n.inner[i].Evidence)
	}
	if !h.planAttachment(n, &guest) {
		return false
	}
	for i := range links {
		h.o.awaited.Delete(h.c, hold.Key(links[i].A, links[i].B))
	}
	for i := range n.outward {
		h.do(Task{Kind: taskInvite, Key: n.outward[i].A, Other: n.outward[i].B})
	}
	return true
}

// planAttachment joins newcomers with the customer whom they are linked with, or leaves them
// a customer of their own. It is false if neither is certain.
func (h *home) planAttachment(n *newcomers, guest *Summary) bool {
	host := h.summary(h.o.members.Stored(h.c, n.bridges[0].B).Customer)
	before, proved, refused := host.Traits, false, true
	for i := range n.bridges {
		l := &n.bridges[i]
		end := &h.residents(l.B)[0]
		if end.Customer != host.Label || !host.Traits.Observe(end.member(), l.Evidence.Time) {
			return false
		}
		proved, refused = proved || h.guards.JoinsAccounts(l), refused && h.refuses(l, &host, guest)
	}
	switch {
	case h.guards.Allows(&host.Traits, &guest.Traits, proved) && (host.Identified || !guest.Identified):
		host.Traits, host.Weakest = h.guards.Join(&host.Traits, &guest.Traits), h.weaker(host.Weakest, guest.Weakest)
		for i := range n.bridges {
			host.Weakest = h.weaker(host.Weakest, &n.bridges[i].Evidence)
			n.bridges[i].B = before.Oldest // which stands for all that he had
		}
		h.planChange(&host, &before, n.keys, slices.Concat(n.inner, n.bridges))
	case refused && host.Traits.ID == before.ID && host.Traits.First == before.First:
		h.planChange(guest, &identity.Traits{}, n.keys, n.inner)
	default:
		return false
	}
	return true
}

// selfContained says whether some identifiers name no customer but those named after them.
func selfContained(list []resident) bool {
	return !slices.ContainsFunc(list, func(r resident) bool { return named(list, r.was) < 0 || r.Into != "" && named(list, r.Into) < 0 })
}

// linksOf sorts the links of newcomers. It is nil if there are too many.
func (h *home) linksOf(list []resident) *newcomers {
	n, left := &newcomers{}, maxAdmitted
	for i := range list {
		n.keys = append(n.keys, list[i].key)
	}
	indexed := func(key string) bool {
		m := h.o.members.Stored(h.c, key)
		return m != nil && !m.Erased && h.summary(m.Customer).Label != ""
	}
	for _, key := range n.keys {
		if indexed(key) { // others of his customer were here before
			return nil
		}
		h.o.links.Scan(h.c, hold.Key(key), func(_ string, l *Link) bool {
			kind := &n.outward
			if contains(n.keys, l.B) {
				kind = &n.inner
			} else if indexed(l.B) {
				kind = &n.bridges
			}
			*kind, left = append(*kind, identity.Link{A: key, B: l.B, Evidence: l.Evidence}), left-1
			return left >= 0
		})
		h.o.awaited.Scan(h.c, hold.Key(key), func(_ string, keeper *MemberRef) bool {
			if l := h.o.links.Stored(h.c, hold.Key(keeper.Key, key)); l != nil && indexed(keeper.Key) {
				n.bridges, left = append(n.bridges, identity.Link{A: key, B: keeper.Key, Evidence: l.Evidence}), left-1
			}
			return left >= 0
		})
		if left < 0 {
			return nil
		}
	}
	return n
}

// planChange plans what follows when a customer gets more identifiers, or another id. Of
// those that he had only the two are read that he was and is named after.
func (h *home) planChange(now *Summary, before *identity.Traits, added []string, links []identity.Link) {
	s := h.newSettlement(h.residents(append([]string{before.Oldest, now.Traits.Oldest}, added...)...), links)
	s.summary, s.formerID = now, before.ID
	customers := []identity.Customer{{ID: now.Traits.ID}}
	for i := range s.residents {
		customers[0].Members = append(customers[0].Members, s.residents[i].key)
	}
	s.setCustomers(customers)
	link, changed := s.regroup(customers)[now.Traits.ID]
	h.planIndex(now, added)
	if changed {
		h.do(Task{Kind: taskGreet, Customer: now.Traits.ID, Evidence: link})
	}
}
