package customer

import (
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
)

// partitioner divides a small home into customers, all within one call. A large home has a [passPlanner] for that.
type partitioner struct {
	*call
	publisher *publisher
	inviter   *inviter
	mover     *mover
	regrouper *regrouper
	brands    *brandKeeper
}

// maxChangesPerCall bounds the changed customers and handovers of one call at a small home.
const maxChangesPerCall = 100

// partitionHome divides a small home into customers, announces the changes, and hands over the
// parts that are no longer connected with the home's key. A part that is linked with an absent
// identifier stays as it is.
func (pt *partitioner) partitionHome(because *event.LinkEvidence) {
	pt.policies.loadGuards(pt.c)
	s := pt.regrouper.newRegrouping(pt.roster.allResidents(), pt.roster.allLinks())
	s.because, s.budget = because, maxChangesPerCall
	members := asMembers(s.residents)
	parts := slices.DeleteFunc(identity.Components(s.links, members), s.incompleteFilter())
	customers, refused := identity.Partition(s.links, membersOf(parts, members), pt.policies.guards)
	s.setCustomers(customers)
	joined := s.reassignMembers(customers)
	for _, c := range s.changed {
		pt.publisher.publishRegrouped(c.ID, joined[c.ID])
	}
	s.proposeRefused(refused)
	pt.brands.ReviewAll("", pt.brands.countRecords())
	for _, p := range parts {
		if p.Members[0] == pt.c.Key() {
			continue
		}
		s.budget--
		if s.budget >= 0 {
			pt.mover.handOver(p.Members, p.Members[0])
		}
	}
	if s.budget < 0 {
		pt.inviter.inviteSelf()
	}
}

func membersOf(parts []identity.Customer, all []identity.Member) []identity.Member {
	if len(parts) == 1 && len(parts[0].Members) == len(all) {
		return all
	}
	var keys []string
	for i := range parts {
		keys = append(keys, parts[i].Members...)
	}
	slices.Sort(keys)
	return slices.DeleteFunc(all, func(m identity.Member) bool { return !containsSorted(keys, m.Key) })
}
