package connectors

import (
	"context"

	"anabranch.dev/state"
)

// Alarm is a condition of a node that a person should know of.
type Alarm struct {
	Code     string // stable, for machines
	Message  string
	Action   string // what to do about it
	Critical bool   // the node does not count as ready meanwhile
}

// Repairer is what a [Cluster] implements to carry out the actions that alarms name. Both
// work on every group, and change nothing where nothing is wrong.
type Repairer interface {
	// RepairProgress begins lost progress anew, and returns the groups that had lost theirs.
	RepairProgress(ctx context.Context) (repaired []int, err error)
	// AcceptClock has log time follow the leaders' wall clocks, forward or back.
	AcceptClock(ctx context.Context) ([]ClockChange, error)
}

// ClockChange says how a group's log time has moved.
type ClockChange struct {
	Group    int
	From, To state.Time
}
