package policy

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

const (
	// defaultAnonymousRetention keeps a visitor who comes once a year.
	defaultAnonymousRetention = 400 * state.Day

	// A period that was meant as days, seconds or milliseconds would delete almost every customer.
	shortestRetention = state.Day
	longestRetention  = 36_500 * state.Day
)

func (k *checker) checkRetention(p *event.IdentityPolicy) {
	k.checkRetentionPeriod("anonymous_retention_us", p.AnonymousRetention)
	k.checkRetentionPeriod("known_retention_us", p.KnownRetention)
	if p.KnownRetention > 0 && p.AnonymousRetention > p.KnownRetention {
		k.faultf("anonymous_retention_us: must not be longer than known_retention_us")
	}
}

func (k *checker) checkRetentionPeriod(field string, period state.Time) {
	if period != 0 && (period < shortestRetention || period > longestRetention) {
		k.faultf("%s: must be 0, or 1 to 36,500 days in microseconds; one day is %d", field, int64(state.Day))
	}
}

// planRetention starts, repeats or stops the walks that expire customers, for a new identity policy.
func (o *Operator) planRetention(c operators.Context, p *event.Policy, replaced int64) {
	before := o.history.Stored(c, versionRow(replaced))
	if before == nil {
		before = findBuiltInIdentity(c)
	}
	if period := p.Identity.ShortestRetention(); period != 0 || before.Identity.ShortestRetention() != 0 {
		o.PlanRetention.Emit(c, NameIdentity, &event.RetentionWalk{Policy: p.Version, Period: period})
	}
}
