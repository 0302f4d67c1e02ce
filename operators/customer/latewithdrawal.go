package customer

import (
	"cmp"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/state"
)

// All sides of a split keep the withdrawals of consent. A withdrawal that is older than a split may arrive after it,
// and must then reach those who were one customer before the split.

// crossLaterSplits sends a withdrawal to each customer whom splits have set apart from a member's since its time.
func (cg *consentGuard) crossLaterSplits(key string, x *event.Consent) {
	lastSplit, own := cg.roster.findLastSplit(), cg.roster.readResidents(key)
	if lastSplit == 0 || lastSplit < x.Time || len(own) == 0 {
		return
	}
	cg.policies.loadGuards(cg.c)
	guards, residents := cg.policies.guards, cg.roster.allResidents()
	before, _ := identity.Partition(cg.roster.undoSplits(x.Time, lastSplit), asMembers(residents), guards)
	at := slices.IndexFunc(before, func(c identity.Customer) bool { return containsSorted(c.Members, key) })
	// As in keepWithdrawals, the closest identifier takes the withdrawal, and a bare device may be another person's.
	residents = slices.DeleteFunc(residents, func(r resident) bool {
		return !containsSorted(before[at].Members, r.key) ||
			r.Consents == 0 && guards.ClassOf(r.key) == identity.ClassDevice
	})
	slices.SortStableFunc(residents, func(a, b resident) int {
		return cmp.Compare(guards.ClassOf(a.key), guards.ClassOf(b.key))
	})
	isReached := map[string]bool{own[0].formerID: true}
	for i := range residents {
		if r := &residents[i]; !isReached[r.formerID] {
			isReached[r.formerID] = true
			cg.seek.Emit(cg.c, r.key, &event.MemberUpdated{Identifier: r.key, Consent: findWithdrawal(x),
				Route: &event.SubjectRoute{Kind: event.RouteCopy, IsRepeat: true}})
		}
	}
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

// undoSplits returns the links up to lastSplit, as they were without the splits since a time. A split has replaced any
// direct link between its ends, so that link is assumed, with the strongest evidence.
func (ro *roster) undoSplits(since, lastSplit state.Time) (links []identity.Link) {
	ro.links.Each(ro.r, "", func(_ string, stored *Link) {
		l := stored.asLink()
		isSplit := identity.KeepsApart(&l.Evidence)
		if isSplit && l.Evidence.Time >= since {
			l.Evidence = event.LinkEvidence{Rule: identity.RuleTogether, Time: l.Evidence.Time, Authenticated: true}
		}
		if isSplit || stored.Since <= lastSplit {
			links = append(links, l)
		}
	})
	return links
}
