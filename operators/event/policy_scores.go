package event

import "anabranch.dev/state"

// ScoresPolicy says how well locations should serve customers, and how well stores should be run. See
// docs/reference/features/scores.md.
type ScoresPolicy struct {
	Enabled bool `v:"enabled"` // whether locations are scored
	// The bar of the service score, and the target of each of its terms. All are from 0 to 1, and a target of 0 leaves
	// its term out.
	Service   ServiceTargets   `v:"service"`
	Execution ExecutionTargets `v:"execution"` // the bar and the targets of a store's execution score; all but `count_every_us` are from 0 to 1
}

// ServiceTargets are the shares that a location should reach. A target of 0 leaves its term out.
type ServiceTargets struct {
	Bar state.Decimal `v:"bar"` // below this score a location ranks last

	Accepted         state.Decimal `v:"accepted"`          // the share of orders that it ships instead of rejecting them
	OnTime           state.Decimal `v:"on_time"`           // the share of shipments and pickups that meet their deadline
	NotRefunded      state.Decimal `v:"not_refunded"`      // the share of shipments and sales of which nothing comes back
	WithoutComplaint state.Decimal `v:"without_complaint"` // the share of shipments and sales without a complaint
}

// ExecutionTargets are the shares that a store should reach. A target of 0 leaves its term out.
type ExecutionTargets struct {
	Bar        state.Decimal `v:"bar"`            // below this score a store raises an `execution.alert`
	Recovered  state.Decimal `v:"recovered"`      // the score that it must reach before it can raise another; at least `bar`
	CountEvery state.Time    `v:"count_every_us"` // how old its last count may be; 1 to 400 days

	KnownCustomers state.Decimal `v:"known_customers"` // the share of sales that name a customer
	TagsRead       state.Decimal `v:"tags_read"`       // the share of tags that its counts read as expected
	CountsOnTime   state.Decimal `v:"counts_on_time"`  // the share of days with a sale on which its last count is recent enough
	Accepted       state.Decimal `v:"accepted"`        // the share of orders that it ships instead of rejecting them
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
