package holdout

import (
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Arm is where a customer is counted.
//
// Those who merge within an arm are set apart like those who merge across. With a tenth held out, nine in ten merges of
// a held-out customer cross the arms, but only one in ten of a treated one. Leaving out only those would take far more of
// the active customers from the held-out arm, and show a lift where there is none.
type Arm int

// The arms. Only the first two are compared.
const (
	HeldOut Arm = iota
	Treated
	MergedAcross
	MergedWithin
)

// Customer is the identifiers that are one customer now.
type Customer struct {
	ID      string
	Members []Member
}

// Member is an identifier.
type Member struct {
	Active state.Time // event time of its first fact or consent, or 0
	Ledger
}

// Subject is a customer as one period of a hold-out has seen them.
type Subject struct {
	Totals []Total // one for each currency

	standing Standing
	isActive bool
}

// ListSubjects returns who a customer was at the end of a period, or is now if it runs. That is nobody if they
// came later, and several people if they have merged since.
func ListSubjects(c *Customer, p *event.HoldOutPeriod) (list []Subject) {
	for i := range c.Members {
		m := &c.Members[i]
		own := findStanding(m.Standings, p)
		own.settleCustomer(c.ID, p)
		at := slices.IndexFunc(list, func(s Subject) bool { return s.standing.Former == own.Former })
		if at < 0 {
			at = len(list)
			list = append(list, Subject{standing: own})
		}
		s := &list[at]
		s.standing.addMerge(own)
		s.isActive = s.isActive || isActiveIn(m.Active, p)
		for _, t := range m.Totals {
			if t.isOf(p) {
				s.Totals = AddTotal(s.Totals, t)
			}
		}
	}
	return slices.DeleteFunc(list, func(s Subject) bool { return !s.isActive })
}

// FindArm returns where the subject is counted.
func (s *Subject) FindArm() Arm {
	switch {
	case s.standing.Crossed:
		return MergedAcross
	case s.standing.Merged:
		return MergedWithin
	case s.standing.WasHeldOut:
		return HeldOut
	}
	return Treated
}
