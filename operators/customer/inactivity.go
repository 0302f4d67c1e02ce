package customer

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// A customer's value decays without any event, so their tier and stages change while they are silent.
// The simple way to notice is to revalue every customer every week, and to reset their timer with every fact.
//
// A [profile.Inactivity] makes the value a function of the facts and the time alone. So it does not matter how
// often a customer is checked, as long as this holds:
//
//   - A customer whose value can still change has a timer, which fires before that change or soon after it.
//     Otherwise a lost tier would never be published.
//   - While they are inactive, the tier that they began with is stored. Otherwise a later valuation
//     would start from the decayed one, and would depend on when the checks ran.
//
// That allows two savings. A fact leaves the timer alone if it is early enough, and the check finds out
// that the customer was active. And a check sets the timer to the next change, not to the next week.

// InactivityCheck is the stored progress of a customer's [profile.Inactivity], and their one timer.
type InactivityCheck struct {
	Since     state.Time `v:"since"` // time of the valuation, if after the newest fact
	Tier      string     `v:"tier"`  // when the inactivity began
	Due       state.Time `v:"look"`  // log time of the next check; 0 if nothing can change any more
	Postponed bool       `v:"late"`  // the check fell due during an outage

	Imported bool `v:"imported" since:"feature.Imports" rare:"true"` // no live event has followed the import, so checks lead to no action
}

// checkDelay lets most late events arrive before a check. Later ones count when they come.
const checkDelay = state.Hour

// valuer values customers, and keeps the check that revalues each while they are inactive.
type valuer struct {
	*call
	profiles *profileReader

	inactivityTimer  operators.Timer
	inactivityChecks operators.Table[InactivityCheck]

	valuation profile.Inactivity // the last one
}

// valueCustomer values a customer as of the watermark, and schedules the next check. The result is valid
// until the next valuation. legacy is nil unless the upgrade to feature.EarnedValue can explain a change of tier.
func (vl *valuer) valueCustomer(id string, list []resident,
	fold *profile.PartialProfile) (s *profile.Inactivity, legacy *event.CustomerValue) {
	newest := fold.Newest
	check, _ := vl.inactivityChecks.Get(vl.c, id)
	before, tier := check, check.Tier
	i := founderIndex(list, id)
	if i >= 0 && newest >= check.Since { // active, or active again
		tier = list[i].Tier
		vl.policies.value.ShareStages(list[i].Stages)
	}
	s = &vl.valuation
	s.StartAtNewestFact(id, fold, tier, vl.policies.value)
	if newest == 0 || s.Value.Stage == "" && tier == "" { // no engagement yet
		return s, nil
	}
	now := newest
	if vl.c.LogTime()-newest >= profile.InactivityStep-state.Hour { // the watermark is at most minutes later
		now = vl.c.Watermark()
		if operators.IsImport(vl.c) { // a new cluster may have no watermark yet
			now = vl.c.LogTime()
		}
	}
	s.AdvanceTo(now)
	if now-s.At >= profile.InactivityStep && vl.c.Level() >= feature.ValueDecay {
		s.DecayIndex(now)
	}
	check.Since, check.Tier = 0, ""
	if s.At > newest {
		check.Since, check.Tier = s.At, tier
	}
	check.Imported = check.Imported && operators.IsImport(vl.c)
	if at := newest + profile.InactivityStep; check.Due == 0 || check.Due > max(at, vl.c.LogTime())+checkDelay {
		vl.scheduleCheck(id, &check, at)
	}
	if check != before {
		vl.storeCheck(id, &check)
	}
	if i >= 0 && (vl.hasLegacyTier(&list[i].Member) || vl.mayGainByUpgrade(&list[i].Member, s.Value.Tier, fold)) {
		legacy = vl.valueByLegacyRules(id, fold, tier, now)
	}
	return s, legacy
}

