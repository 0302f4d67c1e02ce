package customer

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
)

// passPlanner plans the passes of a large home, which divide it into customers and rebuild its index.
type passPlanner struct {
	*call
	backlog   *backlog
	linkIndex *linkIndex
	regrouper *regrouper
	brands    *brandKeeper
	guard     *consentGuard
}

// planPass is partitionHome for a large home. It reads members and links once and plans the
// rest as tasks: a new index, announcements and handovers. With a meeting, the members
// connected with key move to the meeting's home.
//
// No handover is open during a pass, so a link to an absent identifier is new and counts when
// that identifier arrives.
func (pp *passPlanner) planPass(key string, meeting *event.HomeMerge) {
	pp.roster.excluded, pp.large.Excluded = pp.large.Excluded, nil
	s := pp.regrouper.newRegrouping(pp.roster.allResidents(), pp.roster.allLinks())
	pp.classifyHome(s)
	incomplete, owners := s.listWaiting().includesMemberOf, map[string]bool{}
	var outward []identity.Link
	s.links = slices.DeleteFunc(s.links, func(l identity.Link) bool {
		a, b := s.byKey[l.A] != nil, s.byKey[l.B] != nil
		owners[l.A] = true
		if a != b {
			outward = append(outward, l)
		}
		return !a || !b
	})
	pp.beginPass(len(s.residents))
	all := asMembers(s.residents)
	customers, refused := identity.Partition(s.links, all, s.guards)
	s.setCustomers(customers)
	pp.guard.noteSplits(s)
	pp.guard.endUnlinkings(s)
	connected := identity.Components(s.links, all)
	parts, leaving := s.joinTiedParts(pp.c.Key(), connected), map[string]string{} // new home by key
	for _, p := range parts {
		to := p.Members[0]
		switch {
		case meeting != nil && containsSorted(p.Members, key):
			to = meeting.Home
		case to == pp.c.Key():
			continue
		case incomplete(p):
			pp.large.Misplaced = true
			continue
		}
		for _, key := range p.Members {
			leaving[key] = to
		}
	}
	pp.planCustomers(s, customers, refused, connected, leaving)
	for _, p := range parts {
		if to := leaving[p.Members[0]]; to != "" {
			pp.planHandover(p.Members, owners, to)
		}
	}
	for i := range outward {
		if l := &outward[i]; leaving[l.A] == "" && leaving[l.B] == "" {
			pp.backlog.planTask(Task{Kind: taskInvite, Key: l.A, Other: l.B})
		}
	}
	if meeting != nil {
		pp.backlog.planTask(Task{Kind: taskReply, Key: key, Meeting: meeting})
	}
	pp.backlog.planTask(Task{Kind: taskEndPass})
	pp.roster.excluded = nil
}

// classifyHome notes whether the index can be updated without a pass. Whether two email addresses are one customer's
// depends on all the links between them.
func (pp *passPlanner) classifyHome(s *regrouping) {
	l := pp.large
	l.IsRanked = slices.ContainsFunc(s.links, func(x identity.Link) bool { return x.IsRanked })
	l.Irregular = slices.ContainsFunc(s.links, func(x identity.Link) bool { return identity.IsIrregular(&x.Evidence) }) ||
		l.IsRanked && len(pp.roster.members.FirstKeys(pp.c, "email:", 2)) > 1
}

// beginPass clears the flags and arrivals that this pass settles. residents is the number of
// members that are not erased.
func (pp *passPlanner) beginPass(residents int) {
	l := pp.large
	l.Stale, l.Dirty, l.Misplaced, l.Erasing, l.Policy = false, false, false, false, pp.policies.identityVersion
	if residents < pp.roster.members.Count(pp.c) {
		pp.roster.members.Scan(pp.c, "", func(_ string, m *Member) bool {
			l.Erasing = m.Erased && m.Customer != ""
			return !l.Erasing
		})
	}
	pp.backlog.dropCompleteArrivals()
	pp.backlog.planTask(Task{Kind: taskClearIndex})
}

// planCustomers plans the changes and the index of the new customers.
func (pp *passPlanner) planCustomers(s *regrouping, customers []identity.Customer, refused []identity.Refusal,
	parts []identity.Customer, leaving map[string]string) {
	all := asMembers(s.residents)
	hasOtherUsers := slices.ContainsFunc(refused, func(r identity.Refusal) bool { return r.ShowsOtherUser() })
	if pp.large.IsRanked && hasOtherUsers || identity.HasLastingDispute(s.links, all) {
		pp.large.Irregular = true // a new link of a disputed member may be refused
	}
	s.reasons = map[string]*event.LinkEvidence{}
	pp.linkIndex.withdrawn.Each(pp.c, "", func(key string, because *event.LinkEvidence) {
		s.reasons[s.customerOf[key]], s.because = because, cmp.Or(s.because, because)
	})
	joined, weakest := s.reassignMembers(customers), map[string]*event.LinkEvidence{}
	for i := range s.links {
		if l := &s.links[i]; s.customerOf[l.A] == s.customerOf[l.B] {
			weakest[s.customerOf[l.A]] = weakerEvidence(s.guards, weakest[s.customerOf[l.A]], &l.Evidence)
		}
	}
	for i := range s.residents {
		if r := &s.residents[i]; r.Customer != s.customerOf[r.key] {
			pp.backlog.planTask(Task{Kind: taskRelabel, Key: r.key, Customer: s.customerOf[r.key]})
		}
	}
	var doubtful []string
	if pp.guard.isNeeded(s.residents) {
		pp.guard.keepWithdrawals(s, parts)
		doubtful = s.listDoubtful(refused)
	}
	for _, key := range doubtful {
		pp.backlog.planTask(Task{Kind: taskReviewConsents, Key: key})
	}
	for i, traits := range s.guards.TraitsOf(customers, s.links, all) {
		c := &customers[i]
		link, changed := joined[c.ID]
		stays := leaving[c.Members[0]] == ""
		if stays || changed {
			pp.backlog.planIndex(&Summary{Label: c.ID, Traits: traits, Weakest: weakest[c.ID]}, c.Members)
		}
		if changed {
			pp.backlog.planTask(Task{Kind: taskPublish, Customer: c.ID, Evidence: link})
		}
		if changed && !stays {
			pp.backlog.planTask(Task{Kind: taskClearIndex, Key: operators.RowKey(c.ID)})
		}
	}
	for _, key := range doubtful { // reminders and segments must see a revoked grant
		if leaving[key] == "" {
			pp.backlog.planTask(Task{Kind: taskPublish, Customer: s.customerOf[key]})
		}
	}
	s.proposeRefused(refused)
	pp.brands.planReview(pp.backlog)
}

// weakerEvidence returns the later in canonical order. Either may be nil.
func weakerEvidence(guards *identity.Guards, a, b *event.LinkEvidence) *event.LinkEvidence {
	if b == nil || a != nil && guards.Compare(a, b) >= 0 {
		return a
	}
	own := *b // a row must not keep the list of all links alive
	return &own
}

// planHandover is handOver with a task per identifier.
func (pp *passPlanner) planHandover(keys []string, owners map[string]bool, to string) {
	for _, key := range keys {
		if owners[key] {
			pp.backlog.planTask(Task{Kind: taskHandLinks, Key: key, Other: to})
		}
	}
	for i, key := range keys {
		pp.backlog.planTask(Task{Kind: taskHandMember, Key: key, Other: to, Last: i == len(keys)-1})
	}
}
