package customer

import (
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/state"
)

// All sides of a split keep the withdrawals of consent. A withdrawal that is older than a split may arrive after it.
// The split has replaced the evidence of who was one customer then, so the withdrawal reaches all who may have been.

// side describes a current customer in a home with splits.
type side struct {
	hasAccount bool
	hasPerson  bool // it has an account or a contact
	isSplit    bool // a later split names one of its members
	isReached  bool
}

// mayHaveBeenOneWith is false for two account holders unless splits name both. Others merely share an identifier.
func (s *side) mayHaveBeenOneWith(other *side) bool {
	return s.isSplit && other.isSplit || !s.hasAccount || !other.hasAccount
}

// crossLaterSplits sends a withdrawal to the other customers that were connected with a member before splits that are
// not older than the withdrawal. Each of their personal members gets a copy, in case a further split is under way.
func (cg *consentGuard) crossLaterSplits(key string, x *event.Consent) {
	lastSplit := cg.roster.findLastSplit()
	if lastSplit == 0 || lastSplit < x.Time {
		return
	}
	member := cg.roster.readResidents(key)
	if len(member) == 0 { // the withdrawal has made its home regroup, and the member has moved
		return
	}
	cg.policies.loadGuards(cg.c)
	guards, residents := cg.policies.guards, cg.roster.allResidents()
	links, isNamed := cg.roster.listLinksBeforeSplits(x.Time, lastSplit)
	sides := describeSides(guards, residents, isNamed)
	own, connected := sides[member[0].formerID], findConnected(key, links, asMembers(residents))
	for i := range residents {
		r, other := &residents[i], sides[residents[i].formerID]
		// As in keepWithdrawals, a device without consents takes none to another person.
		needsCopy := guards.ClassOf(r.key) != identity.ClassDevice || r.Consents > 0 ||
			!other.hasPerson && !other.isReached
		if other != own && needsCopy && own.mayHaveBeenOneWith(other) && containsSorted(connected, r.key) {
			other.isReached = true
			cg.seek.Emit(cg.c, r.key, &event.MemberUpdated{Identifier: r.key, Consent: findWithdrawal(x),
				Route: &event.SubjectRoute{Kind: event.RouteCopy, IsRepeat: true}})
		}
	}
}

// describeSides returns the residents' customers by id. isNamed has the keys that later splits name.
func describeSides(g *identity.Guards, residents []resident, isNamed map[string]bool) map[string]*side {
	sides := map[string]*side{}
	for i := range residents {
		r := &residents[i]
		if sides[r.formerID] == nil {
			sides[r.formerID] = &side{}
		}
		s, class := sides[r.formerID], g.ClassOf(r.key)
		s.hasAccount = s.hasAccount || class == identity.ClassAccount
		s.hasPerson = s.hasPerson || class != identity.ClassDevice
		s.isSplit = s.isSplit || isNamed[r.key]
	}
	return sides
}

// findLastSplit returns the time of the latest split that keeps two identifiers apart, or 0.
func (ro *roster) findLastSplit() (last state.Time) {
	if ro.large != nil && !ro.large.Irregular {
		return 0
	}
	ro.links.Each(ro.r, "", func(_ string, l *Link) {
		if identity.KeepsApart(&l.Evidence) {
			last = max(last, l.Evidence.Time)
		}
	})
	return last
}

// listLinksBeforeSplits returns the links up to lastSplit, with a link in place of each split since a time. It also
// returns the keys that those splits name.
func (ro *roster) listLinksBeforeSplits(since, lastSplit state.Time) (links []identity.Link, isNamed map[string]bool) {
	isNamed = map[string]bool{}
	ro.links.Each(ro.r, "", func(_ string, l *Link) {
		isSplit := identity.KeepsApart(&l.Evidence)
		if isSplit && l.Evidence.Time < since || !isSplit && l.Since > lastSplit {
			return
		}
		links = append(links, identity.Link{A: l.A, B: l.B})
		if isSplit {
			isNamed[l.A], isNamed[l.B] = true, true
		}
	})
	return links, isNamed
}
