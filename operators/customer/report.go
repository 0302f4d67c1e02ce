package customer

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/event"
)

// reporter tells the [Directory] a customer's value, and package customerstats what it counts (counts.go).
type reporter struct {
	*call
	histories *historyStore

	valued     operators.Out[event.CustomerValued]
	stageMoved operators.Out[event.StageMoved]
	counted    operators.Out[event.OrdersCounted]
}

// publishValuation publishes new stages and a new value, and stores them in the founder. See
// emitValue for the results, and valueCustomer for legacy.
func (rp *reporter) publishValuation(list []resident, membersChanged bool, now *profile.Inactivity,
	legacy *event.CustomerValue) (changed bool, reason string) {
	i := founderIndex(list, now.Value.Customer)
	if i < 0 { // the founder is still moving in
		return false, ""
	}
	m := &list[i]
	counted, emitted := rp.updateStages(m, now.Stages), false
	tier, stage, strategy := m.Tier, m.Stage, m.Strategy
	if now.NewestFact() != 0 {
		emitted, changed, reason = rp.emitValue(m, membersChanged, &now.Value)
	}
	if changed && legacy != nil {
		before := event.CustomerValue{Tier: tier, Stage: stage, Strategy: strategy}
		changed, reason = limitToLegacyChange(rp.policies.value, &before, legacy, reason)
	}
	wasEarned := m.IsTierEarned
	if emitted || legacy != nil {
		m.IsTierEarned = rp.isTierEarned(&now.Value, legacy != nil)
	}
	if counted || emitted || m.IsTierEarned != wasEarned {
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
