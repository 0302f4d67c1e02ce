package customer

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// An identifier is contested if another customer uses it too, as with a family's laptop. It still belongs to one
// customer, but a request that names only that identifier could be from either.

// usage says who uses a member.
type usage struct {
	guards     *identity.Guards
	key        string
	pseudonyms []string   // key, and the other keys of the same identifier
	earlier    state.Time // see [Member.ContestedSince]
	companions []string   // the other personal identifiers of the member's customer
	types      []string   // of those and the member, if it is personal
	own        []*Link    // with the companions
	others     []*Link    // with other users
	otherUsers []string   // their customer ids
	strangers  []resident // the personal members of the home's other customers

	wasSplitOff bool // see [Member.WasSplitOff]; of the member or a companion
}

// No limit: a household has fewer. It bounds the search for splits.
const maxUsers = 8

// maxListedCustomers bounds the lists of an [event.Standing].
//
// Limit (customers): Other users of one identifier that an erasure and its preview consider.
// Beyond (forgets other_users): Further users get no `other_user` alert. They are not erased either.
const maxListedCustomers = 16

// readUsage reads only the personal members, because it is devices that make a home large.
func (ro *roster) readUsage(g *identity.Guards, key string) *usage {
	u := &usage{guards: g, key: key, pseudonyms: ro.listPseudonyms(key)}
	for _, m := range ro.readResidents(u.pseudonyms...) {
		u.earlier = min(cmp.Or(u.earlier, m.ContestedSince), cmp.Or(m.ContestedSince, u.earlier))
	}
	isOwn := ro.newCustomerTest(g, key)
	for _, typ := range g.ListPersonalTypes() {
		ro.members.Each(ro.r, typ+":", func(other string, m *Member) {
			switch {
			case m.Erased:
			case slices.Contains(u.pseudonyms, other):
				u.types, u.wasSplitOff = append(u.types, typ), u.wasSplitOff || m.WasSplitOff
			case isOwn(other, m):
				u.companions = append(u.companions, other)
				u.types, u.wasSplitOff = append(u.types, typ), u.wasSplitOff || m.WasSplitOff
			default:
				u.strangers = append(u.strangers, resident{key: other, Member: *m})
			}
		})
	}
	u.types = slices.Compact(u.types)
	if g.ClassOf(key) != identity.ClassAccount {
		ro.addUsers(u)
		u.noteReassignment(ro.members.Stored(ro.r, key))
	}
	return u
}

// listPseudonyms returns key and its aliases, such as the former pseudonym of a UUID in capitals.
func (ro *roster) listPseudonyms(key string) []string {
	keys := []string{key}
	if ro.large != nil && !ro.large.Irregular {
		return keys
	}
	ro.links.Each(ro.r, identity.TypeOf(key)+":", func(_ string, l *Link) {
		if l.Evidence.IsAlias && (l.A == key || l.B == key) && len(keys) < maxUsers {
			keys = append(keys, l.otherEnd(key))
		}
	})
	return keys
}

// findUserLinks returns the links between a member's pseudonyms and another member. Each is a copy whose end B is the
// other member.
func (ro *roster) findUserLinks(u *usage, other string) (links []*Link) {
	for _, key := range u.pseudonyms {
		if l := ro.findLink(key, other); l != nil && !identity.KeepsApart(&l.Evidence) {
			links = append(links, &Link{A: u.key, B: other, Evidence: l.Evidence, Since: l.Since})
		}
	}
	return links
}

// addUsers adds the links of a member. Another customer's identifier is a user if it is of a closer class, if it
// borrows a phone number, or if a split has set it apart from the member's customer.
func (ro *roster) addUsers(u *usage) {
	for _, other := range u.companions {
		u.own = append(u.own, ro.findUserLinks(u, other)...)
	}
	for i := range u.strangers {
		other := &u.strangers[i]
		// A link between two addresses says that two people are one, not that one of them uses the other's address.
		if identity.TypeOf(other.key) == identity.TypeOf(u.key) {
			continue
		}
		isSplitFrom := func(companion string) bool {
			return identity.TypeOf(companion) == identity.TypeOf(other.key) && ro.areSplit(companion, other.key)
		}
		for _, l := range ro.findUserLinks(u, other.key) {
			isUser := u.guards.ClassOf(other.key) < u.guards.ClassOf(u.key) || ro.borrowsPhone(u, other.key) ||
				slices.ContainsFunc(u.companions[:min(len(u.companions), maxUsers)], isSplitFrom)
			if isUser && !ro.cameWithOwnAddress(u, l) {
				u.others, u.otherUsers = append(u.others, l), append(u.otherUsers, ro.customerID(other.Customer))
			}
		}
	}
}

