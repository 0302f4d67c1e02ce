package sourcing

import (
	"fmt"
	"slices"

	"anabranch.dev/operators/event"
)

// Reasons why a place is out while units are moved.
const (
	whyLeft     = "moved_away" // the units are to leave it
	whyNotNamed = "not_named"  // a person has named another
)

// Move narrows the places of an attempt that moves units.
type Move struct {
	To   string // the only place that may serve, or ""
	From []string
}

// isNamed reports whether a person has chosen a location. That outweighs its rejections, and that it is late.
func (r *Request) isNamed(location string) bool { return r.Move != nil && r.Move.To == location }

// excludeForPast returns why the order's earlier attempts, or its move, rule out a location. It is "" if they don't.
func (r *Request) excludeForPast(location string) string {
	switch {
	case r.isNamed(location):
		return ""
	case r.Move != nil && r.Move.To != "":
		return whyNotNamed
	case r.Move != nil && slices.Contains(r.Move.From, location):
		return whyLeft
	case r.Order.IsRejectedBy(location):
		return whyRejected
	}
	return ""
}

// DescribeNamed says why the place that a person has named can't serve all the units.
func (m *Market) DescribeNamed() string {
	for i := range m.SKUs {
		s := &m.SKUs[i]
		if m.UsableTotal(s) >= s.Quantity {
			continue
		}
		text := fmt.Sprintf("%d × %s wanted; ", event.InUnits(s.Quantity, s.Decimals), s.Name)
		at := slices.IndexFunc(s.Offers, func(f Offer) bool { return f.At.Location == m.Move.To })
		if at < 0 {
			return text + m.Move.To + " has none to promise"
		}
		return text + m.DescribeOffer(&s.Offers[at], s)
	}
	return "other orders have taken what " + m.Move.To + " had"
}
