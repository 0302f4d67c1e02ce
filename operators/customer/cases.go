package customer

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// A case lapses when it is read, so that it needs no timer, and a new period also applies to the cases that are stored.

func (pr *profileReader) hasLapsed(contacted state.Time) bool {
	return policy.HasLapsed(pr.r, pr.policies.table, contacted)
}

// dropLapsedCases corrects a profile that was built from a fold.
func (pr *profileReader) dropLapsedCases(p *event.CustomerProfile, fold *profile.PartialProfile) {
	if operators.LevelOf(pr.r) >= feature.CaseLapse {
		p.Cases, p.CaseContacted = fold.CurrentCases(pr.hasLapsed)
	}
}

// Limit (customers): Identifiers per customer searched for the order that a service contact concerns.
// Beyond (forgets complaint_timelines): Identifiers without purchases are skipped first, then the least recently
// active.
const maxComplaintTimelines = 8

// findComplaint returns what the members' timelines say about a service contact, or nil.
func (pr *profileReader) findComplaint(list []resident, contact *event.Fact) *event.Complaint {
	if pr.c.Level() < feature.Exchanges || !profile.NeedsComplaint(contact) {
		return nil
	}
	type rankedMember struct {
		key    string
		bought int
		newest state.Time
	}
	var members []rankedMember
	for i := range list {
		if p := pr.histories.readPartial(list[i].key); p != nil {
			members = append(members, rankedMember{list[i].key, min(1, len(p.Days)), p.Newest})
		}
	}
	slices.SortStableFunc(members, func(a, b rankedMember) int { return cmp.Or(b.bought-a.bought, cmp.Compare(b.newest, a.newest)) })
	operators.CountForgotten(pr.c, "complaint_timelines", len(members)-maxComplaintTimelines)
	var facts []event.Fact
	for _, m := range members[:min(len(members), maxComplaintTimelines)] {
		facts = append(facts, pr.histories.readTimeline(m.key)...)
	}
	slices.SortStableFunc(facts, func(a, b event.Fact) int { return cmp.Compare(b.Time, a.Time) })
	return profile.FindComplaint(facts, contact)
}
