package identity

import (
	"cmp"
	"math"
	"slices"

	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Partition divides members into customers. It takes links in canonical order (proofs first,
// then by [Guards.Compare]), as Kruskal does edges ("On the shortest spanning subtree of a
// graph", 1956), and joins their ends unless a guard refuses. Links to non-members are ignored.
// A customer's id is that of their founder, the member seen first by event time. Customers are
// sorted by id, refusals in canonical order.
func Partition(links []Link, members []Member, g *Guards) ([]Customer, []Refusal) {
	f := newForest(members, links, g)
	var refused []Refusal
	for _, l := range g.sortLinks(links) {
		a, okA := f.findMember(l.A)
		b, okB := f.findMember(l.B)
		if !okA || !okB {
			continue
		}
		if reason := f.joinTrees(f.findRoot(a), f.findRoot(b), g.ProvesPerson(l)); reason != "" {
			refused = append(refused, Refusal{Link: *l, Reason: reason})
		}
	}
	return f.listCustomers(), refused
}

// Member is an identifier of a person.
type Member struct {
	Key   string
	Name  string     // the customer's id if this member is the founder
	First state.Time // event time when first seen, links aside; 0 if never
}

// Link is evidence that two identifier keys belong to one person.
type Link struct {
	A, B     string
	Evidence event.LinkEvidence
	Strict   bool // see [Guards.ProvesPerson]
}

// Customer is a set of identifiers that belong to one person.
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
	RefusedKnown  = "known_customers" // both have accounts, and the link does not prove them one person
	RefusedLimit  = "type_limit"      // too many identifiers of a type in a short time
	RefusedLarge  = "too_large"       // too many identifiers
)

// anyLink refuses nothing.
var anyLink = NewGuards(&event.IdentityPolicy{MostTogether: math.MaxInt64})

// Components is [Partition] without guards, for which the order of links does not matter.
func Components(links []Link, members []Member) []Customer {
	f := newForest(members, links, anyLink)
	for i := range links {
		a, okA := f.findMember(links[i].A)
		if b, okB := f.findMember(links[i].B); okA && okB {
			f.joinTrees(f.findRoot(a), f.findRoot(b), true)
		}
	}
	return f.listCustomers()
}

// sortLinks lists the links in canonical order.
func (g *Guards) sortLinks(links []Link) []*Link {
	list := make([]*Link, len(links))
	for i := range links {
		list[i] = &links[i]
	}
	slices.SortFunc(list, func(a, b *Link) int {
		if proves := g.ProvesPerson(a); proves != g.ProvesPerson(b) {
			if proves {
				return -1
			}
			return 1
		}
		if order := g.Compare(&a.Evidence, &b.Evidence); order != 0 {
			return order
		}
		return cmp.Or(cmp.Compare(a.A, b.A), cmp.Compare(a.B, b.B))
	})
	return list
}

// forest is a union-find structure with one tree per customer.
type forest struct {
	guards *Guards
	nodes  []node
	index  map[string]int // by key, unless there are few; only looked up
}

type node struct {
	Member
	parent int  // a root is its own parent
	tree   tree // of a root
	listed int  // position of a root's customer in the result, from 1
}

// tree is what the guards need to know of a customer.
type tree struct {
	size    int
	founder int    // index of the oldest member
	unique  uint64 // a bit for each unique type present
	known   bool
	firsts  [][]state.Time // per limit, when the members of its type were first seen; sorted. May be nil
}

func (t *tree) firstsOf(limit int) []state.Time {
	if t.firsts == nil {
		return nil
	}
	return t.firsts[limit]
}

// fewMembers are searched faster than a map is built.
const fewMembers = 8

func newForest(members []Member, links []Link, g *Guards) forest {
	f := forest{guards: g, nodes: make([]node, len(members))}
	if len(members) > fewMembers {
		f.index = make(map[string]int, len(members))
	}
	for i := range members {
		if f.nodes[i].Member = members[i]; f.index != nil {
			f.index[members[i].Key] = i
		}
	}
	for i := range links {
		l := &links[i]
		for _, key := range [...]string{l.A, l.B} {
			if n, ok := f.findMember(key); ok && isEarlier(l.Evidence.Time, f.nodes[n].First) {
				f.nodes[n].First = l.Evidence.Time
			}
		}
	}
	for i := range f.nodes {
		n := &f.nodes[i]
		n.parent, n.tree = i, g.newTree(i, &n.Member)
	}
	return f
}

func (f *forest) findMember(key string) (int, bool) {
	if f.index != nil {
		i, ok := f.index[key]
		return i, ok
	}
	for i := range f.nodes {
		if f.nodes[i].Key == key {
			return i, true
		}
	}
	return 0, false
}

// isEarlier compares times, with 0 as never.
func isEarlier(a, b state.Time) bool { return a != 0 && (b == 0 || a < b) }

func (f *forest) findRoot(i int) int {
	for f.nodes[i].parent != i {
		f.nodes[i].parent = f.nodes[f.nodes[i].parent].parent
		i = f.nodes[i].parent
	}
	return i
}

// joinTrees unites two roots, or returns why the guards refuse.
func (f *forest) joinTrees(a, b int, proved bool) (refused string) {
	if a == b {
		return ""
	}
	if f.nodes[a].tree.size < f.nodes[b].tree.size {
		a, b = b, a
	}
	x, y := &f.nodes[a].tree, &f.nodes[b].tree
	if reason := f.guards.refusalReason(x, y, proved); reason != "" {
		return reason
	}
	if f.isOlder(y.founder, x.founder) {
		x.founder = y.founder
	}
	x.size += y.size
	if !planted.Is("identity: a guard forgets who has joined") {
		x.unique |= y.unique
	}
	x.known = x.known || y.known
	if x.firsts == nil {
		x.firsts = y.firsts
	} else {
		for i := range y.firsts {
			x.firsts[i] = mergeTimes(x.firsts[i], y.firsts[i])
		}
	}
	f.nodes[b].parent = a
	return ""
}

func (f *forest) isOlder(a, b int) bool {
	x, y := &f.nodes[a], &f.nodes[b]
	if x.First != y.First {
		return isEarlier(x.First, y.First)
	}
	return x.Name < y.Name
}

func (f *forest) listCustomers() []Customer {
	list := make([]Customer, 0, 1)
	for i := range f.nodes {
		root := &f.nodes[f.findRoot(i)]
		if root.listed == 0 {
			list = append(list, Customer{ID: f.nodes[root.tree.founder].Name, Members: make([]string, 0, root.tree.size)})
			root.listed = len(list)
		}
		c := &list[root.listed-1]
		c.Members = append(c.Members, f.nodes[i].Key)
	}
	for i := range list {
		slices.Sort(list[i].Members)
	}
	slices.SortFunc(list, func(a, b Customer) int { return cmp.Compare(a.ID, b.ID) })
	return list
}
