package identity

import (
	"slices"

	"anabranch.dev/state"
)

// A household's laptop or phone belongs to one customer, but a new cookie or address that comes with it could be
// anybody's. If such a link held, the new identifier could opt in or erase the owner. So once the guards have refused
// one user's link, [Partition] takes all links again, and the disputed member joins only its owner. A contact keeps
// what it was linked with before the other user came, because that user is often the owner with a second account.

// dispute is a member whose link with another user was refused.
type dispute struct {
	member int    // see [forest.findOriginal]
	brand  string // the sender of the refused link; a brand's dispute affects only that brand's links
}

// IsBorrowable reports whether a key is of a contact that a household shares more often than an email address.
func IsBorrowable(key string) bool { return TypeOf(key) == typePhone || TypeOf(key) == typeCard }

// mayOwn reports whether owner is tied more closely to one person than key.
func (g *Guards) mayOwn(owner, key string) bool {
	return g.ClassOf(owner) < g.ClassOf(key) || TypeOf(owner) == typeEmail && IsBorrowable(key)
}

// ShowsOtherUser reports whether a refusal says that the link's ends belong to two people, and not only that a customer
// has too many identifiers.
func (r *Refusal) ShowsOtherUser() bool { return r.Reason != RefusedLimit && r.Reason != RefusedLarge }

// disputes holds the event time at which each dispute began. It is only looked up.
type disputes map[dispute]state.Time

func (all *disputes) addDispute(d dispute, since state.Time) {
	if *all == nil {
		*all = disputes{}
	}
	if before, known := (*all)[d]; !known || since < before {
		(*all)[d] = since
	}
}

// HasLastingDispute reports whether an erasure has left a member disputed, without a link that the guards refuse.
func HasLastingDispute(links []Link, members []Member) bool {
	return slices.ContainsFunc(members, func(m Member) bool { return m.ContestedSince != 0 }) ||
		slices.ContainsFunc(links, func(l Link) bool { return l.isReassignment() })
}

func (f *forest) findLastingDisputes(links []Link) (all disputes) {
	for i := range f.nodes {
		if since := f.nodes[i].ContestedSince; since != 0 {
			all.addDispute(dispute{f.findOriginal(i), ""}, since)
		}
	}
	for i := range links {
		if l := &links[i]; l.isReassignment() {
			key := l.A
			if f.guards.mayOwn(l.A, l.B) {
				key = l.B
			}
			if n, ok := f.findMember(key); ok {
				all.addDispute(dispute{f.findOriginal(n), ""}, l.Evidence.Time)
			}
		}
	}
	return all
}

// findDisputes returns the disputes of a forest that has taken all links, or nil.
func (f *forest) findDisputes(links []Link, refused []Refusal) disputes {
	all := f.findLastingDisputes(links)
	type claim struct {
		member, user int
		link         *Link
	}
	var claims []claim
	for i := range refused {
		l := &refused[i].Link
		a, _ := f.findMember(l.A)
		b, _ := f.findMember(l.B)
		switch {
		case !refused[i].ShowsOtherUser():
		case f.guards.mayOwn(l.A, l.B):
			claims = append(claims, claim{b, a, l})
		case f.guards.mayOwn(l.B, l.A):
			claims = append(claims, claim{a, b, l})
		}
	}
	// Contacts come first. The family's number does not dispute the browser in which somebody has typed it.
	for _, class := range [...]Class{ClassContact, ClassDevice} {
		for _, c := range claims {
			if _, isDoubtful := all[dispute{f.findOriginal(c.user), ""}]; isDoubtful && class == ClassDevice {
				continue
			}
			if f.guards.ClassOf(f.nodes[c.member].Key) == class && f.isDisputedBy(c.member, c.link) {
				all.addDispute(dispute{f.findOriginal(c.member), c.link.Evidence.Brand}, c.link.Evidence.Time)
			}
		}
	}
	return all
}

// isDisputedBy judges a user's refused link to a member.
func (f *forest) isDisputedBy(member int, l *Link) bool {
	n, root := &f.nodes[member], f.findRoot(member)
	switch brand := l.Evidence.Brand; {
	case TypeOf(n.Key) == typeEmail && n.isVerified && !l.Evidence.Authenticated:
		return false
	case brand != "":
		return slices.ContainsFunc(f.details[root].brandAccounts, func(a brandAccount) bool { return a.brand == brand })
	}
	return f.nodes[root].tree.size > 1
}

// crossesDispute reports whether a link would join anything but its one owner to a disputed member. A member that a
// brand disputes gets no owner from that brand, because the retailer's guest may be using it.
func (f *forest) crossesDispute(member, other int, l *Link) bool {
	if !l.IsRanked || l.Evidence.IsAlias || f.guards.ProvesPerson(l) {
		return false
	}
	original, key := f.findOriginal(member), f.nodes[member].Key
	if _, isDisputed := f.disputes[dispute{original, l.Evidence.Brand}]; isDisputed && l.Evidence.Brand != "" {
		return true
	}
	since, isDisputed := f.disputes[dispute{original, ""}]
	if !isDisputed || l.Evidence.Time < since && f.guards.ClassOf(key) == ClassContact {
		return false
	}
	return f.nodes[original].hasOwner || !f.guards.mayOwn(f.nodes[other].Key, key)
}

// findOriginal returns the member that stands for all pseudonyms of a member's identifier.
func (f *forest) findOriginal(member int) int {
	for f.nodes[member].original != member {
		member = f.nodes[member].original
	}
	return member
}

// noteJoin records what an accepted link means for disputes.
func (f *forest) noteJoin(a, b int, l *Link) {
	switch {
	case l.Evidence.IsAlias:
		f.nodes[f.findOriginal(b)].original = f.findOriginal(a)
	case f.disputes == nil:
	case f.guards.mayOwn(l.A, l.B):
		f.nodes[f.findOriginal(b)].hasOwner = true
	case f.guards.mayOwn(l.B, l.A):
		f.nodes[f.findOriginal(a)].hasOwner = true
	}
}
