package order_test

import (
	"reflect"
	"testing"

	"github.com/cockroachdb/datadriven"

	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail/stores"
)

// buildPlan returns the shipped orders and stock, with the customers and tags that some stories also tell of.
func buildPlan(t testing.TB) *topology.Plan {
	t.Helper()
	return storytest.BuildPlan(t, &stores.Feature{})
}

// suite tells stories about orders.
func suite(t testing.TB) *operatortest.Suite {
	t.Helper()
	plan := buildPlan(t)
	order := map[string]string{"channel": "own_online", "location": "web", "currency": "EUR"}
	lineWords := map[string]string{"qty": "quantity", "price": "unit_price"}
	return &operatortest.Suite{
		Plan: plan,
		Verbs: map[string]operatortest.Verb{
			"count":    {Type: "stock.counted", Rename: map[string]string{"on_hand": "quantity"}, Defaults: map[string]string{"pool": "store"}},
			"transfer": {Type: "stock.transferred", Rename: lineWords, Defaults: map[string]string{"pool": "store", "to_pool": "store"}},
			"receive":  {Type: "stock.received", Rename: lineWords, Defaults: map[string]string{"pool": "store"}},
			"place":    {Type: "order.placed", Rename: lineWords, Defaults: order},
			"ship":     {Type: "order.shipped", Rename: lineWords},
			"cancel":   {Type: "order.cancelled", Rename: lineWords},
			"void":     {Type: "shipment.voided", Rename: lineWords},
			"collect":  {Type: "order.collected", Rename: lineWords},
			"reserve":  {Type: "reservation.placed", Rename: lineWords, Defaults: map[string]string{"channel": "own_online", "owner": "web"}},
			"reject":   {Type: "order.rejected", Rename: lineWords},
			"return":   {Type: "return.received", Rename: lineWords, Defaults: map[string]string{"pool": "store"}},
			"sell": {Type: "sale.completed", Rename: lineWords, Defaults: map[string]string{
				"channel": "own_store", "currency": "EUR", "pool": "store"}},
			"policy": {Type: "policy.published", Rename: map[string]string{"rule": "allocation.rule",
				"owner": "allocation.owner", "pool": "allocation.pool", "channels": "allocation.channels",
				"when": "allocation.when", "effect": "allocation.effect", "cost": "allocation.cost"}, Defaults: map[string]string{
				"name":                           "allocation",
				"allocation.shipping_per_parcel": "3",
				"allocation.shipping_per_km":     "0.001",
				"allocation.split_per_parcel":    "2",
				"allocation.handling_per_unit":   "0.2",
				"allocation.capacity_price":      "1",
				"allocation.return_days":         "30",
				"allocation.order_timeout_us":    "1970-01-01T00:00:30Z",
				"allocation.reservation_ttl_us":  "1970-01-15T00:00:00Z",
				"allocation.returns_to":          "on_hand",
				"allocation.partial_orders":      "true",
			}},
		},
		Print: map[string][]string{
			"stock.level":         {},
			"stock.alert":         {"kind", "sku", "location", "expected", "found"},
			"allocation.decided":  {"order", "attempt", "because", "cost.total", "policy.version", "lines.line", "lines.outcome", "lines.reason", "lines.parts", "deliveries", "joins"},
			"allocation.failed":   {"order", "attempt", "because", "policy.version", "lines.line", "lines.outcome", "lines.reason"},
			"allocation.released": {"order", "attempt", "reason", "lines.line", "lines.parts"},
		},
	}
}

func TestStories(t *testing.T) {
	datadriven.Walk(t, "testdata/allocation", func(t *testing.T, path string) {
		operatortest.Run(t, path, suite(t))
	})
}

// One stock pool under all channels: without a rule that says otherwise, the
// channel an order came from changes its origin and nothing else.
func TestChannelChangesOnlyTheOrigin(t *testing.T) {
	decide := func(channel string) *event.AllocationDecided {
		rig := bigShop(t, 3, 4)
		o := bigOrder("O1", 3)
		o.Channel = channel
		for _, r := range tell(t, rig, "order.placed", o).Records {
			if e, ok := r.Payload.Value.(*event.AllocationDecided); ok {
				return e
			}
		}
		t.Fatalf("channel %s: no decision", channel)
		return nil
	}
	first := decide(event.ChannelClasses[0])
	for _, channel := range event.ChannelClasses[1:] {
		got := decide(channel)
		if got.Origin.Channel != channel {
			t.Errorf("origin is %q; want %q", got.Origin.Channel, channel)
		}
		got.Origin = first.Origin
		if !reflect.DeepEqual(got, first) {
			t.Errorf("channel %s: decision %+v; want %+v", channel, got, first)
		}
	}
}

// network is an [operatortest.Network] that knows orders.
type network struct{ *operatortest.Network }

const start = state.Time(1_780_308_000_000_000)

func newNetwork(plan *topology.Plan, seed uint64) *network {
	return &network{operatortest.NewNetwork(plan, seed)}
}

// sizeOf is the stored size of a row.
func sizeOf(v state.Visitable) int { return codec.New().Size(1, v) }
