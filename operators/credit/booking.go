package credit

import (
	"slices"

	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// listShares divides a sale among the roles, and each role's part among its parties. The originator gets
// the rest: the parts of roles that nobody has, and what rounding leaves. So the shares sum to 1 exactly.
func (s *Sale) listShares() []event.CreditShare {
	worth := s.worth()
	if worth >= 0 {
		return s.divideAmount(worth)
	}
	// A refund is rounded as the sale that it undoes.
	shares := s.divideAmount(-worth)
	for i := range shares {
		shares[i].Amount = -shares[i].Amount
	}
	return shares
}

func (s *Sale) divideAmount(worth state.Decimal) []event.CreditShare {
	if worth == 0 {
		return nil
	}
	shares := append(make([]event.CreditShare, 0, len(s.Parties)), s.Parties[0].newShare(state.One, worth))
	for i, part := range s.Split.ByRole() {
		var weights, before state.Decimal
		if event.CreditRoles[i] == event.CreditFulfiller {
			weights = s.Backordered // nobody serves these goods yet
		}
		for _, p := range s.Parties[1:] {
			if p.Role == event.CreditRoles[i] {
				weights += p.Weight
			}
		}
		amount := event.ShareOf(worth, 0, *part, state.One)
		for _, p := range s.Parties[1:] {
			if p.Role == event.CreditRoles[i] && *part > 0 {
				x := p.newShare(event.ShareOf(*part, before, p.Weight, weights), event.ShareOf(amount, before, p.Weight, weights))
				shares[0].Share, shares[0].Amount = shares[0].Share-x.Share, shares[0].Amount-x.Amount
				shares, before = append(shares, x), before+p.Weight
			}
		}
	}
	return shares
}

func (p *Party) newShare(share, amount state.Decimal) event.CreditShare {
	return event.CreditShare{Account: p.Account, Role: p.Role, Department: p.Department, Share: share, Amount: amount, Because: p.Because}
}

// countsFor reports whether a sale counts for a target.
func (s *Sale) countsFor(target string) bool {
	at := slices.IndexFunc(s.Parties, func(p Party) bool { return p.Target == target })
	return at == 0 || at > 0 && s.BothTargets
}

// booking collects the difference between two states of a sale.
type booking struct {
	entries  []event.CreditEntry // the first is that of [AccountSales]
	accounts []string
	balances []Balance // of each of the accounts
	calendar policy.Calendar
}

// bookChange stores a sale, and books what has changed for anybody.
func (o *Ledger) bookChange(c operators.Context, before, s *Sale, reason string) {
	o.sales.Put(c, "", s)
	b, shares := operators.Scratch[booking](c), s.listShares()
	o.Campaigns.followSale(c, s)
	o.reportGuided(c, before, s)
	b.entries = append(b.entries[:0], event.CreditEntry{Account: AccountSales, Amount: before.worth() - s.worth()})
	b.accounts, b.balances = append(b.accounts[:0], AccountSales), append(b.balances[:0], Balance{})
	if reason != reasonReattributed || !planted.Is("credit: a late link credits a sale twice") {
		b.addShares(before, before.listShares(), -1)
	}
	b.addShares(s, shares, 1)
	total := b.balances[0]
	entries := slices.DeleteFunc(b.entries, func(e event.CreditEntry) bool { return e.Amount == 0 })
	if len(entries) == 0 && total == (Balance{}) {
		return
	}

	// A correction counts on its own day, since that of the sale may have been paid out.
	at := s.Time
	if reason == reasonReattributed {
		at = max(at, c.LogTime()) // its cause is old
	} else if len(before.Parties) > 0 {
		at = max(at, c.EventTime())
	}
	day := b.calendar.DateAtLocation(c, o.Reference.Locations, s.Location, at)
	for i, account := range b.accounts {
		if b.balances[i] != (Balance{}) {
			o.Post.Emit(c, account, &Posting{Day: day, Currency: s.Currency, Balance: b.balances[i]})
		}
	}
	o.Booked.Emit(c, c.Key(), &event.CreditBooked{Sale: c.Key(), Reason: reason, Day: day, Currency: s.Currency,
		Amount: total.Amount, Online: total.Online, Offline: total.Offline, Entries: slices.Clone(entries), Shares: shares,
		Policy: event.PolicyRef{Name: policy.NameCredit, Version: s.Policy}})
}

// addShares books the shares of a sale, or with a sign of -1 reverses them.
func (b *booking) addShares(s *Sale, shares []event.CreditShare, sign state.Decimal) {
	online, offline := s.countsFor(targetOnline), s.countsFor(targetOffline)
	for _, x := range shares {
		change := Balance{Amount: sign * x.Amount}
		*change.Roles.ByRole()[slices.Index(event.CreditRoles[:], x.Role)] = change.Amount
		if online {
			change.Online = change.Amount
		}
		if offline {
			change.Offline = change.Amount
		}
		for _, account := range [...]string{AccountSales, x.Account, departmentPrefix + x.Department} {
			at := slices.Index(b.accounts, account)
			if at < 0 {
				at, b.accounts, b.balances = len(b.accounts), append(b.accounts, account), append(b.balances, Balance{})
			}
			b.balances[at].add(&change)
		}
		at := slices.IndexFunc(b.entries, func(e event.CreditEntry) bool { return e.Account == x.Account && e.Role == x.Role })
		if at < 0 {
			at, b.entries = len(b.entries), append(b.entries, event.CreditEntry{Account: x.Account, Role: x.Role, Department: x.Department})
		}
		b.entries[at].Amount += change.Amount
	}
}
