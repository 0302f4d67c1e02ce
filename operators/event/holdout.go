package event

import "anabranch.dev/state"

// HoldOut keeps marketing from a stable share of the customers, so that the report `lift` can show what it earns.
// See docs/reference/features/hold-outs.md.
type HoldOut struct {
	HoldOut string        `v:"hold_out" privacy:"kept"` // its name of 1 to 40 bytes; another name selects other customers
	Share   state.Decimal `v:"share"`                   // the share of customers who are held out; above 0 and below 1
	Actions []string      `v:"actions" privacy:"kept"`  // the marketing actions that they do not get; if empty, all of them, and no coupon bundles
}

// HoldOutPeriod is the time in which a hold-out has had one share and one set of actions.
type HoldOutPeriod struct {
	HoldOut string        `v:"hold_out"`
	Version int64         `v:"version"` // of the policy that began it
	Share   state.Decimal `v:"share"`
	Actions []string      `v:"actions"` // sorted
	Began   state.Time    `v:"began"`
	Ended   state.Time    `v:"ended"` // not set while it runs
}

// Contains reports whether a time lies in the period.
func (p *HoldOutPeriod) Contains(t state.Time) bool { return t >= p.Began && !p.HasEndedBy(t) }

// HasEndedBy reports whether the period was over at a time.
func (p *HoldOutPeriod) HasEndedBy(t state.Time) bool { return p.Ended != 0 && t >= p.Ended }
