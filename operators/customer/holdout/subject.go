package holdout

import (
	"cmp"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// Arm is where a customer is counted.
//
// Those who merge within an arm are set apart like those who merge across. With a tenth held out, nine in ten merges of
// a held-out customer cross the arms, but only one in ten of a treated one. Leaving out only those would take far more of
// the active customers from the held-out arm, and show a lift where there is none.
type Arm int

// The arms. Only the first two are compared.
const (
	HeldOut Arm = iota
	Treated
	MergedAcross
	MergedWithin
)

// Customer is the identifiers that are one customer now, and how they came together.
type Customer struct {
	ID      string
	Members []Member
	Links   []Link // sorted by Since
}

// Member is an identifier. Its times are event times, and 0 means never.
type Member struct {
	ID         string     // that of a customer whom it has founded
	Active     state.Time // its first fact or consent
	Recognised state.Time // since when it is more than an anonymous visitor without consent
	Totals     []Total
}

// Link joins two members, by their positions.
type Link struct {
	A, B  int
	Since state.Time
}

// Subject is a customer as one period of a hold-out has seen them.
type Subject struct {
	Arm    Arm
	Totals []Total // one for each currency
}

// ListSubjects returns who a customer was at the end of a period, or is now if it runs. That is nobody if they
// came later, and several people if they have merged since.
func ListSubjects(c *Customer, p *event.HoldOutPeriod) (list []Subject) {
	all := newForest(c, p)
	for _, l := range c.Links {
		if !p.HasEndedBy(l.Since) {
			all.joinTrees(l, p)
		}
	}
	for i := range c.Members {
		root := &all[all.findRoot(i)]
		for _, t := range c.Members[i].Totals {
			if t.isOf(p) {
				root.totals = AddTotal(root.totals, t)
			}
		}
	}
	for i := range all {
		if n := &all[i]; n.parent == i && n.active != 0 && !p.HasEndedBy(n.active) {
			list = append(list, Subject{Arm: n.findArm(), Totals: n.totals})
		}
	}
	return list
}

// forest is a union-find structure with a node for each member. The root of a tree is its customer's founder.
type forest []node

type node struct {
	parent    int
	id        string
	first     state.Time // its first fact or link, which decides who founds a customer
	isFounder bool       // of the customer as they are now
	isHeldOut bool

	// These are of the whole tree, and valid at its root.
	active, recognised    state.Time
	hasMerged, hasCrossed bool
	totals                []Total
}

func newForest(c *Customer, p *event.HoldOutPeriod) forest {
	all := make(forest, len(c.Members))
	for i, m := range c.Members {
		all[i] = node{parent: i, id: m.ID, first: m.Active, isFounder: m.ID == c.ID, active: m.Active, recognised: m.Recognised,
			isHeldOut: policy.IsHeldOut(p.HoldOut, p.Share, m.ID)}
	}
	for _, l := range c.Links {
		all[l.A].first = Earliest(all[l.A].first, l.Since)
		all[l.B].first = Earliest(all[l.B].first, l.Since)
	}
	return all
}

func (f forest) findRoot(i int) int {
	for f[i].parent != i {
		f[i].parent = f[f[i].parent].parent
		i = f[i].parent
	}
	return i
}

func (f forest) joinTrees(l Link, p *event.HoldOutPeriod) {
	a, b := f.findRoot(l.A), f.findRoot(l.B)
	if a == b {
		return
	}
	if f[b].isOlderThan(&f[a]) {
		a, b = b, a
	}
	survivor, alias := &f[a], &f[b]
	alias.parent = a

	// Most links add a new identifier, or a visitor who could get no marketing in either arm. That mixes nothing.
	isMerge := p.Contains(l.Since) && alias.recognised != 0 && alias.recognised < l.Since
	crosses := isMerge && alias.isHeldOut != survivor.isHeldOut
	survivor.hasMerged = survivor.hasMerged || alias.hasMerged || isMerge
	survivor.hasCrossed = survivor.hasCrossed || alias.hasCrossed || crosses
	survivor.active = Earliest(survivor.active, alias.active)
	survivor.recognised = Earliest(survivor.recognised, alias.recognised)
}

// isOlderThan chooses a founder as package identity does.
func (n *node) isOlderThan(o *node) bool {
	if n.isFounder || o.isFounder {
		return n.isFounder
	}
	return cmp.Or(cmp.Compare(n.first, o.first), cmp.Compare(n.id, o.id)) < 0
}

func (n *node) findArm() Arm {
	switch {
	case n.hasCrossed:
		return MergedAcross
	case n.hasMerged:
		return MergedWithin
	case n.isHeldOut:
		return HeldOut
	}
	return Treated
}

// Earliest returns the earlier of two times, of which 0 means never.
func Earliest(a, b state.Time) state.Time {
	if a == 0 || b == 0 {
		return max(a, b)
	}
	return min(a, b)
}
