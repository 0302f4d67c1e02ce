package policy

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"anabranch.dev/internal/testing/planted"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// CodeInvalid is the code of a refused policy.
const CodeInvalid = "policy_invalid"

// KeptVersions is how many published versions the history keeps, besides the one
// in force if it is older.
const KeptVersions = 100

// Operator checks, numbers and broadcasts policies. Its key is a policy's name.
type Operator struct {
	Published operators.In[event.PolicyPublished]
	Compared  operators.In[event.ShadowCompared]
	Policies  operators.Publication[event.Policy] // rows: name, name/shadow, name/version

	history     operators.Table[event.Policy] // row: version, 12 digits
	newest      operators.Table[Newest]
	shadows     operators.Table[Shadow]
	differences operators.Table[Difference] // row: number, modulo what is kept
}

// Newest is the last number given and the version in force.
type Newest struct {
	Version  int64      `v:"version"`
	InForce  int64      `v:"in_force"`
	Replaced []Replaced `v:"replaced"` // those still broadcast, oldest first
}

const rowNewest = "newest"

// Declare implements operators.Operator.
func (o *Operator) Declare(d *operators.Declaration) {
	o.history = operators.Keeps[event.Policy](d, "history", operators.MaxRows(KeptVersions+1))
	o.newest = operators.Keeps[Newest](d, "newest", operators.MaxRows(1))
	o.shadows = operators.Keeps[Shadow](d, "shadows", operators.MaxRows(1))
	o.differences = operators.Keeps[Difference](d, "differences", operators.MaxRows(KeptDifferences))
	o.Policies = operators.Publishes[event.Policy](d, "policies")
	o.Published = operators.On(d, "policy.published", o.publish)
	o.Compared = operators.On(d, "shadow.compared", o.compared)
	operators.Answers(d, "policy", o.answer)
}

func (o *Operator) publish(c operators.Context, e *event.PolicyPublished) error {
	if faults := check(&checker{compiler: operators.Scratch[Compiler](c)}, e); len(faults) > 0 {
		return operators.Rejectf(CodeInvalid, "%d faults: %s", len(faults), strings.Join(faults, "; "))
	}
	n, _ := o.newest.Get(c, rowNewest)
	n.Version++
	p := event.Policy{
		Name: e.Name, Version: n.Version, Published: c.LogTime(),
		Author: e.Author, Comment: e.Comment, Allocation: e.Allocation, Shadow: e.Shadow, Actions: e.Actions, Value: e.Value,
		Identity: e.Identity,
	}
	if !e.Shadow {
		o.keepReplaced(c, e.Name, &n)
	}
	oldest := n.Version - KeptVersions
	if oldest > 0 && oldest != n.InForce {
		o.history.Delete(c, versionRow(oldest))
	}
	o.endShadow(c, e.Name)
	if e.Shadow {
		o.shadows.Set(c, rowShadow, Shadow{Version: n.Version})
		o.Policies.Publish(c, shadowRow(e.Name), p)
		if planted.Is("policy: shadow in force") {
			o.Policies.Publish(c, e.Name, p)
		}
	} else {
		if n.InForce > 0 && n.InForce <= oldest {
			o.history.Delete(c, versionRow(n.InForce))
		}
		n.InForce = n.Version
		o.Policies.Publish(c, e.Name, p)
	}
	o.history.Set(c, versionRow(n.Version), p)
	o.newest.Set(c, rowNewest, n)
	return nil
}

func versionRow(version int64) string { return fmt.Sprintf("%012d", version) }

// Question asks for a policy.
type Question struct {
	History bool `v:"history"` // all kept versions too
}

// Answer is the policy in force, its shadow and, if asked for, the kept versions,
// newest first.
type Answer struct {
	Current event.Policy   `v:"current"`
	History []event.Policy `v:"history"`
	Shadow  *ShadowState   `v:"shadow"` // none: nothing is compared
}

