package customer

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/credit"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/state"
)

// excludeMember removes an identifier that is shared, an employee's or erased, with its links
// and data. An erasure extends to the customer's other identifiers.
func (tx *txn) excludeMember(key string, m Member, e *event.MemberUpdated) {
	tx.emitStageMoves(m.Stages, nil)
	if e.Leave == identity.Erased && m.Published {
		tx.o.Erased.Emit(tx.c, m.OwnID, &event.CustomerErased{Customer: m.OwnID})
	}
	if tx.large != nil && m.Erased && !tx.large.Erasing { // no longer in the index
		for _, owner := range tx.o.awaited.TakePrefix(tx.c, operators.RowKey(key)) {
			tx.withdrawLink(owner.Key, key, nil)
		}
		tx.removeMember(key, identity.Erased)
		return
	}
	gone := map[string]bool{key: true}
	if e.Leave == identity.Erased {
		tx.eraseOthers(key, &m, e.Erased, gone)
	}
	for _, row := range tx.o.links.KeysWhere(tx.c, func(l *Link) bool { return gone[l.A] || gone[l.B] }) {
		tx.submitTask(Task{Kind: taskUnlink, Key: row})
	}
	if tx.large != nil {
		tx.submitTask(Task{Kind: taskRemove, Key: key, Other: e.Leave})
		return
	}
	tx.removeMember(key, e.Leave)
	tx.partitionHome(nil)
	if tx.segments.anyLive { // those who stay have lost its facts and consents
		tx.reviewHome()
	}
}

// removeMember deletes a member whose links are gone, and notifies its identifier.
func (tx *txn) removeMember(key, reason string) {
	m, _ := tx.o.members.Get(tx.c, key)
	tx.deleteMemberData(&resident{key: key, Member: m})
	tx.o.members.Delete(tx.c, key)
	tx.o.Placed.Emit(tx.c, key, &event.MemberPlaced{Move: m.Moves})
	if reason == identity.Erased {
		tx.endFollowing(&m, event.SegmentErased)
	} else {
		tx.endFollowing(&m, event.SegmentExcluded)
		tx.excluded = &m
		if tx.o.journeys.Count(tx.c) > 0 { // its touches were somebody else's
			tx.updateJourneys(m.Customer, (*credit.Customer).Regroup)
		}
	}
}

// eraseBatch is how many members a small home erases in one call; each can emit to 64
// locations. Every member that then leaves erases the next batch.
const eraseBatch = 100

// eraseOthers erases the members that belonged to the same customer at a time, and those left
// from earlier batches, and adds them to erased. Members beyond the batch are marked now, so
// that none joins another customer while it waits; they still have a Customer.
func (tx *txn) eraseOthers(key string, gone *Member, at state.Time, erased map[string]bool) {
	var linked, others []string
	if !gone.Erased {
		linked = tx.connectedMembers(key, at)
	}
	tx.o.members.Each(tx.c, "", func(row string, m *Member) {
		if row != key && m.Customer != "" && (m.Erased || m.Customer == gone.Customer && containsSorted(linked, row)) {
			others = append(others, row)
		}
	})
	for i, other := range others {
		if i < eraseBatch || tx.large != nil {
			erased[other] = true
			tx.submitTask(Task{Kind: taskErase, Key: other, Number: int64(at)})
			continue
		}
		m, _ := tx.o.members.Get(tx.c, other)
		m.Erased = true
		tx.o.members.Set(tx.c, other, m)
	}
}

// eraseMember deletes a member's data and asks its identifier to leave.
func (tx *txn) eraseMember(key string, at state.Time) {
	r := resident{key: key, Member: *tx.o.members.Stored(tx.c, key)}
	tx.o.Erase.Emit(tx.c, key, &event.IdentifierErased{Time: at})
	tx.deleteMemberData(&r)
	tx.emitStageMoves(r.Stages, nil)
	tx.endFollowing(&r.Member, event.SegmentErased)
	r.Erased, r.Customer, r.Stages = true, "", nil
	r.TimelineRows, r.Consents, r.Whereabouts = 0, 0, Whereabouts{}
	tx.o.members.Set(tx.c, key, r.Member)
}

func (tx *txn) deleteMemberData(r *resident) {
	tx.setIdentified(r, false)
	tx.takeHistory(r.key)
	tx.deleteLegacyPartial(r.key)
	tx.o.timeline.DeletePrefix(tx.c, operators.RowKey(r.key))
	tx.o.consents.DeletePrefix(tx.c, operators.RowKey(r.key))
	tx.takeTraits(r.key)
	tx.takeJourney(r.key)
	tx.cancelCheck(r.OwnID)
}
