package customer

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// Following is what a home has last sent to [Memberships] about a customer. It is stored in their founder, and
// so moves with the id. A customer has one, and a timer, while they grant any consent and any segment is live.
type Following struct {
	Segments []string   `v:"segments"` // the live ones
	Policy   int64      `v:"policy"`   // version
	Due      state.Time `v:"due"`      // log time of the next regular review
}

// segmentRules is the segments policy in force. It is compiled when it is first needed.
type segmentRules struct {
	policy    *event.Policy
	anyLive   bool
	segmenter *policy.Segmenter
}

func (s *segmentRules) setPolicy(p *event.Policy) {
	if s.policy == nil || s.policy.Version != p.Version || s.policy.Published != p.Published {
		*s = segmentRules{policy: p, anyLive: p.Segments.HasLive()}
	}
}

func (s *segmentRules) listSegments(p *event.CustomerProfile, now state.Time) []string {
	if s.segmenter == nil {
		var err error
		if s.segmenter, err = policy.NewSegmenter(s.policy.Segments); err != nil {
			panic(err) // it was checked when it was published
		}
	}
	return s.segmenter.ListSegments(p, now)
}

// querySegments lists a profile's segments. The queries of a replica share the compiled policy.
func (o *Operator) querySegments(r operators.Reader, p *event.CustomerProfile) []string {
	rules := operators.Scratch[segmentRules](operators.NewDryRun(r, 0))
	rules.setPolicy(policy.Segments(r, o.Policies))
	return rules.listSegments(p, r.LogTime())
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
func (tx *txn) followSegments(id string, list []resident, reason string) {
	i := founderIndex(list, id)
	if i < 0 { // the founder is still moving in
		return
	}
	m, p := &list[i], tx.segments.policy
	var before Following
	if m.Following != nil {
		before = *m.Following
	}
	if before.Policy != p.Version && (reason == event.SegmentByActivity || reason == event.SegmentByTime) {
		reason = event.SegmentByPolicy
	}
	if !tx.segments.anyLive || !tx.grantsConsent(m.Customer, list) {
		if tx.endFollowing(&m.Member, reason) {
			tx.o.members.Set(tx.c, m.key, m.Member)
		}
		return
	}
	now := &Following{Segments: tx.listLiveSegments(m, list), Policy: p.Version, Due: before.Due}
	changed, schedules := !slices.Equal(before.Segments, now.Segments), before.Due == 0 || before.Policy != now.Policy
	if changed {
		if len(before.Segments) == 0 && m.Tier == "" { // without a value, the directory may not know the id yet
			tx.emitValue(m, true, &event.CustomerValue{Customer: id})
		}
		tx.sendSegments(&m.Member, now.Segments, reason)
	}
	if schedules {
		now.Due = tx.c.LogTime() + p.Segments.ReviewEvery
		tx.o.segmentTimer.Set(tx.c, id, now.Due)
	}
	if changed || schedules {
		m.Following = now
		tx.o.members.Set(tx.c, m.key, m.Member)
	}
}

func (tx *txn) grantsConsent(label string, list []resident) bool {
	isGranted := func(c event.Consent) bool { return c.Granted }
	if tx.large != nil {
		return slices.ContainsFunc(tx.indexedConsents(label), isGranted)
	}
	return slices.ContainsFunc(tx.mergeConsents(list), isGranted)
}

// listLiveSegments judges the profile that a query would give now, so that the topic and the API agree.
func (tx *txn) listLiveSegments(founder *resident, list []resident) (live []string) {
	p := tx.readProfile(founder.OwnID, list)
	AssignTier(&p.Value, founder.Tier, tx.rules)
	all := tx.segments.listSegments(&p, tx.c.LogTime())
	for _, d := range tx.segments.policy.Segments.Declared {
		if d.Live && slices.Contains(all, d.Segment) {
			live = append(live, d.Segment)
		}
	}
	return live
}

func (tx *txn) sendSegments(m *Member, segments []string, reason string) {
	tx.o.Segmented.Emit(tx.c, m.OwnID, &Segmented{Segments: segments, Reason: reason, Policy: tx.segments.policy.Version, Moves: m.Moves})
}

// endFollowing takes a member's own id out of all segments. It reports whether it has changed m, which it does not store.
func (tx *txn) endFollowing(m *Member, reason string) bool {
	if m.Following == nil {
		return false
	}
	if len(m.Following.Segments) > 0 {
		tx.sendSegments(m, nil, reason)
	}
	tx.o.segmentTimer.Clear(tx.c, m.OwnID)
	m.Following = nil
	return true
}

// reviewSoon has a customer judged in a call of its own. In a small home it leaves time for linked
// identifiers that are on their way, since one of them may bring a refusal.
func (tx *txn) reviewSoon(founder *Member) {
	due := tx.c.LogTime()
	if tx.large == nil && tx.hasAbsentLink() {
		due += state.Minute
	}
	tx.o.segmentTimer.Set(tx.c, founder.OwnID, due)
}

// reviewHome is reviewSoon for all customers who are followed, or may have to be.
func (tx *txn) reviewHome() {
	tx.o.members.Each(tx.c, "", func(_ string, m *Member) {
		if m.Following != nil || tx.segments.anyLive && m.OwnID == tx.customerID(m.Customer) {
			tx.reviewSoon(m)
		}
	})
}

// reviewSegments judges a customer without an event of theirs.
func (o *Operator) reviewSegments(c operators.Context, id string) error {
	tx := o.beginTxn(c)
	if tx.isBusy() {
		o.segmentTimer.Set(c, id, c.LogTime()+state.Second)
	} else {
		tx.reviewCustomer(id)
	}
	tx.finishCall()
	return nil
}

func (tx *txn) reviewCustomer(id string) {
	list, reason := tx.relevantMembers(id), event.SegmentByTime
	if i := founderIndex(list, id); i >= 0 && list[i].Following != nil {
		f := *list[i].Following
		if f.Policy == tx.segments.policy.Version && tx.c.LogTime() < f.Due { // early, because identifiers have come or gone
			reason = event.SegmentByIdentity
		}
		f.Due = 0 // the timer has fired
		list[i].Following = &f
	}
	tx.followSegments(id, list, reason)
}
