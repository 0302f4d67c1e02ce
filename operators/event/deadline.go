package event

import "anabranch.dev/state"

// DeadlinesPolicy says how long a location may take over an order, and what follows if it takes longer. All its times
// count only the location's opening hours, and are at most 30 days. See docs/reference/features/deadlines.md.
type DeadlinesPolicy struct {
	Enabled bool `v:"enabled"` // whether orders have deadlines

	AcceptWithin  state.Time `v:"accept_within_us"`  // from the decision until the location reports picking, ready or shipped; 0 for no limit
	ShipWithin    state.Time `v:"ship_within_us"`    // from the decision until the parcel leaves; 0 for no limit but the promise
	ReadyWithin   state.Time `v:"ready_within_us"`   // from the decision until a pickup is ready; 0 for no limit but the promise
	CollectWithin state.Time `v:"collect_within_us"` // from when a pickup is ready until it is collected; 0 for no limit but the pickup window

	Grace state.Time `v:"grace_us"` // from the alert until the order is sourced again
	Lead  state.Time `v:"lead_us"`  // the most time that is kept back, so that another place can still keep the promise
	// When a location loses an order: `never`, before the `promise` is missed, or `always` after a missed deadline. If
	// it is empty, it is `promise` in a new cluster and `never` in an upgraded one.
	SourceAgain string `v:"source_again" privacy:"kept" rules:"words=source_again"`
}

// When an order is sourced again for a missed deadline.
const (
	SourceNever      = "never"
	SourceForPromise = "promise"
	SourceAlways     = "always"
)

// DefaultDeadlinesPolicy sets no time to accept, because a location need not report picking.
func DefaultDeadlinesPolicy() *DeadlinesPolicy {
	return &DeadlinesPolicy{Enabled: true, ShipWithin: 48 * state.Hour, ReadyWithin: 12 * state.Hour, CollectWithin: 48 * state.Hour,
		Grace: 2 * state.Hour, Lead: 24 * state.Hour}
}

// Kinds of a [StockAlert] about a missed deadline.
const (
	AlertAcceptOverdue  = "accept_overdue"
	AlertShipOverdue    = "ship_overdue"
	AlertReadyOverdue   = "ready_overdue"
	AlertCollectOverdue = "collect_overdue"
)

// DescribeOverdue says what has not happened to the order of such an alert, as in "shipped". It is "" for other kinds.
func DescribeOverdue(kind string) string {
	switch kind {
	case AlertAcceptOverdue:
		return "accepted"
	case AlertShipOverdue:
		return "shipped"
	case AlertReadyOverdue:
		return "made ready"
	case AlertCollectOverdue:
		return "collected"
	}
	return ""
}
