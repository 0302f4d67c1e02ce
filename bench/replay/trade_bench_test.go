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
	for _, load := range []eventLoad{buildPromisedLoad("decided", false), buildServedLoad()} {
		loads = append(loads, withCounting(load, ",counted", true), withCounting(load, ",uncounted", false))
	}
	return loads
}

func withCounting(load eventLoad, suffix string, isOn bool) eventLoad {
	prepare := load.prepare
	load.name += suffix
	load.prepare = func(m *machine) {
		prepare(m)
		for i := range load.skus {
			m.applyBytes(m.encodeEvents(retail.TopicReference, "product", loadStart+state.Minute, describeProduct(i)))
		}
		e := operators.Event{Source: "bench", ID: "reports", Type: "policy.published", Time: loadStart,
			Payload: state.Nested{Value: &event.PolicyPublished{Name: policy.NameReports, Reports: &event.ReportsPolicy{CountSales: isOn}}}}
		m.applyAt(loadStart+state.Minute, []core.Item{{Command: &core.Command{Event: e}}})
	}
	return load
}

// describeProduct gives five SKUs a style, and ten styles a brand.
func describeProduct(i int) *event.Product {
	return &event.Product{SKU: skuName(i), Style: "style-" + strconv.Itoa(i/5), Brand: "brand-" + strconv.Itoa(i/50), Category: "category-" + strconv.Itoa(i/5%40)}
}
