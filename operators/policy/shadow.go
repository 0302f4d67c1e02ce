package policy

import (
	"cmp"
	"fmt"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Shadow is the row of a policy on trial. Orders are also evaluated under it and report the
// result here, where differences are counted and the latest kept. The next publication ends
// it.
type Shadow struct {
	Version int64  `v:"version"`
	Counts  Counts `v:"counts"`
}

// KeptDifferences is how many of a shadow's latest differences are kept.
//
// Limit (policies): Example orders that the shadow policy would have sourced differently.
// Beyond (forgets shadow_differences): The oldest example is dropped, but still counts in the totals.
const KeptDifferences = 100

// Counts compares the shadow's decisions with the real ones. Each policy computes its own
// costs.
type Counts struct {
	Compared  int64 `v:"compared"`   // the number of compared decisions
	Different int64 `v:"different"`  // other goods or other places
	FillsMore int64 `v:"fills_more"` // the decisions in which the shadow policy allocates more units
	FillsLess int64 `v:"fills_less"` // the decisions in which the shadow policy allocates fewer units
	Cheaper   int64 `v:"cheaper"`    // the decisions in which the shadow policy allocates as many units, and costs less
	Dearer    int64 `v:"dearer"`     // the decisions in which the shadow policy allocates as many units, and costs more
}

// Difference is an order that the shadow would have decided differently.
type Difference struct {
	Number  int64        `v:"number"` // among the differences, from 1
	Order   string       `v:"order"`
	Attempt int64        `v:"attempt"`
	Time    state.Time   `v:"time"`    // log time
	Version int64        `v:"version"` // in force
	Wanted  int64        `v:"wanted"`  // units
	Chosen  event.Choice `v:"chosen"`  // the active policy's choice
	Instead event.Choice `v:"instead"` // the shadow policy's choice
}

// ShadowState is a shadow with its results.
type ShadowState struct {
	Policy      event.Policy `v:"policy"`      // the shadow policy
	Counts      Counts       `v:"counts"`      // how its decisions compare with those of the active policy
	Differences []Difference `v:"differences"` // newest first
}

const rowShadow = "shadow"

func differenceRow(number int64) string { return fmt.Sprintf("%03d", number%KeptDifferences) }

// recordComparison counts one comparison, unless it is of an earlier shadow.
func (o *Operator) recordComparison(c operators.Context, e *event.ShadowCompared) error {
	s, running := o.shadows.Get(c, rowShadow)
	if !running || s.Version != e.Shadow {
		return nil
	}
	n := &s.Counts
	n.Compared++
	if !e.Same {
		n.Different++
		if n.Different > KeptDifferences {
			operators.CountForgotten(c, "shadow_differences", 1)
		}
		o.differences.Set(c, differenceRow(n.Different), Difference{
			Number: n.Different, Order: e.Order, Attempt: e.Attempt, Time: e.Time, Version: e.Version,
			Wanted: e.Wanted, Chosen: e.Chosen, Instead: e.Instead,
		})
	}
	switch cmp.Compare(e.Instead.Filled, e.Chosen.Filled) {
	case 1:
		n.FillsMore++
	case -1:
		n.FillsLess++
	default:
		switch cmp.Compare(e.Instead.Cost, e.Chosen.Cost) {
		case 1:
			n.Dearer++
		case -1:
			n.Cheaper++
		}
	}
	o.shadows.Set(c, rowShadow, s)
	return nil
}

// endShadow forgets the shadow, if there is one.
func (o *Operator) endShadow(c operators.Context, name string) {
	if _, running := o.shadows.Get(c, rowShadow); !running {
		return
	}
	o.shadows.Delete(c, rowShadow)
	o.differences.DeletePrefix(c, "")
	o.Policies.Withdraw(c, shadowRow(name))
}

// shadowState is the running shadow, or nil.
func (o *Operator) shadowState(r operators.Reader) *ShadowState {
	s, running := o.shadows.Get(r, rowShadow)
	if !running {
		return nil
	}
	a := &ShadowState{Counts: s.Counts}
	a.Policy, _ = o.history.Get(r, versionRow(s.Version))
	o.differences.Scan(r, "", func(_ string, d *Difference) bool {
		a.Differences = append(a.Differences, *d)
		return true
	})
	slices.SortFunc(a.Differences, func(x, y Difference) int { return cmp.Compare(y.Number, x.Number) })
	return a
}

// AllocationShadow is the policy that is compared with the one in force, or nil.
// It must not be changed.
func AllocationShadow(r operators.Reader, policies operators.Broadcast[event.Policy]) *event.Policy {
	return policies.Get(r, allocationShadow)
}

// shadowRow is the broadcast row of a policy's shadow.
func shadowRow(name string) string { return name + "/shadow" }

var allocationShadow = shadowRow(NameAllocation)
