package order

import (
	"fmt"
	"slices"

	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/sourcing"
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
	near := a.market.NearestOffer(s.SKU)
	switch {
	case near == nil:
		return a.describeShortage(s)
	case a.market.UsableUnits(near) == 0:
		return a.market.DescribeOffer(near, s.SKU)
	case s.resource.State == orderrow.ResourceRefused:
		return a.describeShortage(s)
	}
	return "can't be filled whole"
}

const whyTimedOut = "no answer in time"

// describeShortage is the reason of a line that gets less than it wants.
func (a *attempt) describeShortage(s *skuDemand) string {
	if s.resource.Fault != "" {
		return "fault:" + s.resource.Fault
	}
	if s.resource.State == orderrow.ResourceAsked || a.timedOut && a.rows.Search != nil && a.head.Phase != orderrow.Holding {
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
		if objection == "" && a.market.ExplainsShortage(f) {
			objection = f.Why
		}
	}
	switch {
	case s.resource.State == orderrow.ResourceRefused:
		return "taken by others"
	case usable > 0 && a.timedOut:
		return wordAt(a.c.Level(), whyTimedOut)
	case usable > 0:
		return sourcing.WhyShort
	case objection != "":
		return objection
	}
	return "nothing to promise"
}
