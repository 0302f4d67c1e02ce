package identity

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// An activity may name only a household's phone number, and the payment token of one of the household's accounts. The
// number then offers the activity to the event's other identifiers first, and takes it back if none tells the account.

// householdTxn does the work of such an identifier, or of one that it asks, within a call.
type householdTxn struct{ *txn }

// maxHouseholdAccounts bounds the size of an offer.
//
// Limit (customers): Accounts of one email address or phone number that an event's other identifiers can tell apart.
// Beyond (forgets household_accounts): An event of a further account counts for the owner of the address or number.
const maxHouseholdAccounts = 32

// noteUsers marks this identifier if its new partner is the second account of one type. The mark spares all other
// identifiers a look at their partners for each event.
func (tx householdTxn) noteUsers(partner string) {
	if !tx.status.HasSeveralUsers && tx.c.Level() >= feature.Subjects && tx.o.partners.Count(tx.c) > 1 &&
		tx.guards.ClassOf(partner) == ClassAccount && tx.guards.ClassOf(tx.c.Key()) != ClassAccount {
		tx.status.HasSeveralUsers = len(tx.o.partners.FirstKeys(tx.c, TypeOf(partner)+":", 2)) > 1
	}
}

// prefersOthers reports whether this identifier lets the remaining candidates take a fact first.
func (tx householdTxn) prefersOthers(m *event.MemberUpdated) bool {
	route := m.Route
	if !tx.status.HasSeveralUsers || m.Fact == nil || len(route.Accounts) > 0 || len(route.Others) == 0 ||
		m.Hops+int64(len(route.Others)) >= maxCandidates || tx.guards.compareCandidates(tx.c.Key(), route.Others[0]) > 0 {
		return false
	}
	accounts := tx.listAccounts(route.Brand) // sorted by type
	return len(slices.CompactFunc(slices.Clone(accounts), func(a, b string) bool { return TypeOf(a) == TypeOf(b) })) <
		len(accounts)
}

func (tx householdTxn) offerToOthers(m *event.MemberUpdated) {
	accounts := tx.listAccounts(m.Route.Brand)
	if len(accounts) > maxHouseholdAccounts {
		operators.CountForgotten(tx.c, "household_accounts", 1)
		accounts = accounts[:maxHouseholdAccounts]
	}
	m.Route.Others, m.Route.Accounts = append(slices.Clone(m.Route.Others), tx.c.Key()), accounts
	tx.passOffer(m)
}

// tellsAccount reports whether one of a household's accounts uses this identifier, and no other account does.
func (tx householdTxn) tellsAccount(m *event.MemberUpdated) bool {
	if s := &tx.status; s.Excluded != "" || s.predatesReturn(m.Fact.Time) || tx.isSharedFor(m.Route.Brand) {
		return false
	}
	accounts := tx.listAccounts(m.Route.Brand)
	return len(accounts) == 1 && slices.Contains(m.Route.Accounts, accounts[0])
}

// takeBack restores the candidates of a fact that no other identifier has taken, in case this one becomes shared.
func (tx householdTxn) takeBack(m *event.MemberUpdated) {
	if d := tx.findDocument(DocumentOf(m.Fact)); d != nil {
		m.Route.Others = d.Others
	}
}
