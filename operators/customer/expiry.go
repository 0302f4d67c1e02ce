package customer

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/state"
)

// A customer who has been inactive for their retention period (retention.go) expires in two phases:
//
//  1. The home deletes the data and links of all their members. No message is dispatched meanwhile, so an event either
//     keeps the whole profile or begins a new one. The empty members move to their own homes, as after a split.
//  2. After leaveDelay, each member that is still empty leaves. Its identifier asks for that with the last message on
//     its route. Otherwise an event could reach a home that no longer knows the member.
//
// A customer who has withdrawn a consent keeps their members, links and withdrawals, so that the withdrawals still
// apply to whichever identifier returns.
//
// No message of an expiry is [operators.Erasing], so it leaves no marker, sweeps no files, and no restore repeats it.

// leaveDelay lets [event.CustomerExpired] arrive before the member is deleted. A returning visitor has the same id, and
// its versions then begin at 1 again.
const leaveDelay = state.Hour

// expirer deletes the data of expired customers, and then their members.
type expirer struct {
	*call
	backlog   *backlog
	data      *memberData
	consents  *consentStore
	histories *historyStore
	brands    *brandKeeper
	reporter  *reporter
	segments  *segmentFollower
	states    *stateReporter
	valuer    *valuer

	placed           operators.Out[event.MemberPlaced]
	expired          operators.Out[event.CustomerExpired]
	expireIdentifier operators.Out[identity.Expiry]
	expirySteps      *operators.Steps
}

// submitTask runs a task of an expiry, or plans it if the home is large.
func (ex *expirer) submitTask(t Task) {
	if ex.large != nil {
		ex.backlog.planTask(t)
		return
	}
	for done := false; !done; {
		done = ex.runTask(&t)
	}
}

// runTask returns false if the task must run again.
func (ex *expirer) runTask(t *Task) (done bool) {
	if t.Kind == taskUnlink {
		ex.roster.links.Delete(ex.c, t.Key)
		return true
	}
	deleted := ex.brands.ExpireRecords(t.Key)
	if deleted {
		return false
	}
	ex.emptyMember(t.Key, &identity.Expiry{Kind: t.Other, Cutoff: state.Time(t.Number)})
	return true
}

// emptyMember deletes a member's data, and takes its id out of the other stages. Unlike after an erasure, its past
// orders stay counted as identified.
func (ex *expirer) emptyMember(key string, e *identity.Expiry) {
	m, _ := ex.roster.members.Get(ex.c, key)
	consents := ex.consents.listStored(key)
	ex.data.deleteRows(key)
	ex.valuer.cancelCheck(m.OwnID)
	ex.reporter.emitStageMoves(m.Stages, nil)
	ex.segments.endFollowing(&m, event.SegmentExpired)
	ex.segments.cancelReview(m.OwnID)
	ex.states.withdrawExpired(&m)
	if m.Published {
		ex.expired.Emit(ex.c, m.OwnID, &event.CustomerExpired{Version: m.Version})
	}
	empty := Member{OwnID: m.OwnID, Customer: m.OwnID, Version: m.Version, Moves: m.Moves,
		Retention: &Retention{Expired: ex.c.LogTime()}}
	if e.Kind == identity.ExpireDetails { // the customer stays, and so must all that a partition depends on
		empty.Customer, empty.Identified, empty.ContestedSince = m.Customer, m.Identified, m.ContestedSince
		empty.FirstSeen, empty.IsFirstIndirect, empty.FirstDirect = m.FirstSeen, m.IsFirstIndirect, m.FirstDirect
		empty.LacksRetailerEvent, empty.WasSplitOff, empty.Splits = m.LacksRetailerEvent, m.WasSplitOff, m.Splits
		empty.Consents = ex.restoreWithdrawals(key, consents)
	}
	ex.roster.members.Set(ex.c, key, empty)
	ex.expireIdentifier.Emit(ex.c, key, e)
	if ex.large != nil {
		ex.large.Stale = true
	}
}

func (ex *expirer) restoreWithdrawals(key string, consents []event.Consent) (rows int64) {
	var withdrawals []event.Consent
	for i := range consents {
		if x := findWithdrawal(&consents[i]); x != nil {
			withdrawals = append(withdrawals, *x)
		}
	}
	ex.consents.storeHandedConsents(key, withdrawals)
	return int64(len(withdrawals))
}

// isEmptied reports whether nothing has changed a member's own row since it expired.
func (m *Member) isEmptied() bool {
	r := m.Retention
	return r != nil && r.Expired != 0 && r.Linked == 0 && m.FirstSeen == 0 && m.Consents == 0 &&
		!m.Published && !m.Erased
}

// findLeaver returns the home's only member if it is empty, or nil.
func (ex *expirer) findLeaver() *Member {
	if ex.large != nil || ex.roster.exceedsSize(1, 0) {
		return nil
	}
	m := ex.roster.members.Stored(ex.c, ex.c.Key())
	if m == nil || !m.isEmptied() || ex.histories.readPartial(ex.c.Key()) != nil {
		return nil
	}
	return m
}

// scheduleLeaving has the home checked again when an empty member may leave.
func (ex *expirer) scheduleLeaving() { ex.expirySteps.Set(ex.c, "", ex.c.LogTime()+leaveDelay) }

// offerLeaving begins the second phase, even if retention has been switched off since the first.
func (ex *expirer) offerLeaving(m *Member) {
	if due := m.Retention.Expired + leaveDelay; ex.c.LogTime() < due {
		ex.expirySteps.Set(ex.c, "", due)
		return
	}
	e, guards := &identity.Expiry{Kind: identity.ExpireMember, Moves: m.Moves}, ex.policies.guards
	if period := guards.RetentionPeriod(guards.MakesKnown(ex.c.Key())); period != 0 {
		e.Cutoff = ex.c.LogTime() - period
	}
	ex.expireIdentifier.Emit(ex.c, ex.c.Key(), e)
}

// answerLeaving deletes a member that is still empty. Otherwise it tells the identifier where the member lives.
func (ex *expirer) answerLeaving(key string, m *Member, moves int64) {
	if key != ex.c.Key() || m.Moves != moves || ex.findLeaver() == nil {
		ex.placed.Emit(ex.c, key, &event.MemberPlaced{Home: ex.c.Key(), Move: m.Moves})
		return
	}
	ex.data.deleteRows(key) // a request may have left a journey
	ex.segments.cancelReview(m.OwnID)
	ex.roster.members.Delete(ex.c, key)
	operators.ForgetNumbers(ex.c) // the deleted journey's lifetime would keep the key
	ex.placed.Emit(ex.c, key, &event.MemberPlaced{IsExpired: true})
}
