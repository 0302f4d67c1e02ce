package order

import (
	"fmt"
	"slices"

	"anabranch.dev/internal/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/sourcing"
	"anabranch.dev/state"
)

// describeFailure explains a decision without any source.
func (a *attempt) describeFailure() string {
	if a.market.SeeksStore() {
		return "no store can have everything ready"
	}
	if a.extras.Bundles && slices.ContainsFunc(a.skus, func(s skuDemand) bool { return a.market.UsableTotal(s.SKU) >= s.Quantity }) && a.policy.Allocation.PartialOrders {
		return "no whole bundle is to be had"
	}
	if len(a.skus) != 1 {
		if !a.policy.Allocation.PartialOrders {
			return "can't be filled whole"
		}
		return fmt.Sprintf("nothing to promise for %d SKUs", len(a.skus))
	}
	s := &a.skus[0]
	near := a.nearestOffer(s)
	switch {
	case near == nil:
		return a.describeShortage(s)
	case a.market.UsableUnits(near) == 0:
		return a.describeOffer(near, s)
	case s.resource.State == resourceRefused:
		return a.describeShortage(s)
	}
	return "can't be filled whole"
}

// nearestOffer is the nearest place and pool that knows the SKU, or nil. For a pickup only its store counts.
func (a *attempt) nearestOffer(s *skuDemand) *sourcing.Offer {
	var best *sourcing.Offer
	for i := range s.Offers {
		f := &s.Offers[i]
		if f.Why != sourcing.WhyOtherStore && (best == nil || a.market.Places[f.Place].Metres < a.market.Places[best.Place].Metres) {
			best = f
		}
	}
	return best
}

// describeOffer describes what one place has and why that is not enough.
func (a *attempt) describeOffer(f *sourcing.Offer, s *skuDemand) string {
	if f.Why != "" {
		return f.At.Location + ": " + f.Why
	}
	return fmt.Sprintf("%s: %d to promise (%s)", f.At.Location, event.InUnits(f.At.ATP, s.Decimals),
		describeStock(f.At, a.countDoubted(f.At, s), s.Decimals))
}

// countDoubted is the part of what a place keeps back that is no safety stock: units whose tags are
// missing, and the discount for low confidence. Answers carry only the sum.
func (a *attempt) countDoubted(at *event.Available, s *skuDemand) int64 {
	if at.Confidence == state.One || a.c.Level() < feature.DoubtedStock {
		return 0
	}
	safety := a.policy.Allocation.SafetyStock * event.Scale(s.Decimals)
	if p := a.Products.Get(a.c, s.Name); p != nil && !p.Deleted && p.SafetyStock != 0 {
		safety = p.SafetyStock
	}
	return max(0, at.SafetyStock-safety)
}

func describeStock(at *event.Available, doubted, decimals int64) string {
	text := fmt.Sprintf("%d on hand", event.InUnits(at.OnHand, decimals))
	for _, part := range []struct {
		units int64
		name  string
	}{{at.Reserved, "reserved"}, {at.Withheld, "withheld"}, {at.SafetyStock - doubted, "safety"}, {doubted, "in doubt"}} {
		if part.units > 0 {
			text += fmt.Sprintf(", %d %s", event.InUnits(part.units, decimals), part.name)
		}
	}
	return text
}

const whyTimedOut = "no answer in time"

// describeShortage is the reason of a line that gets less than it wants.
func (a *attempt) describeShortage(s *skuDemand) string {
	if s.resource.Fault != "" {
		return "fault:" + s.resource.Fault
	}
	if s.resource.State == resourceAsked || a.timedOut && a.rows.search != nil && a.head.State != Holding {
		return whyTimedOut
	}
	if len(s.Offers) == 0 && s.Survey == nil && len(s.Listed) == 0 {
		return "no stock known"
	}
	var usable int64
	objection := ""
	for i := range s.Offers {
		f := &s.Offers[i]
		usable += a.market.UsableUnits(f)
		if objection == "" && f.At.ATP > 0 && f.Why != sourcing.WhyOtherStore {
			objection = f.Why
		}
	}
	switch {
	case s.resource.State == resourceRefused:
		return "taken by others"
	case usable > 0 && a.timedOut && a.c.Level() >= feature.TimeoutReason:
		return whyTimedOut
	case usable > 0:
		return sourcing.WhyShort
	case objection != "":
		return objection
	}
	return "nothing to promise"
}
