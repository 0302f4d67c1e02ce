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

// Traits are all that [Partition] asks of a customer. They let one more link be judged
// without a pass over the others, because guards are monotonic: what they allow of a set of
// identifiers they allow of its subsets, and what they refuse they refuse of larger sets.
type Traits struct {
	Size   int64       `v:"size"`
	Oldest string      `v:"oldest"` // key of the identifier that he is named after,
	ID     string      `v:"id"`     // its name,
	First  state.Time  `v:"first"`  // and when it was first seen or linked
	Unique uint64      `v:"unique"` // one bit for each unique type that he has
	Known  bool        `v:"known"`
	Types  []TypeTimes `v:"types"` // those that the policy limits
}

// TypeTimes says when a customer's identifiers of one type were first seen or linked.
type TypeTimes struct {
	Type   string      `v:"type"`
	Firsts []FirstSeen `v:"firsts"` // sorted
}

// FirstSeen is when an identifier was first seen or linked.
type FirstSeen struct {
	Time state.Time `v:"time"`
}

// TraitsOf returns the traits of the customers that [Partition] has made of links and members.
func (g *Guards) TraitsOf(customers []Customer, links []Link, members []Member) []Traits {
	f, all := newForest(members, links, g), make([]Traits, len(customers))
	for i := range customers {
		t, firsts := &all[i], make([][]state.Time, len(g.Limits))
		for _, key := range customers[i].Members {
			n := f.index[key]
			one := &f.trees[n]
			t.offerName(f.members[n])
			t.Size, t.Unique, t.Known = t.Size+1, t.Unique|one.unique, t.Known || one.known
			for j := range one.firsts {
				firsts[j] = append(firsts[j], one.firsts[j]...)
			}
		}
		t.Types = g.byType(firsts)
	}
	return all
}

// byType keeps the times of each limit once per type.
func (g *Guards) byType(firsts [][]state.Time) []TypeTimes {
	var t Traits
	for i, times := range firsts {
		if len(times) == 0 || t.firstsOf(g.Limits[i].Type) != nil {
			continue
		}
		slices.Sort(times)
		list := make([]FirstSeen, len(times))
		for j := range times {
			list[j].Time = times[j]
		}
		t.Types = append(t.Types, TypeTimes{Type: g.Limits[i].Type, Firsts: list})
	}
	return t.Types
}

func (t *Traits) firstsOf(typ string) []FirstSeen {
	for i := range t.Types {
		if t.Types[i].Type == typ {
			return t.Types[i].Firsts
		}
	}
	return nil
}

func (g *Guards) treeOf(t *Traits) *tree {
	x := &tree{size: int(t.Size), unique: t.Unique, known: t.Known, firsts: make([][]state.Time, len(g.Limits))}
	for i := range g.Limits {
		for _, first := range t.firstsOf(g.Limits[i].Type) {
			x.firsts[i] = append(x.firsts[i], first.Time)
		}
	}
	return x
}

// Allows says whether a link may join two customers.
func (g *Guards) Allows(a, b *Traits, authenticated bool) bool {
	return g.refuse(g.treeOf(a), g.treeOf(b), authenticated) == ""
}

// JoinsAccounts says whether a link proves two accounts to be one person's. It is then taken
// before any link that could be refused for joining them.
func (g *Guards) JoinsAccounts(l *Link) bool {
	return l.Evidence.Authenticated && slices.Contains(g.Known, TypeOf(l.A)) && slices.Contains(g.Known, TypeOf(l.B))
}

// Join returns the traits of two customers who are one.
func (g *Guards) Join(a, b *Traits) Traits {
	t := *a
	t.offerName(Member{Key: b.Oldest, Name: b.ID, First: b.First})
	t.Size, t.Unique, t.Known = a.Size+b.Size, a.Unique|b.Unique, a.Known || b.Known
	if len(b.Types) > 0 {
		firsts := g.treeOf(a).firsts
		for i, times := range g.treeOf(b).firsts {
			firsts[i] = append(firsts[i], times...)
		}
		t.Types = g.byType(firsts)
	}
	return t
}

// offerName names the customer after a member if that is his oldest.
func (t *Traits) offerName(m Member) {
	if t.Oldest == "" || earlier(m.First, t.First) || m.First == t.First && m.Name < t.ID {
		t.Oldest, t.ID, t.First = m.Key, m.Name, m.First
	}
}

// Observe takes in that a member was seen or linked at a time, which may rename the customer.
// It is false if that may change what a limit allows: then only [Partition] can tell.
func (t *Traits) Observe(m Member, at state.Time) bool {
	if !earlier(at, m.First) {
		return true
	}
	if firsts := t.firstsOf(TypeOf(m.Key)); firsts != nil && (firsts[0].Time == 0 || at < firsts[len(firsts)-1].Time) {
		return false
	}
	m.First = at
	t.offerName(m)
	return true
}

// DependsOn says whether the traits may be others if a member was not linked at a time after all.
func (t *Traits) DependsOn(m Member, at state.Time) bool {
	return earlier(at, m.First) && (m.Key == t.Oldest && at == t.First || slices.Contains(t.firstsOf(TypeOf(m.Key)), FirstSeen{at}))
}
