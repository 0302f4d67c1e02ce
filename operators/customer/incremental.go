package customer

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/identity"
	"anabranch.dev/state"
)

// A large home updates its index without a pass wherever the result is certain to equal
// that of [identity.Partition]:
//
//   - a new or better link within a customer changes nobody's identifiers;
//   - two customers whom the guards allow together are joined by any link between them;
//   - a link that sorts after all links of both customers is judged by their current traits.
//
// Every other change marks the home dirty and takes effect with the next pass.

// indexUpdater makes those updates, for sightings, links and members that arrive.
type indexUpdater struct {
	*call
	backlog   *backlog
	linkIndex *linkIndex
	regrouper *regrouper
	runner    *taskRunner
	brands    *brandKeeper
}

// upToDate reports whether the index equals what a pass would build.
func (up *indexUpdater) upToDate() bool {
	return !up.large.Dirty && !up.large.Misplaced && !up.large.Irregular &&
		(up.large.IsRanked || up.c.Level() < feature.Subjects) && up.large.Policy == up.policies.identityVersion
}

// concernsAllLedgers reports whether hold-outs must note a new id with every member, which takes a pass.
func (up *indexUpdater) concernsAllLedgers(before, now *identity.Traits) bool {
	return len(up.policies.holdOuts) > 0 && now.ID != before.ID
}

// indexSighting records that a member was seen or linked, which can change the founder.
func (up *indexUpdater) indexSighting(r *resident, at state.Time) {
	s := up.roster.findSummary(r.Customer)
	before := s.Traits
	certain := up.upToDate()
	if certain {
		certain = s.Traits.RecordSighting(r.asMember(), at)
	}
	if !certain || up.concernsAllLedgers(&before, &s.Traits) {
		up.large.Dirty = true
	} else if s.Traits.ID != before.ID || s.Traits.First != before.First {
		up.planChange(&s, &before, nil, nil)
		for up.backlog.hasTasks() { // there are few, and the caller needs the new id
			up.runner.runNextTask()
		}
	}
}

// indexLink indexes a stored link. before is the link that it replaced, or nil.
func (up *indexUpdater) indexLink(l *identity.Link, before *Link) {
	ends := up.roster.readResidents(l.A, l.B)
	if len(ends) < 2 {
		up.linkIndex.noteAwaited(l.A, l.B)
		return
	}
	a, b := up.roster.findSummary(ends[0].Customer), up.roster.findSummary(ends[1].Customer)
	if before != nil {
		was := before.Evidence.Time
		if up.policies.guards.Compare(&l.Evidence, &before.Evidence) > 0 || (l.Evidence.Time > was || l.Evidence.Time == 0) &&
			(a.Traits.DependsOn(ends[0].asMember(), was) || b.Traits.DependsOn(ends[1].asMember(), was)) {
			up.large.Dirty = true
		}
	}
	if a.Label != b.Label && !up.certainlyRefuses(l, &a, &b) {
		up.large.Dirty = true
	}
	if ends[1].OwnID < ends[0].OwnID { // the tie's winner first, so that the id changes only once
		slices.Reverse(ends)
	}
	up.indexSighting(&ends[0], l.Evidence.Time)
	up.indexSighting(&ends[1], l.Evidence.Time)
}

// certainlyRefuses reports whether a pass would refuse the link, with no other effect.
func (up *indexUpdater) certainlyRefuses(l *identity.Link, a, b *Summary) bool {
	isPerson := func(s *Summary) bool { return s.Traits.Known || s.Traits.Unique != 0 } // two would dispute the device
	if up.c.Level() >= feature.Subjects && (isPerson(a) && isPerson(b) ||
		!up.policies.guards.HasDevice(l) || up.mayLoseGrants(l.A) || up.mayLoseGrants(l.B)) {
		return false
	}
	weakest, proves := weakerEvidence(up.policies.guards, a.Weakest, b.Weakest), up.policies.guards.ProvesPerson(l)
	if proves && weakest != nil && up.c.Level() >= feature.StrictLogins { // it sorts before logins with better evidence
		return false
	}
	return (weakest == nil || up.policies.guards.Compare(&l.Evidence, weakest) > 0) && l.Evidence.Rule != identity.RuleMatched &&
		!up.policies.guards.AllowsJoin(&a.Traits, &b.Traits, proves)
}

// mayLoseGrants reports whether a refused link could revoke a member's consents; see [consentGuard].
func (up *indexUpdater) mayLoseGrants(key string) bool {
	return up.policies.guards.ClassOf(key) != identity.ClassAccount && up.roster.members.Stored(up.c, key).Consents > 0
}

// admitNext indexes the oldest complete arrival.
func (up *indexUpdater) admitNext() {
	keys := up.backlog.takeArrival()
	if up.upToDate() {
		attached := up.attachNewcomers(keys)
		if attached {
			up.brands.planReview(up.backlog)
			return
		}
	}
	up.large.Dirty = true
	for _, key := range keys {
		up.backlog.planTask(Task{Kind: taskIndex, Key: key})
	}
}

// newcomers are the members of one arrival, with their links.
type newcomers struct {
	keys    []string        // sorted
	inner   []identity.Link // among them
	bridges []identity.Link // from one of them, A, to one in the index, B
	outward []identity.Link // to others
}

