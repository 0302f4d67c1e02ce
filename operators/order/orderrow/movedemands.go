package orderrow

import (
	"cmp"
	"fmt"
	"slices"

	"anabranch.dev/operators/event"
)

// ListDemands completes a move and returns its demands, for some lines or with none for all. A quantity of 0 means all
// that can be moved. If the move is not possible, it says why.
func (m *Move) ListDemands(rows *Rows, only []event.HoldPart) (demands []Demand, obstacle string) {
	lines := rows.CopyLines()
	if len(only) > 0 {
		lines = nil
	}
	for _, named := range only {
		l, known := rows.ReadLine(named.Line)
		if !known {
			return nil, fmt.Sprintf("the order has no line %d", named.Line)
		}
		lines = append(lines, l)
	}
	if len(m.From) == 0 {
		m.chooseUnits(lines)
	}
	if len(m.From) > MaxLeft {
		return nil, fmt.Sprintf("its units are at more than %d locations: name one, or some lines", MaxLeft)
	}
	splitsBundle := func(l Line) bool { return l.Bundle != nil && l.CountUnreserved() > 0 }
	if len(only) > 0 && m.TakesUnreserved && slices.ContainsFunc(lines, splitsBundle) {
		return nil, "only whole bundles are reserved, so name no lines"
	}
	var reserved int64 // of the units that move
	for i := range lines {
		l := &lines[i]
		if slices.ContainsFunc(l.Parts, func(p ReservedPart) bool { return m.Takes(&p) && p.DecidedBy() < m.FirstAttempt }) {
			return nil, "the location keeps units of an earlier decision"
		}
		units := m.CountMovable(l)
		if len(only) > 0 {
			if units < max(1, only[i].Quantity) {
				return nil, fmt.Sprintf("line %d has %d units that can be moved", l.Line, units)
			}
			units = cmp.Or(only[i].Quantity, units)
		}
		if units > 0 {
			demands = append(demands, Demand{SKU: l.SKU, Line: l.Line, Quantity: units, Decimals: l.Decimals})
		}
		if m.TakesUnreserved {
			units = max(0, units-l.CountUnreserved())
		}
		reserved += units
	}
	if len(demands) == 0 {
		return nil, m.describeNothing()
	}
	return demands, m.settleStore(rows, reserved)
}

// chooseUnits says which units are meant if nobody has said where they are. A move to a named place takes all. Sourcing
// again is for those that have no place, and only if there are none for the reserved ones.
func (m *Move) chooseUnits(lines []Line) {
	m.TakesUnreserved = slices.ContainsFunc(lines, func(l Line) bool { return l.CountUnreserved() > 0 })
	if m.To != "" || m.TakesUnreserved {
		return
	}
	for i := range lines {
		for _, p := range lines[i].Parts {
			m.From = append(m.From, p.Location)
		}
	}
	slices.Sort(m.From)
	m.From = slices.Compact(m.From)
}

func (m *Move) describeNothing() string {
	switch {
	case len(m.From) > 0:
		return "nothing that can be moved is reserved at " + m.From[0]
	case m.To != "":
		return "all its units have left, are cancelled, or are at " + m.To + " already"
	}
	return "all its units have left or are cancelled"
}

// settleStore notes whether the move takes a pickup to another store, and says why if it may not. A customer comes
// to one store, and only a person may change the one that the customer has named.
func (m *Move) settleStore(rows *Rows, reserved int64) (obstacle string) {
	x := rows.Head.ReadExtras()
	staysAtStore := m.To == "" && len(m.From) == 0 || m.To != "" && m.To == x.Store
	switch {
	case x.Pickup == nil || x.Pickup.ShipToStore || staysAtStore:
		return ""
	case m.To == "" && x.Pickup.Location != "":
		return "the customer has chosen the store, so only a move to a named one can change it"
	case reserved < rows.Head.Reserved:
		return "a pickup moves to another store only as a whole"
	}
	m.ChangesStore = true
	return ""
}