// rewindTier precedes an imported fact. A customer is valued as of today after each, but their tier depends on the one
// before. So the next valuation is made to start from the tier that they had at the time of the fact.
func (vl *valuer) rewindTier(label string, f *event.Fact) {
	id := vl.roster.customerID(label)
	check, _ := vl.inactivityChecks.Get(vl.c, id)
	if check.Since <= f.Time {
		return
	}
	s := &vl.valuation
	s.StartAtNewestFact(id, vl.profiles.foldCustomer(id, vl.roster.relevantMembers(id)), check.Tier, vl.policies.value)
	s.AdvanceTo(f.Time - checkDelay)
	check.Tier = s.Value.Tier
	vl.storeCheck(id, &check)
}

// scheduleCheck sets the customer's timer. Most facts leave it alone: the check itself notices
// that the customer was active.
func (vl *valuer) scheduleCheck(id string, check *InactivityCheck, at state.Time) {
	due := max(at, vl.c.LogTime()) + checkDelay
	if operators.IsImport(vl.c) {
		due -= state.Time(state.ShardOf(id, 3000)) * state.Second // it brings all customers at once
		check.Imported = check.Imported || check.Due == 0
	}
	check.Due, check.Postponed = due, false
	vl.inactivityTimer.Set(vl.c, id, check.Due)
}

func (vl *valuer) storeCheck(id string, check *InactivityCheck) {
	if *check == (InactivityCheck{}) {
		vl.inactivityChecks.Delete(vl.c, id)
		return
	}
	vl.inactivityChecks.Set(vl.c, id, *check)
}

// checkInactivity is the timer of a customer's check.
func (o *Operator) checkInactivity(c operators.Context, id string) error {
	tx := o.beginTxn(c)
	postponed := tx.valuer.postponeCheck(id)
	switch {
	case postponed:
	case tx.backlog.isBusy():
		o.inactivityTimer.Set(c, id, c.LogTime()+state.Second)
		tx.scheduler.finishCall()
	default:
		tx.publisher.revalueInactive(id)
	}
	return nil
}

// postponeCheck spreads the checks that fell due during an outage over checkDelay, so that
// orders do not wait behind them. Each is postponed once. It reports whether it has postponed this one.
func (vl *valuer) postponeCheck(id string) bool {
	check, _ := vl.inactivityChecks.Get(vl.c, id)
	if check.Due == 0 || check.Postponed || vl.c.LogTime() <= check.Due+checkDelay {
		return false
	}
	check.Due, check.Postponed = vl.c.LogTime()+check.Due%checkDelay, true
	vl.inactivityTimer.Set(vl.c, id, check.Due)
	vl.storeCheck(id, &check)
	return true
}

// endImport makes what follows from a check count as live, if a live event has followed the customer's import.
func (vl *valuer) endImport(id string) {
	if check := vl.inactivityChecks.Stored(vl.c, id); check != nil && !check.Imported {
		operators.EndImport(vl.c)
	}
}

// renewCheck follows a check. next is the time of the customer's next change, or 0 if there is none.
func (vl *valuer) renewCheck(id string, next state.Time) {
	check, _ := vl.inactivityChecks.Get(vl.c, id)
	check.Due, check.Postponed = 0, false
	if next != 0 {
		vl.scheduleCheck(id, &check, next)
	} else {
		vl.inactivityTimer.Clear(vl.c, id)
	}
	vl.storeCheck(id, &check)
}

// dropCheck deletes a check whose timer has fired.
func (vl *valuer) dropCheck(id string) { vl.inactivityChecks.Delete(vl.c, id) }

// cancelCheck deletes a check and its timer, if there is one.
func (vl *valuer) cancelCheck(name string) {
	if _, known := vl.inactivityChecks.Get(vl.c, name); known {
		vl.inactivityChecks.Delete(vl.c, name)
		vl.inactivityTimer.Clear(vl.c, name)
	}
}

// resumeCheck has a customer checked at once if they have a value but no check.
func (vl *valuer) resumeCheck(founder *Member) {
	if _, known := vl.inactivityChecks.Get(vl.c, founder.OwnID); !known && founder.Tier != "" {
		vl.inactivityTimer.Set(vl.c, founder.OwnID, vl.c.LogTime())
	}
}
