package customer

import (
	"math"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
)

// regrouping is one partitioning of a home into customers. It compares the result of
// [identity.Partition] with the stored members, and submits the differences as tasks.
type regrouping struct {
	announcer *announcer
	guards    *identity.Guards

	links     []identity.Link
	residents []resident // sorted by key
	because   *event.LinkEvidence
	budget    int                  // changes that this call may still make
	changed   []*identity.Customer // customers whose members changed

	// These maps are never iterated.
	byKey      map[string]*resident
	byOwnID    map[string]*resident              // includes a member that was just excluded
	sizes      map[string]int                    // members per former customer
	customerOf map[string]string                 // new customer id by key
	reasons    map[string]*event.LinkEvidence    // by customer, in place of because
	bridges    map[[2]string]*event.LinkEvidence // see bestBridge
	exposures  map[string]exposure               // by former customer; see wasExposed

	// For an incremental change, where residents are only part of one customer: the new
	// summary, and the former id of the members that were not read.
	summary  *Summary
	formerID string
}

// regrouper begins the regroupings of small and large homes.
type regrouper struct {
	*call
	announcer *announcer

	limits *limits

	regrouping regrouping // the current one
}

// newRegrouping begins a regrouping. It ends the one before, whose maps it reuses unless they have grown large.
func (rg *regrouper) newRegrouping(residents []resident, links []identity.Link) *regrouping {
	s := &rg.regrouping
	if s.byKey == nil || len(s.residents) > rg.limits.members {
		s.byKey, s.byOwnID, s.sizes, s.customerOf = map[string]*resident{}, map[string]*resident{}, map[string]int{}, map[string]string{}
	}
	*s = regrouping{announcer: rg.announcer, guards: rg.policies.guards, links: links, residents: residents, budget: math.MaxInt,
		byKey: s.byKey, byOwnID: s.byOwnID, sizes: s.sizes, customerOf: s.customerOf}
	clear(s.byKey)
	clear(s.byOwnID)
	clear(s.sizes)
	clear(s.customerOf)
	if rg.roster.excluded != nil {
		s.byOwnID[rg.roster.excluded.OwnID] = &resident{Member: *rg.roster.excluded}
	}
	for i := range residents {
		r := &residents[i]
		s.byKey[r.key], s.byOwnID[r.OwnID] = r, r
		s.sizes[r.formerID]++
	}
	return s
}

func (s *regrouping) setCustomers(customers []identity.Customer) {
	for _, c := range customers {
		for _, key := range c.Members {
			s.customerOf[key] = c.ID
		}
	}
}

// reassignMembers applies and announces the new customers. It returns the ids that changed,
// each with the link that caused a merge, if any.
func (s *regrouping) reassignMembers(customers []identity.Customer) map[string]*event.LinkEvidence {
	for i := range customers {
		s.detectChange(&customers[i])
	}
	joined := map[string]*event.LinkEvidence{}
	for _, c := range s.changed {
		joined[c.ID] = s.announceMerges(c)
	}
	return joined
}

// waitingMembers are the sorted keys of the members that have a link to an absent identifier.
type waitingMembers []string

func (w waitingMembers) includesMemberOf(part identity.Customer) bool {
	return slices.ContainsFunc(part.Members, func(key string) bool { return containsSorted(w, key) })
}

func (s *regrouping) listWaiting() (waits waitingMembers) {
	for i := range s.links {
		a, b := s.byKey[s.links[i].A] != nil, s.byKey[s.links[i].B] != nil
		if a && !b {
			waits = append(waits, s.links[i].A)
		}
		if b && !a {
			waits = append(waits, s.links[i].B)
		}
	}
	slices.Sort(waits)
	return waits
}

// proposeRefused proposes, once each, the matches that guards refused.
func (s *regrouping) proposeRefused(refused []identity.Refusal) {
	for i := range refused {
		l := &refused[i].Link
		if l.Evidence.Rule != identity.RuleMatched || refused[i].Reason != identity.RefusedKnown && refused[i].Reason != identity.RefusedUnique {
			continue
		}
		s.announcer.submitTask(Task{Kind: taskPropose, Key: operators.RowKey(l.A, l.B), Customer: s.customerOf[l.A], Other: s.customerOf[l.B]})
	}
}
