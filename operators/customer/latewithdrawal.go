package customer

import (
	"cmp"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/state"
)

// Both sides of a split keep the withdrawals of consent. A withdrawal that is older than a split may arrive after it,
// so it must cross the split. The home can't tell whether the two sides ever were one customer, and assumes so.

// crossing leads from one end of a split to the other.
type crossing struct {
	from, to string // keys of members
	time     state.Time
}

// crossLaterSplits sends a withdrawal to each customer whom splits have set apart from a member's since its time.
func (cg *consentGuard) crossLaterSplits(key string, x *event.Consent) {
	crossings := cg.roster.listCrossings(x.Time)
	if crossings == nil {
		return
	}
	joined := cg.roster.findJoiningTimes()
	isReached := map[string]bool{cg.roster.findLabel(key): true}
	for queue := []string{key}; len(queue) > 0; queue = queue[1:] {
		for _, c := range crossings[cg.roster.findLabel(queue[0])] {
			// A laptop or a phone number may have come from the other side, and joined this customer only afterwards.
			wasOwn := c.from == queue[0] || max(joined[c.from], joined[queue[0]]) <= c.time
			label := cg.roster.findLabel(c.to)
			if !wasOwn || isReached[label] {
				continue
			}
			isReached[label], queue = true, append(queue, c.to)
			cg.seek.Emit(cg.c, c.to, &event.MemberUpdated{Identifier: c.to, Consent: findWithdrawal(x),
				Route: &event.SubjectRoute{Kind: event.RouteCopy, IsRepeat: true}})
		}
	}
}

// listCrossings returns the splits since a time, by the label of the customer at each end. It is nil without any.
func (ro *roster) listCrossings(since state.Time) (byLabel map[string][]crossing) {
	if ro.large != nil && !ro.large.Irregular {
		return nil
	}
	ro.links.Each(ro.r, "", func(_ string, l *Link) {
		if !identity.KeepsApart(&l.Evidence) || l.Evidence.Time < since {
			return
		}
		if byLabel == nil {
			byLabel = map[string][]crossing{}
		}
		if a, b := ro.findLabel(l.A), ro.findLabel(l.B); a != "" && b != "" {
			byLabel[a] = append(byLabel[a], crossing{l.A, l.B, l.Evidence.Time})
			byLabel[b] = append(byLabel[b], crossing{l.B, l.A, l.Evidence.Time})
		}
	})
	return byLabel
}

// findJoiningTimes returns, by key, when each member was first linked with another member of its customer.
func (ro *roster) findJoiningTimes() map[string]state.Time {
	joined := map[string]state.Time{}
	ro.links.Each(ro.r, "", func(_ string, l *Link) {
		if identity.KeepsApart(&l.Evidence) || ro.findLabel(l.A) != ro.findLabel(l.B) {
			return
		}
		for _, key := range [...]string{l.A, l.B} {
			joined[key] = min(cmp.Or(joined[key], l.Since), l.Since)
		}
	})
	return joined
}

// findLabel returns [Member.Customer], or "" if the member is absent or erased.
func (ro *roster) findLabel(key string) string {
	if m := ro.members.Stored(ro.r, key); m != nil && !m.Erased {
		return m.Customer
	}
	return ""
}
