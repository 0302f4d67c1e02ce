package policy

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// UsesBidPrices reports whether a policy adds the opportunity cost of units to its plans.
func UsesBidPrices(p *event.AllocationPolicy) bool { return p.BidPrices != nil && p.BidPrices.Enabled }

// FindBidPricing returns the policy for which bid prices are solved: the one in force, or else its
// shadow. It returns nil if neither uses them.
func FindBidPricing(r operators.Reader, policies operators.Broadcast[event.Policy]) *event.AllocationPolicy {
	for _, p := range [...]*event.Policy{Allocation(r, policies), AllocationShadow(r, policies)} {
		if p != nil && UsesBidPrices(p.Allocation) {
			return p.Allocation
		}
	}
	return nil
}

func (k *checker) checkBidPrices(p *event.BidPricePolicy) {
	if p == nil {
		return
	}
	if p.Horizon != 0 && (p.Horizon < state.Day || p.Horizon > event.MaxBidPricesAhead) {
		k.faultf("bid_prices.horizon_us: %d is not between 1 and 365 d", int64(p.Horizon))
	}
	k.checkShare("bid_prices.sell_through", p.SellThrough)
	k.checkShare("bid_prices.margin", p.Margin)
}
