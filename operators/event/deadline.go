package event

import "anabranch.dev/state"

// DeadlinesPolicy sets fulfilment deadlines, and what happens when a location misses a deadline. All durations count
// only the location's opening hours, and are at most 30 days. See docs/reference/features/deadlines.md.
type DeadlinesPolicy struct {
	Enabled bool `v:"enabled"` // whether orders have deadlines

	// The time allowed from the sourcing decision until the location reports picking, ready or shipped; 0 means no
	// limit.
	AcceptWithin state.Time `v:"accept_within_us"`
	// The time allowed from the sourcing decision to shipment. With 0, only the promised date applies.
	ShipWithin state.Time `v:"ship_within_us"`
	// The time allowed from the sourcing decision until a pickup is ready. With 0, only the promised date applies.
	ReadyWithin state.Time `v:"ready_within_us"`
	// The time allowed to collect a ready pickup order. With 0, only the pickup window applies.
	CollectWithin state.Time `v:"collect_within_us"`

	// With `source_again: always`, the delay between an overdue alert and re-sourcing the order. If an order is
	// re-sourced to meet its promised date, the alert comes at most this long beforehand.
	Grace state.Time `v:"grace_us"`
	// Caps the fallback period: the last quarter of the time available to fulfil an order, in which another location
	// can take over and still meet the promised date.
	Lead state.Time `v:"lead_us"`
	// When an overdue order is re-sourced: `never`, only to meet the promised date (`promise`), or after every missed
	// deadline (`always`). Empty means `promise` in a new cluster and `never` in an upgraded cluster.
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