func (ro *roster) areSplit(a, b string) bool {
	l := ro.findLink(a, b)
	return l != nil && identity.KeepsApart(&l.Evidence)
}

// listSplitOff returns the ids of some customers that a split has set apart from a member's customer.
// [identity.Erased] stands for those that are erased.
func (ro *roster) listSplitOff(u *usage) (ids []string) {
	if u.wasSplitOff {
		ids = append(ids, identity.Erased)
	}
	own := append([]string{u.key}, u.companions[:min(len(u.companions), maxUsers)]...)
	for i := 0; i < len(u.strangers) && len(ids) < maxListedCustomers; i++ {
		other := &u.strangers[i]
		if !slices.ContainsFunc(own, func(key string) bool { return ro.areSplit(key, other.key) }) {
			continue
		}
		if id := ro.customerID(other.Customer); !slices.Contains(ids, id) {
			ids = append(ids, id)
		}
	}
	return ids
}

// cameWithOwnAddress reports whether a device's owner has given a phone number that is linked with the device, as when
// Bob orders in his own browser with his address and the family's number.
func (ro *roster) cameWithOwnAddress(u *usage, l *Link) bool {
	phone := l.otherEnd(u.key)
	if identity.TypeOf(phone) != "phone" || u.guards.ClassOf(u.key) != identity.ClassDevice {
		return false
	}
	return slices.ContainsFunc(u.own[:min(len(u.own), maxUsers)], func(own *Link) bool {
		address := own.otherEnd(u.key)
		given := ro.findLink(phone, address)
		return identity.TypeOf(address) == "email" && own.Since <= l.Since &&
			given != nil && (given.Since <= l.Since || identity.KeepsApart(&given.Evidence))
	})
}

// borrowsPhone judges a refused link between a phone number or card and another customer's email address. The number
// counts as the borrowed one, as in the choice of a subject, unless an account of its owner has given the address too.
func (ro *roster) borrowsPhone(u *usage, other string) bool {
	if !identity.IsBorrowable(u.key) || identity.TypeOf(other) != "email" {
		return false
	}
	return !slices.ContainsFunc(u.companions[:min(len(u.companions), maxUsers)], func(companion string) bool {
		l := ro.findLink(companion, other)
		return u.guards.ClassOf(companion) == identity.ClassAccount && l != nil && !identity.KeepsApart(&l.Evidence)
	})
}

// newCustomerTest returns a test for the members of key's customer. A small home that awaits a linked identifier has
// not regrouped its members yet, so a new link would look as if it were refused.
func (ro *roster) newCustomerTest(g *identity.Guards, key string) func(string, *Member) bool {
	if ro.large != nil {
		label := ro.members.Stored(ro.r, key).Customer
		return func(_ string, m *Member) bool { return m.Customer == label }
	}
	customers, _ := identity.Partition(ro.allLinks(), asMembers(ro.allResidents()), g)
	i := slices.IndexFunc(customers, func(c identity.Customer) bool { return containsSorted(c.Members, key) })
	return func(other string, _ *Member) bool { return containsSorted(customers[i].Members, other) }
}

func (ro *roster) findLink(a, b string) *Link {
	if identity.OwnsLink(b, a) {
		a, b = b, a
	}
	return ro.links.Stored(ro.r, operators.RowKey(a, b))
}

func (l *Link) otherEnd(key string) string {
	if l.A == key {
		return l.B
	}
	return l.A
}

// contestedSince returns the event time from which the member is contested for a sender, or 0. If another user had
// it before its owner, that is all the time.
func (u *usage) contestedSince(brand string) state.Time {
	if len(u.companions) == 0 { // it has no owner
		return 0
	}
	since := u.earlier
	for _, l := range u.others {
		if !u.isContestedBy(l, brand) {
			continue
		}
		if len(u.own) > 0 && !slices.ContainsFunc(u.own, func(own *Link) bool { return own.Since <= l.Since }) {
			return 1
		}
		since = min(cmp.Or(since, l.Since), l.Since)
	}
	return since
}

