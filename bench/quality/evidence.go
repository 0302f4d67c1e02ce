package main

import "slices"

// defaultCrowd is more than twice the largest household. Unlike the product's threshold, it has no time window.
const defaultCrowd = 10

// evidence is what the events show about the people behind them.
type evidence struct {
	events []*personEvent
	crowd  int // an identifier with this many users is public

	eventsOf map[int][]*personEvent
	users    map[identifier][]int
	personal []identifier // in order of appearance; see isPersonal

	isRegistered map[int]bool      // has the retailer's account or loyalty card
	sharing      disjointSets[int] // people connected by identifiers that are not public
	proving      disjointSets[int] // people connected by contacts that each of them has proved to be theirs
}

func gatherEvidence(events []*personEvent, crowd int) *evidence {
	ev := &evidence{
		events: events, crowd: crowd, eventsOf: map[int][]*personEvent{}, users: map[identifier][]int{},
		isRegistered: map[int]bool{}, sharing: disjointSets[int]{}, proving: disjointSets[int]{},
	}
	lastProver := map[identifier]int{}
	for _, e := range events {
		ev.eventsOf[e.person] = append(ev.eventsOf[e.person], e)
		for _, id := range e.identifiers {
			if !slices.Contains(ev.users[id], e.person) {
				ev.users[id] = append(ev.users[id], e.person)
			}
			if id.isAccount() && e.brand == "" {
				ev.isRegistered[e.person] = true
			}
			if id.isContact() && e.isProved {
				if other, ok := lastProver[id]; ok {
					ev.proving.joinSets(e.person, other)
				}
				lastProver[id] = e.person
			}
		}
	}
	for _, id := range listIdentifiers(events) {
		if ev.isPersonal(id) {
			ev.personal = append(ev.personal, id)
		}
		if !ev.isPublic(id) {
			ev.sharing.joinSets(ev.users[id]...)
		}
	}
	return ev
}

// listIdentifiers returns the distinct identifiers in order of appearance.
func listIdentifiers(events []*personEvent) []identifier {
	var list []identifier
	seen := map[identifier]bool{}
	for _, e := range events {
		for _, id := range e.identifiers {
			if !seen[id] {
				seen[id] = true
				list = append(list, id)
			}
		}
	}
	return list
}

// isPersonal reports whether an identifier is an account or a contact that only one person has used.
func (ev *evidence) isPersonal(id identifier) bool {
	return (id.isAccount() || id.isContact()) && !id.isPlaceholder && len(ev.users[id]) == 1
}

func (ev *evidence) isPublic(id identifier) bool {
	return id.isPlaceholder || len(ev.users[id]) >= ev.crowd
}

// keepsApart reports whether the events show that a and b are two people.
//
// A guest on another person's laptop looks like that person with a second address, and so does somebody who has
// confirmed the same mailbox. But a public identifier connects nobody, and two registrations outweigh anything
// that was merely used by both.
func (ev *evidence) keepsApart(a, b int) bool {
	if !ev.sharing.areJoined(a, b) {
		return true
	}
	return ev.isRegistered[a] && ev.isRegistered[b] && !ev.proving.areJoined(a, b)
}

// countClosePairs counts the pairs of people who are connected by identifiers that are not public, and the people
// who are in a pair that is not kept apart.
func (ev *evidence) countClosePairs() (keptApart fraction, ambiguousPeople int) {
	groups := map[int][]int{}
	ambiguous := map[int]bool{}
	for a := range ev.eventsOf {
		root := ev.sharing.findRoot(a)
		for _, b := range groups[root] {
			isApart := ev.keepsApart(a, b)
			keptApart.addCase(isApart)
			if !isApart {
				ambiguous[a], ambiguous[b] = true, true
			}
		}
		groups[root] = append(groups[root], a)
	}
	return keptApart, len(ambiguous)
}

// disjointSets is a union-find forest. It maps each element that is not a root to its parent.
type disjointSets[T comparable] map[T]T

func (s disjointSets[T]) findRoot(x T) T {
	parent, ok := s[x]
	if !ok {
		return x
	}
	root := s.findRoot(parent)
	s[x] = root
	return root
}

func (s disjointSets[T]) areJoined(a, b T) bool { return s.findRoot(a) == s.findRoot(b) }

func (s disjointSets[T]) joinSets(elements ...T) {
	for _, x := range elements {
		if !s.areJoined(x, elements[0]) {
			s[s.findRoot(x)] = s.findRoot(elements[0])
		}
	}
}
