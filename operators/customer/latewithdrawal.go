package customer

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/state"
)

// All sides of a split keep the withdrawals of consent. A withdrawal that is older than a split may arrive after it.
// The links no longer show who was one customer then, so every member of a divided customer notes the split.
// Members of one home with the same note were one customer until that time.
//
// Members with a note stay in one home even if no link connects them any more. That happens after a split of one rule,
// and when an identifier between them is erased or becomes shared.

// PastSplit is a split that has divided a customer.
type PastSplit struct {
	Time     state.Time `v:"time"`
	Customer uint64     `v:"customer"` // a hash of the divided customer's id, because splits may have the same time
}

func newPastSplit(at state.Time, customer string) PastSplit {
	return PastSplit{Time: at, Customer: event.HashContent([]int64{int64(at)}, customer)}
}

// maxPastSplits bounds [Member.Splits].
//
// Limit (customers): Splits per identifier that a late withdrawal of consent can cross.
// Beyond (forgets past_splits): The oldest split is dropped. Withdrawals that arrived before it are not affected.
const maxPastSplits = 8

// noteSplits marks the members of each customer that a regrouping divides after a new split of one of them.
func (cg *consentGuard) noteSplits(s *regrouping) {
	splitAt := s.findNewSplits()
	if splitAt == nil {
		return
	}
	// A split of several identifiers divides a customer in stages, and only the first stage needs a note.
	first, isDivided, lacksNote := map[string]*resident{}, map[string]bool{}, map[string]bool{} // by former customer
	for i := range s.residents {
		r := &s.residents[i]
		first[r.formerID] = cmp.Or(first[r.formerID], r)
		other := first[r.formerID]
		isDivided[r.formerID] = isDivided[r.formerID] || s.customerOf[other.key] != s.customerOf[r.key]
		lacksNote[r.formerID] = lacksNote[r.formerID] || !r.sharesSplit(&other.Member, splitAt[r.formerID])
	}
	for i := range s.residents {
		r := &s.residents[i]
		at := splitAt[r.formerID]
		if at == 0 || !isDivided[r.formerID] || !lacksNote[r.formerID] {
			continue
		}
		r.Splits = r.insertSplit(newPastSplit(at, r.formerID)) // the regrouping goes on to decide who stays in the home
		if cg.large != nil {
			cg.backlog.planTask(Task{Kind: taskNoteSplit, Key: r.key, Customer: r.formerID, Number: int64(at)})
		} else {
			cg.noteSplit(r.key, newPastSplit(at, r.formerID))
		}
	}
}

// findNewSplits returns by former customer the time of a split that names a member who has not noted it, or nil. One
// pass of a large home can apply several splits. The latest then counts, which errs towards opting out.
func (s *regrouping) findNewSplits() (splitAt map[string]state.Time) {
	addSplit := func(r *resident, at state.Time) {
		if at == 0 {
			return
		}
		if splitAt == nil {
			splitAt = map[string]state.Time{}
		}
		splitAt[r.formerID] = max(splitAt[r.formerID], at)
	}
	for i := range s.links {
		l := &s.links[i]
		if !identity.KeepsApart(&l.Evidence) {
			continue
		}
		for _, r := range [...]*resident{s.byKey[l.A], s.byKey[l.B]} {
			if r != nil && !r.hasSplitAt(l.Evidence.Time) {
				addSplit(r, l.Evidence.Time)
			}
		}
	}
	for i := range s.residents {
		addSplit(&s.residents[i], s.residents[i].UnlinkedAt)
	}
	return splitAt
}

// noteUnlinking records a split that the links will not show.
func (ro *roster) noteUnlinking(key string, at state.Time) {
	m, isHere := ro.members.Get(ro.c, key)
	if isHere && at > m.UnlinkedAt {
		m.UnlinkedAt = at
		ro.members.Set(ro.c, key, m)
	}
}

// endUnlinkings clears [Member.UnlinkedAt] once a regrouping has shown whom the split divides.
func (cg *consentGuard) endUnlinkings(s *regrouping) {
	for i := range s.residents {
		switch r := &s.residents[i]; {
		case r.UnlinkedAt == 0 || s.customerOf[r.key] == "":
		case cg.large != nil:
			cg.backlog.planTask(Task{Kind: taskEndUnlinking, Key: r.key})
		default:
			cg.endUnlinking(r.key)
		}
	}
}

func (cg *consentGuard) endUnlinking(key string) {
	m, _ := cg.roster.members.Get(cg.c, key)
	m.UnlinkedAt = 0
	cg.roster.members.Set(cg.c, key, m)
}

