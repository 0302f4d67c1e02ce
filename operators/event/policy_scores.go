package event

import "anabranch.dev/state"

// ScoresPolicy sets the targets for locations' service scores and stores' execution scores. See
// docs/reference/features/scores.md.
type ScoresPolicy struct {
	Enabled bool `v:"enabled"` // whether locations are scored
	// The service score's threshold (`bar`) and the target for each component, all from 0 to 1. A target of 0 excludes
	// the component from the score.
	Service ServiceTargets `v:"service"`
	// The threshold (`bar`) and targets of a store's execution score; all except `count_every_us` are from 0 to 1.
	Execution ExecutionTargets `v:"execution"`
}

// ServiceTargets are the shares that a location should reach. A target of 0 leaves its term out.
type ServiceTargets struct {
	Bar state.Decimal `v:"bar"` // a location that scores below this threshold ranks last in order sourcing

	Accepted         state.Decimal `v:"accepted"`          // the target share of orders shipped rather than rejected
	OnTime           state.Decimal `v:"on_time"`           // the target share of shipments and pickups that meet their deadline
	NotRefunded      state.Decimal `v:"not_refunded"`      // the target share of shipments and sales without a return
	WithoutComplaint state.Decimal `v:"without_complaint"` // the target share of shipments and sales without a complaint
}

// ExecutionTargets are the shares that a store should reach. A target of 0 leaves its term out.
type ExecutionTargets struct {
	Bar state.Decimal `v:"bar"` // below this score a store raises an `execution.alert`
	// The score that a store must regain before it can raise another alert; at least `bar`.
	Recovered  state.Decimal `v:"recovered"`
	CountEvery state.Time    `v:"count_every_us"` // how often a store must count, for `counts_on_time`; 1 to 400 days

	KnownCustomers state.Decimal `v:"known_customers"` // the target share of sales with an identified customer
	TagsRead       state.Decimal `v:"tags_read"`       // the target share of RFID tags that stock counts read as expected
	// The target share of trading days on which the last stock count is within `count_every_us`.
	CountsOnTime state.Decimal `v:"counts_on_time"`
	Accepted     state.Decimal `v:"accepted"` // the target share of orders shipped rather than rejected
}

// DefaultScoresPolicy returns the built-in policy, which is switched off.
func DefaultScoresPolicy() *ScoresPolicy {
	const percent = state.One / 100
	return &ScoresPolicy{
		Service: ServiceTargets{Bar: 80 * percent, Accepted: 95 * percent, OnTime: 95 * percent, NotRefunded: 80 * percent, WithoutComplaint: 99 * percent},
		Execution: ExecutionTargets{Bar: 60 * percent, Recovered: 80 * percent, CountEvery: 30 * state.Day,
			KnownCustomers: 30 * percent, TagsRead: 95 * percent, CountsOnTime: 90 * percent, Accepted: 95 * percent},
	}
}