func (o *Operator) answer(r operators.Reader, q *Question) (*Answer, error) {
	standard := Default(r.Key())
	if standard == nil {
		return nil, nil
	}
	a := &Answer{Current: *standard, Shadow: o.shadowState(r)}
	if n, ok := o.newest.Get(r, rowNewest); ok && n.InForce > 0 {
		a.Current, _ = o.history.Get(r, versionRow(n.InForce))
	}
	if !q.History {
		return a, nil
	}
	a.History = append(a.History, *standard)
	o.history.Scan(r, "", func(_ string, p *event.Policy) bool {
		a.History = append(a.History, *p)
		return true
	})
	slices.Reverse(a.History)
	return a, nil
}

// KeptReplaced is how many versions that are not in force any more stay broadcast.
const KeptReplaced = 8

// Replaced is a version that was in force and is still broadcast.
type Replaced struct {
	Version int64 `v:"version"`
}

func replacedRow(name string, version int64) string { return name + "/" + versionRow(version) }

// keepReplaced goes on broadcasting the version in force, which is about to be
// replaced, and ends that of the oldest. It comes before the next version does: a
// group that has the next one has this one too.
func (o *Operator) keepReplaced(c operators.Context, name string, n *Newest) {
	if n.InForce == 0 {
		return // everybody has the default
	}
	before, _ := o.history.Get(c, versionRow(n.InForce))
	o.Policies.Publish(c, replacedRow(name, n.InForce), before)
	n.Replaced = append(slices.Clip(n.Replaced), Replaced{Version: n.InForce})
	if len(n.Replaced) > KeptReplaced {
		o.Policies.Withdraw(c, replacedRow(name, n.Replaced[0].Version))
		n.Replaced = n.Replaced[1:]
	}
}

// AllocationVersion is a version of the allocation policy that is or was in force,
// or nil if it is not broadcast any more. It must not be changed.
func AllocationVersion(r operators.Reader, policies operators.Broadcast[event.Policy], version int64) *event.Policy {
	switch p := Allocation(r, policies); version {
	case p.Version:
		return p
	case 0:
		return builtIn
	}
	return policies.Get(r, replacedRow(NameAllocation, version))
}

// KeptDifferences is how many of the orders that a shadow would have decided
// differently are kept, the last ones.
const KeptDifferences = 100

// Shadow counts how the shadow compares with the policy in force.
type Shadow struct {
	Version int64  `v:"version"`
	Counts  Counts `v:"counts"`
}

// Counts are of decisions. Which of two that fill as much is dearer is told by the
// costs that each policy has worked out by itself.
type Counts struct {
	Compared  int64 `v:"compared"`
	Different int64 `v:"different"` // other goods or other places
	FillsMore int64 `v:"fills_more"`
	FillsLess int64 `v:"fills_less"`
	Cheaper   int64 `v:"cheaper"` // of those that fill as much
	Dearer    int64 `v:"dearer"`
}

// Difference is an order that the shadow would have decided differently.
type Difference struct {
	Number  int64        `v:"number"` // among the differences, from 1
	Order   string       `v:"order"`
	Attempt int64        `v:"attempt"`
	Time    state.Time   `v:"time"`    // log time
	Version int64        `v:"version"` // in force
	Wanted  int64        `v:"wanted"`  // units
	Chosen  event.Choice `v:"chosen"`
	Instead event.Choice `v:"instead"`
}

// ShadowState is a shadow with what is known of it.
type ShadowState struct {
	Policy      event.Policy `v:"policy"`
	Counts      Counts       `v:"counts"`
	Differences []Difference `v:"differences"` // newest first
}

const rowShadow = "shadow"

func differenceRow(number int64) string { return fmt.Sprintf("%03d", number%KeptDifferences) }

// compared counts what the shadow would have chosen. What was compared with an
// earlier shadow comes too late.
func (o *Operator) compared(c operators.Context, e *event.ShadowCompared) error {
	s, running := o.shadows.Get(c, rowShadow)
	if !running || s.Version != e.Shadow {
		return nil
	}
	n := &s.Counts
	n.Compared++
	if !e.Same {
		n.Different++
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
	var rows []string
	o.differences.Scan(c, "", func(row string, _ *Difference) bool { rows = append(rows, row); return true })
	for _, row := range rows {
		o.differences.Delete(c, row)
	}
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
