package event

import "anabranch.dev/state"

// HoldOut keeps marketing from a stable share of the customers, so that the report `lift` can show what it earns.
// See docs/reference/features/hold-outs.md.
type HoldOut struct {
	// The hold-out's name, 1 to 40 bytes. Renaming a hold-out selects different customers.
	HoldOut string        `v:"hold_out" privacy:"kept"`
	Share   state.Decimal `v:"share"` // the share of customers who are held out; above 0 and below 1
	// The marketing actions that held-out customers do not get. Empty means all marketing actions and coupon sets.
	Actions []string `v:"actions" privacy:"kept"`
}

// HoldOutPeriod is the time in which a hold-out has had one share and one set of actions.
type HoldOutPeriod struct {
	HoldOut string        `v:"hold_out"`
	Version int64         `v:"version"` // of the policy that began it
	Share   state.Decimal `v:"share"`   // the share of customers in the hold-out
	Actions []string      `v:"actions"` // sorted
	Began   state.Time    `v:"began"`   // when the period began
	Ended   state.Time    `v:"ended"`   // not set while it runs
}

// Contains reports whether a time lies in the period.
func (p *HoldOutPeriod) Contains(t state.Time) bool { return t >= p.Began && !p.HasEndedBy(t) }

// HasEndedBy reports whether the period was over at a time.
func (p *HoldOutPeriod) HasEndedBy(t state.Time) bool { return p.Ended != 0 && t >= p.Ended }