// listTies returns links that keep the members with past splits in one home, or nil. These links are never stored, and
// join no customers. They include the member with the home's key, because a handover arrives in several messages: a
// tied member must stay although the others have yet to come. An expired member is not tied, because it must be alone
// to leave.
func listTies(home string, residents []resident) (ties []identity.Link) {
	anchor := ""
	for i := range residents {
		if r := &residents[i]; r.key == home && !r.isEmptied() {
			anchor = home
		}
	}
	for i := range residents {
		if r := &residents[i]; len(r.Splits) > 0 {
			anchor = cmp.Or(anchor, r.key)
			ties = append(ties, identity.Link{A: anchor, B: r.key})
		}
	}
	return ties
}

// joinTiedParts returns the parts that move between homes as a whole, given those that links connect.
func (s *regrouping) joinTiedParts(home string, connected []identity.Customer) []identity.Customer {
	ties := listTies(home, s.residents)
	if ties == nil {
		return connected
	}
	return identity.Components(append(ties, s.links...), asMembers(s.residents))
}

// listMovers returns the members that move to another home with key.
func (ro *roster) listMovers(key string) []string {
	if ro.members.Count(ro.c) == 1 {
		return []string{key}
	}
	residents := ro.allResidents()
	return findConnected(key, append(ro.allLinks(), listTies(ro.c.Key(), residents)...), asMembers(residents))
}

func (cg *consentGuard) noteSplit(key string, split PastSplit) {
	m, _ := cg.roster.members.Get(cg.c, key)
	m.Splits = m.insertSplit(split)
	if len(m.Splits) > maxPastSplits {
		m.Splits = m.Splits[1:]
		operators.CountForgotten(cg.c, "past_splits", 1)
	}
	cg.roster.members.Set(cg.c, key, m)
}

// insertSplit returns the member's splits with one more, and does not change them.
func (m *Member) insertSplit(split PastSplit) []PastSplit {
	if slices.Contains(m.Splits, split) {
		return m.Splits
	}
	return slices.Insert(slices.Clone(m.Splits), m.countSplitsUntil(split.Time), split)
}

// sharesSplit reports whether two members have noted the same split of a time.
func (m *Member) sharesSplit(other *Member, t state.Time) bool {
	return slices.ContainsFunc(m.Splits, func(s PastSplit) bool { return s.Time == t && slices.Contains(other.Splits, s) })
}

func (m *Member) hasSplitAt(t state.Time) bool {
	return slices.ContainsFunc(m.Splits, func(s PastSplit) bool { return s.Time == t })
}

func (m *Member) countSplitsUntil(t state.Time) (n int) {
	for n < len(m.Splits) && m.Splits[n].Time <= t {
		n++
	}
	return n
}

// crossLaterSplits sends a withdrawal to those who were one customer with a member until a split that is later than
// the withdrawal. Each of their personal members gets a copy, in case a further split is under way.
func (cg *consentGuard) crossLaterSplits(key string, x *event.Consent) {
	m := cg.roster.members.Stored(cg.c, key)
	if m == nil { // the withdrawal has made its home regroup, and the member has moved
		return
	}
	later := m.Splits[m.countSplitsUntil(x.Time):]
	if len(later) == 0 {
		return
	}
	cg.policies.loadGuards(cg.c)
	guards, own, residents := cg.policies.guards, cg.roster.customerID(m.Customer), cg.roster.allResidents()
	needsNoDevice := map[string]bool{} // by customer: it has a personal member, or one of its devices has a copy
	for i := range residents {
		if r := &residents[i]; guards.ClassOf(r.key) != identity.ClassDevice {
			needsNoDevice[r.formerID] = true
		}
	}
	isLater := func(split PastSplit) bool { return slices.Contains(later, split) }
	for i := range residents {
		r := &residents[i]
		// As in keepWithdrawals, a device without consents takes none to another person.
		needsCopy := guards.ClassOf(r.key) != identity.ClassDevice || r.Consents > 0 || !needsNoDevice[r.formerID]
		if r.formerID != own && needsCopy && slices.ContainsFunc(r.Splits, isLater) {
			needsNoDevice[r.formerID] = true
			cg.seek.Emit(cg.c, r.key, &event.MemberUpdated{Identifier: r.key, Consent: findWithdrawal(x),
				Route: &event.SubjectRoute{Kind: event.RouteCopy, IsRepeat: true}})
		}
	}
}
