package customer

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/credit"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/state"
)

// eraser removes identifiers from a home: those of a person who is erased, and those that turn out to be
// shared or an employee's.
type eraser struct {
	*call
	backlog     *backlog
	journeys    *journeyStore
	recipients  *recipientStore
	data        *memberData
	reporter    *reporter
	segments    *segmentFollower
	states      *stateReporter
	valuer      *valuer
	linkIndex   *linkIndex
	partitioner *partitioner
	guard       *consentGuard
	histories   *historyStore

	seek   operators.Out[event.MemberUpdated]
	placed operators.Out[event.MemberPlaced]
	erase  operators.Out[event.IdentifierErased]
	erased operators.Out[event.CustomerErased]
}

// excludeMember removes an identifier that is shared, an employee's or erased, with its links
// and data. An erasure extends to the customer's other identifiers.
func (er *eraser) excludeMember(key string, m Member, e *event.MemberUpdated) {
	er.reporter.emitStageMoves(m.Stages, nil)
	if e.Leave == identity.Erased && m.Published {
		er.erased.Emit(er.c, m.OwnID, &event.CustomerErased{Customer: m.OwnID})
	}
	if er.large != nil && m.Erased && !er.large.Erasing { // no longer in the index
		er.linkIndex.withdrawLinksTo(key)
		er.removeMember(key, identity.Erased)
		return
	}
	if e.Survey != nil && !m.Erased && er.hasChangedHands(key, e.Survey.Standing) {
		e = &event.MemberUpdated{Leave: e.Leave, Erased: e.Erased, Alone: true}
	}
	if !erasesOthers(&m, e) && er.c.Level() >= feature.Subjects {
		er.guard.bequeathWithdrawals(key, &m)
	}
	if er.large != nil && er.c.Level() >= feature.SteppedScans {
		er.planExclusion(key, &m, e)
		return
	}
	gone := map[string]bool{key: true}
	if erasesOthers(&m, e) {
		er.eraseOthers(key, &m, e.Erased, gone)
	}
	for _, row := range er.roster.links.KeysWhere(er.c, func(l *Link) bool { return gone[l.A] || gone[l.B] }) {
		er.submitTask(Task{Kind: taskUnlink, Key: row})
	}
	if er.large != nil {
		er.submitTask(Task{Kind: taskRemove, Key: key, Other: e.Leave})
		return
	}
	hadRecipients := er.recipients.hasRecipients()
	er.removeMember(key, e.Leave)
	er.partitioner.partitionHome(nil)
	if er.policies.reviewsAll() || hadRecipients { // those who stay have lost its facts, consents and value
		er.segments.reviewHome()
	}
}

// erasesOthers reports whether a leaving member takes others along. A member that an erasure has already marked
// continues that erasure.
func erasesOthers(m *Member, e *event.MemberUpdated) bool {
	return e.Leave == identity.Erased && (!e.Alone || m.Erased)
}

// planExclusion is the rest of excludeMember for a large home. It reads each member and link only once.
func (er *eraser) planExclusion(key string, m *Member, e *event.MemberUpdated) {
	var all, earlier []identity.Link
	er.roster.links.Each(er.c, "", func(_ string, l *Link) {
		all = append(all, identity.Link{A: l.A, B: l.B})
		if l.Since <= e.Erased {
			earlier = append(earlier, identity.Link{A: l.A, B: l.B})
		}
	})
	gone := map[string]bool{key: true}
	if erasesOthers(m, e) {
		others := er.findOthers(key, m, earlier)
		for _, other := range others {
			gone[other] = true
		}
		er.protectOtherUsers(m, e.Erased, all, func(key string) bool { return gone[key] })
		for _, other := range others {
			er.backlog.planTask(Task{Kind: taskErase, Key: other, Number: int64(e.Erased)})
		}
	}
	for i := range all {
		if l := &all[i]; gone[l.A] || gone[l.B] {
			er.backlog.planTask(Task{Kind: taskUnlink, Key: operators.RowKey(l.A, l.B)})
		}
	}
	er.backlog.planTask(Task{Kind: taskRemove, Key: key, Other: e.Leave})
}

// findOthers returns the members that eraseOthers would erase, given the links up to the erasure.
func (er *eraser) findOthers(key string, gone *Member, links []identity.Link) (others []string) {
	var members []identity.Member
	var ofCustomer []string
	er.roster.members.Each(er.c, "", func(row string, m *Member) {
		if !m.Erased {
			members = append(members, identity.Member{Key: row, Name: m.OwnID})
		}
		switch {
		case row == key || m.Customer == "":
		case m.Erased:
			others = append(others, row)
		case m.Customer == gone.Customer:
			ofCustomer = append(ofCustomer, row)
		}
	})
	if gone.Erased {
		return others
	}
	linked := findConnected(key, links, members)
	return append(others, slices.DeleteFunc(ofCustomer, func(row string) bool { return !containsSorted(linked, row) })...)
}

