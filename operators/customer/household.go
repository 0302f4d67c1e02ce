package customer

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/state"
)

// This file has what an erasure or an exclusion does for the other users of an identifier.

// answerSurvey tells an erasure whose a member is.
func (er *eraser) answerSurvey(key string, m *Member, question *event.ErasureSurvey) {
	er.policies.loadGuards(er.c)
	standing, unlisted := er.roster.readStanding(er.policies.guards, &Question{Identifier: key}, m)
	if unlisted > 0 {
		operators.CountForgotten(er.c, "other_users", unlisted)
	}
	er.seek.Emit(er.c, question.Asker, identity.AnswerSurvey(question, standing))
}

// hasChangedHands reports whether a member now belongs to a person whom an erasure's survey has not seen.
func (er *eraser) hasChangedHands(key string, surveyed *event.Standing) bool {
	er.policies.loadGuards(er.c)
	u := er.roster.readUsage(er.policies.guards, key)
	if key != surveyed.Identifier && er.policies.guards.ClassOf(surveyed.Identifier) != identity.ClassDevice {
		return len(u.companions) > 0 && !slices.Contains(u.companions, surveyed.Identifier)
	}
	return slices.ContainsFunc(u.companions, func(other string) bool {
		return !slices.Contains(surveyed.Types, identity.TypeOf(other))
	})
}

// keepOwn drops the members that a small home's next regrouping will take from key's customer.
func (er *eraser) keepOwn(key string, members []string) []string {
	if er.large != nil || er.c.Level() < feature.Subjects {
		return members
	}
	er.policies.loadGuards(er.c)
	isOwn := er.roster.newCustomerTest(er.policies.guards, key)
	return slices.DeleteFunc(members, func(other string) bool { return !isOwn(other, nil) })
}

// protectOtherUsers precedes the erasure of a customer. It submits a task for each member that may be contested between
// that customer and another.
func (er *eraser) protectOtherUsers(m *Member, at state.Time, links []identity.Link, isErased func(key string) bool) {
	if m.Erased || er.c.Level() < feature.Subjects {
		return
	}
	er.policies.loadGuards(er.c)
	var keys []string
	for i := range links {
		if l := &links[i]; isErased(l.A) != isErased(l.B) {
			keys = append(keys, l.A, l.B)
		}
	}
	slices.Sort(keys)
	for _, key := range slices.Compact(keys) {
		switch {
		case !isErased(key):
			er.submitTask(Task{Kind: taskKeepContested, Key: key, Other: er.roster.customerID(m.Customer)})
		case er.policies.guards.ClassOf(key) != identity.ClassAccount:
			er.submitTask(Task{Kind: taskReassign, Key: key, Number: int64(at)})
		}
	}
}

// keepContested marks a contested member whose other user is about to be erased. That person's next request may name
// only this identifier, and must not erase its owner. Nor must a repeated request take what a split has set apart.
func (er *eraser) keepContested(key, erasedID string) {
	m, isHere := er.roster.members.Get(er.c, key)
	if isHere && !m.Erased {
		u := er.roster.readUsage(er.policies.guards, key)
		m.ContestedSince = u.contestedSince("")
		m.WasSplitOff = m.WasSplitOff || slices.Contains(er.roster.listSplitOff(u), erasedID)
		er.roster.members.Set(er.c, key, m)
	}
}

// reassignContact lets the other users of a contested identifier keep it after its owner's erasure.
func (er *eraser) reassignContact(key string, erased state.Time) {
	if len(er.roster.readResidents(key)) == 0 {
		return
	}
	u := er.roster.readUsage(er.policies.guards, key)
	for _, l := range u.others {
		if u.isContestedBy(l, "") {
			er.seek.Emit(er.c, l.otherEnd(key), &event.MemberUpdated{Identifier: l.otherEnd(key), Erased: erased,
				Route: &event.SubjectRoute{Kind: event.RouteReassigned, Others: []string{key}}})
		}
	}
}

// releaseData gives a shared identifier its purchases and cases back, and the withdrawals that named nobody else. It
// knows whom they may concern.
func (er *eraser) releaseData(key string) {
	if !identity.NamesPerson(key) {
		return
	}
	route := &event.SubjectRoute{Kind: event.RouteReleased}
	for _, f := range er.histories.appendKeptFacts(nil, key) {
		if identity.DocumentOf(&f) != "" {
			er.seek.Emit(er.c, key, &event.MemberUpdated{Identifier: key, Fact: &f, Route: route})
		}
	}
	for _, x := range er.guard.consents.listStored(key) {
		if x.IsAmbiguous {
			er.guard.sendWithdrawal(key, event.RouteUsers, &x)
		}
	}
}

// emptyMember releases the facts of an identifier that is shared among the customers of the only brand that has used
// it. The member stays, with its withdrawals, because another sender's link may be under way.
func (er *eraser) emptyMember(key string, m Member) {
	er.releaseData(key)
	var withdrawals []event.Consent
	for _, x := range er.guard.consents.listStored(key) {
		if withdrawal := findWithdrawal(&x); withdrawal != nil {
			withdrawals = append(withdrawals, *withdrawal)
		}
	}
	hadRecipients := er.recipients.hasRecipients()
	er.data.deleteRows(key)
	er.guard.consents.storeHandedConsents(key, withdrawals)
	m.TimelineRows, m.Consents, m.Whereabouts = 0, int64(len(withdrawals)), Whereabouts{}
	m.Tier, m.Stage, m.Strategy = "", "", ""
	m.IsTierEarned = false
	er.roster.members.Set(er.c, key, m)
	if er.large != nil {
		er.large.Dirty = true
	} else if er.policies.publishesStates || hadRecipients {
		er.segments.reviewHome()
	}
}
