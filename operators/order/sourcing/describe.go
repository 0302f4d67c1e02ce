package sourcing

import (
	"fmt"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/state"
)

// This file answers what the reason of a decision says of a market. Its words are stored and published.

// NearestOffer is the nearest place and pool that knows the SKU, or nil. For a pickup only its store counts.
func (m *Market) NearestOffer(s *SKU) *Offer {
	var best *Offer
	for i := range s.Offers {
		f := &s.Offers[i]
		if f.Why != WhyOtherStore && (best == nil || m.Places[f.Place].isNearerThan(&m.Places[best.Place])) {
			best = f
		}
	}
	return best
}

// isNearerThan takes an unknown distance for the longest.
func (p *Place) isNearerThan(q *Place) bool {
	if p.LacksDistance() != q.LacksDistance() {
		return q.LacksDistance()
	}
	return p.Metres < q.Metres
}

// ExplainsShortage reports whether an offer would have served but for its reason. A rejection may have taken its units off the ATP.
func (m *Market) ExplainsShortage(f *Offer) bool {
	if f.Why == whyRejected && m.Level >= feature.UnfoundUnits {
		return f.At.OnHand > f.At.Reserved
	}
	return f.At.ATP > 0 && f.Why != WhyOtherStore
}

// DescribeOffer describes what one place has and why that is not enough.
func (m *Market) DescribeOffer(f *Offer, s *SKU) string {
	if f.Why != "" {
		return f.At.Location + ": " + f.Why
	}
	return fmt.Sprintf("%s: %d to promise (%s)", f.At.Location, event.InUnits(f.At.ATP, s.Decimals),
		describeStock(f.At, m.countDoubted(f.At, s), s.Decimals))
}

// countDoubted is the part of what a place keeps back that is no safety stock: units that were not found or whose tags are
// missing, and the discount for low confidence. Answers carry only the sum.
func (m *Market) countDoubted(at *event.Available, s *SKU) int64 {
	if at.Confidence == state.One || m.Level < feature.DoubtedStock {
		return 0
	}
	safety := m.Policy.SafetyStock * event.Scale(s.Decimals)
	if p := m.assessor.network.Products.Get(m.assessor.r, s.Name); p != nil && !p.Deleted && p.SafetyStock != 0 {
		safety = p.SafetyStock
	}
	return max(0, at.SafetyStock-safety)
}

func describeStock(at *event.Available, doubted, decimals int64) string {
	p := hold.PositionOf(at)
	p.SafetyStock, p.InDoubt = p.SafetyStock-doubted, doubted
	text := fmt.Sprintf("%d on hand", event.InUnits(p.OnHand, decimals))
	for _, d := range p.Deductions() {
		if d.Units > 0 {
			text += fmt.Sprintf(", %d %s", event.InUnits(d.Units, decimals), d.Name)
		}
	}
	return text
}

// IsNearest reports whether this call has chosen a place that is nearer than all others. It is a
// shortcut that saves most orders the work of [Market.NearestWithAll].
func (m *Market) IsNearest(place int) bool {
	for k := range m.Places {
		if k != place && m.Places[k].Metres <= m.Places[place].Metres {
			return false
		}
	}
	return m.HasExactChoice()
}
