package identity

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// An event arrives at its [Anchor], but is about its subject: the first of its candidates (class.go) that is not
// shared. Only an identifier itself knows whether it is shared, so the event is offered to one after the other.
// Between an email address and a phone number, the subject is the one with less sign of other users.

// Degrees of doubt that an email address or phone number belongs to the person who gives it.
const (
	doubtNone        = 1 + iota
	doubtOtherUser   // it was given with an identifier that may be another person's
	doubtTwoAccounts // it is linked with two accounts of one type
)

// AlertNotApplied is the kind of alert for a grant or a trait that has no subject.
const AlertNotApplied = "not_applied"

// maxCandidates keeps the offers of one event within a chain of causes.
//
// Limit (customers): Identifiers of one event that are tried as its subject.
// Beyond (forgets subject_candidates): If the first eight identifiers are all shared, the event counts for nobody.
const maxCandidates = 8

// isOwnSubject reports whether an activity needs no choice of subject, as is usual. It allocates nothing.
func (tx *txn) isOwnSubject(ids []event.Identifier) bool {
	s := &tx.status
	if s.HasDocuments || s.OnlyBrand != "" || ids[0].Brand != "" {
		return false
	}
	for i := 1; i < len(ids); i++ {
		if s.Excluded == Shared || s.HasSeveralUsers || ids[i].Brand != "" || NamesPerson(ids[i].Type) {
			return tx.c.Level() < feature.Subjects
		}
	}
	return true
}

// routeActivity sends a fact to its subject. A fact about an earlier document goes where that document went.
func (tx *txn) routeActivity(e *event.ActivityRecorded) {
	m := &event.MemberUpdated{Fact: &e.Fact}
	if len(e.Identifiers) == 1 && isFollowUp(&e.Fact) {
		tx.followDocument(m)
		return
	}
	m.Route = &event.SubjectRoute{Brand: findBrand(e.Identifiers), KeptByOrder: e.KeptByOrder}
	if d := tx.findDocument(DocumentOf(&e.Fact)); d != nil && d.IsPassed && len(e.Identifiers) == 1 {
		m.Route.Others = d.Others // another contact about the same case
		tx.passOffer(m)
		return
	}
	tx.offerToCandidates(m, tx.guards.listCandidates(e.Identifiers))
	inquiryQueue{tx}.releaseSale(&e.Fact)
}

// offerToCandidates begins the search for a message's subject, at the event's anchor.
func (tx *txn) offerToCandidates(m *event.MemberUpdated, candidates []string) {
	self, route := tx.c.Key(), m.Route
	if personal := tx.guards.keepPersonal(candidates); m.Fact == nil && len(personal) > 0 {
		candidates = personal // what a person has said must not fall to the owner of the device that they used
	}
	if candidates[0] == self {
		route.Kind, route.Others = event.RouteDirect, candidates[1:]
		tx.considerOffer(m)
		return
	}
	route.Others = candidates
	switch {
	case isWithdrawal(m), tx.isSharedFor(route.Brand):
	case !tx.admitEvent(timeOf(m), false): // it is erased or an employee's
		numberTxn{tx}.declineOffer(m)
		return
	case len(candidates) > 1 && candidates[1] == self && tx.areRivalContacts(candidates[0]):
		route.NextDoubt = tx.measureDoubt(candidates[0], route.Brand)
		if accounts := tx.listAccounts(route.Brand); len(accounts) == 1 && m.Fact != nil { // a home judges the rest
			route.NextAccount = accounts[0]
		}
	}
	tx.passOffer(m)
}

