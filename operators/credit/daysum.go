package credit

import (
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// DaySum is the sum of an account's postings of one day and currency. It is laid out as a [Posting], whose amounts
// are too small for a day of all sales in dong.
type DaySum struct {
	Day      string     `v:"day"`
	Currency string     `v:"currency"`
	Balance  BalanceSum `v:"balance"`
	Points   int64      `v:"points"`
}

func (s *DaySum) addPosting(level uint8, p *Posting) {
	s.Day, s.Currency, s.Points = p.Day, p.Currency, s.Points+p.Points
	event.AddToSum(level, &s.Balance.Amount, p.Balance.Amount)
	event.AddToSum(level, &s.Balance.Online, p.Balance.Online)
	event.AddToSum(level, &s.Balance.Offline, p.Balance.Offline)
	posted := p.Balance.Roles.ByRole()
	for i, role := range s.Balance.Roles.ByRole() {
		event.AddToSum(level, role, *posted[i])
	}
}

// BalanceSum is the sum of any number of [Balance] values.
type BalanceSum struct {
	Amount  state.WideDecimal `v:"amount"`
	Online  state.WideDecimal `v:"online"`
	Offline state.WideDecimal `v:"offline"`
	Roles   RoleSums          `v:"roles"`
}

func (b *BalanceSum) add(other *BalanceSum) {
	b.Amount, b.Online, b.Offline = b.Amount.Add(other.Amount), b.Online.Add(other.Online), b.Offline.Add(other.Offline)
	others := other.Roles.ByRole()
	for i, role := range b.Roles.ByRole() {
		*role = role.Add(*others[i])
	}
}

// RoleSums is credit by the role in which it was earned.
type RoleSums struct {
	Originator state.WideDecimal `v:"originator"` // the credit as originator
	Assister   state.WideDecimal `v:"assister"`   // the credit as assister
	Fulfiller  state.WideDecimal `v:"fulfiller"`  // the credit as fulfiller
	Service    state.WideDecimal `v:"service"`    // the credit for service
	Media      state.WideDecimal `v:"media"`      // the credit as a marketing medium
	Referrer   state.WideDecimal `v:"referrer"`   // the credit as referrer
}

// ByRole returns the sums in the order of [event.CreditRoles].
func (s *RoleSums) ByRole() [len(event.CreditRoles)]*state.WideDecimal {
	return [...]*state.WideDecimal{&s.Originator, &s.Assister, &s.Fulfiller, &s.Service, &s.Media, &s.Referrer}
}
