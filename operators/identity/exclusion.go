package identity

import (
	"math"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// excludeIdentifier stops an identifier from representing a person because it is shared, an
// employee's or erased. It leaves its partners, its match blocks and its home.
func (tx *txn) excludeIdentifier(reason string) { tx.excludeWith(&event.MemberUpdated{Leave: reason}) }

// excludeWith is excludeIdentifier for a caller that has more to tell the home.
func (tx *txn) excludeWith(leave *event.MemberUpdated) {
	reason := leave.Leave
	tx.status.Excluded, tx.status.HasSeveralUsers = reason, false
	tx.o.leaveSteps.Continue(tx.c, tx.leaveOrdersAndPartners(reason))
	if before, known := tx.o.descriptions.Get(tx.c, rowDescription); known {
		tx.leaveBlocks(&before, nil, reason == Erased)
		tx.o.descriptions.Delete(tx.c, rowDescription)
	}
	if reason != Shared && tx.c.Level() >= feature.Subjects {
		tx.eraseDocuments(tx.c.Key(), math.MaxInt64)
		tx.o.inquiries.DeletePrefix(tx.c, "") // the ledger's own wait ends
		tx.o.sharedBy.DeletePrefix(tx.c, "")
		tx.o.withdrawals.DeletePrefix(tx.c, "")
		tx.status.OnlyBrand = ""
	}
	if tx.status.Home != "" {
		if reason == Staff { // a former employee returns under a new id
			tx.status.Erasures++
		}
		leave.Erased = tx.status.Erased
		tx.sendToHome(leave)
	} else if reason == Erased {
		tx.eraseLinks()
	}
}

// partnersPerStep bounds the calls that follow from one: each partner tells its home.
//
// Limit (customers): Identity links removed per step when erasing or excluding an identifier.
// Beyond (steps): The rest follow in later steps.
const partnersPerStep = 100

// listPartners returns the partners of one step, from a key on, and whether more follow.
func (tx *txn) listPartners(from string) (keys []string, more bool) {
	limit := tx.o.unlinkSteps.Limit(tx.c)
	next := operators.ScanPage(tx.c, tx.o.partners, from, limit, func(other string, _ *Partner) {
		keys = append(keys, other)
	})
	return keys, next != ""
}

// leavePartners drops the links of a shared identifier or an employee's. Those of an erased one wait for eraseLinks.
func (tx *txn) leavePartners(reason string) (hasMore bool) {
	switch reason {
	case Shared:
		tx.o.partners.DeleteKeys(tx.c, slices.DeleteFunc(tx.o.partners.Keys(tx.c, ""), tx.keepsUser))
	case Staff:
		partners, more := tx.listPartners("")
		for _, other := range tx.o.partners.DeleteKeys(tx.c, partners) {
			tx.notifyUnlinked(other)
		}
		return more
	}
	return false
}

// notifyUnlinked makes a partner drop its row for this identifier. A stale row would hide a
// new link, such as one made after an employee has left.
func (tx *txn) notifyUnlinked(other string) {
	tx.o.Pair.Emit(tx.c, other, &event.PairUpdated{Other: tx.c.Key(), Parted: true})
}

func (tx *txn) dropPartner(other string) {
	p, known := tx.o.partners.Get(tx.c, other)
	if !known {
		return
	}
	tx.o.partners.Delete(tx.c, other)
	if p.Reported != nil && tx.status.Excluded == "" {
		tx.sendToHome(&event.MemberUpdated{Link: &event.MemberLink{Other: other}})
	}
}

// excludeIfShared excludes an identifier that a sender has linked with too many people, other being the latest.
func (tx *txn) excludeIfShared(other, brand string) {
	householdTxn{tx}.noteUsers(other)
	typ := TypeOf(other)
	if !slices.Contains(tx.guards.Persons, typ) || tx.isSharedFor(brand) || !tx.hasTooManyPartners(typ, brand) {
		return
	}
	alert := &event.IdentityAlert{Kind: Shared, Identifier: ShortKey(tx.c.Key())}
	if tx.isBorrowedBy(brand) {
		alert.Brand = brand
		tx.excludeForBrand(brand)
	} else {
		tx.excludeIdentifier(Shared)
	}
	tx.o.Alert.Emit(tx.c, alert.Identifier, alert)
}

// admitPartner reports whether another partner fits, and raises an alert for the last that
// does.
func (tx *txn) admitPartner(brand string) bool {
	if !tx.hasRoomForBrand(brand) {
		return false
	}
	left := MaxPartners - tx.o.partners.Count(tx.c)
	if left == 1 {
		shown := ShortKey(tx.c.Key())
		tx.o.Alert.Emit(tx.c, shown, &event.IdentityAlert{Kind: "large", Identifier: shown, Size: MaxPartners})
	}
	if left <= 0 {
		operators.CountForgotten(tx.c, "partners", 1)
	}
	return left > 0
}

func (tx *txn) hasTooManyPartners(typ, brand string) bool {
	var times []state.Time
	tx.o.partners.Each(tx.c, typ+":", func(_ string, p *Partner) {
		if met := p.metBy(brand); met != 0 {
			times = append(times, met)
		}
	})
	slices.Sort(times)
	return exceedsRate(times, int(tx.guards.SharedAbove), tx.guards.SharedWithin)
}

// eraseIdentifier keeps only the fact and time of the erasure, to drop earlier events that
// arrive late.
func (o *Operator) eraseIdentifier(c operators.Context, e *event.IdentifierErased) error {
	tx := o.beginTxn(c)
	if tx.status.predatesErasure(e.Time) { // a repeated or older erasure
		return nil
	}
	tx.status.Erased, tx.status.Returned = max(tx.status.Erased, e.Time), 0
	if tx.status.Excluded != Erased && TypeOf(c.Key()) == typePhone && isUpgraded(c) {
		tx.status.SparesExtensions = true
	}
	o.marksSteps.Continue(c, o.eraseMarks(c))
	switch tx.status.Excluded {
	case "":
		tx.status.Erasures++
		leave := &event.MemberUpdated{Leave: Erased, Alone: e.Alone}
		if e.Surveyed != nil {
			leave.Survey = &event.ErasureSurvey{Standing: e.Surveyed}
		}
		tx.excludeWith(leave)
	case Staff: // stays excluded after leaving the staff, until authenticated
		tx.status.Erasures++
		tx.status.Excluded = Erased
	case Erased: // an extension with an inherited erasure has passed documents on
		tx.eraseDocuments(c.Key(), math.MaxInt64)
	}
	return tx.finishCall()
}

// An erasure can arrive late. Links made after its event time hold and earlier ones do not, in
// any order of arrival. Partners are notified only once the home has released the identifier,
// because the home needs the links to find who else to erase.

// eraseLinks drops the evidence up to the erasure, here and at the partners. Later
// authenticated evidence readmits the identifier.
func (tx *txn) eraseLinks() {
	// Every partner must hear the same, so all of them are read first. They are at most [MaxPartners].
	tx.o.partners.Each(tx.c, "", func(_ string, stored *Partner) {
		p := *stored
		p.dropUpTo(tx.status.Erased, tx.c.Level())
		tx.liftErasure(p.Met, p.isAuthenticated())
	})
	tx.o.unlinkSteps.Continue(tx.c, tx.unlinkPartners(""))
}

// unlinkPartners takes a step of eraseLinks. Between steps the identifier counts as still leaving its home:
// its messages wait, and a further erasure waits behind them and then begins anew.
func (tx *txn) unlinkPartners(from string) operators.Progress {
	partners, more := tx.listPartners(from)
	if more {
		tx.status.Home, tx.status.Following = tx.c.Key(), true
	}
	if tx.status.Following && tx.o.waiting.Count(tx.c)+len(partners) > maxWaiting {
		// Restored links would have no room to wait, and a failed step is not repeated. So this one does all the rest.
		partners, more = slices.DeleteFunc(tx.o.partners.Keys(tx.c, ""), func(other string) bool { return other < from }), false
		tx.status.Home, tx.status.Following = "", false
	}
	for _, other := range partners {
		p, _ := tx.o.partners.Get(tx.c, other)
		tx.notifyErased(other, tx.status.Erased)
		p.Matches = nil // needs a new description
		if p.dropUpTo(tx.status.Erased, tx.c.Level()) && tx.status.Excluded == "" {
			tx.restoreLink(other, &p, len(p.Rules) > 0)
			from = other + "\x00" // only a row that stays is passed, so that the next step also finds new partners
		} else {
			tx.o.partners.Delete(tx.c, other)
		}
	}
	return operators.MoreIf(more, from)
}

func (o *Operator) continueUnlinking(c operators.Context, from string) (operators.Progress, error) {
	tx := o.beginTxn(c)
	progress := tx.unlinkPartners(from)
	if !progress.HasMore {
		if tx.status.Following { // or else the step has ended the wait itself, and may have founded a home
			tx.status.Home, tx.status.Following = "", false
		}
		tx.sendWaiting()
	}
	return progress, tx.finishCall()
}

// notifyErased tells a partner up to when their links are void, and whether this identifier is readmitted.
func (tx *txn) notifyErased(other string, until state.Time) {
	tx.o.Pair.Emit(tx.c, other, &event.PairUpdated{Other: tx.c.Key(), Forget: true, Back: tx.status.Excluded == "",
		Evidence: event.LinkEvidence{Time: until}})
}

func (tx *txn) handlePartnerErased(e *event.PairUpdated) {
	if e.Back {
		tx.eraseDocuments(e.Other, e.Evidence.Time)
	} else {
		tx.eraseDocuments(e.Other, math.MaxInt64)
	}
	p, known := tx.o.partners.Get(tx.c, e.Other)
	if !known {
		return
	}
	met := p.Met
	switch left := p.dropUpTo(e.Evidence.Time, tx.c.Level()); {
	case left && tx.isLeaving():
		tx.o.partners.Set(tx.c, e.Other, p)
	case left && tx.status.Excluded == "" && (e.Back || p.isAuthenticated()):
		tx.restoreLink(e.Other, &p, !e.Back || p.Met != met)
	default:
		tx.dropPartner(e.Other)
	}
}

// isLeaving reports whether the identifier is erased but not yet released by its home.
func (tx *txn) isLeaving() bool { return tx.status.Excluded == Erased && tx.status.isQueuing() }

// restoreLink resends a link that survived an erasure to the home and, with notify, to the
// partner.
func (tx *txn) restoreLink(other string, p *Partner, notify bool) {
	if best, _ := p.bestEvidence(&tx.guards); best != nil {
		p.Reported = nil
	}
	tx.reportLink(other, p)
	tx.o.partners.Set(tx.c, other, *p)
	if notify {
		tx.o.Pair.Emit(tx.c, other, &event.PairUpdated{Other: tx.c.Key(), Met: true,
			Evidence: event.LinkEvidence{Time: p.Met, Authenticated: p.isAuthenticated(), Brand: p.mainSender()}})
	}
}

// dropUpTo drops the evidence up to t and reports whether any is left. Where a rule's first
// event is dropped, the time of its last one stands in.
func (p *Partner) dropUpTo(t state.Time, level uint8) bool {
	p.Rules = slices.DeleteFunc(slices.Clone(p.Rules), func(w RuleEvidence) bool { return w.Last <= t })
	p.Splits = slices.DeleteFunc(slices.Clone(p.Splits), func(s Split) bool { return s.Time <= t })
	if p.Met <= t {
		p.Met = 0
	}
	for i := range p.Rules {
		w := &p.Rules[i]
		if w.First.Time <= t {
			source := w.First.Source
			w.First = event.LinkEvidence{Rule: w.First.Rule, Authenticated: w.First.Authenticated, Time: w.Last,
				IsAlias: w.First.IsAlias, Brand: w.First.Brand}
			if w.First.Rule == RuleReassigned && level >= feature.Subjects { // see [IsReassignment]
				w.First.Source = source
			}
		}
		if isEarlier(w.First.Time, p.Met) {
			p.Met = w.First.Time
		}
	}
	p.keepSendersAfter(t)
	return p.Met != 0 || len(p.Splits)+len(p.Matches) > 0
}

func (p *Partner) isAuthenticated() bool {
	return slices.ContainsFunc(p.Rules, func(w RuleEvidence) bool { return w.First.Authenticated })
}
