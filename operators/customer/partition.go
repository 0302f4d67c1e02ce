package customer

import (
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
)

// partitioner divides a small home into customers, all within one call. A large home has a [passPlanner] for that.
type partitioner struct {
	*call
	publisher  *publisher
	inviter    *inviter
	mover      *mover
	regrouper  *regrouper
	brands     *brandKeeper
	guard      *consentGuard
	segments   *segmentFollower
	recipients *recipientStore

	residents []resident // of the current regrouping; the next one overwrites them
}

// maxChangesPerCall bounds the changed customers and handovers of one call at a small home.
const maxChangesPerCall = 100

// partitionHome divides a small home into customers, announces the changes, and hands over the
// parts that are no longer connected with the home's key. A part that is linked with an absent
// identifier stays as it is.
func (pt *partitioner) partitionHome(because *event.LinkEvidence) {
	pt.policies.loadGuards(pt.c)
	pt.residents = pt.roster.appendResidents(pt.residents[:0])
	s := pt.regrouper.newRegrouping(pt.residents, pt.roster.allLinks())
	s.because, s.budget = because, maxChangesPerCall
	parts, customers, refused := s.partitionCompleteParts()
	s.setCustomers(customers)
	mayDivide := len(customers) != 1 || len(customers[0].Members) < len(s.residents)
	if mayDivide {
		pt.guard.noteSplits(s)
	}
	pt.guard.endUnlinkings(s)
	hasConsents := pt.guard.isNeeded(s.residents)
	if hasConsents && mayDivide {
		pt.guard.keepWithdrawals(s, identity.Components(s.links, asMembers(s.residents)))
	}
	joined := s.reassignMembers(customers)
	if hasConsents {
		pt.revokeContestedGrants(s, refused)
	}
	for _, c := range s.changed {
		pt.publisher.publishRegrouped(c.ID, joined[c.ID])
	}
	if hasConsents {
		pt.repeatSignUps(s)
	}
	if pt.recipients.hasRecipients() { // a refused link can contest one of them, and change no customer
		pt.segments.reviewHome()
	}
	s.proposeRefused(refused)
	pt.brands.ReviewAll("", pt.brands.countRecords())
	for _, p := range s.listLeavingParts(pt.c.Key(), parts) {
		s.budget--
		if s.budget >= 0 {
			pt.mover.handOver(p.Members, p.Members[0])
		}
	}
	if s.budget < 0 {
		pt.inviter.inviteSelf()
	}
}

// partitionCompleteParts returns the connected parts that have no link to an absent identifier, and their customers.
func (s *regrouping) partitionCompleteParts() (parts, customers []identity.Customer, refused []identity.Refusal) {
	members, waiting := asMembers(s.residents), s.listWaiting()
	if len(waiting) > 0 {
		parts = slices.DeleteFunc(identity.Components(s.links, members), waiting.includesMemberOf)
		customers, refused = identity.Partition(s.links, membersOf(parts, members), s.guards)
		return parts, customers, refused
	}
	customers, refused = identity.Partition(s.links, members, s.guards)
	if len(customers) == 1 { // as is usual; a customer's members are connected
		return customers, customers, refused
	}
	return identity.Components(s.links, members), customers, refused
}

// listLeavingParts returns the parts that move to a home of their own, given the complete connected parts.
func (s *regrouping) listLeavingParts(home string, complete []identity.Customer) []identity.Customer {
	staysHome := func(part identity.Customer) bool { return part.Members[0] == home }
	if len(complete) == 0 || len(complete) == 1 && staysHome(complete[0]) {
		return nil
	}
	waiting := s.listWaiting()
	return slices.DeleteFunc(slices.Clone(s.joinTiedParts(home, complete)), func(part identity.Customer) bool {
		return staysHome(part) || waiting.includesMemberOf(part)
	})
}

func (pt *partitioner) revokeContestedGrants(s *regrouping, refused []identity.Refusal) {
	for _, key := range s.listDoubtful(refused) {
		hasRevoked := pt.guard.reviewConsents(key)
		id := s.customerOf[key]
		if hasRevoked && !slices.ContainsFunc(s.changed, func(c *identity.Customer) bool { return c.ID == id }) {
			s.changed = append(s.changed, &identity.Customer{ID: id})
		}
	}
}

// repeatSignUps triggers a grant again when an address of the same event joins its subject. Until then, a welcome had
// no medium by which to reach the customer.
func (pt *partitioner) repeatSignUps(s *regrouping) {
	for _, c := range s.changed {
		at := slices.IndexFunc(s.links, func(l identity.Link) bool {
			return l.Evidence.Rule == identity.RuleTogether && mediumOf[identity.TypeOf(l.B)] != "" &&
				s.customerOf[l.A] == c.ID && s.customerOf[l.B] == c.ID && s.byKey[l.A].formerID != s.byKey[l.B].formerID
		})
		if at < 0 {
			continue
		}
		l := &s.links[at]
		for _, x := range slices.Concat(pt.guard.consents.listStored(l.A), pt.guard.consents.listStored(l.B)) {
			if x.Granted && x.Time == l.Evidence.Time {
				pt.publisher.publishCustomer(c.ID, false, newConsentFact(&x, l.Evidence.Source, l.Evidence.ID), l.Evidence.ID)
			}
		}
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
