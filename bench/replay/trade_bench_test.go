package replay

import (
	"strconv"

	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
)

// listTradeLoads returns twins: orders of described products that the reports count, and that they don't.
func listTradeLoads() (loads []eventLoad) {
	counted := event.ReportsPolicy{CountSales: true}
	failed := chainLoad{stores: 2000, isSoldOut: true, hasProducts: true}.buildLoad(",failed") // the cheapest of all orders
	known := orderLoad{skus: 2000, places: 8, lines: 1, customers: 5000}.buildLoad("customers=5000")
	regular := orderLoad{skus: 50, places: 8, lines: 1, customers: 10}.buildLoad("customers=10") // of one brand; their purchases leave their timelines
	for _, load := range []eventLoad{buildPromisedLoad("decided", false), buildServedLoad(), buildCollectedLoad(), failed, known, regular} {
		loads = append(loads, withReports(load, ",counted", counted), withReports(load, ",uncounted", event.ReportsPolicy{}))
	}
	loads = append(loads, buildPickupLoad())
	return append(loads, withReports(known, ",brands", event.ReportsPolicy{CountSales: true, BrandCustomers: true}))
}

// buildPickupLoad has orders for pickup, which are only decided.
func buildPickupLoad() eventLoad {
	load := buildPromisedLoad("pickup", false)
	newOrders := load.newEvents
	load.newEvents = func() eventMaker {
		newOrder := newOrders()
		return func(n int) (string, state.Visitable) {
			eventType, e := newOrder(n)
			o := e.(*event.OrderPlaced)
			o.Destination, o.Pickup = nil, &event.Pickup{Location: placeName(n % load.places)}
			return eventType, e
		}
	}
	return load
}

// buildCollectedLoad is [buildServedLoad] for orders that their customers collect in a store.
func buildCollectedLoad() eventLoad {
	load := buildServedLoad()
	newEvents := load.newEvents
	load.name = "collected"
	load.newEvents = func() eventMaker {
		newEvent := newEvents()
		return func(n int) (string, state.Visitable) {
			eventType, e := newEvent(n)
			switch e := e.(type) {
			case *event.OrderPlaced:
				e.Destination, e.Pickup = nil, &event.Pickup{Location: placeName(n / 4 % load.places)}
			case *event.OrderShipped:
				return "order.collected", &event.OrderCollected{Order: e.Order}
			}
			return eventType, e
		}
	}
	return load
}

func withReports(load eventLoad, suffix string, reports event.ReportsPolicy) eventLoad {
	prepare := load.prepare
	load.name += suffix
	load.prepare = func(m *machine) {
		if prepare != nil {
			prepare(m)
		}
		for i := range load.skus {
			m.applyBytes(m.encodeEvents(retail.TopicReference, "product", loadStart+state.Minute, describeProduct(i)))
		}
		e := operators.Event{Source: "bench", ID: "reports", Type: "policy.published", Time: loadStart,
			Payload: state.Nested{Value: &event.PolicyPublished{Name: policy.NameReports, Reports: &reports}}}
		m.applyAt(loadStart+state.Minute, []core.Item{{Command: &core.Command{Event: e}}})
	}
	return load
}

// describeProduct gives five SKUs a style, and ten styles a brand.
func describeProduct(i int) *event.Product {
	return &event.Product{SKU: skuName(i), Style: "style-" + strconv.Itoa(i/5), Brand: "brand-" + strconv.Itoa(i/50), Category: "category-" + strconv.Itoa(i/5%40)}
}
