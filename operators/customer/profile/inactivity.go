package profile

import (
	"slices"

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
	p := fold.Reconcile()
	*s = Inactivity{At: p.Newest, PreviousTier: tier, customer: customer, profile: p, rules: r}
	s.computeValue()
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