// considerOffer takes a message for this identifier's home, or passes it to the next candidate.
func (tx *txn) considerOffer(m *event.MemberUpdated) {
	route := m.Route
	nextDoubt, nextAccount := route.NextDoubt, route.NextAccount
	route.NextDoubt, route.NextAccount = 0, ""
	if m.Fact == nil || !isDerived(m.Fact) {
		tx.noteSender(route.Brand)
	}
	switch {
	case isWithdrawal(m):
		tx.considerWithdrawal(m)
	case len(route.Accounts) > 0 && len(route.Others) > 0 && !householdTxn{tx}.tellsAccount(m):
		tx.passOffer(m)
	case tx.isSharedFor(route.Brand), tx.status.Excluded == Staff && nextDoubt != 0:
		tx.passOffer(m)
	case !tx.admitEvent(timeOf(m), m.Consent != nil):
		numberTxn{tx}.declineOffer(m)
	case nextDoubt != 0 && tx.measureDoubt(route.Others[0], route.Brand) > nextDoubt,
		nextAccount != "" && tx.isOneOfSeveral(nextAccount, route.Brand):
		tx.yieldToPhone(m)
	case householdTxn{tx}.prefersOthers(m):
		householdTxn{tx}.offerToOthers(m)
	default:
		tx.acceptOffer(m)
	}
}

// yieldToPhone passes a message from an email address to the less doubtful phone number. If the number is merely the
// address's second one, either may turn out to be the household's. Both then keep a grant, and the home revokes it from
// the one that becomes contested.
func (tx *txn) yieldToPhone(m *event.MemberUpdated) {
	route := m.Route
	if m.Consent != nil && tx.measureDoubt(route.Others[0], route.Brand) < doubtTwoAccounts {
		tx.sendToEach([]string{tx.c.Key()}, event.RouteCopy, event.MemberUpdated{Consent: m.Consent})
	}
	route.Others = slices.Insert(slices.Clone(route.Others), 1, tx.c.Key())
	tx.passOffer(m)
}

func (tx *txn) acceptOffer(m *event.MemberUpdated) {
	o, c, route := tx.o, tx.c, m.Route
	if m.Fact == nil {
		tx.sendToHome(m)
		return
	}
	if len(route.Visitors) > 0 {
		visitorFinder{tx}.acceptEvidence(m)
		return
	}
	if len(route.Accounts) > 0 && len(route.Others) == 0 {
		householdTxn{tx}.takeBack(m)
	}
	route.Others = tx.guards.keepPersonal(route.Others)
	tx.noteDocument(m, false)
	route.Others, route.Accounts = nil, nil
	if route.KeptByOrder {
		if route.Kind != event.RouteDirect {
			o.ForgetBuyer.Emit(c, m.Fact.Order, &event.BuyerForgotten{Successor: c.Key()})
		}
		tx.listOrder(m.Fact.Order, true)
		if tx.status.Following && o.waiting.Count(c) >= maxWaiting { // this call must not fail; see recordActivity
			o.Seek.Emit(c, c.Key(), &event.MemberUpdated{Fact: m.Fact})
			return
		}
	}
	tx.sendToHome(m)
}

// passOffer offers a message to the next candidate. Without one, the message is about nobody.
func (tx *txn) passOffer(m *event.MemberUpdated) {
	if m.Hops >= maxCandidates && len(m.Route.Others) > 0 {
		operators.CountForgotten(tx.c, "subject_candidates", 1)
		m.Route.Others = nil
	}
	if m.Fact != nil && len(m.Route.Visitors) == 0 {
		tx.noteDocument(m, true)
	}
	if next := OfferToNext(m); next != nil {
		tx.o.Seek.Emit(tx.c, next.Identifier, next)
		return
	}
	tx.status.Dropped++
	tx.releaseOrder(m)
	if m.Fact == nil {
		shown := ShortKey(tx.c.Key())
		tx.o.Alert.Emit(tx.c, shown, &event.IdentityAlert{Kind: AlertNotApplied, Identifier: shown, Reason: Shared})
	}
}

// OfferToNext returns a message as it is offered to its next candidate, or nil if there is none.
func OfferToNext(m *event.MemberUpdated) *event.MemberUpdated {
	if m.Route == nil || len(m.Route.Others) == 0 {
		return nil
	}
	route := *m.Route
	route.Kind, route.Others = event.RouteOffered, route.Others[1:]
	return &event.MemberUpdated{Identifier: m.Route.Others[0], Hops: m.Hops + 1, Route: &route,
		Fact: m.Fact, Consent: m.Consent, Traits: m.Traits}
}

