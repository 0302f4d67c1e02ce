package replay

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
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
	l.prepare = func(m *machine) { m.prepareBidPrices(l.skus, enabled) }
	return l
}

// prepareBidPrices takes two minutes of log time.
func (m *machine) prepareBidPrices(skus int, enabled bool) {
	m.publishAllocationPolicy(func(p *event.AllocationPolicy) {
		p.BidPrices = &event.BidPricePolicy{Enabled: enabled, SellThrough: state.One}
	})
	newOrder, made := orderLoad{skus: skus, lines: 1}.newOrders(), 0
	placeOrders := func(at state.Time) {
		orders := make([]state.Visitable, linesPerEntry)
		for i := range orders {
			made++
			_, orders[i] = newOrder(-made)
			orders[i].(*event.OrderPlaced).Lines[0].SKU = skuName(made % skus)
		}
		m.applyBytes(m.encodeEvents(retail.TopicSales, "order.placed", at, orders...))
	}
	for made < 2000 {
		placeOrders(loadStart + state.Minute)
	}
	m.passSteps(loadStart + 3*state.Minute - state.Second)
	priced := 0
	m.observe = func(r *operators.Record) {
		if d, ok := r.Payload.Value.(*event.AllocationDecided); ok && d.Cost.Terms.Opportunity > 0 {
			priced++
		}
	}
	placeOrders(loadStart + 3*state.Minute)
	if enabled && priced < linesPerEntry/2 {
		m.t.Fatalf("only %d of %d orders paid a bid price", priced, linesPerEntry)
	}
	m.observe, m.decided = nil, 0
}