// isContestedAt reports whether an event at a time could be from another user. That is also so for an event from
// before the owner came, because the member has changed hands since then.
func (u *usage) isContestedAt(t state.Time, brand string) bool {
	if since := u.contestedSince(brand); since != 0 && since <= t {
		return true
	}
	isUsed := func(l *Link) bool { return l.Since <= t && (l.Evidence.Brand == "" || l.Evidence.Brand == brand) }
	isOwned := func(l *Link) bool { return l.Since <= t }
	return len(u.own) > 0 && slices.ContainsFunc(u.others, isUsed) && !slices.ContainsFunc(u.own, isOwned)
}

// isContestedBy judges another user's link. A brand's link counts only for that brand's events.
func (u *usage) isContestedBy(rival *Link, sender string) bool {
	brand := rival.Evidence.Brand
	isProof := func(l *Link) bool { return l.Evidence.Authenticated }
	switch {
	case brand != "" && brand != sender:
		return false
	case identity.TypeOf(u.key) != "email":
		return true
	case slices.ContainsFunc(u.own, isProof) && !isProof(rival): // anybody can type somebody's address
		return false
	}
	// A brand's account with the address of the retailer's customer is usually that customer, who has not proved it.
	return brand == "" || slices.ContainsFunc(u.own, func(l *Link) bool { return l.Evidence.Brand == brand })
}

// noteReassignment keeps a member contested that has passed from an erased owner to another user, because the former
// owner may still name it. Of the link's two ends, that is the one that was erased and has no earlier link.
func (u *usage) noteReassignment(m *Member) {
	for _, l := range u.own {
		isEarlier := func(other *Link) bool { return other.Since < l.Since }
		if identity.IsReassignment(&l.Evidence) && m.OwnID != identity.CustomerID(u.key, 0) &&
			m.precededBy(l.Since-1) && !slices.ContainsFunc(u.own, isEarlier) {
			u.earlier = min(cmp.Or(u.earlier, l.Since), l.Since)
		}
	}
}

// listLinkedCustomers returns the ids of the other customers whose personal identifiers are linked with a member. That
// includes those that a contested member could not join to its owner.
func (ro *roster) listLinkedCustomers(u *usage) (ids []string) {
	for i := range u.strangers {
		other := &u.strangers[i]
		if id := ro.customerID(other.Customer); !slices.Contains(ids, id) && len(ro.findUserLinks(u, other.key)) > 0 {
			ids = append(ids, id)
		}
	}
	return ids
}

// readStanding says whose a member is. unlisted counts the other users beyond [maxListedCustomers].
func (ro *roster) readStanding(g *identity.Guards, q *Question, m *Member) (s *event.Standing, unlisted int) {
	if m.Erased {
		return &event.Standing{Identifier: q.Identifier, Excluded: identity.Erased}, 0
	}
	u := ro.readUsage(g, q.Identifier)
	isContested, users := u.contestedSince("") != 0, u.otherUsers
	if isContested {
		users = ro.listLinkedCustomers(u)
	}
	if q.GrantTime != 0 {
		isContested = u.isContestedAt(q.GrantTime, q.Brand)
	}
	listed := min(len(users), maxListedCustomers)
	return &event.Standing{Identifier: q.Identifier, Customer: ro.customerID(m.Customer), Types: u.types,
		IsContested: isContested, OtherUsers: users[:listed],
		Owners: u.companions[:min(len(u.companions), maxUsers/2)], SplitOff: ro.listSplitOff(u)}, len(users) - listed
}

func (o *Operator) queryStanding(r operators.Reader, q *Question) (*event.Standing, error) {
	in := o.newView(r)
	m := o.members.Stored(r, q.Identifier)
	if m == nil || in.backlog.inTransition() {
		return nil, nil
	}
	guards := identity.NewGuards(policy.Identity(r, o.Policies).Identity)
	standing, _ := in.roster.readStanding(guards, q, m)
	return standing, nil
}