// attachNewcomers plans the indexing of newcomers who form one customer and are linked with
// one customer here. It returns false if a pass is needed.
func (up *indexUpdater) attachNewcomers(keys []string) bool {
	list := up.roster.readResidents(keys...)
	n := up.classifyLinks(list)
	if n == nil || len(n.bridges) == 0 || n.keys[0] < up.c.Key() || !selfContained(list) {
		return false
	}
	links := slices.Concat(n.inner, n.bridges)
	customers, _ := identity.Partition(links, asMembers(list), up.policies.guards)
	if len(customers) > 1 {
		return false
	}
	guest := Summary{Label: customers[0].ID, Traits: up.policies.guards.TraitsOf(customers, links, asMembers(list))[0], Identified: identifiesPerson(n.keys)}
	for i := range n.inner {
		guest.Weakest = weakerEvidence(up.policies.guards, guest.Weakest, &n.inner[i].Evidence)
	}
	planned := up.planAttachment(n, &guest)
	if !planned {
		return false
	}
	for i := range links {
		up.linkIndex.awaited.Delete(up.c, operators.RowKey(links[i].A, links[i].B))
	}
	for i := range n.outward {
		up.backlog.planTask(Task{Kind: taskInvite, Key: n.outward[i].A, Other: n.outward[i].B})
	}
	return true
}

// planAttachment merges newcomers into the customer they are linked with, or keeps them apart.
// It returns false if neither outcome is certain.
func (up *indexUpdater) planAttachment(n *newcomers, guest *Summary) bool {
	host := up.roster.findSummary(up.roster.members.Stored(up.c, n.bridges[0].B).Customer)
	isEmail := func(key string) bool { return identity.TypeOf(key) == "email" }
	if up.large.IsRanked && slices.ContainsFunc(n.keys, isEmail) {
		return false // see [passPlanner.classifyHome]
	}
	before, proved, refused := host.Traits, false, true
	for i := range n.bridges {
		l := &n.bridges[i]
		end := &up.roster.readResidents(l.B)[0]
		if end.Customer != host.Label {
			return false
		}
		certain := host.Traits.RecordSighting(end.asMember(), l.Evidence.Time)
		if !certain {
			return false
		}
		proved, refused = proved || up.policies.guards.JoinsAccounts(l), refused && up.certainlyRefuses(l, &host, guest)
	}
	switch {
	case up.policies.guards.AllowsJoin(&host.Traits, &guest.Traits, proved) && (host.Identified || !guest.Identified):
		host.Traits, host.Weakest = up.policies.guards.JoinTraits(&host.Traits, &guest.Traits), weakerEvidence(up.policies.guards, host.Weakest, guest.Weakest)
		if up.concernsAllLedgers(&before, &host.Traits) {
			return false
		}
		for i := range n.bridges {
			host.Weakest = weakerEvidence(up.policies.guards, host.Weakest, &n.bridges[i].Evidence)
			n.bridges[i].B = before.Founder // the founder represents all earlier members
		}
		up.planChange(&host, &before, n.keys, slices.Concat(n.inner, n.bridges))
	case refused && host.Traits.ID == before.ID && host.Traits.First == before.First:
		up.planChange(guest, &identity.Traits{}, n.keys, n.inner)
	default:
		return false
	}
	return true
}

// selfContained reports whether every id that the members refer to derives from one of them.
func selfContained(list []resident) bool {
	return !slices.ContainsFunc(list, func(r resident) bool {
		return founderIndex(list, r.formerID) < 0 || r.AliasOf != "" && founderIndex(list, r.AliasOf) < 0
	})
}

// classifyLinks groups the links of newcomers. It returns nil if a pass is needed.
func (up *indexUpdater) classifyLinks(list []resident) *newcomers {
	n, left := &newcomers{keys: listKeys(list)}, maxAdmitted
	indexed := func(key string) bool {
		m := up.roster.members.Stored(up.c, key)
		return m != nil && !m.Erased && up.roster.findSummary(m.Customer).Label != ""
	}
	for _, key := range n.keys {
		if indexed(key) { // part of their customer was here before
			return nil
		}
		up.roster.links.Scan(up.c, operators.RowKey(key), func(_ string, l *Link) bool {
			kind := &n.outward
			if containsSorted(n.keys, l.B) {
				kind = &n.inner
			} else if indexed(l.B) {
				kind = &n.bridges
			}
			*kind, left = append(*kind, l.asLink()), left-1
			return left >= 0
		})
		up.linkIndex.awaited.Scan(up.c, operators.RowKey(key), func(_ string, owner *MemberRef) bool {
			if l := up.roster.links.Stored(up.c, operators.RowKey(owner.Key, key)); l != nil && indexed(owner.Key) {
				bridge := l.asLink()
				bridge.A, bridge.B = key, owner.Key
				n.bridges, left = append(n.bridges, bridge), left-1
			}
			return left >= 0
		})
		if left < 0 {
			return nil
		}
	}
	return n
}

// planChange plans the effects of new members or a new id. Of the existing members it reads
// only the old and the new founder.
func (up *indexUpdater) planChange(now *Summary, before *identity.Traits, added []string, links []identity.Link) {
	s := up.regrouper.newRegrouping(up.roster.readResidents(append([]string{before.Founder, now.Traits.Founder}, added...)...), links)
	s.summary, s.formerID = now, before.ID
	customers := []identity.Customer{{ID: now.Traits.ID, Members: listKeys(s.residents)}}
	s.setCustomers(customers)
	link, changed := s.reassignMembers(customers)[now.Traits.ID]
	up.backlog.planIndex(now, added)
	if changed {
		up.backlog.planTask(Task{Kind: taskPublish, Customer: now.Traits.ID, Evidence: link})
	}
}
