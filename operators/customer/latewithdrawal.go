package customer

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/state"
)

// All sides of a split keep the withdrawals of consent. A withdrawal that is older than a split may arrive after it.
// The links no longer show who was one customer then, so every member of a divided customer notes the split's time.
// Members of one home with the same note were one customer until that time.

// PastSplit is a split that has divided a customer.
type PastSplit struct {
	Time state.Time `v:"time"`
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
	someCustomer, isDivided := map[string]string{}, map[string]bool{} // by former customer
	for i := range s.residents {
		r := &s.residents[i]
		if id, isSeen := someCustomer[r.formerID]; isSeen && id != s.customerOf[r.key] {
			isDivided[r.formerID] = true
		}
		someCustomer[r.formerID] = s.customerOf[r.key]
	}
	for i := range s.residents {
		r := &s.residents[i]
		switch at := splitAt[r.formerID]; {
		case at == 0 || !isDivided[r.formerID] || slices.Contains(r.Splits, PastSplit{at}):
		case cg.large != nil:
			cg.backlog.planTask(Task{Kind: taskNoteSplit, Key: r.key, Number: int64(at)})
		default:
			cg.noteSplit(r.key, at)
		}
	}
}

// findNewSplits returns by former customer the time of a split that names a member who has not noted it, or nil. One
// pass of a large home can apply several splits. The latest then counts, which errs towards opting out.
func (s *regrouping) findNewSplits() (splitAt map[string]state.Time) {
	for i := range s.links {
		l := &s.links[i]
		if !identity.KeepsApart(&l.Evidence) {
			continue
		}
		for _, r := range [...]*resident{s.byKey[l.A], s.byKey[l.B]} {
			if r == nil || slices.Contains(r.Splits, PastSplit{l.Evidence.Time}) {
				continue
			}
			if splitAt == nil {
				splitAt = map[string]state.Time{}
			}
			splitAt[r.formerID] = max(splitAt[r.formerID], l.Evidence.Time)
		}
	}
	return splitAt
}

func (cg *consentGuard) noteSplit(key string, at state.Time) {
	m, _ := cg.roster.members.Get(cg.c, key)
	m.Splits = slices.Insert(slices.Clone(m.Splits), m.countSplitsUntil(at), PastSplit{at})
	if len(m.Splits) > maxPastSplits {
		m.Splits = m.Splits[1:]
		operators.CountForgotten(cg.c, "past_splits", 1)
	}
	cg.roster.members.Set(cg.c, key, m)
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
