package identity

// Households share devices more often than contacts, and contacts more often than accounts. So [Partition] first joins
// each person's own identifiers, and only then asks whose a device is. Links from below feature.Subjects are not
// ranked, and a home with only such links keeps their former order. So an upgrade by itself divides no customer.

func (g *Guards) rankEnds(l *Link) int {
	switch a, b := g.ClassOf(l.A), g.ClassOf(l.B); {
	case max(a, b) == ClassDevice:
		return rankDevice
	case min(a, b) == ClassContact:
		return rankContact
	}
	return rankAccount
}

// Ranks of links.
const (
	rankAccount = iota // an account with another personal identifier
	rankContact        // two contacts
	rankDevice
)

// HasDevice reports whether a link is of the last rank.
func (g *Guards) HasDevice(l *Link) bool { return g.rankEnds(l) == rankDevice }

// joinsHousehold reports whether a link between two members would join two email addresses by nothing more than a
// device, phone number or card. That is allowed for a guest's second address. But the address may well be somebody
// else's if an account is involved, or if both sides have a phone number too. That one side has verified the number
// does not show that the other side is the same person.
func (f *forest) joinsHousehold(a, b int, l *Link) bool {
	x, y := &f.nodes[f.findRoot(a)].tree, &f.nodes[f.findRoot(b)].tree
	if x != y && l.isReassignment() { // it passes to one user, and must not join them all
		return f.guards.mayOwn(l.A, l.B) && y.size > 1 || f.guards.mayOwn(l.B, l.A) && x.size > 1
	}
	if x == y || !l.IsRanked || !x.hasEmail || !y.hasEmail || l.Evidence.IsAlias || f.guards.ProvesPerson(l) {
		return false
	}
	switch rank := f.guards.rankEnds(l); {
	case rank == rankAccount, l.Evidence.Rule == RuleMatched:
		return false
	case rank == rankContact && !IsBorrowable(l.A) && !IsBorrowable(l.B):
		return false
	}
	return x.known || y.known || x.hasPhone && y.hasPhone
}
