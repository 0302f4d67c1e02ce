package order_test

import (
	"fmt"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

func newAllocationPolicy(change func(*event.AllocationPolicy)) *event.PolicyPublished {
	p := *policy.Default(policy.NameAllocation).Allocation
	change(&p)
	return &event.PolicyPublished{Name: policy.NameAllocation, Allocation: &p}
}

func wantForgotten(t *testing.T, rig *operatortest.Rig, limit string, want bool) {
	t.Helper()
	if got := rig.Forgotten[limit]; (got > 0) != want {
		t.Errorf("%s is counted %d times; want any: %t", limit, got, want)
	}
}

// A replay must take and refuse the policies that the released program did.
func TestRangesOfCostsChangeWithTheirLevel(t *testing.T) {
	dong := newAllocationPolicy(func(p *event.AllocationPolicy) { p.HandlingPerUnit = 5_000 * state.One })
	far := newAllocationPolicy(func(p *event.AllocationPolicy) { p.ShippingPerKM = 1_000_000 * state.One })
	for level, want := range map[uint64]string{feature.WideSums - 1: "0:policy_invalid", feature.WideSums: ""} {
		if got := newTill(t, level, 1).sendSteps(worthStep{"policy.published", dong}, worthStep{"policy.published", far}); got != want {
			t.Errorf("level %d refuses %q; want %q", level, got, want)
		}
	}
}

func TestHandlingCostDoesNotWrap(t *testing.T) {
	const lines = 10
	rig := bigShop(t, lines+1, 1)
	tell(t, rig, "policy.published", newAllocationPolicy(func(p *event.AllocationPolicy) { p.HandlingPerUnit = 1_000_000 * state.One }))
	if got := decideIn(t, rig, newOrder("small", event.Line{SKU: "S0010", Quantity: 2})).Cost.Terms.Handling.String(); got != "2000000.00" {
		t.Errorf("two units are handled for %s; want 2000000.00", got)
	}
	wantForgotten(t, rig, "handling_costs", false)
	huge := bigOrder("huge", lines)
	for i := range huge.Lines {
		huge.Lines[i].Quantity = event.MaxQuantity
	}
	if got := decideIn(t, rig, huge).Cost.Terms.Handling.String(); got != "4000000000000.00" {
		t.Errorf("ten million units are handled for %s; want the ceiling", got)
	}
	wantForgotten(t, rig, "handling_costs", true)
}

// Each place has one unit, on the other side of the earth.
func TestDistanceCostDoesNotWrap(t *testing.T) {
	const places = 500
	rig := bigShop(t, 0, 0)
	describeRow(func(eventType string, e state.Visitable) { tell(t, rig, eventType, e) }, places+1, 0, 1, "A")
	tell(t, rig, "policy.published", newAllocationPolicy(func(p *event.AllocationPolicy) { p.ShippingPerKM = 1_000_000 * state.One }))
	for _, c := range []struct{ units, least, most int64 }{{1, 19e9, 21e9}, {places, 1.9e12, 2e12}} {
		o := newOrder(fmt.Sprint("O", c.units), event.Line{SKU: "A", Quantity: c.units})
		o.Destination = &event.Destination{Lat: -41 * state.One, Lon: -80 * state.One}
		if got := int64(decideIn(t, rig, o).Cost.Total / state.One); got < c.least || got > c.most {
			t.Errorf("%d parcels cost %d; want %d to %d", c.units, got, c.least, c.most)
		}
		wantForgotten(t, rig, "distance_costs", c.units == places)
	}
}

func TestCutBidPriceIsCounted(t *testing.T) {
	rig := bigShop(t, 1, 2)
	tell(t, rig, "policy.published", newAllocationPolicy(func(p *event.AllocationPolicy) { p.BidPrices = &event.BidPricePolicy{Enabled: true} }))
	tell(t, rig, "stock.valued", &event.StockValued{SKU: "S0000", Until: rig.Now() + state.Day,
		Prices: []event.BidPrice{{Location: "p0", Price: 900_000 * state.One}, {Location: "p1", Price: 150_000 * state.One}}})
	for _, units := range []int64{10, 100} {
		decideIn(t, rig, newOrder(fmt.Sprint("O", units), event.Line{SKU: "S0000", Quantity: units}))
		wantForgotten(t, rig, "high_bid_prices", units == 100)
	}
}

// Each place has one unit. A split of four units is exact without any budget. A cancellation leaves the line more
// former places than it keeps only for the largest order.
func TestSplitsAndFormerPlacesAreCounted(t *testing.T) {
	for _, units := range []int64{4, 5, 9} {
		rig := bigShop(t, 0, 0)
		describeRow(func(eventType string, e state.Visitable) { tell(t, rig, eventType, e) }, 10, 0, 1, "A")
		tell(t, rig, "policy.published", newAllocationPolicy(func(p *event.AllocationPolicy) { p.SplitSearchBudget = 1 }))
		decideIn(t, rig, newOrder("O1", event.Line{SKU: "A", Quantity: units}))
		tell(t, rig, "order.cancelled", &event.OrderCancelled{Order: "O1"})
		wantForgotten(t, rig, "uncompared_splits", units > 4)
		wantForgotten(t, rig, "former_places", units > 8)
	}
}
