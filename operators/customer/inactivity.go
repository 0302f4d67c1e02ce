package customer

import (
	"slices"

	"anabranch.dev/internal/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Inactivity follows the decay of a customer's value after their newest fact. It holds the
// valuation at the last step that changed tier, strategy or a stage. Steps count from the
// newest fact, so the result depends neither on when it is computed nor on the order of
// arrival.
type Inactivity struct {
	At           state.Time
	PreviousTier string
	Value        event.CustomerValue
	Stages       []event.BrandStage

	customer string
	profile  *PartialProfile
	rules    *ValueRules
	steps    state.Time
}

// InactivityStep is the interval at which an inactive customer is revalued.
const InactivityStep = 7 * state.Day

func (s *Inactivity) startAtNewestFact(customer string, fold *PartialProfile, tier string, r *ValueRules) {
	p := fold.dedupeVisits().dropRefunded()
	*s = Inactivity{At: p.Newest, PreviousTier: tier, customer: customer, profile: p, rules: r}
	s.computeValue()
}

func (s *Inactivity) computeValue() {
	s.Value, s.Stages = s.rules.valueOf(s.customer, s.PreviousTier, s.profile, s.At)
}

// AdvanceTo moves to the last change up to t.
func (s *Inactivity) AdvanceTo(t state.Time) {
	for next := s.findChange(t); next != nil; next = s.findChange(t) {
		*s = *next
	}
}

// NextChange returns the time of the next change, or 0 if there is none.
func (s *Inactivity) NextChange() state.Time {
	if next := s.findChange(s.profile.Newest + s.rules.decaySteps()*InactivityStep); next != nil {
		return next.At
	}
	return 0
}

// findChange returns the next change up to a time, or nil.
func (s *Inactivity) findChange(until state.Time) *Inactivity {
	last := min(s.rules.decaySteps(), (until-s.profile.Newest)/InactivityStep)
	if s.steps >= last { // the usual case: an active customer
		return nil
	}
	next := *s
	for next.steps < last {
		next.steps++
		next.At, next.PreviousTier = s.profile.Newest+next.steps*InactivityStep, s.Value.Tier
		next.computeValue()
		if ValueChanged(&s.Value, &next.Value) || !slices.Equal(s.Stages, next.Stages) {
			return &next
		}
	}
	return nil
}

// decaySteps returns after how many steps all engagement has decayed and left every window.
func (r *ValueRules) decaySteps() state.Time {
	days := max(WeeksKept*daysPerWeek, r.ChannelDays, 2*r.TrendDays+daysPerWeek,
		r.StageDays.Aware, r.StageDays.Interested, r.StageDays.Purchased, r.StageDays.Loyal)
	return state.Time(days/daysPerWeek + 1)
}

// InactivityCheck is the stored progress of a customer's [Inactivity], and their one timer.
type InactivityCheck struct {
	Since     state.Time `v:"since"` // time of the valuation, if after the newest fact
	Tier      string     `v:"tier"`  // when the inactivity began
	Due       state.Time `v:"look"`  // log time of the next check; 0 if nothing can change any more
	Postponed bool       `v:"late"`  // the check fell due during an outage

	Imported bool `v:"imported" since:"feature.Imports" rare:"true"` // no live event has followed the import, so checks lead to no action
}

// checkDelay lets most late events arrive before a check. Later ones count when they come.
const checkDelay = state.Hour

// valueCustomer values a customer as of the watermark, and schedules the next check.
func (tx *txn) valueCustomer(id string, list []resident, profile *PartialProfile) *Inactivity {
	newest := profile.Newest
	check, _ := tx.o.inactivityChecks.Get(tx.c, id)
	before, tier := check, check.Tier
	if i := founderIndex(list, id); i >= 0 && newest >= check.Since { // active, or active again
		tier, tx.rules.stages = list[i].Tier, list[i].Stages
	}
	s := &tx.valuation
	s.startAtNewestFact(id, profile, tier, tx.rules)
	if newest == 0 || s.Value.Stage == "" && tier == "" { // no engagement yet
		return s
	}
	now := newest
	if tx.c.LogTime()-newest >= InactivityStep-state.Hour { // the watermark is at most minutes later
		if now = tx.c.Watermark(); operators.IsImport(tx.c) { // a new cluster may have no watermark yet
			now = tx.c.LogTime()
		}
	}
	if s.AdvanceTo(now); now-s.At >= InactivityStep && tx.c.Level() >= feature.ValueDecay {
		// Tier and stages are the same at the latest step, but the index has decayed further.
		s.Value.Index, s.Value.Terms = tx.rules.valueIndex(s.profile, now-(now-s.At)%InactivityStep)
	}
	if check.Since, check.Tier = 0, ""; s.At > newest {
		check.Since, check.Tier = s.At, tier
	}
	check.Imported = check.Imported && operators.IsImport(tx.c)
	if at := newest + InactivityStep; check.Due == 0 || check.Due > max(at, tx.c.LogTime())+checkDelay {
		tx.scheduleCheck(id, &check, at)
	}
	if check != before {
		tx.storeCheck(id, &check)
	}
	return s
}

// scheduleCheck sets the customer's timer. Most facts leave it alone: the check itself notices
// that the customer was active.
func (tx *txn) scheduleCheck(id string, check *InactivityCheck, at state.Time) {
	due := max(at, tx.c.LogTime()) + checkDelay
	if operators.IsImport(tx.c) {
		due -= state.Time(state.ShardOf(id, 3000)) * state.Second // it brings all customers at once
		check.Imported = check.Imported || check.Due == 0
	}
	check.Due, check.Postponed = due, false
	tx.o.inactivityTimer.Set(tx.c, id, check.Due)
}

func (tx *txn) storeCheck(id string, check *InactivityCheck) {
	if *check == (InactivityCheck{}) {
		tx.o.inactivityChecks.Delete(tx.c, id)
		return
	}
	tx.o.inactivityChecks.Set(tx.c, id, *check)
}

// checkInactivity revalues an inactive customer, and sets the timer for their next change.
func (o *Operator) checkInactivity(c operators.Context, id string) error {
	tx := o.beginTxn(c)
	if tx.postponeCheck(id) {
		return nil
	}
	if tx.isBusy() {
		o.inactivityTimer.Set(c, id, c.LogTime()+state.Second)
		tx.finishCall()
		return nil
	}
	list := tx.relevantMembers(id)
	newest := tx.foldCustomer(id, list).Newest
	if newest == 0 || founderIndex(list, id) < 0 { // moved, removed or merged
		o.inactivityChecks.Delete(c, id)
		return nil
	}
	if check := o.inactivityChecks.Stored(c, id); check != nil && !check.Imported {
		operators.EndImport(c)
	}
	next := newest + InactivityStep
	if c.Watermark() >= next {
		next = tx.publishCustomer(id, false, nil).NextChange()
	}
	check, _ := o.inactivityChecks.Get(c, id)
	if check.Due, check.Postponed = 0, false; next != 0 {
		tx.scheduleCheck(id, &check, next)
	} else {
		o.inactivityTimer.Clear(c, id)
	}
	tx.storeCheck(id, &check)
	return nil
}

// postponeCheck spreads the checks that fell due during an outage over checkDelay, so that
// orders do not wait behind them. Each is postponed once.
func (tx *txn) postponeCheck(id string) bool {
	check, _ := tx.o.inactivityChecks.Get(tx.c, id)
	if check.Due == 0 || check.Postponed || tx.c.LogTime() <= check.Due+checkDelay {
		return false
	}
	check.Due, check.Postponed = tx.c.LogTime()+check.Due%checkDelay, true
	tx.o.inactivityTimer.Set(tx.c, id, check.Due)
	tx.storeCheck(id, &check)
	return true
}

func (tx *txn) cancelCheck(name string) {
	if _, known := tx.o.inactivityChecks.Get(tx.c, name); known {
		tx.o.inactivityChecks.Delete(tx.c, name)
		tx.o.inactivityTimer.Clear(tx.c, name)
	}
}

// resumeChecks restarts the checks after a handover, which does not carry them.
func (tx *txn) resumeChecks() {
	tx.o.members.Each(tx.c, "", func(_ string, m *Member) {
		if m.OwnID == m.Customer && !m.Erased {
			tx.resumeCheck(m)
		}
	})
}

func (tx *txn) resumeCheck(founder *Member) {
	if tx.segments.anyLive || founder.Following != nil {
		tx.reviewSoon(founder)
	}
	if _, known := tx.o.inactivityChecks.Get(tx.c, founder.OwnID); !known && founder.Tier != "" {
		tx.o.inactivityTimer.Set(tx.c, founder.OwnID, tx.c.LogTime())
	}
}
