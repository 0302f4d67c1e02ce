package identity

import (
	"cmp"
	"math"
	"slices"

	"anabranch.dev/internal/testing/planted"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Member is an identifier of a person.
type Member struct {
	Key   string
	Name  string     // the id of a customer who is named after it
	First state.Time // event time of the first that is known of it but links; 0: nothing
}

// Link says that two identifiers, by their keys, are one person's.
type Link struct {
	A, B     string
	Evidence event.LinkEvidence
}

// Customer is who some identifiers belong to.
type Customer struct {
	ID      string
	Members []string // their keys, sorted
}

// Refusal is a link that was not accepted.
type Refusal struct {
	Link   Link
	Reason string
}

// Why a link is refused.
const (
	RefusedUnique = "unique_type"     // both have an identifier of which a person has one
	RefusedKnown  = "known_customers" // both have accounts, and the link is not authenticated
	RefusedLimit  = "type_limit"      // too many identifiers of a type in a short time
	RefusedLarge  = "too_large"       // too many identifiers
)

// Partition divides members into customers. It takes links in canonical order
// (authenticated, weight of the rule, time, id), as Kruskal does edges ("On the
// shortest spanning subtree of a graph", 1956), and joins what each connects unless a
// guard forbids it. Links to what is no member are left out. A customer has the id of
// his member that was known first, by event time. Customers are sorted by id, refused
// links in canonical order.
func Partition(links []Link, members []Member, g *Guards) ([]Customer, []Refusal) {
	f := newForest(members, links, g)
	var refused []Refusal
	for _, l := range g.sortLinks(links) {
		a, okA := f.index[l.A]
		b, okB := f.index[l.B]
		if !okA || !okB {
			continue
		}
		if reason := f.join(f.root(a), f.root(b), l.Evidence.Authenticated); reason != "" {
			refused = append(refused, Refusal{Link: *l, Reason: reason})
		}
	}
	return f.customers(), refused
}

// anyLink refuses nothing.
var anyLink = NewGuards(&event.IdentityPolicy{MostTogether: math.MaxInt64})

// Components is [Partition] without guards, for which the order of links does not matter.
func Components(links []Link, members []Member) []Customer {
	f := newForest(members, links, anyLink)
	for i := range links {
		a, okA := f.index[links[i].A]
		if b, okB := f.index[links[i].B]; okA && okB {
			f.join(f.root(a), f.root(b), true)
		}
	}
	return f.customers()
}

// sortLinks lists the links in canonical order.
func (g *Guards) sortLinks(links []Link) []*Link {
	list := make([]*Link, len(links))
	for i := range links {
		list[i] = &links[i]
	}
	slices.SortFunc(list, func(a, b *Link) int {
		if order := g.Compare(&a.Evidence, &b.Evidence); order != 0 {
			return order
		}
		return cmp.Or(cmp.Compare(a.A, b.A), cmp.Compare(a.B, b.B))
	})
	return list
}

// forest is what a pass has joined so far: a tree of members for each customer.
type forest struct {
	guards  *Guards
	members []Member
	index   map[string]int // by key; only looked up
	up      []int          // the member above, itself at the root
	trees   []tree         // of the roots
}

// tree is what the guards ask of a customer.
type tree struct {
	size   int
	oldest int    // the member that he is named after
	unique uint64 // types of which he has an identifier, one bit for each
	known  bool
	firsts [][]state.Time // when his identifiers of each limited type were first seen, sorted
}

func newForest(members []Member, links []Link, g *Guards) *forest {
	f := &forest{guards: g, members: slices.Clone(members), index: make(map[string]int, len(members)),
		up: make([]int, len(members)), trees: make([]tree, len(members))}
	for i := range f.members {
		f.index[f.members[i].Key] = i
	}
	for i := range links {
		l := &links[i]
		for _, key := range [...]string{l.A, l.B} {
			if n, ok := f.index[key]; ok && earlier(l.Evidence.Time, f.members[n].First) {
				f.members[n].First = l.Evidence.Time
			}
		}
	}
	for i := range f.members {
		f.up[i], f.trees[i] = i, g.tree(i, &f.members[i])
	}
	return f
}

// earlier compares times of which 0 is none.
func earlier(a, b state.Time) bool { return a != 0 && (b == 0 || a < b) }

func (f *forest) root(i int) int {
	for f.up[i] != i {
		f.up[i] = f.up[f.up[i]]
		i = f.up[i]
	}
	return i
}

// join makes two trees one, or says why not.
func (f *forest) join(a, b int, authenticated bool) (refused string) {
	if a == b {
		return ""
	}
	if f.trees[a].size < f.trees[b].size {
		a, b = b, a
	}
	x, y := &f.trees[a], &f.trees[b]
	if reason := f.guards.refuse(x, y, authenticated); reason != "" {
		return reason
	}
	if f.older(y.oldest, x.oldest) {
		x.oldest = y.oldest
	}
	x.size += y.size
	if !planted.Is("identity: a guard forgets who has joined") {
		x.unique |= y.unique
	}
	x.known = x.known || y.known
	for i := range x.firsts {
		x.firsts[i] = merged(x.firsts[i], y.firsts[i])
	}
	f.up[b] = a
	return ""
}

func (f *forest) older(a, b int) bool {
	x, y := &f.members[a], &f.members[b]
	if x.First != y.First {
		return earlier(x.First, y.First)
	}
	return x.Name < y.Name
}

func (f *forest) customers() []Customer {
	list := make([]Customer, 0, 1)
	at := make(map[int]int, 1) // by root; only looked up
	for i := range f.members {
		root := f.root(i)
		n, ok := at[root]
		if !ok {
			n = len(list)
			at[root] = n
			list = append(list, Customer{ID: f.members[f.trees[root].oldest].Name})
		}
		list[n].Members = append(list[n].Members, f.members[i].Key)
	}
	for i := range list {
		slices.Sort(list[i].Members)
	}
	slices.SortFunc(list, func(a, b Customer) int { return cmp.Compare(a.ID, b.ID) })
	return list
}
