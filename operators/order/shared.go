package order

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/bidprice"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/sourcing"
	"anabranch.dev/operators/policy"
)

// sharedData is what orders read of the broadcast tables, looked up once per version of them.
type sharedData struct {
	version        operators.BroadcastVersion
	policy, shadow *event.Policy // the shadow may be nil
	scoresOn       bool
	creditOn       bool
	countsSales    bool
	samplesOrders  bool // for bid prices
	demandMap      *bidprice.DemandMap
	network        sourcing.Network
}

// loadShared is small enough to be inlined, so asking it whether something is switched on costs next to nothing.
func (o *Order) loadShared() *sharedData {
	if !o.sharedChecked {
		o.refreshShared()
	}
	return &o.scratch.shared
}

func (o *Order) refreshShared() {
	if s := &o.scratch.shared; s.version.Update(o.r) {
		s.policy, s.shadow = policy.Allocation(o.r, o.Policies), policy.AllocationShadow(o.r, o.Policies)
		s.scoresOn = policy.Scores(o.r, o.Policies).Scores.Enabled
		s.creditOn = policy.Credit(o.r, o.Policies).Credit.Enabled
		s.countsSales = policy.CountsSales(o.r, o.Policies)
		s.samplesOrders = policy.FindBidPricing(o.r, o.Policies) != nil
		if s.samplesOrders {
			s.demandMap = o.DemandMap.Get(o.r, event.DestinationsKey)
		}
		s.network.Refresh(o.r, s.scoresOn)
	}
	o.sharedChecked = true
}
