package replay

import (
	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// listBidLoads returns each order load with bid prices, and without them after the same preparation.
func listBidLoads() (loads []eventLoad) {
	for _, l := range orderLoads {
		loads = append(loads, l.withBidPrices(",bids", true), l.withBidPrices(",nobids", false))
	}
	return loads
}

// withBidPrices orders each SKU before the load begins, and lets the solver run. All are scarce.
func (l eventLoad) withBidPrices(suffix string, enabled bool) eventLoad {
	l.name += suffix
	l.delay = 2 * state.Minute
	l.prepare = func(m *machine) {
		p := *policy.Default(policy.NameAllocation).Allocation
		p.BidPrices = &event.BidPricePolicy{Enabled: enabled, SellThrough: state.One}
		e := operators.Event{Source: "bench", ID: "bids", Type: "policy.published", Time: loadStart,
			Payload: state.Nested{Value: &event.PolicyPublished{Name: policy.NameAllocation, Allocation: &p}}}
		m.applyAt(loadStart+state.Minute, []core.Item{{Command: &core.Command{Event: e}}})
		newOrder, made := orderLoad{skus: l.skus, lines: 1}.newOrders(), 0
		placeOrders := func(at state.Time) {
			orders := make([]state.Visitable, linesPerEntry)
			for i := range orders {
				made++
				_, orders[i] = newOrder(-made)
				orders[i].(*event.OrderPlaced).Lines[0].SKU = skuName(made % l.skus)
			}
			m.applyBytes(m.encodeEvents(l.topic, "order.placed", at, orders...))
		}
		for made < 2000 {
			placeOrders(loadStart + state.Minute)
		}
		priced := 0
		m.observe = func(r *operators.Record) {
			if d, ok := r.Payload.Value.(*event.AllocationDecided); ok && d.Cost.Terms.Opportunity > 0 {
				priced++
			}
		}
		if placeOrders(loadStart + state.Minute + l.delay); enabled && priced < linesPerEntry/2 {
			m.t.Fatalf("only %d of %d orders paid a bid price", priced, linesPerEntry)
		}
		m.observe, m.decided = nil, 0
	}
	return l
}
