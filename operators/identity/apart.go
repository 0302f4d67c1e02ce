package identity

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Withdrawing the link between two identifiers does not separate them if others connect them. So a split leaves a
// link of the opposite meaning. It keeps both ends in one home like any link, where [Partition] refuses whichever
// link would join them. The result is the same whether the split arrives before or after those links.

// ruleApart marks such a link. No event can name it: rules have no control characters.
const ruleApart = "\x00apart"

// Limit (customers): Identifiers in one `identity.split` that are kept apart even if other identifiers connect them.
// Beyond (forgets kept_apart): The split removes only the direct links between its identifiers. Those that stay with one
// customer raise a `not_split` identity alert.
const maxKeptApart = 16

// AlertNotSplit is the kind of alert for an identifier that is still one customer with another of its split.
const AlertNotSplit = "not_split"

// RouteSplitCheck is the kind of [event.SubjectRoute] that asks a home whether a member is apart from Others.
const RouteSplitCheck = "split_check"

// splitCheckDelay lets all pairs of a split reach the home. Like reviewDelay, it ends before a replay does.
const splitCheckDelay = reviewDelay

// checkSplit runs at the owner of some of a split's pairs. Links of other rules, or later ones, may still connect them,
// which only the home knows.
func (o *Operator) checkSplit(c operators.Context, at string) error {
	tx := o.beginTxn(c)
	others := o.partners.KeysWhere(c, func(p *Partner) bool {
		return slices.ContainsFunc(p.Splits, func(s Split) bool { return s.Time.String() == at })
	})
	if len(others) > 0 && tx.status.Excluded == "" && tx.status.Home != "" {
		tx.sendToHome(&event.MemberUpdated{Route: &event.SubjectRoute{Kind: RouteSplitCheck, Others: others}})
	}
	return tx.finishCall()
}

// KeepsApart reports whether evidence, which may be nil, says that two identifiers belong to different people.
func KeepsApart(ev *event.LinkEvidence) bool { return ev != nil && ev.Rule == ruleApart }

// findSeparation returns the evidence that keeps two unlinked identifiers apart, or nil. A split of one rule only
// withdraws that rule's link, unless there never was a direct link to withdraw. One event can link its
// identifiers in a circle, so a split of [RuleTogether] needs the separation too.
func (p *Partner) findSeparation() *event.LinkEvidence {
	latest := state.Time(0)
	for _, s := range p.Splits {
		if s.Rule == "" || s.Rule == RuleTogether || len(p.Rules)+len(p.Matches) == 0 {
			latest = max(latest, s.Apart)
		}
	}
	if latest == 0 {
		return nil
	}
	return &event.LinkEvidence{Rule: ruleApart, Time: latest}
}

// separation is one end of a link that keeps two members apart.
type separation struct {
	other      int // index of the member at the other end
	time       state.Time
	isPersonal bool // neither end is a device
}

func (f *forest) addSeparation(l *Link) {
	a, okA := f.findMember(l.A)
	b, okB := f.findMember(l.B)
	if !okA || !okB {
		return
	}
	isPersonal := f.guards.ClassOf(l.A) != ClassDevice && f.guards.ClassOf(l.B) != ClassDevice
	for _, ends := range [...][2]int{{a, b}, {b, a}} {
		d := &f.details[ends[0]]
		d.separations = append(d.separations, separation{ends[1], l.Evidence.Time, isPersonal})
		d.isSplitOff = f.guards.ClassOf(f.nodes[ends[0]].Key) == ClassDevice
		d.noteRetailerUse(f.nodes[ends[0]].Key) // the split may have replaced the retailer's only link
	}
}

// areKeptApart reports whether a split forbids a link to join two roots. A later link can return a device, but only
// later proof joins two people again.
func (f *forest) areKeptApart(a, b int, l *Link) bool {
	if len(f.details[a].separations) > len(f.details[b].separations) {
		a, b = b, a
	}
	return slices.ContainsFunc(f.details[a].separations, func(s separation) bool {
		isOverruled := l.Evidence.Time > s.time &&
			(!s.isPersonal || l.Evidence.Brand == "" && f.guards.ProvesPerson(l))
		return !isOverruled && f.findRoot(s.other) == b
	})
}

// postponeDevices moves the links of devices to the end if there was a split, with those that were split off last.
// Otherwise a link to a device could hold, and the split would cut one between a person's own identifiers.
func (f *forest) postponeDevices(sorted []*Link) []*Link {
	hasSplitPeople := slices.ContainsFunc(f.details, func(d detail) bool {
		return slices.ContainsFunc(d.separations, func(s separation) bool { return s.isPersonal })
	})
	findTurn := func(key string) int {
		if n, ok := f.findMember(key); ok && f.details[n].isSplitOff {
			return 2
		}
		if hasSplitPeople && f.guards.ClassOf(key) == ClassDevice {
			return 1
		}
		return 0
	}
	var turns [3][]*Link
	for _, l := range sorted {
		turn := max(findTurn(l.A), findTurn(l.B))
		turns[turn] = append(turns[turn], l)
	}
	return slices.Concat(turns[:]...)
}
