package identity

import (
	"cmp"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Guards are the rules of an identity policy, by which links are ordered and refused.
type Guards struct{ *event.IdentityPolicy }

// NewGuards makes the guards of a policy.
func NewGuards(p *event.IdentityPolicy) *Guards { return &Guards{IdentityPolicy: p} }

// Compare orders evidence, the best first: authenticated, weight of the rule, event
// time, id.
func (g *Guards) Compare(a, b *event.LinkEvidence) int {
	if a.Authenticated != b.Authenticated {
		if a.Authenticated {
			return -1
		}
		return 1
	}
	if a.Rule == b.Rule && a.Time != b.Time { // as mostly, and then nothing else need be compared
		return cmp.Compare(a.Time, b.Time)
	}
	return cmp.Or(cmp.Compare(g.weight(b.Rule), g.weight(a.Rule)), cmp.Compare(a.Time, b.Time),
		cmp.Compare(a.Source, b.Source), cmp.Compare(a.ID, b.ID), cmp.Compare(a.Rule, b.Rule))
}

func (g *Guards) weight(rule string) int64 {
	for i := range g.Rules {
		if g.Rules[i].Rule == rule {
			return g.Rules[i].Weight
		}
	}
	return 0
}

// tree is a customer with one identifier.
func (g *Guards) tree(i int, m *Member) tree {
	typ := TypeOf(m.Key)
	t := tree{size: 1, oldest: i, known: slices.Contains(g.Known, typ)}
	if n := slices.Index(g.Unique, typ); n >= 0 {
		t.unique = 1 << n
	}
	if len(g.Limits) > 0 {
		t.firsts = make([][]state.Time, len(g.Limits))
		for n := range g.Limits {
			if g.Limits[n].Type == typ {
				t.firsts[n] = []state.Time{m.First}
			}
		}
	}
	return t
}

// refuse says why two customers can't be one, "" if they can.
func (g *Guards) refuse(a, b *tree, authenticated bool) string {
	switch {
	case a.unique&b.unique != 0:
		return RefusedUnique
	case a.known && b.known && !authenticated:
		return RefusedKnown
	case int64(a.size+b.size) > g.MostTogether:
		return RefusedLarge
	}
	for i := range g.Limits {
		l := &g.Limits[i]
		if len(a.firsts[i]) == 0 || len(b.firsts[i]) == 0 {
			continue
		}
		if crowded(merged(a.firsts[i], b.firsts[i]), int(l.Most), l.Within) {
			return RefusedLimit
		}
	}
	return ""
}

// crowded says whether more than most of the sorted times lie within so much time.
func crowded(times []state.Time, most int, within state.Time) bool {
	for i := most; i < len(times); i++ {
		if times[i]-times[i-most] <= within {
			return true
		}
	}
	return false
}

func merged(a, b []state.Time) []state.Time {
	if len(b) == 0 {
		return a
	}
	all := slices.Concat(a, b)
	slices.Sort(all)
	return all
}
