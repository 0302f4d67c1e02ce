package order

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/bidprice"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/deadline"
	"anabranch.dev/operators/order/sourcing"
	"anabranch.dev/operators/policy"
)

// sharedData is what orders read of the broadcast tables, looked up once per version of them.
type sharedData struct {
	version        operators.BroadcastVersion
	refreshes      uint64
	policy, shadow *event.Policy // the shadow may be nil
	scoresOn       bool
	creditOn       bool
	countsSales    bool
	samplesOrders  bool // for bid prices
	demandMap      *bidprice.DemandMap
	network        sourcing.Network
	deadlines      deadline.Planner
	firstQuestion  *event.PlaceQuestion // of an attempt to its SKUs. It is replaced, never changed

	fulfilmentOrders *event.OutputsPolicy // nil while their topic is off
}

// sharedCache keeps what all orders read of the broadcast tables, and looks at most once in a call whether they have changed.
type sharedCache struct {
	*call

	DemandMap operators.Broadcast[bidprice.DemandMap]

	data sharedData
}

// load is small enough to be inlined, so asking it whether something is switched on costs next to nothing.
func (sc *sharedCache) load() *sharedData {
	if !sc.sharedChecked {
		sc.refreshShared()
	}
	return &sc.data
}

// CountRefreshes says how often the data has been looked up anew.
func (sc *sharedCache) CountRefreshes() uint64 { return sc.load().refreshes }

func (sc *sharedCache) refreshShared() {
	changed := sc.data.version.Update(sc.r)
	if changed {
		s := &sc.data
		s.refreshes++
		s.policy, s.shadow = policy.Allocation(sc.r, sc.Policies), policy.AllocationShadow(sc.r, sc.Policies)
		s.scoresOn = policy.Scores(sc.r, sc.Policies).Scores.Enabled
		s.creditOn = policy.Credit(sc.r, sc.Policies).Credit.Enabled
		s.countsSales = policy.CountsSales(sc.r, sc.Policies)
		s.deadlines.Policy, s.deadlines.Allocation = policy.Deadlines(sc.r, sc.Policies), s.policy.Allocation
		s.deadlines.UseLevel(operators.LevelOf(sc.r))
		s.samplesOrders = policy.FindBidPricing(sc.r, sc.Policies) != nil
		if s.samplesOrders {
			s.demandMap = sc.DemandMap.Get(sc.r, event.DestinationsKey)
		}
		s.fulfilmentOrders = nil
		if outputs := policy.Outputs(sc.r, sc.Policies).Outputs; outputs.FulfilmentOrders {
			s.fulfilmentOrders = outputs
		}
		s.network.Refresh(sc.r, s.scoresOn)
		s.firstQuestion = &event.PlaceQuestion{Survey: true, Numbered: int64(len(s.network.Atlas.Places))}
	}
	sc.sharedChecked = true
}
