package identity

import (
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// IsIrregular reports whether a link comes from a brand, a split or a respelling. [Traits] are not enough to judge
// links among such links: only [Partition] can.
func IsIrregular(ev *event.LinkEvidence) bool { return ev.Brand != "" || ev.IsAlias || KeepsApart(ev) }

// detail is what a forest with irregular links also knows of a node.
type detail struct {
	// Of the member.
	brand      string // the first of the brands that have linked it
	isClaimed  bool   // the retailer has linked it with a personal identifier
	isProved   bool   // by an authenticated link
	isSplitOff bool
	joinedBy   []string // the brands whose links with the member were accepted

	// Of a root's customer.
	separations        []separation
	brandAccounts      []brandAccount
	hasRetailerAccount bool
	hasRetailerEmail   bool // an address that the retailer has used or linked
	hasRetailerPhone   bool // likewise
}

// noteRetailerUse records that the retailer knows a member.
func (d *detail) noteRetailerUse(key string) {
	d.hasRetailerEmail, d.hasRetailerPhone = TypeOf(key) == typeEmail, TypeOf(key) == typePhone
}

// areTwoForRetailer reports whether the retailer knows each of two customers by a contact of the same type.
func areTwoForRetailer(a, b *detail) bool {
	return a.hasRetailerEmail && b.hasRetailerEmail || a.hasRetailerPhone && b.hasRetailerPhone
}

// brandAccount is an account that a brand has issued. The policy's limits count each brand's accounts apart.
type brandAccount struct {
	brand string
	first state.Time
}

// addDetails prepares a new forest for irregular links.
func (f *forest) addDetails(links []Link) {
	f.details = make([]detail, len(f.nodes))
	for i := range links {
		if l := &links[i]; KeepsApart(&l.Evidence) {
			f.addSeparation(l)
		} else if !l.Evidence.IsAlias {
			f.noteSender(l, l.A, l.B)
			f.noteSender(l, l.B, l.A)
		}
	}
	for i := range f.nodes {
		n, d := &f.nodes[i], &f.details[i]
		if n.IsUsedByRetailer {
			d.noteRetailerUse(n.Key)
		}
		if d.brand == "" || TypeOf(n.Key) != typeAccount {
			d.hasRetailerAccount = n.tree.known
			continue
		}
		d.brandAccounts = []brandAccount{{d.brand, n.First}}
		n.tree.unique, n.tree.firsts = 0, nil
	}
}

func (f *forest) noteSender(l *Link, key, other string) {
	n, ok := f.findMember(key)
	if !ok {
		return
	}
	switch d, brand := &f.details[n], l.Evidence.Brand; {
	case brand == "":
		d.isClaimed = d.isClaimed || f.guards.isPersonal(other)
		d.noteRetailerUse(key)
		d.isProved = d.isProved || f.guards.ProvesPerson(l)
	case d.brand == "" || brand < d.brand:
		d.brand = brand
	}
}

// joinIrregular is joinTrees for a forest with details. It takes the link's two members.
func (f *forest) joinIrregular(endA, endB int, l *Link) (refused string) {
	a, b := f.findRoot(endA), f.findRoot(endB)
	if a == b {
		f.noteBrand(endB, l)
		return ""
	}
	if f.areKeptApart(a, b, l) {
		return RefusedSplit
	}
	if l.Evidence.Brand != "" && areTwoForRetailer(&f.details[a], &f.details[b]) {
		return RefusedKnown // the retailer's own links have left them two customers
	}
	if l.Evidence.IsAlias {
		f.countAliasOnce(a, b)
	}
	haveSameBrand, refused := f.guards.compareBrandAccounts(f.details[a].brandAccounts, f.details[b].brandAccounts)
	if refused != "" {
		return refused
	}
	proved := f.guards.ProvesPerson(l)
	switch contact := &f.details[endB]; {
	case l.Evidence.Brand == "":
	case f.joinsOthersAccounts(a, b, endB, l):
		proved = false
	case TypeOf(l.B) == typeEmail: // otherwise the first brand would take the address from all others
		proved = proved || !haveSameBrand && !f.details[a].hasRetailerAccount && !f.details[b].hasRetailerAccount
	case f.guards.ClassOf(l.B) == ClassContact && contact.isClaimed && !contact.isProved:
		proved = false // the retailer's customer has only given the number, which may be their partner's
	}
	if refused := f.joinTrees(a, b, proved); refused != "" {
		return refused
	}
	f.noteBrand(endB, l)
	if f.findRoot(a) != a {
		a, b = b, a
	}
	x, y := &f.details[a], &f.details[b]
	x.separations = append(x.separations, y.separations...)
	x.brandAccounts = append(x.brandAccounts, y.brandAccounts...)
	x.hasRetailerAccount = x.hasRetailerAccount || y.hasRetailerAccount
	x.hasRetailerEmail = x.hasRetailerEmail || y.hasRetailerEmail
	x.hasRetailerPhone = x.hasRetailerPhone || y.hasRetailerPhone
	return ""
}

func (f *forest) noteBrand(member int, l *Link) {
	if d, brand := &f.details[member], l.Evidence.Brand; brand != "" && !slices.Contains(d.joinedBy, brand) {
		d.joinedBy = append(d.joinedBy, brand)
	}
}

// joinsOthersAccounts reports whether a brand's link between two roots would join two accounts of one sender by another
// sender's word. That is also so if the accounts are the brand's own, but only another sender has tied the link's
// weaker end to the second account.
func (f *forest) joinsOthersAccounts(a, b, weaker int, l *Link) bool {
	x, y := &f.details[a], &f.details[b]
	isOwnWord := f.guards.ClassOf(l.B) == ClassAccount || slices.Contains(f.details[weaker].joinedBy, l.Evidence.Brand)
	if len(x.brandAccounts) > len(y.brandAccounts) {
		x, y = y, x
	}
	return x.hasRetailerAccount && y.hasRetailerAccount || slices.ContainsFunc(x.brandAccounts, func(n brandAccount) bool {
		return (n.brand != l.Evidence.Brand || !isOwnWord) && len(listFirsts(y.brandAccounts, n.brand)) > 0
	})
}

// compareBrandAccounts applies the policy's unique types and limits to the accounts of each brand of two customers.
func (g *Guards) compareBrandAccounts(a, b []brandAccount) (haveSameBrand bool, refused string) {
	if len(a) > len(b) {
		a, b = b, a
	}
	for _, account := range a {
		others := listFirsts(b, account.brand)
		if len(others) == 0 {
			continue
		}
		haveSameBrand = true
		if slices.Contains(g.Unique, typeAccount) {
			return true, RefusedUnique
		}
		for _, l := range g.Limits {
			if l.Type == typeAccount && exceedsRate(mergeTimes(listFirsts(a, account.brand), others), int(l.Most), l.Within) {
				return true, RefusedLimit
			}
		}
	}
	return haveSameBrand, ""
}

func listFirsts(accounts []brandAccount, brand string) (times []state.Time) {
	for _, account := range accounts {
		if account.brand == brand {
			times = append(times, account.first)
		}
	}
	return times
}
