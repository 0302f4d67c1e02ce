package profile

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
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

// StartAtNewestFact values a customer as of the newest fact in their fold. tier is the one they had before.
func (s *Inactivity) StartAtNewestFact(customer string, fold *PartialProfile, tier string, r *ValueRules) {
	p := fold.Reconcile(r)
	*s = Inactivity{At: p.Newest, PreviousTier: tier, customer: customer, profile: p, rules: r}
	s.computeValue()
}

// ValueAtLastStep values a fold at its newest fact, or at the last step after it up to now. It returns that time, and that
// of the next step, which is 0 once all has decayed. tier is the one that the customer had before.
func ValueAtLastStep(fold *PartialProfile, tier string, now state.Time, r *ValueRules) (v event.CustomerValue, at, next state.Time) {
	p := fold.Reconcile(r)
	steps := min(r.decaySteps(), max(0, now-p.Newest)/InactivityStep)
	at = p.Newest + steps*InactivityStep
	if steps < r.decaySteps() {
		next = at + InactivityStep
	}
	v, _ = r.valueOf("", tier, p, at)
	return v, at, next
}

// NewestFact returns the event time of the customer's newest fact, or 0 if they have none.
func (s *Inactivity) NewestFact() state.Time { return s.profile.Newest }

// Partial returns the customer's reconciled fold. It must not be changed.
func (s *Inactivity) Partial() *PartialProfile { return s.profile }

func (s *Inactivity) computeValue() {
	s.Value, s.Stages = s.rules.valueOf(s.customer, s.PreviousTier, s.profile, s.At)
}

// AdvanceTo moves to the last change up to t.
func (s *Inactivity) AdvanceTo(t state.Time) {
	for next := s.findChange(t); next != nil; next = s.findChange(t) {
		*s = *next
	}
}

// DecayIndex follows AdvanceTo(t), and brings the index to the last step up to t. Tier and stages are
// the same there, but the index has decayed further.
func (s *Inactivity) DecayIndex(t state.Time) {
	s.Value.Index, s.Value.Terms = s.rules.valueIndex(s.profile, t-(t-s.At)%InactivityStep)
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
		if s.revalueAt(next.steps+1, &next) {
			return &next
		}
		if next.Value.Trend == event.TrendSilent && s.rules.onlyDecays && s.rules.level >= feature.BisectedSilence {
			return s.bisectChange(&next, last)
		}
	}
	return nil
}

// revalueAt makes next the valuation at a later step, and reports whether that is a change.
func (s *Inactivity) revalueAt(step state.Time, next *Inactivity) (isChanged bool) {
	next.steps, next.At, next.PreviousTier = step, s.profile.Newest+step*InactivityStep, s.Value.Tier
	next.computeValue()
	return ValueChanged(&s.Value, &next.Value) || !slices.Equal(s.Stages, next.Stages)
}

// bisectChange finds the first change after next, at which the customer is unchanged and silent. From there on the trend
// stays, and tier and stages can only fall. So no change is undone, and most steps need no valuation.
func (s *Inactivity) bisectChange(next *Inactivity, last state.Time) *Inactivity {
	unchanged, changed := next.steps, last
	if unchanged == last || !s.revalueAt(last, next) {
		return nil
	}
	for changed-unchanged > 1 {
		if middle := (unchanged + changed) / 2; s.revalueAt(middle, next) {
			changed = middle
		} else {
			unchanged = middle
		}
	}
	if next.steps != changed {
		s.revalueAt(changed, next)
	}
	return next
}

// onlyDecays reports whether a policy never lets an index rise without a new fact. Only its tables could.
func onlyDecays(p *event.ValuePolicy) bool {
	for i := 1; i < len(p.ChannelFactors); i++ {
		if p.ChannelFactors[i].Factor < p.ChannelFactors[i-1].Factor {
			return false
		}
	}
	for _, row := range p.Purchases.Expected {
		for i := 1; i < len(row.Since); i++ {
			if row.Since[i].Days > row.Since[i-1].Days {
				return false
			}
		}
	}
	return true
}

// decaySteps returns after how many steps all engagement has decayed and left every window.
func (r *ValueRules) decaySteps() state.Time {
	days := max(WeeksKept*daysPerWeek, r.ChannelDays, 2*r.TrendDays+daysPerWeek,
		r.StageDays.Aware, r.StageDays.Interested, r.StageDays.Purchased, r.StageDays.Loyal)
	return state.Time(days/daysPerWeek + 1)
}
