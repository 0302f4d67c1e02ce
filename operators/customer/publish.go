package customer

import (
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/state"
)

// publishCustomer revalues a customer after a fact, a regrouping or inactivity. It sends
// changes to the directory and the counts, and the profile to the action stage if the trigger
// or the new value may call for an action.
func (tx *txn) publishCustomer(id string, membersChanged bool, trigger *event.Fact, causes ...string) *Inactivity {
	list := tx.relevantMembers(id)
	now := tx.valueCustomer(id, list, tx.foldCustomer(id, list))
	newest := now.profile.Newest
	changed, reason := tx.publishValuation(list, membersChanged, now, newest != 0)
	if tx.segments.policy.Version > 0 {
		tx.followSegments(id, list, segmentReason(membersChanged, trigger))
	}
	triggers := trigger != nil && !passiveKinds[trigger.Kind]
	if !changed && !triggers {
		if !membersChanged || newest == 0 { // the usual case: no profile is needed
			return now
		}
		trigger, triggers = &event.Fact{Kind: kindRegrouped, Time: tx.c.EventTime()}, true
	}
	at := tx.c.EventTime()
	if trigger != nil {
		at = trigger.Time
	}
	lists := tx.newRanker(list, now)
	profile := lists.beginProfile(now.profile, &now.Value, now.Stages)
	tx.completeProfile(&profile, list, at)
	kept := append(lists.cause[:0], causes...) // so that the usual case allocates no list
	request := func(f *event.Fact) {
		tx.o.RequestAction.Emit(tx.c, id, &event.ActionTriggered{Trigger: *f, Causes: kept, Portrait: profile, Ranker: lists})
	}
	if triggers && trigger.Kind == event.FactDistrictEntered {
		tx.requestBundle(profile, lists, trigger)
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

// kindRegrouped is a trigger that matches no rule. It supplies the current profile for
// reminders that were inherited from another id.
const kindRegrouped = "customer.regrouped"

// publishValuation publishes new stages and a new value, and stores them in the founder. See
// emitValue for the results.
func (tx *txn) publishValuation(list []resident, membersChanged bool, now *Inactivity, known bool) (changed bool, reason string) {
	i := founderIndex(list, now.Value.Customer)
	if i < 0 { // the founder is still moving in
		return false, ""
	}
	m := &list[i]
	counted, emitted := tx.updateStages(m, now.Stages), false
	if known {
		emitted, changed, reason = tx.emitValue(m, membersChanged, &now.Value)
	}
	if counted || emitted {
		tx.o.members.Set(tx.c, m.key, m.Member)
	}
	return changed, reason
}

// emitValue sends a value to the directory if it is new. changed reports a new tier, stage or
// strategy; reason names a change of tier.
func (tx *txn) emitValue(m *resident, membersChanged bool, v *event.CustomerValue) (emitted, changed bool, reason string) {
	before := event.CustomerValue{Tier: m.Tier, Stage: m.Stage, Strategy: m.Strategy}
	active := v.Stage != "" || before.Stage != "" || before.Tier != "" // has ever engaged
	if changed = active && ValueChanged(&before, v); changed {
		reason = tx.rules.TierChange(before.Tier, v.Tier)
	}
	if !membersChanged && !changed && m.Published {
		return false, false, ""
	}
	m.Published, m.Version = true, m.Version+1
	news := &event.CustomerValued{Identifier: m.key, Version: m.Version}
	if active {
		m.Tier, m.Stage, m.Strategy = v.Tier, v.Stage, v.Strategy
		value := *v // the message outlives the txn that v points into
		news.Value = &value
	}
	tx.o.Valued.Emit(tx.c, v.Customer, news)
	return true, changed, reason
}

// passiveKinds are facts that never trigger an action. Browsing does when its session ends.
var passiveKinds = map[string]bool{
	"product.searched": true, "product.listed": true, "product.clicked": true, "product.viewed": true, "cart.viewed": true,
	"promotion.viewed": true, "promotion.clicked": true, "ad.shown": true,
	event.FactDescribed: true, event.FactZoneEntered: true, event.FactZoneLeft: true,
	event.FactVisitWithdrawn: true, event.FactDistrictWithdrawn: true, event.FactAgentDedicated: true, event.FactReferred: true,
}

// publishRegrouped publishes a customer whose members changed. Being recognised while in a
// store can trigger an action that their arrival did not.
func (tx *txn) publishRegrouped(id string, joined *event.LinkEvidence) {
	tx.regroupJourneys(id)
	in := presenceAt(tx.relevantMembers(id), tx.c.EventTime())
	if joined == nil || in == nil || in.Location == "" {
		tx.publishCustomer(id, true, nil)
		return
	}
	tx.publishCustomer(id, true, &event.Fact{Kind: "identity.linked", Time: max(joined.Time, in.Since), Source: joined.Source, ID: joined.ID,
		Location: in.Location, Zone: in.Zone, District: in.District, Staff: in.Staff}, joined.ID)
}

// completeProfile adds what partials do not hold: presence, consents, traits, media and time zone.
func (v *view) completeProfile(p *event.CustomerProfile, list []resident, at state.Time) {
	p.Presence = presenceAt(list, at)
	if v.large == nil {
		p.Consents, p.Media = v.mergeConsents(list), contactMedia(list)
	} else {
		s := v.findSummary(p.Customer)
		p.Consents, p.Media = v.indexedConsents(s.Label), s.Media
	}
	if v.traitPolicy.Enabled && v.o.traits.Count(v.r) > 0 {
		p.Traits = v.currentTraits(p.Customer, list)
	}
	if p.Presence != nil {
		if l := v.o.Locations.Get(v.r, p.Presence.Location); l != nil {
			p.Timezone = l.Timezone
		}
	}
}

// foldCustomer returns the fold of a customer's partials. It must not be changed, and is valid until the next call.
func (tx *txn) foldCustomer(id string, list []resident) *PartialProfile {
	if tx.large != nil {
		return tx.readTotal(tx.findSummary(id).Label)
	}
	fold := &tx.workspace.fold
	fold.clear()
	for i := range list {
		if part := tx.readPartial(list[i].key); part != nil && len(list) == 1 {
			return part
		} else if part != nil {
			fold.mergePartial(part)
		}
	}
	fold.trimToLimits()
	return fold
}

// contactMedia lists the media by which a customer can be reached.
func contactMedia(list []resident) (all []string) {
	for i := range list {
		if m := mediumOf[identity.TypeOf(list[i].key)]; m != "" && !slices.Contains(all, m) {
			all = append(all, m)
		}
	}
	slices.Sort(all)
	return all
}

var mediumOf = map[string]string{"device": "push", "email": "email", "phone": "phone", "wechat_openid": "wechat", "weibo": "weibo"}
