package identity

import (
	"cmp"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Guards orders and refuses links by an identity policy. Its methods are pure.
type Guards struct{ *event.IdentityPolicy }

// NewGuards makes the guards of a policy.
func NewGuards(p *event.IdentityPolicy) *Guards { return &Guards{IdentityPolicy: p} }

// Compare orders evidence, the best first: an alias, the retailer's, authenticated, weight of the rule, event
// time, id.
func (g *Guards) Compare(a, b *event.LinkEvidence) int {
	if a.IsAlias != b.IsAlias {
		if a.IsAlias {
			return -1
		}
		return 1
	}
	if (a.Brand == "") != (b.Brand == "") {
		return cmp.Compare(a.Brand, b.Brand)
	}
	if a.Authenticated != b.Authenticated {
		if a.Authenticated {
			return -1
		}
		return 1
	}
	if a.Rule == b.Rule && a.Time != b.Time { // the usual case needs no weights
		return cmp.Compare(a.Time, b.Time)
	}
	return cmp.Or(cmp.Compare(g.ruleWeight(b.Rule), g.ruleWeight(a.Rule)), cmp.Compare(a.Time, b.Time),
		cmp.Compare(a.Source, b.Source), cmp.Compare(a.ID, b.ID), cmp.Compare(a.Rule, b.Rule))
}

func (g *Guards) ruleWeight(rule string) int64 {
	for i := range g.Rules {
		if g.Rules[i].Rule == rule {
			return g.Rules[i].Weight
		}
	}
	return 0
}

// ProvesPerson reports whether a link may join two customers with accounts. A login on a device
// proves who used it, not that its other users are the same person, so both ends must identify
// a person. Links from before this rule are not strict, and keep their customers together.
func (g *Guards) ProvesPerson(l *Link) bool {
	return l.Evidence.Authenticated && (!l.Strict || g.isPersonal(l.B) && g.isPersonal(l.A))
}

func (g *Guards) isPersonal(key string) bool {
	typ := TypeOf(key)
	return slices.Contains(g.Persons, typ) || slices.Contains(g.Known, typ)
}

// newTree returns the tree of a single member.
func (g *Guards) newTree(i int, m *Member) tree {
	typ := TypeOf(m.Key)
	t := tree{size: 1, founder: i, known: slices.Contains(g.Known, typ)}
	t.hasEmail, t.hasPhone = typ == typeEmail, typ == typePhone
	if n := slices.Index(g.Unique, typ); n >= 0 {
		t.unique = 1 << n
	}
	for n := range g.Limits {
		if g.Limits[n].Type == typ {
			if t.firsts == nil {
				t.firsts = make([][]state.Time, len(g.Limits))
			}
			t.firsts[n] = []state.Time{m.First}
		}
	}
	return t
}

// refusalReason returns why two customers can't be joined, or "".
func (g *Guards) refusalReason(a, b *tree, proved bool) string {
	switch {
	case a.unique&b.unique != 0:
		return RefusedUnique
	case a.known && b.known && !proved:
		return RefusedKnown
	case int64(a.size+b.size) > g.MostTogether:
		return RefusedLarge
	}
	for i := range g.Limits {
		l := &g.Limits[i]
		if len(a.firstsOf(i)) == 0 || len(b.firstsOf(i)) == 0 {
			continue
		}
		if exceedsRate(mergeTimes(a.firsts[i], b.firsts[i]), int(l.Most), l.Within) {
			return RefusedLimit
		}
	}
	return ""
}

// exceedsRate reports whether more than most of the sorted times fall within one window.
func exceedsRate(times []state.Time, most int, within state.Time) bool {
	for i := most; i < len(times); i++ {
		if times[i]-times[i-most] <= within {
			return true
		}
	}
	return false
}

func mergeTimes(a, b []state.Time) []state.Time {
	if len(b) == 0 {
		return a
	}
	all := slices.Concat(a, b)
	slices.Sort(all)
	return all
}

// Traits are all that the guards need to know of a customer. They let one more link be judged
// without a pass, because guards are monotonic: they allow every subset of an allowed set and
// refuse every superset of a refused one.
type Traits struct {
	Size    int64       `v:"size"`
	Founder string      `v:"oldest"` // key of the member that was seen first
	ID      string      `v:"id"`     // the customer's id
	First   state.Time  `v:"first"`  // when the founder was first seen or linked
	Unique  uint64      `v:"unique"` // a bit for each unique type present
	Known   bool        `v:"known"`
	Types   []TypeTimes `v:"types"` // those that the policy limits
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
			n, _ := f.findMember(key)
			one := &f.nodes[n].tree
			t.considerFounder(f.nodes[n].Member)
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

// AllowsJoin reports whether a link may join two customers.
func (g *Guards) AllowsJoin(a, b *Traits, proved bool) bool {
	return g.refusalReason(g.treeOf(a), g.treeOf(b), proved) == ""
}

// JoinsAccounts reports whether a link is authenticated and between two accounts. It then
// sorts before any link that could be refused for joining them.
func (g *Guards) JoinsAccounts(l *Link) bool {
	return l.Evidence.Authenticated && slices.Contains(g.Known, TypeOf(l.A)) && slices.Contains(g.Known, TypeOf(l.B))
}

// JoinTraits returns the traits of two merged customers.
func (g *Guards) JoinTraits(a, b *Traits) Traits {
	t := *a
	t.considerFounder(Member{Key: b.Founder, Name: b.ID, First: b.First})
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

// considerFounder makes m the founder if it is the oldest member.
func (t *Traits) considerFounder(m Member) {
	if t.Founder == "" || isEarlier(m.First, t.First) || m.First == t.First && m.Name < t.ID {
		t.Founder, t.ID, t.First = m.Key, m.Name, m.First
	}
}

// RecordSighting notes that a member was seen or linked, which can change the founder. It
// returns false if a limit may be affected: then only [Partition] can tell.
func (t *Traits) RecordSighting(m Member, at state.Time) bool {
	if !isEarlier(at, m.First) {
		return true
	}
	if firsts := t.firstsOf(TypeOf(m.Key)); firsts != nil && (firsts[0].Time == 0 || at < firsts[len(firsts)-1].Time) {
		return false
	}
	m.First = at
	t.considerFounder(m)
	return true
}

// DependsOn reports whether the traits could change without a member's link at a time.
func (t *Traits) DependsOn(m Member, at state.Time) bool {
	return isEarlier(at, m.First) && (m.Key == t.Founder && at == t.First || slices.Contains(t.firstsOf(TypeOf(m.Key)), FirstSeen{at}))
}
