package customer

import (
	"cmp"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
)

// detectChange records a customer whose members have changed, and announces their splits.
func (s *regrouping) detectChange(c *identity.Customer) {
	stayed, others := 0, []string{} // former customers of the new members
	listed := map[string]bool{}
	for _, key := range c.Members {
		if was := s.byKey[key].formerID; was == c.ID {
			stayed++
		} else if !listed[was] {
			others, listed[was] = append(others, was), true
		}
	}
	if len(others) == 0 && s.sizes[c.ID] == stayed && !s.hasStaleAlias(c) {
		return
	}
	s.budget--
	if s.budget < 0 {
		return
	}
	size := len(c.Members)
	if s.summary != nil {
		size = int(s.summary.Traits.Size)
		if s.formerID == c.ID {
			stayed += size - len(c.Members)
		}
	}
	if most := int(s.guards.AlertAbove); size > most && stayed <= most {
		s.announcer.submitTask(Task{Kind: taskAlertLarge, Customer: c.ID, Number: int64(size)})
	}
	s.changed = append(s.changed, c)
	s.announceSplits(c, others)
}

// hasStaleAlias reports whether a member's id was published as an alias of an id that no
// longer belongs to the customer.
func (s *regrouping) hasStaleAlias(c *identity.Customer) bool {
	return slices.ContainsFunc(c.Members, func(key string) bool {
		into := s.byKey[key].AliasOf
		return into != "" && into != c.ID && !s.ownsID(c, into)
	})
}

// announceSplits publishes which customers c has left. Every published id must keep leading to
// the customer who has the identifier it was derived from.
func (s *regrouping) announceSplits(c *identity.Customer, others []string) {
	founder := s.byOwnID[c.ID]
	if !founder.Published && s.hasActivity(c) {
		for _, was := range others {
			if r := s.byOwnID[was]; r != nil && r.Published && !s.ownsID(c, was) {
				s.announceSplit(was, founder)
			}
		}
	}
	for _, key := range c.Members {
		if r := s.byKey[key]; r.AliasOf != "" && !s.ownsID(c, r.AliasOf) {
			if !s.ownsID(c, r.formerID) {
				s.announceSplit(r.formerID, r)
			}
			r.AliasOf = ""
		}
	}
	founder.AliasOf = ""
}

// announceMerges publishes c's new aliases and assigns its members. It returns the link that
// caused a merge, if any.
func (s *regrouping) announceMerges(c *identity.Customer) (joined *event.LinkEvidence) {
	founder := s.byOwnID[c.ID]
	for _, key := range c.Members {
		r := s.byKey[key]
		if r != founder && r.Published && r.AliasOf == "" {
			link := s.announceMerge(c, founder, r)
			if link != nil {
				joined = link
			}
		}
	}
	label, known := c.ID, identifiesPerson(c.Members)
	if s.summary != nil {
		label, known = s.summary.Label, s.summary.Identified
	}
	merges := s.listHoldOutMerges(c)
	for _, key := range c.Members {
		r := s.byKey[key]
		r.Customer = label
		s.announcer.submitTask(Task{Kind: taskAssign, Key: key, Customer: label,
			Assignment: &Assignment{Published: r.Published, AliasOf: r.AliasOf, Version: r.Version, Founder: r == founder, Identified: known,
				HoldOuts: s.findHoldOutChange(r, c.ID, merges)}})
	}
	return joined
}

// ownsID reports whether c has the identifier that id was derived from.
func (s *regrouping) ownsID(c *identity.Customer, id string) bool {
	r := s.byOwnID[id]
	return r != nil && s.customerOf[r.key] == c.ID
}

// hasActivity reports whether any member of c has a fact or a consent.
func (s *regrouping) hasActivity(c *identity.Customer) bool {
	return slices.ContainsFunc(c.Members, func(key string) bool { return s.byKey[key].FirstSeen != 0 })
}

// announceMerge makes r's id an alias of c, and returns the link that joins them.
func (s *regrouping) announceMerge(c *identity.Customer, founder, r *resident) *event.LinkEvidence {
	link := s.bestBridge(c, r.formerID)
	s.announceSuccession(Task{Kind: taskMerge, Customer: c.ID, Evidence: link}, founder, r)
	r.AliasOf, founder.Published = c.ID, true
	return link
}

// announceSplit makes r's id independent of another.
func (s *regrouping) announceSplit(from string, r *resident) {
	s.announceSuccession(Task{Kind: taskSplit, Customer: from, Evidence: cmp.Or(s.reasons[s.customerOf[r.key]], s.because)}, s.byOwnID[from], r)
	r.AliasOf, r.Published = "", true
}

// announceSuccession plans a merge or a split with a version above that of both ids.
func (s *regrouping) announceSuccession(t Task, customer, former *resident) {
	former.Version++
	if customer != nil {
		former.Version = max(former.Version, customer.Version+1)
		customer.Version, t.Key = former.Version, customer.key
	}
	t.Other, t.Number = former.OwnID, former.Version
	s.announcer.submitTask(t)
}

// bestBridge returns the best link between a former customer's members and the rest of c.
func (s *regrouping) bestBridge(c *identity.Customer, other string) *event.LinkEvidence {
	if s.bridges == nil {
		s.findBridges()
	}
	return s.bridges[[2]string{c.ID, other}]
}

func (s *regrouping) findBridges() {
	s.bridges = map[[2]string]*event.LinkEvidence{}
	for i := range s.links {
		l := &s.links[i]
		if identity.KeepsApart(&l.Evidence) {
			continue
		}
		id := s.customerOf[l.A]
		if id == "" || id != s.customerOf[l.B] || s.byKey[l.A].formerID == s.byKey[l.B].formerID {
			continue
		}
		for _, key := range [...]string{l.A, l.B} {
			at := [2]string{id, s.byKey[key].formerID}
			if best := s.bridges[at]; best == nil || s.guards.Compare(&l.Evidence, best) < 0 {
				s.bridges[at] = &l.Evidence
			}
		}
	}
}
