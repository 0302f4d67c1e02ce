package customer

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/policy"
)

// publisher does all that follows when a customer may have changed. It has them valued, reported and
// judged for segments, and asks the action stage what to do for them.
type publisher struct {
	*call
	profiles   *profileReader
	recipients *recipientStore
	journeys   *journeyStore
	reporter   *reporter
	segments   *segmentFollower
	states     *stateReporter
	valuer     *valuer
	surveys    *surveyRequester

	requestAction operators.Out[event.ActionTriggered]
	requests      *identity.Requests
}

// publishCustomer revalues a customer after a fact, a regrouping or inactivity. It sends
// changes to the directory and the counts, and the profile to the action stage if the trigger
// or the new value may call for an action.
func (pb *publisher) publishCustomer(id string, membersChanged bool, trigger *event.Fact, causes ...string) *profile.Inactivity {
	pb.recipients.holdList()
	defer pb.recipients.releaseList()
	list := pb.roster.relevantMembers(id)
	now, legacy := pb.valuer.valueCustomer(id, list, pb.profiles.foldCustomer(id, list))
	newest := now.NewestFact()
	changed, reason := pb.reporter.publishValuation(list, membersChanged, now, legacy)
	if pb.policies.segments.policy.Version > 0 {
		pb.segments.followSegments(id, list, segmentReason(membersChanged, trigger))
	}
	mayHaveReminders := newest != 0
	if newest == 0 {
		mayHaveReminders = pb.publishEarlyID(id, list, membersChanged, trigger)
	}
	if pb.policies.publishesStates {
		pb.states.reportChange(id, list)
	}
	triggers := trigger != nil && !passiveKinds[trigger.Kind]
	if !changed && !triggers {
		reportsZone := trigger != nil && trigger.Kind == event.FactTimezoneReported
		if !membersChanged && !reportsZone || !mayHaveReminders { // the usual case: no profile is needed
			return now
		}
		trigger, triggers = &event.Fact{Kind: kindRegrouped, Time: pb.c.EventTime()}, true
	}
	at := pb.c.EventTime()
	if trigger != nil {
		at = trigger.Time
	}
	lists := pb.profiles.newRanker(list, now)
	portrait := lists.BeginProfile(now)
	pb.profiles.completeProfile(&portrait, list, at, now.Partial())
	pb.addRecipients(&portrait, list)
	if len(portrait.Cases) > 0 {
		pb.profiles.dropLapsedCases(&portrait, now.Partial())
	}
	var complaint *event.Complaint
	if triggers && trigger.Kind == event.FactServiceContacted {
		complaint = pb.profiles.findComplaint(list, trigger)
	}
	kept := lists.CopyCauses(causes)
	request := func(f *event.Fact) {
		pb.requestAction.Emit(pb.c, id, &event.ActionTriggered{Trigger: *f, Causes: kept, Portrait: portrait, Ranker: lists, Complaint: complaint})
	}
	if triggers && trigger.Kind == event.FactDistrictEntered {
		pb.requestBundle(portrait, lists, trigger)
	}
	var rest *event.Fact
	if triggers && changed && trigger.CountLines() > 1 { // the new value follows from the first line
		lines := slices.Collect(trigger.Lines)
		trigger, rest = &lines[0], trigger.WithLines(lines[1:])
	}
	if triggers {
		request(trigger)
	}
	if changed {
		request(&event.Fact{Kind: "customer.value", Time: now.At, Reason: reason})
	}
	if rest != nil {
		request(rest)
	}
	return now
}

