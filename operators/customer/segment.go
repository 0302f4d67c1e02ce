package customer

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/customer/livesegment"
	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// Following is what a home has last sent to [livesegment.Memberships] about a customer. It is stored in their founder, and
// so moves with the id. A customer has one, and a timer, while they grant any consent and any segment is live.
type Following struct {
	Segments []string   `v:"segments"` // the live ones
	Policy   int64      `v:"policy"`   // version
	Due      state.Time `v:"due"`      // log time of the next regular review
}

// segmentFollower judges which live segments a customer is in, and tells [livesegment.Memberships] of changes.
type segmentFollower struct {
	*call
	consents   *consentStore
	profiles   *profileReader
	reporter   *reporter
	recipients *recipientStore

	segmented    operators.Out[livesegment.Segmented]
	segmentTimer operators.Timer
}

// querySegments lists a profile's segments. The queries of a replica share the compiled policy.
func (o *Operator) querySegments(r operators.Reader, p *event.CustomerProfile) []string {
	run := operators.NewDryRun(r, 0)
	rules := operators.Scratch[segmentRules](run)
	rules.setPolicy(policy.Segments(r, o.Policies))
	return rules.listSegments(r, p, run.Level())
}

// segmentReason names the occasion on which a customer is published.
func segmentReason(membersChanged bool, trigger *event.Fact) string {
	switch {
	case membersChanged:
		return event.SegmentByIdentity
	case trigger == nil:
		return event.SegmentByTime
	case trigger.Kind == kindConsentChanged:
		return event.SegmentByConsent
	case trigger.Kind == event.FactTraitsChanged:
		return event.SegmentByTraits
	}
	return event.SegmentByActivity
}

// followSegments judges a customer, and sends their live segments if those have changed. list has their relevant members.
func (sf *segmentFollower) followSegments(id string, list []resident, reason string) {
	i := founderIndex(list, id)
	if i < 0 { // the founder is still moving in
		return
	}
	m, p := &list[i], sf.policies.segments.policy
	var before Following
	if m.Following != nil {
		before = *m.Following
	}
	if before.Policy != p.Version && (reason == event.SegmentByActivity || reason == event.SegmentByTime) {
		reason = event.SegmentByPolicy
	}
	if !sf.policies.segments.anyLive || !sf.consents.grantsConsent(m.Customer, list) {
		if m.Following != nil {
			sf.endFollowing(&m.Member, reason)
			sf.roster.members.Set(sf.c, m.key, m.Member)
		}
		return
	}
	now := &Following{Segments: sf.listLiveSegments(m, list), Policy: p.Version, Due: before.Due}
	changed, schedules := !slices.Equal(before.Segments, now.Segments), before.Due == 0 || before.Policy != now.Policy
	if changed {
		if len(before.Segments) == 0 && m.Tier == "" { // without a value, the directory may not know the id yet
			sf.reporter.emitValue(m, true, &event.CustomerValue{Customer: id})
		}
		sf.sendSegments(&m.Member, now.Segments, reason)
	}
	if schedules {
		now.Due = sf.c.LogTime() + p.Segments.ReviewEvery
		sf.segmentTimer.Set(sf.c, id, now.Due)
	}
	if changed || schedules {
		m.Following = now
		sf.roster.members.Set(sf.c, m.key, m.Member)
	}
}

// listLiveSegments judges the profile that a query would give now, so that the topic and the API agree.
func (sf *segmentFollower) listLiveSegments(founder *resident, list []resident) (live []string) {
	p := sf.profiles.readProfile(founder.OwnID, list)
	profile.AssignTier(&p.Value, founder.Tier, sf.policies.value)
	all := sf.policies.segments.listSegments(sf.c, &p, sf.c.Level())
	for _, d := range sf.policies.segments.policy.Segments.Declared {
		if d.Live && slices.Contains(all, d.Segment) {
			live = append(live, d.Segment)
		}
	}
	return live
}

func (sf *segmentFollower) sendSegments(m *Member, segments []string, reason string) {
	e := &livesegment.Segmented{Segments: segments, Reason: reason, Policy: sf.policies.segments.policy.Version, Moves: m.Moves}
	switch reason {
	case event.SegmentMerged, event.SegmentExcluded, event.SegmentErased, event.SegmentExpired: // the id is nobody's now
	default:
		e.Recipients = sf.recipients.listRecipients(m.Customer)
	}
	sf.segmented.Emit(sf.c, m.OwnID, e)
}

// endFollowing takes a member's own id out of all segments. It changes m, but does not store it.
func (sf *segmentFollower) endFollowing(m *Member, reason string) {
	if m.Following == nil {
		return
	}
	if len(m.Following.Segments) > 0 {
		sf.sendSegments(m, nil, reason)
	}
	sf.segmentTimer.Clear(sf.c, m.OwnID)
	m.Following = nil
}

func (sf *segmentFollower) cancelReview(id string) { sf.segmentTimer.Clear(sf.c, id) }

// reviewSoon has a customer judged in a call of its own. In a small home it leaves time for linked
// identifiers that are on their way, since one of them may bring a refusal.
func (sf *segmentFollower) reviewSoon(founder *Member) {
	due := sf.c.LogTime()
	if sf.large == nil && sf.roster.hasAbsentLink() {
		due += state.Minute
	}
	sf.segmentTimer.Set(sf.c, founder.OwnID, due)
}

// reviewHome is reviewSoon for all customers who are followed, or may have to be.
func (sf *segmentFollower) reviewHome() {
	sf.roster.members.Each(sf.c, "", func(_ string, m *Member) {
		if m.needsReviews() || sf.policies.reviewsAll() && m.OwnID == sf.roster.customerID(m.Customer) {
			sf.reviewSoon(m)
		}
	})
}

// reviewSegments judges a customer whose review is due. list has their relevant members.
func (sf *segmentFollower) reviewSegments(id string, list []resident) {
	reason := event.SegmentByTime
	if i := founderIndex(list, id); i >= 0 && list[i].Following != nil {
		f := *list[i].Following
		if f.Policy == sf.policies.segments.policy.Version && sf.c.LogTime() < f.Due { // early, because identifiers have come or gone
			reason = event.SegmentByIdentity
		}
		f.Due = 0 // the timer has fired
		list[i].Following = &f
	}
	sf.followSegments(id, list, reason)
}
