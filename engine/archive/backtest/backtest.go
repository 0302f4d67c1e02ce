package backtest

import (
	"context"
	"errors"
	"fmt"

	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// Backtest says what to replay. It runs once.
type Backtest struct {
	// The period is [From, To), in log time. Without From it begins WarmUp after the first event that the source has.
	// Without To it lasts to the source's end.
	From, To state.Time
	// WarmUp is how long before From the trials begin.
	WarmUp state.Time

	// Plan is history's. It also runs from the snapshot to the start, before there are trials.
	Plan      *topology.Plan
	Trials    []*Trial
	Observers []Observer

	// NeedsAllGroups is asked if there are several groups. If not, only the first is replayed, with the messages of
	// the others as they were recorded. Its error ends the run. Without it, all groups are replayed.
	NeedsAllGroups func(state.Sharding) (bool, error)
	// Progress, if set, is called before each entry.
	Progress func(Progress)
}

// Outcome says what was replayed.
type Outcome struct {
	From, To state.Time
	Groups   int      // of the cluster
	Replayed []int    // those that were replayed
	Warnings []string // whole sentences, for whoever reads the result
}

// ErrRefused marks the errors of a question that cannot be answered as it was put.
var ErrRefused = errors.New("cannot run the backtest")

// Refusef returns an [ErrRefused] that has only the given text.
func Refusef(format string, args ...any) error { return refusal(fmt.Sprintf(format, args...)) }

type refusal string

func (r refusal) Error() string { return string(r) }
func (r refusal) Unwrap() error { return ErrRefused }

// Validate reports the faults that can be told without the source.
func (b *Backtest) Validate() error {
	var faults []error
	if b.From < 0 || b.To < 0 || b.From != 0 && b.From <= b.WarmUp {
		faults = append(faults, Refusef("the period and its warm-up must be after 1970"))
	}
	if b.To != 0 && b.To <= b.From {
		faults = append(faults, Refusef("the period ends at %s, which is not after its start at %s", b.To, b.From))
	}
	if b.WarmUp < 0 {
		faults = append(faults, Refusef("the warm-up is negative"))
	}
	for _, t := range b.Trials {
		faults = append(faults, t.checkEvents(b.To))
	}
	return errors.Join(faults...)
}

// Run replays the period, and closes the source.
func (b *Backtest) Run(ctx context.Context, source Source) (_ *Outcome, err error) {
	// A node outlives a panic of its backtest, and must not keep the stores.
	defer func() { err = errors.Join(err, source.Close()) }()
	r := &run{Backtest: b, source: source, from: b.From}
	if err := r.replayPeriod(ctx); err != nil {
		return nil, err
	}
	return &r.outcome, nil
}