// submitTask runs one of the eraser's tasks, or plans it if the home is large.
func (er *eraser) submitTask(t Task) {
	if er.large != nil {
		er.backlog.planTask(t)
		return
	}
	er.runTask(&t)
}

func (er *eraser) runTask(t *Task) {
	switch t.Kind {
	case taskUnlink:
		er.roster.links.Delete(er.c, t.Key)
	case taskKeepContested:
		er.keepContested(t.Key, t.Other)
	case taskReassign:
		er.reassignContact(t.Key, state.Time(t.Number))
	case taskErase:
		er.eraseMember(t.Key, state.Time(t.Number))
	case taskRemove: // only in a large home, whose next pass regroups those who stay
		er.removeMember(t.Key, t.Other)
		er.large.Stale, er.large.Excluded = true, er.roster.excluded
	default:
		panic("customer: the eraser was given a task of another part")
	}
}

// removeMember deletes a member whose links are gone, and notifies its identifier.
func (er *eraser) removeMember(key, reason string) {
	m, _ := er.roster.members.Get(er.c, key)
	if reason == identity.Shared && er.c.Level() >= feature.Subjects {
		er.releaseData(key)
	}
	er.deleteMemberData(&resident{key: key, Member: m})
	er.states.withdrawState(&m)
	er.roster.members.Delete(er.c, key)
	er.placed.Emit(er.c, key, &event.MemberPlaced{Move: m.Moves})
	if reason == identity.Erased {
		er.segments.endFollowing(&m, event.SegmentErased)
	} else {
		er.segments.endFollowing(&m, event.SegmentExcluded)
		er.roster.excluded = &m
		if er.journeys.hasJourneys() { // its touches were somebody else's
			er.journeys.updateJourneys(m.Customer, (*credit.Customer).Regroup)
		}
	}
}

// eraseBatch is how many members a small home erases in one call; each can emit to 64
// locations. Every member that then leaves erases the next batch.
const eraseBatch = 100

// eraseOthers erases the members that belonged to the same customer at a time, and those left
// from earlier batches, and adds them to erased. Members beyond the batch are marked now, so
// that none joins another customer while it waits; they still have a Customer.
func (er *eraser) eraseOthers(key string, gone *Member, at state.Time, erased map[string]bool) {
	var linked, others []string
	if !gone.Erased {
		linked = er.keepOwn(key, er.roster.connectedMembers(key, at))
	}
	er.roster.members.Each(er.c, "", func(row string, m *Member) {
		if row != key && m.Customer != "" && (m.Erased || m.Customer == gone.Customer && containsSorted(linked, row)) {
			others = append(others, row)
		}
	})
	if er.large == nil {
		er.protectOtherUsers(gone, at, er.roster.allLinks(), func(k string) bool { return k == key || containsSorted(others, k) })
	}
	for i, other := range others {
		if i < eraseBatch || er.large != nil {
			erased[other] = true
			er.submitTask(Task{Kind: taskErase, Key: other, Number: int64(at)})
			continue
		}
		m, _ := er.roster.members.Get(er.c, other)
		m.Erased = true
		er.roster.members.Set(er.c, other, m)
	}
}

// eraseMember deletes a member's data and asks its identifier to leave.
func (er *eraser) eraseMember(key string, at state.Time) {
	r := resident{key: key, Member: *er.roster.members.Stored(er.c, key)}
	er.erase.Emit(er.c, key, &event.IdentifierErased{Time: at})
	er.deleteMemberData(&r)
	er.reporter.emitStageMoves(r.Stages, nil)
	er.segments.endFollowing(&r.Member, event.SegmentErased)
	er.states.withdrawState(&r.Member)
	r.Erased, r.Customer, r.Stages = true, "", nil
	r.TimelineRows, r.Consents, r.Whereabouts = 0, 0, Whereabouts{}
	r.Outputs = nil
	er.roster.members.Set(er.c, key, r.Member)
}

// deleteMemberData leaves only the member's own row. Its anonymous orders count as anonymous again.
func (er *eraser) deleteMemberData(r *resident) {
	er.reporter.setIdentified(r, false)
	er.data.deleteRows(r.key)
	er.valuer.cancelCheck(r.OwnID)
	if er.c.Level() >= feature.ErasedBuyers { // a customer who is not followed may await a review too
		er.segments.cancelReview(r.OwnID)
	}
}
