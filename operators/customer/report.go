package customer

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
)

// reporter tells the [Directory] a customer's value, and [StageCounts] and [OrderCounts] what they count.
// Members remember what was reported, so that only differences are sent.
type reporter struct {
	*call
	policies  *homePolicies
	roster    *roster
	histories *historyStore

	valued     operators.Out[event.CustomerValued]
	stageMoved operators.Out[event.StageMoved]
	counted    operators.Out[event.OrdersCounted]
}

// publishValuation publishes new stages and a new value, and stores them in the founder. See
// emitValue for the results.
func (rp *reporter) publishValuation(list []resident, membersChanged bool, now *profile.Inactivity, hasFacts bool) (changed bool, reason string) {
	i := founderIndex(list, now.Value.Customer)
	if i < 0 { // the founder is still moving in
		return false, ""
	}
	m := &list[i]
	counted, emitted := rp.updateStages(m, now.Stages), false
	if hasFacts {
		emitted, changed, reason = rp.emitValue(m, membersChanged, &now.Value)
	}
	if counted || emitted {
		rp.roster.members.Set(rp.c, m.key, m.Member)
	}
	return changed, reason
}

// emitValue sends a value to the directory if it is new, or evenIfSame. It updates m, which the caller
// must store if emitted. changed reports a new tier, stage or strategy; reason names a change of tier.
func (rp *reporter) emitValue(m *resident, evenIfSame bool, v *event.CustomerValue) (emitted, changed bool, reason string) {
	before := event.CustomerValue{Tier: m.Tier, Stage: m.Stage, Strategy: m.Strategy}
	active := v.Stage != "" || before.Stage != "" || before.Tier != "" // has ever engaged
	changed = active && profile.ValueChanged(&before, v)
	if changed {
		reason = rp.policies.value.TierChange(before.Tier, v.Tier)
	}
	if !evenIfSame && !changed && m.Published {
		return false, false, ""
	}
	m.Published, m.Version = true, m.Version+1
	news := &event.CustomerValued{Identifier: m.key, Version: m.Version}
	if active {
		m.Tier, m.Stage, m.Strategy = v.Tier, v.Stage, v.Strategy
		value := *v // the message outlives the txn that v points into
		news.Value = &value
	}
	rp.valued.Emit(rp.c, v.Customer, news)
	return true, changed, reason
}

// updateStages sets and counts a founder's brand stages. It reports whether any changed.
func (rp *reporter) updateStages(m *resident, now []event.BrandStage) bool {
	if slices.Equal(m.Stages, now) {
		return false
	}
	rp.emitStageMoves(m.Stages, now)
	m.Stages = now
	return true
}

func (rp *reporter) emitStageMoves(before, now []event.BrandStage) {
	moves := StageMoves(before, now)
	for i := range moves {
		rp.stageMoved.Emit(rp.c, BrandKey(moves[i].Brand), &moves[i])
	}
}

// setIdentified records whether a payment token's holder is known, and corrects the counts of
// its anonymous orders.
func (rp *reporter) setIdentified(r *resident, known bool) {
	if identity.TypeOf(r.key) != paymentToken || r.Identified == known {
		return
	}
	r.Identified = known
	if part := rp.histories.readPartial(r.key); part != nil {
		rp.emitIdentifiedOrders(part, !known)
	}
}

// emitIdentifiedOrders sends the correction to each order's location, if it has one.
func (rp *reporter) emitIdentifiedOrders(part *profile.PartialProfile, lost bool) {
	for _, n := range part.IdentifiedOrders(lost) {
		if n.Location != "" {
			rp.counted.Emit(rp.c, n.Location, &n)
		}
	}
}