// releaseOrder makes the order of an ignored fact forget its buyer.
func (tx *txn) releaseOrder(m *event.MemberUpdated) {
	if m.Route.KeptByOrder {
		tx.listOrder(m.Fact.Order, false)
	}
}

// continueRoute handles a message that another key has passed on.
func (tx *txn) continueRoute(m *event.MemberUpdated) {
	m.Route = new(*m.Route)
	switch m.Route.Kind {
	case event.RouteFollowUp:
		tx.followDocument(m)
	case event.RouteVisit:
		visitorFinder{tx}.checkDevice(m)
	case event.RouteReleased:
		tx.queueReleased(m.Fact)
	case event.RouteUsers:
		tx.withdrawForUsers(m.Consent)
		if tx.status.Excluded == "" && !tx.status.predatesReturn(timeOf(m)) { // the home knows a household's users
			tx.sendToHome(m)
		}
	case event.RouteReassigned:
		tx.planReassignment(m.Route.Others[0], m.Erased)
	case event.RouteEmpty, RouteSplitCheck: // the member has left its home meanwhile
	case RouteBequest:
		if m.Consent != nil { // as above otherwise
			numberTxn{tx}.inheritWithdrawal(m)
		}
	case event.RouteReturn:
		tx.liftErasure(timeOf(m), true)
	case event.RouteCopy:
		if tx.admitEvent(timeOf(m), false) {
			tx.sendToHome(m)
		}
	default:
		tx.considerOffer(m)
	}
}

// areRivalContacts reports whether this identifier is a phone number that competes with an email address.
func (tx *txn) areRivalContacts(other string) bool {
	return TypeOf(tx.c.Key()) == typePhone && TypeOf(other) == typeEmail &&
		tx.guards.ClassOf(typePhone) == tx.guards.ClassOf(typeEmail)
}

// measureDoubt judges this email address or phone number by its partners, apart from the one that came with it.
// An address with one account raises no doubt, even with a second number, which may yet turn out to be another account's.
func (tx *txn) measureDoubt(companion, brand string) int64 {
	doubt, hasAccount := int64(doubtNone), false
	for _, typ := range tx.guards.Persons {
		others := 0
		tx.o.partners.Scan(tx.c, typ+":", func(key string, p *Partner) bool {
			if key != companion && p.metBy(brand) != 0 {
				others++
			} else if key != companion && p.metBy("") != 0 && TypeOf(companion) == typeEmail {
				doubt = doubtOtherUser
			}
			return others < 2
		})
		switch {
		case others > 1 && tx.guards.ClassOf(typ) == ClassAccount:
			return doubtTwoAccounts
		case others > 0 && (typ == typePhone || TypeOf(companion) == typeEmail):
			doubt = doubtOtherUser
		case others > 0:
			hasAccount = hasAccount || tx.guards.ClassOf(typ) == ClassAccount
		}
	}
	if hasAccount { // so this is the address
		return doubtNone
	}
	return doubt
}

// listAccounts returns the accounts that a sender has linked with this identifier, by type. It stops soon after
// [maxHouseholdAccounts].
func (tx *txn) listAccounts(brand string) (keys []string) {
	for _, typ := range tx.guards.Known {
		tx.o.partners.Scan(tx.c, typ+":", func(key string, p *Partner) bool {
			if p.metBy(brand) != 0 {
				keys = append(keys, key)
			}
			return len(keys) <= maxHouseholdAccounts
		})
	}
	return keys
}

// isOneOfSeveral reports whether a sender has linked this identifier with an account, and with another one too.
func (tx *txn) isOneOfSeveral(account, brand string) bool {
	p := tx.o.partners.Stored(tx.c, account)
	return p != nil && p.metBy(brand) != 0 && len(tx.listAccounts(brand)) > 1
}

// timeOf returns the event time of a fact, a consent or traits.
func timeOf(m *event.MemberUpdated) state.Time {
	switch {
	case m.Fact != nil:
		return m.Fact.Time
	case m.Consent != nil:
		return m.Consent.Time
	}
	return m.Traits[0].Time
}