// publishEarlyID publishes the id of a customer without facts, if a rule may act on a trigger of theirs. The action
// stage then keeps offers and reminders under it, and it hears of merges and erasures only for a published id.
// It reports whether the id is published, by now or before.
func (pb *publisher) publishEarlyID(id string, list []resident, membersChanged bool, trigger *event.Fact) bool {
	i := founderIndex(list, id)
	if i < 0 || pb.c.Level() < feature.EarlyIDs {
		return false
	}
	founder := &list[i]
	isNew := !founder.Published && pb.mayActOn(trigger)
	// A merge or split publishes an id, and leaves its entry in the directory to a value, which this customer lacks.
	mayLackEntry := founder.Published && membersChanged && founder.Stage == "" && founder.Tier == ""
	if isNew || mayLackEntry {
		pb.reporter.emitValue(founder, true, &event.CustomerValue{Customer: id})
		pb.roster.members.Set(pb.c, founder.key, founder.Member)
	}
	return founder.Published
}

// mayActOn reports whether any action rule is on a trigger, which may be nil.
func (pb *publisher) mayActOn(trigger *event.Fact) bool {
	if trigger == nil || trigger.IsImported(pb.c) {
		return false
	}
	return slices.ContainsFunc(policy.Actions(pb.c, pb.policies.table).Actions.Rules, func(r event.ActionRule) bool {
		return slices.Contains(r.On, trigger.Kind)
	})
}

// kindRegrouped is a trigger that matches no rule. It supplies the current profile for
// reminders that were inherited from another id, or whose time zone may have changed.
const kindRegrouped = "customer.regrouped"

// passiveKinds are facts that never trigger an action. Browsing does when its session ends.
var passiveKinds = map[string]bool{
	"product.searched": true, "product.listed": true, "product.clicked": true, "product.viewed": true, "cart.viewed": true,
	"promotion.viewed": true, "promotion.clicked": true, "ad.shown": true,
	event.FactDescribed: true, event.FactZoneEntered: true, event.FactZoneLeft: true,
	event.FactVisitWithdrawn: true, event.FactDistrictWithdrawn: true, event.FactAgentDedicated: true, event.FactReferred: true,
	event.FactTimezoneReported: true,
}

// publishRegrouped publishes a customer whose members changed. Being recognised while in a
// store can trigger an action that their arrival did not.
func (pb *publisher) publishRegrouped(id string, joined *event.LinkEvidence) {
	pb.journeys.regroupJourneys(id)
	in := presenceAt(pb.roster.relevantMembers(id), pb.c.EventTime())
	if joined == nil || in == nil || in.Location == "" {
		pb.publishCustomer(id, true, nil)
		return
	}
	pb.publishCustomer(id, true, &event.Fact{Kind: "identity.linked", Time: max(joined.Time, in.Since), Source: joined.Source, ID: joined.ID,
		Location: in.Location, Zone: in.Zone, District: in.District, Staff: in.Staff}, joined.ID)
}

// revalueInactive publishes a customer whose check is due, unless they have been active since it was set.
func (pb *publisher) revalueInactive(id string) {
	list := pb.roster.relevantMembers(id)
	fold := pb.profiles.foldCustomer(id, list)
	newest := fold.Newest
	if newest == 0 || founderIndex(list, id) < 0 { // moved, removed or merged
		pb.valuer.dropCheck(id)
		return
	}
	pb.valuer.endImport(id)
	pb.surveys.requestIfOutdated(fold)
	next := newest + profile.InactivityStep
	if pb.c.Watermark() >= next {
		next = pb.publishCustomer(id, false, nil).NextChange()
	}
	pb.valuer.renewCheck(id, next)
}

// resumeAllTimers restarts the customers' timers after a handover, which does not carry them.
func (pb *publisher) resumeAllTimers() {
	pb.roster.members.Each(pb.c, "", func(_ string, m *Member) {
		if m.OwnID == m.Customer && !m.Erased {
			pb.resumeTimers(m)
		}
	})
}

// resumeTimers sets those of a customer's timers that they may lack.
func (pb *publisher) resumeTimers(founder *Member) {
	if pb.policies.reviewsAll() || founder.needsReviews() {
		pb.segments.reviewSoon(founder)
	}
	pb.valuer.resumeCheck(founder)
}
