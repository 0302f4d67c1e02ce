package inventory_test

import (
	"testing"

	"github.com/cockroachdb/datadriven"

	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail/ordering"
)

// plan is inventory with its reference data; what orders say to it comes from
// topics, so that a test can say anything, and what it answers goes to them.
func plan(t testing.TB) *topology.Plan {
	return storytest.CutPlan(t, &ordering.Feature{}, []string{"inventory", "reference", "policy", "acceptance"}, func(b *topology.Builder) {
		// The recorded logs have policies on a topic.
		topology.FeedPort(b, "reference", "policy<policy.published", func(e *event.PolicyPublished) string { return e.Name })
		topology.FeedPort(b, "orders", "acceptance<place.served", func(e *event.PlaceServed) string { return e.Location })
		topology.FeedPort(b, "stock", "inventory<goods.moved", func(e *event.GoodsMoved) string { return e.SKU })
		topology.FeedPort(b, "stock", "inventory<item.seen", func(*event.ItemSeen) string { return "glasses-7" })
		topology.FeedPort(b, "stock", "inventory<index.requested", func(*event.IndexRequested) string { return "glasses-7" })
		topology.FeedPort(b, "interactions", "inventory<stock.asked", func(e *event.StockAsked) string { return e.SKU })
		topology.FeedPort(b, "orders", "inventory<availability.asked", func(e *event.AvailabilityRequested) string { return e.Resource })
		topology.FeedPort(b, "orders", "inventory<hold.asked", func(e *event.HoldRequested) string { return e.Resource })
		topology.FeedPort(b, "orders", "inventory<hold.decided", func(e *event.HoldDecided) string { return e.Resource })
		topology.FeedPort(b, "orders", "inventory<hold.released", func(e *event.HoldReleased) string { return e.Resource })
		topology.FeedPort(b, "orders", "inventory<hold.settled", func(e *event.HoldSettled) string { return e.Resource })
		topology.FeedPort(b, "orders", "inventory<backorder.asked", func(e *event.BackorderRequested) string { return e.SKU })
		topology.FeedPort(b, "orders", "inventory<stock.awaited", func(*event.StockAwaited) string { return "glasses-7" })
		topology.ShowPorts(b, "answers", "inventory>availability.answered", "inventory>hold.answered", "inventory>shortfall.found",
			"inventory>backorder.ready", "inventory>stock.returned", "inventory>alert.told", "inventory>goods.booked")
		topology.ShowPorts(b, "stock-levels", "inventory>stock.level") // not conflated, so that a story sees each level
		topology.ShowPorts(b, "shelves", "inventory>item.listed")
		topology.ShowPorts(b, "reviews", "inventory>review.requested", "inventory>demand.unmet")
	})
}

// verbs are the words of the stories. They are all about one SKU.
func verbs() map[string]operatortest.Verb {
	sku := func(more ...string) map[string]string {
		d := map[string]string{"sku": "glasses-7"}
		for i := 0; i < len(more); i += 2 {
			d[more[i]] = more[i+1]
		}
		return d
	}
	resource := map[string]string{"resource": "glasses-7", "attempt": "1", "round": "1"}
	onHand := map[string]string{"on_hand": "quantity"}
	return map[string]operatortest.Verb{
		"count":      {Type: "stock.counted", Rename: onHand, Defaults: sku()},
		"receive":    {Type: "stock.received", Defaults: sku()},
		"transfer":   {Type: "stock.transferred", Rename: map[string]string{"from": "location"}, Defaults: sku()},
		"order":      {Type: "stock.ordered", Rename: map[string]string{"number": "supplier_order"}, Defaults: sku()},
		"adjust":     {Type: "stock.adjusted", Defaults: sku()},
		"withhold":   {Type: "stock.withheld", Defaults: sku()},
		"unwithhold": {Type: "stock.released", Defaults: sku()},
		"sell":       {Type: "goods.moved", Defaults: sku("kind", "sale", "quantity", "1", "line", "1")},
		"return":     {Type: "goods.moved", Defaults: sku("kind", "return", "quantity", "1", "line", "1")},
		"move":       {Type: "goods.moved", Defaults: sku("quantity", "1", "line", "1")},
		"wish":       {Type: "stock.asked", Defaults: sku()},
		"served":     {Type: "place.served"},
		"ask":        {Type: "availability.asked", Defaults: resource},
		"hold":       {Type: "hold.asked", Defaults: resource},
		"decide":     {Type: "hold.decided", Defaults: resource},
		"release":    {Type: "hold.released", Defaults: resource},
		"settle":     {Type: "hold.settled", Defaults: map[string]string{"resource": "glasses-7", "attempt": "1"}},
		"backorder":  {Type: "backorder.asked", Defaults: sku("line", "1")},
		"location":   {Type: "location", Defaults: map[string]string{"channel": "own_store", "kind": "store"}},
		"product":    {Type: "product", Defaults: sku()},
		"policy": {Type: "policy.published", Defaults: map[string]string{"name": "allocation",
			"allocation.order_timeout_us": "30s", "allocation.reservation_ttl_us": "14d",
			"allocation.returns_to": "on_hand", "allocation.return_days": "30"}},
	}
}

func TestStories(t *testing.T) {
	datadriven.Walk(t, "testdata/stories", func(t *testing.T, path string) {
		operatortest.Run(t, path, &operatortest.Suite{Plan: plan(t), Verbs: verbs(), Print: map[string][]string{
			"item.listed":           {},
			"stock.level":           {"location", "pool", "on_hand=", "reserved", "withheld", "in_transit", "safety_stock", "atp=", "confidence"},
			"hold.answered":         {"order", "attempt", "round", "granted", "reason", "places.location", "places.atp="},
			"availability.answered": {"order", "fault", "places", "inbound"},
			"stock.alert":           {"kind", "location", "expected", "found", "document", "quantity", "here", "safety_stock", "elsewhere", "places", "staff"},
			"alert.told":            {},
			"review.requested":      {},
			"demand.unmet":          {},
			"shortfall.found":       {"order", "attempt", "parts"},
			"backorder.ready":       {"order", "line"},
		}})
	})
}
