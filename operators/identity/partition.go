package identity

import (
	"cmp"
	"math"
	"slices"

	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Partition divides members into customers. It takes links in canonical order (the retailer's before the
// brands', proofs first, then by rank and [Guards.Compare]), as Kruskal does edges ("On the shortest spanning subtree of a
// graph", 1956), and joins their ends unless a guard refuses. Links to non-members are ignored.
// A customer's id is that of their founder, the member seen first by event time. Customers are
// sorted by id, refusals in canonical order.
func Partition(links []Link, members []Member, g *Guards) ([]Customer, []Refusal) {
	for i := range links {
		if KeepsApart(&links[i].Evidence) || links[i].IsRanked != links[0].IsRanked {
			return partitionEachComponent(links, members, g)
		}
	}
	return partitionTogether(links, members, g)
}

// partitionEachComponent is for links that change the order of others. They must not affect the members that only
// happen to be in the same home.
func partitionEachComponent(links []Link, members []Member, g *Guards) (customers []Customer, refused []Refusal) {
	components, indexOf := Components(links, members), make(map[string]int, len(members))
	for i := range components {
		for _, key := range components[i].Members {
			indexOf[key] = i
		}
	}
	linksOf, membersOf := make([][]Link, len(components)), make([][]Member, len(components))
	for _, m := range members {
		membersOf[indexOf[m.Key]] = append(membersOf[indexOf[m.Key]], m)
	}
	for _, l := range links {
		i, isMember := indexOf[l.A]
		if !isMember {
			i, isMember = indexOf[l.B]
		}
		if isMember {
			linksOf[i] = append(linksOf[i], l)
		}
	}
	for i := range components {
		some, refusals := partitionTogether(linksOf[i], membersOf[i], g)
		customers, refused = append(customers, some...), append(refused, refusals...)
	}
	slices.SortFunc(customers, func(a, b Customer) int { return cmp.Compare(a.ID, b.ID) })
	return customers, refused
}

func partitionTogether(links []Link, members []Member, g *Guards) ([]Customer, []Refusal) {
	sorted := g.sortLinks(links)
	f := newForest(members, links, g)
	refused := f.applyLinks(links, sorted)
	if len(refused) > 0 || HasLastingDispute(links, members) {
		if found := f.findDisputes(links, refused); found != nil {
			f = newForest(members, links, g)
			f.disputes = found
			refused = f.applyLinks(links, sorted)
		}
	}
	return f.listCustomers(), refused
}

// applyLinks takes all links into a new forest.
func (f *forest) applyLinks(links []Link, sorted []*Link) (refused []Refusal) {
	if slices.ContainsFunc(sorted, func(l *Link) bool { return IsIrregular(&l.Evidence) }) {
		f.addDetails(links)
		sorted = f.postponeDevices(sorted)
	}
	for _, l := range sorted {
		if reason := f.applyLink(l); reason != "" {
			refused = append(refused, Refusal{Link: *l, Reason: reason})
		}
	}
	return refused
}

// applyLink joins the customers at a link's ends, or returns why the guards refuse.
func (f *forest) applyLink(l *Link) (refused string) {
	a, okA := f.findMember(l.A)
	b, okB := f.findMember(l.B)
	switch {
	case !okA || !okB || KeepsApart(&l.Evidence):
		return ""
	case f.joinsHousehold(a, b, l):
		return RefusedKnown
	case f.disputes != nil && f.findRoot(a) != f.findRoot(b) && (f.crossesDispute(a, b, l) || f.crossesDispute(b, a, l)):
		return RefusedKnown
	}
	proved := f.guards.ProvesPerson(l)
	if proved { // proofs come first
		f.nodes[a].isVerified, f.nodes[b].isVerified = true, true
	}
	if f.details != nil {
		refused = f.joinIrregular(a, b, l)
	} else {
		refused = f.joinTrees(f.findRoot(a), f.findRoot(b), proved)
	}
	if refused == "" {
		f.noteJoin(a, b, l)
	}
	return refused
}

// Member is an identifier of a person.
type Member struct {
	Key   string
	Name  string     // the customer's id if this member is the founder
	First state.Time // event time when first seen, links aside; 0 if never

	ContestedSince   state.Time // if the links of its other users are gone
	IsUsedByRetailer bool       // see [IsRetailerEvent]
}

// Link is evidence that two identifier keys belong to one person.
type Link struct {
	A, B     string
	Evidence event.LinkEvidence
	Strict   bool // see [Guards.ProvesPerson]
	IsRanked bool // see closeness.go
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
	RefusedSplit  = "split"           // a split keeps two of their identifiers apart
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
	isRanked := slices.ContainsFunc(list, func(l *Link) bool { return l.IsRanked })
	slices.SortFunc(list, func(a, b *Link) int {
		isSameRank := (a.Evidence.Brand == "") == (b.Evidence.Brand == "") && a.Evidence.IsAlias == b.Evidence.IsAlias
		if proves := g.ProvesPerson(a); isSameRank && proves != g.ProvesPerson(b) {
			if proves {
				return -1
			}
			return 1
		}
		if isRanked && isSameRank {
			if order := cmp.Compare(g.rankEnds(a), g.rankEnds(b)); order != 0 {
				return order
			}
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

	details  []detail // by node; nil without irregular links
	disputes disputes // nil when the links are taken for the first time
}

type node struct {
	Member
	parent int  // a root is its own parent
	tree   tree // of a root
	listed int  // position of a root's customer in the result, from 1

	original   int  // the member itself, or another pseudonym of the same identifier
	isVerified bool // a link that proves a person has it
	hasOwner   bool // see dispute.go
}

// tree is what the guards need to know of a customer.
type tree struct {
	size    int
	founder int    // index of the oldest member
	unique  uint64 // a bit for each unique type present
	known   bool
	firsts  [][]state.Time // per limit, when the members of its type were first seen; sorted. May be nil

	hasEmail bool
	hasPhone bool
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
			if n, ok := f.findMember(key); ok && isEarlier(l.Evidence.Time, f.nodes[n].First) && !KeepsApart(&l.Evidence) {
				f.nodes[n].First = l.Evidence.Time
			}
		}
	}
	for i := range f.nodes {
		n := &f.nodes[i]
		n.parent, n.original, n.tree = i, i, g.newTree(i, &n.Member)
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
	x.hasEmail, x.hasPhone = x.hasEmail || y.hasEmail, x.hasPhone || y.hasPhone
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
