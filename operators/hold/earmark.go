package hold

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// Earmark is what an order is to get of goods that are on their way. It becomes a claim as they arrive. Stored rows
// share it, so it is replaced and never changed.
type Earmark struct {
	Order string           `v:"order"`
	Claim int64            `v:"claim"` // the attempt of that claim, whose round is 1
	Lines []event.HoldPart `v:"lines"` // without places
	Lost  int64            `v:"lost"`  // units that the destination has reported as not having come
}

// NewEarmark returns what an order wants of a consignment.
func NewEarmark(e *event.ConsignmentMoved) *Earmark {
	m := &Earmark{Order: e.Order, Claim: e.Claim}
	for _, p := range e.Parts {
		if !p.IsSpare {
			m.Lines = AddUnits(m.Lines, event.HoldPart{Line: p.From.Line}, p.From.Quantity)
		}
	}
	return m
}

// Without takes parts off the earmark. It returns the rest of it, and the parts that it did not have.
func (m *Earmark) Without(parts []event.HoldPart, areLost bool) (rest *Earmark, others []event.HoldPart) {
	rest = new(*m)
	rest.Lines = slices.Clone(m.Lines)
	for _, p := range parts {
		var units int64
		if i := slices.IndexFunc(rest.Lines, func(l event.HoldPart) bool { return l.Line == p.Line }); i >= 0 {
			units = min(p.Quantity, rest.Lines[i].Quantity)
			rest.Lines[i].Quantity -= units
		}
		if areLost {
			rest.Lost += units
		}
		p.Quantity -= units
		if p.Quantity > 0 {
			others = append(others, p)
		}
	}
	return rest, others
}

// ClaimArrived reserves units that have arrived at a place, as far as they are earmarked, and returns the rest of the earmark.
func (b *Book) ClaimArrived(c operators.Context, r Resource, m *Earmark, at Place, units int64) *Earmark {
	var arrived []event.HoldPart
	for _, l := range m.Lines {
		taken := min(units, l.Quantity)
		units -= taken
		arrived = AddUnits(arrived, event.HoldPart{Line: l.Line, Location: at.Location, Pool: at.Pool}, taken)
	}
	if len(arrived) == 0 {
		return m
	}
	rest, _ := m.Without(arrived, false)
	earlier, isOpen := b.claims.read(c, claimKey(m.Order, m.Claim))
	flag := findRankedFlag(c)
	if isOpen {
		flag &= earlier.Number
		for _, p := range earlier.Parts {
			arrived = AddUnits(arrived, event.HoldPart{Line: p.Line, Location: p.Location, Pool: p.Pool}, p.Quantity)
		}
		b.closeClaim(c, r, &earlier)
	}
	b.addDecided(c, r, &Claim{Order: m.Order, Attempt: m.Claim, Round: 1, Number: flag, Parts: arrived, Ranks: earlier.Ranks})
	return rest
}
