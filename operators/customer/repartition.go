package customer

import (
	"cmp"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/identity"
)

// repartition is settle for a large home. It reads members and links once, and plans all
// that follows: a new index, what is said outside, who is sent away. With a meeting, all that
// is linked with an identifier goes to the home that it names.
//
// Nobody is half moved in when it is called, so a link to somebody elsewhere is a new one and
// counts when he has come.
func (h *home) repartition(key string, meeting *event.HomeMeeting) {
	h.gone, h.large.Gone = h.large.Gone, nil
	s := h.newSettlement(h.all(), h.allLinks())
	incomplete, keepers := s.incomplete(), map[string]bool{}
	var outward []identity.Link
	s.links = slices.DeleteFunc(s.links, func(l identity.Link) bool {
		a, b := s.resident(l.A) != nil, s.resident(l.B) != nil
		if keepers[l.A] = true; a != b {
			outward = append(outward, l)
		}
		return !a || !b
	})
	h.beginPass(len(s.residents))
	parts, leaving := identity.Components(s.links, members(s.residents)), map[string]string{} // to where, by key
	for _, p := range parts {
		to := p.Members[0]
		switch {
		case meeting != nil && contains(p.Members, key):
			to = meeting.Home
		case to == h.c.Key():
			continue
		case incomplete(p):
			h.large.Misplaced = true
			continue
		}
		for _, key := range p.Members {
			leaving[key] = to
		}
	}
	s.planCustomers(leaving)
	for _, p := range parts {
		if to := leaving[p.Members[0]]; to != "" {
			h.planHandover(p.Members, keepers, to)
		}
	}
	for i := range outward {
		if l := &outward[i]; leaving[l.A] == "" && leaving[l.B] == "" {
			h.do(Task{Kind: taskInvite, Key: l.A, Other: l.B})
		}
	}
	if meeting != nil {
		h.do(Task{Kind: taskReply, Key: key, Meeting: meeting})
	}
	h.do(Task{Kind: taskEndPass})
	h.gone = nil
}

// beginPass notes that all who are here, of whom so many are not erased, are being dealt with.
func (h *home) beginPass(residents int) {
	l := h.large
	l.Stale, l.Dirty, l.Misplaced, l.Erasing, l.Policy = false, false, false, false, h.policy
	if residents < h.o.members.Count(h.c) {
		h.o.members.Scan(h.c, "", func(_ string, m *Member) bool {
			l.Erasing = m.Erased && m.Customer != ""
			return !l.Erasing
		})
	}
	for _, row := range rowsOf(h.c, h.o.arrivals, arrivalComplete) {
		h.o.arrivals.Delete(h.c, row)
	}
	h.do(Task{Kind: taskClearIndex})
}

// planCustomers divides the residents into customers, and plans their changes and their index.
func (s *settlement) planCustomers(leaving map[string]string) {
	all := members(s.residents)
	customers, refused := identity.Partition(s.links, all, s.guards)
	s.setCustomers(customers)
	s.reasons = map[string]*event.LinkEvidence{}
	s.o.withdrawn.Scan(s.c, "", func(key string, because *event.LinkEvidence) bool {
		s.reasons[s.now[key]], s.because = because, cmp.Or(s.because, because)
		return true
	})
	joined, weakest := s.regroup(customers), map[string]*event.LinkEvidence{}
	for i := range s.links {
		if l := &s.links[i]; s.now[l.A] == s.now[l.B] {
			weakest[s.now[l.A]] = s.weaker(weakest[s.now[l.A]], &l.Evidence)
		}
	}
	for i := range s.residents {
		if r := &s.residents[i]; r.Customer != s.now[r.key] {
			s.do(Task{Kind: taskRelabel, Key: r.key, Customer: s.now[r.key]})
		}
	}
	for i, traits := range s.guards.TraitsOf(customers, s.links, all) {
		c := &customers[i]
		link, changed := joined[c.ID]
		stays := leaving[c.Members[0]] == ""
		if stays || changed {
			s.planIndex(&Summary{Label: c.ID, Traits: traits, Weakest: weakest[c.ID]}, c.Members)
		}
		if changed {
			s.do(Task{Kind: taskGreet, Customer: c.ID, Evidence: link})
		}
		if changed && !stays {
			s.do(Task{Kind: taskClearIndex, Key: hold.Key(c.ID)})
		}
	}
	s.proposeRefused(refused)
}

// weaker is the evidence that comes later in canonical order. Either may be nil.
func (h *home) weaker(a, b *event.LinkEvidence) *event.LinkEvidence {
	if b == nil || a != nil && h.guards.Compare(a, b) >= 0 {
		return a
	}
	own := *b // a row must not keep the list of all links alive
	return &own
}

func (h *home) planIndex(s *Summary, keys []string) {
	h.do(Task{Kind: taskStoreSummary, Summary: s})
	for _, key := range keys {
		h.do(Task{Kind: taskIndex, Key: key})
	}
}

// planHandover is hand, identifier by identifier.
func (h *home) planHandover(keys []string, keepers map[string]bool, to string) {
	for _, key := range keys {
		if keepers[key] {
			h.do(Task{Kind: taskHandLinks, Key: key, Other: to})
		}
	}
	for i, key := range keys {
		h.do(Task{Kind: taskHandMember, Key: key, Other: to, Last: i == len(keys)-1})
	}
}

// awaitLinked notes a link of which one end is missing, and invites that one.
func (h *home) awaitLinked(keeper, other string) {
	h.o.awaited.Set(h.c, hold.Key(other, keeper), MemberRef{keeper})
	if h.o.members.Stored(h.c, keeper) == nil {
		keeper, other = other, keeper
	}
	if h.o.members.Stored(h.c, other) == nil {
		h.o.inviting.Set(h.c, keeper+"\x00"+other, h.c.LogTime())
		h.meter.work += emitWork
	}
}
