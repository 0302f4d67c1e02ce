package identity

import (
	"slices"
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// recordConsent gives a grant to its subject, and a withdrawal to every identifier that it names.
func (o *Operator) recordConsent(c operators.Context, e *event.ConsentChanged) error {
	if err := validateIdentifiers(e.Identifiers, 1); err != nil {
		return err
	}
	tx := o.beginTxn(c)
	consent := &event.Consent{Purpose: e.Purpose, Medium: e.Medium, Brand: e.Brand, Granted: e.Granted, Time: c.EventTime()}
	if c.Level() < feature.Subjects {
		tx.recordLegacyConsent(e.Identifiers, consent)
		return tx.finishCall()
	}
	m, candidates := event.MemberUpdated{Consent: consent}, tx.guards.listCandidates(e.Identifiers)
	// Another customer's grant must not bring an erased person back. A returning person may have a new account.
	if s := &tx.status; e.Granted && (s.Excluded == Erased && consent.Time > s.Erased || *s == Status{}) {
		tx.sendToEach(candidates, event.RouteReturn, m) // first, so that the event's links count
	}
	sendSubjectRecipient(tx, e.Identifiers, consent.Time)
	tx.linkCooccurring(e.Identifiers, consent.Time, c.Cause().Source, c.Cause().ID)
	if !e.Granted || planted.Is("identity: a grant reaches all that it names") {
		tx.sendToEach(candidates[1:], event.RouteCopy, m)
	}
	m.Route = &event.SubjectRoute{Brand: findBrand(e.Identifiers)}
	tx.offerToCandidates(&m, candidates)
	return tx.finishCall()
}

// sendToEach sends a consent or traits to some identifiers, which may include this one.
func (tx *txn) sendToEach(keys []string, kind string, m event.MemberUpdated) {
	for _, key := range keys {
		m.Identifier, m.Route = key, &event.SubjectRoute{Kind: kind}
		if key == tx.c.Key() {
			tx.continueRoute(new(m))
		} else {
			tx.o.Seek.Emit(tx.c, key, new(m))
		}
	}
}

func isWithdrawal(m *event.MemberUpdated) bool { return m.Consent != nil && !m.Consent.Granted }

// considerWithdrawal is considerOffer for a withdrawal of consent. One that names only shared identifiers could be
// from any of their users, so it reaches them all. If it finds a subject, the subject's home decides on that.
func (tx *txn) considerWithdrawal(m *event.MemberUpdated) {
	route, copied := m.Route, event.MemberUpdated{Consent: m.Consent}
	if !tx.isSharedFor(route.Brand) && tx.admitEvent(m.Consent.Time, false) {
		tx.withdrawForUsers(m.Consent) // those whom a brand's void links have cut off
		route.Skipped, route.Others = slices.Concat(route.Skipped, route.Others), nil
		tx.sendToHome(m)
		return
	}
	if tx.status.Excluded == "" { // it is shared only for the brand
		tx.sendToEach([]string{tx.c.Key()}, event.RouteCopy, copied)
	}
	route.Skipped = append(slices.Clip(route.Skipped), tx.c.Key())
	switch {
	case !tx.isSharedFor(route.Brand): // an erased person or an employee has no profile to opt out
	case len(route.Others) > 0 && m.Hops < maxCandidates:
		tx.passOffer(m)
	default:
		tx.sendToEach(slices.Concat(route.Skipped, route.Others), event.RouteUsers, copied)
	}
}

// Limit (customers): Opt-outs per shared identifier, by purpose, medium and brand.
// Beyond (forgets shared_opt_outs): The opt-out still reaches the identifier's known users. Another stored opt-out is
// dropped, and no longer reaches users whose links arrive late.
const maxWithdrawals = 256

// withdrawForUsers stores a withdrawal at a shared identifier, and begins to send it to the identifier's users.
// It skips a store's tablet, which is nobody's address.
func (tx *txn) withdrawForUsers(x *event.Consent) {
	o, c := tx.o, tx.c
	if tx.status.Excluded != Shared && !o.sharedBy.HasRows(c) || tx.guards.ClassOf(c.Key()) == ClassDevice {
		return
	}
	row := hashName(x.Purpose, x.Medium, x.Brand)
	switch stored := o.withdrawals.Stored(c, row); {
	case stored != nil && stored.Time >= x.Time:
		return
	case stored == nil && o.withdrawals.Count(c) >= maxWithdrawals:
		operators.CountForgotten(c, "shared_opt_outs", 1)
		o.withdrawals.Delete(c, o.withdrawals.FirstKeys(c, "", 1)[0])
	}
	o.withdrawals.Put(c, row, x)
	o.withdrawSteps.Continue(c, tx.sendWithdrawal(row, ""))
}

// sendWithdrawal sends a stored withdrawal to one step of the partners.
func (tx *txn) sendWithdrawal(row, from string) operators.Progress {
	x := tx.o.withdrawals.Stored(tx.c, row)
	if x == nil {
		return operators.Done()
	}
	var users []string
	next := operators.ScanPage(tx.c, tx.o.partners, from, tx.o.withdrawSteps.Limit(tx.c), func(key string, p *Partner) {
		isCutOff := tx.status.Excluded == Shared || p.hasVoidSender() // the home reaches the others
		if isCutOff && p.Met != 0 && p.Met <= x.Time && tx.guards.ClassOf(key) != ClassDevice {
			users = append(users, key)
		}
	})
	tx.sendToEach(users, event.RouteCopy, event.MemberUpdated{Consent: x})
	return operators.MoreIf(next != "", row+"/"+next)
}

func (o *Operator) continueWithdrawing(c operators.Context, id string) (operators.Progress, error) {
	tx := o.beginTxn(c)
	row, from, _ := strings.Cut(id, "/")
	progress := tx.sendWithdrawal(row, from)
	return progress, tx.finishCall()
}

// keepsUser reports whether this identifier keeps a partner once it is shared, for withdrawals to reach them.
func (tx *txn) keepsUser(other string) bool {
	return tx.c.Level() >= feature.Subjects &&
		tx.guards.ClassOf(tx.c.Key()) != ClassDevice && tx.guards.ClassOf(other) != ClassDevice
}

// noteUser records a partner of a shared identifier. A link that arrives late gets the withdrawals that it has missed.
func (tx *txn) noteUser(other string, ev *event.LinkEvidence) {
	if tx.status.Excluded != Shared || !tx.keepsUser(other) {
		return
	}
	p, known := tx.o.partners.Get(tx.c, other)
	if !isEarlier(ev.Time, p.Met) || !known && !tx.admitPartner("") {
		return
	}
	tx.o.partners.Set(tx.c, other, Partner{Met: ev.Time})
	tx.o.withdrawals.Each(tx.c, "", func(_ string, x *event.Consent) {
		if ev.Time <= x.Time {
			tx.sendToEach([]string{other}, event.RouteCopy, event.MemberUpdated{Consent: x})
		}
	})
}
