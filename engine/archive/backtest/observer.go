package backtest

import (
	"errors"
	"fmt"

	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// Observer follows a backtest. Each function is optional, and its error ends the run.
type Observer struct {
	// Fork is called once the trials exist, before the first step. from is where the warm-up will end.
	Fork func(from state.Time) error
	// Begin is called before history applies the entry that reaches the period.
	Begin func(from state.Time, history Cores) error
	// Step is called for each entry, also in the warm-up. The step and its slices are reused.
	Step func(*Step) error
	// End is called after the last step, while the stores are open.
	End func(history Cores, trials []Cores) error
}

// Step is one entry, which history and then each trial have applied.
//
// An outside event reaches all of them in the same step, unless its shard is moving. They share its payload,
// which must not be changed. What it leads to may come in different steps.
type Step struct {
	Group   int
	Time    state.Time // history's log time after the entry
	History Effects
	Trials  []Effects
}

// Effects is what history or a trial has done in a step.
type Effects struct {
	Records []*operators.Record // a trial's may be of any group
	Cores   Cores
}

// Cores has the core of each group, or nil for one that is not replayed. They are for reading, and must not be
// used after the run.
type Cores []*core.Core

// Any returns a core in which to read broadcast tables.
func (cs Cores) Any() *core.Core { return cs[0] }

// Query asks the group that has a key. The error is [core.ErrElsewhere] if that is not replayed.
func (cs Cores) Query(stage, query, key string, q state.Visitable) (state.Visitable, error) {
	// A frozen shard answers only while no other group serves it.
	for _, ask := range []func(*core.Core, string, string, string, state.Visitable) (state.Visitable, error){(*core.Core).Query, (*core.Core).QueryStale} {
		for _, c := range cs {
			if c == nil {
				continue
			}
			answer, err := ask(c, stage, query, key, q)
			if !errors.Is(err, core.ErrElsewhere) {
				return answer, err
			}
		}
	}
	return nil, fmt.Errorf("query %s/%s: %w", stage, query, core.ErrElsewhere)
}

// observers calls each observer that has a function, and joins their errors.
type observers []Observer

func (os observers) reportFork(from state.Time) (err error) {
	for _, o := range os {
		if o.Fork != nil {
			err = errors.Join(err, o.Fork(from))
		}
	}
	return err
}

func (os observers) reportBegin(from state.Time, history Cores) (err error) {
	for _, o := range os {
		if o.Begin != nil {
			err = errors.Join(err, o.Begin(from, history))
		}
	}
	return err
}

func (os observers) reportStep(s *Step) (err error) {
	for _, o := range os {
		if o.Step != nil {
			err = errors.Join(err, o.Step(s))
		}
	}
	return err
}

func (os observers) reportEnd(history Cores, trials []Cores) (err error) {
	for _, o := range os {
		if o.End != nil {
			err = errors.Join(err, o.End(history, trials))
		}
	}
	return err
}
