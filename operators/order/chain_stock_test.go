package order_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// storeRow is a rig with the stores of [describeRow].
type storeRow struct {
	t   *testing.T
	rig *operatortest.Rig
}

func openRow(t *testing.T, stores int, units int64) *storeRow {
	rig, err := operatortest.NewRig(buildPlan(t), start)
	if err != nil {
		t.Fatal(err)
	}
	r := &storeRow{t, rig}
	describeRow(r.sendEvent, stores, 0, units, "A")
	r.passTime(state.Second)
	return r
}

func shopName(i int) string { return fmt.Sprintf("shop-%04d", i) }

func (r *storeRow) sendEvent(eventType string, e state.Visitable) { tell(r.t, r.rig, eventType, e) }

func (r *storeRow) passTime(span state.Time) {
	if _, err := r.rig.Step(span); err != nil {
		r.t.Fatal(err)
	}
}

func (r *storeRow) sellUnit(receipt, store int) {
	r.sendEvent("sale.completed", &event.SaleCompleted{Receipt: fmt.Sprint(receipt, "-", store), Channel: "own_store", Location: shopName(store), Currency: "EUR",
		Lines: []event.Line{{Line: 1, SKU: "A", Quantity: 1, UnitPrice: state.One}}})
}

func TestUnchangedCountsPublishNothing(t *testing.T) {
	r := openRow(t, 300, 5)
	r.passTime(state.Day)
	var published []string
	r.rig.Emitted = func(record *operators.Record) { published = append(published, record.Type+" "+record.Key) }
	for store := range 300 {
		count := &event.StockCounted{SKU: "A", Location: shopName(store), Quantity: 5, Document: "night"}
		if store == 7 {
			count.Quantity = 4
		}
		r.sendEvent("stock.counted", count)
	}
	r.passTime(state.Second)
	if got, want := fmt.Sprint(published), "[stock.alert A/shop-0007/store stock.level A/shop-0007/store]"; got != want {
		t.Errorf("published %s; want %s", got, want)
	}
}

func TestPickupWaitsForLateArrivalAtItsStore(t *testing.T) {
	const stores = 3 * inventory.MaxInbound
	r := openRow(t, stores, 0)
	for store := range stores {
		r.sendEvent("stock.ordered", &event.StockOrdered{SKU: "A", Location: shopName(store), SupplierOrder: "S", Quantity: 1, Arrives: start + state.Day + state.Time(store)*state.Minute})
	}
	pickUp := func(number string, store int) string {
		o := newOrder(number, event.Line{SKU: "A", Quantity: 1})
		o.Pickup, o.Backorder = &event.Pickup{Location: shopName(store)}, true
		return decideIn(t, r.rig, o).Lines[0].Outcome
	}
	if got := pickUp("last", stores-1); got != "backordered" {
		t.Errorf("at the store whose goods come last, a pickup is %s; want it backordered", got)
	}
	r.sendEvent("stock.ordered", &event.StockOrdered{SKU: "A", Location: shopName(stores - 2), SupplierOrder: "S"})
	if got := pickUp("cancelled", stores-2); got != "failed" {
		t.Errorf("at a store whose goods are cancelled, a pickup is %s; want it failed", got)
	}
}

// A sheet has room for the curves of 512 places. With zones, each of more stores keeps its last units for its till.
func TestEveryStoreHasBidPrice(t *testing.T) {
	const stores = 600
	r := openRow(t, stores, 3)
	allocation := *policy.Default(policy.NameAllocation).Allocation
	allocation.BidPrices = &event.BidPricePolicy{Enabled: true, Margin: state.One / 2}
	r.sendEvent("policy.published", &event.PolicyPublished{Name: policy.NameAllocation, Allocation: &allocation})
	r.sendEvent("product", &event.Product{SKU: "A", Price: 100 * state.One, Currency: "EUR"})
	for round := range 2 { // a till's first sale only starts its clock
		for store := 1; store < stores; store++ {
			r.sellUnit(round, store)
		}
		r.passTime(2 * state.Day)
	}
	answer, err := r.rig.Query("inventory", "bids", "A", &operators.NoQuestion{})
	if err != nil {
		t.Fatal(err)
	}
	for store, at := range answer.(*inventory.BidPricesAnswer).Places {
		if hasTill := store > 0; hasTill != (at.BidPrice > 0) {
			t.Fatalf("the bid price at %s is %s; want one exactly where the till sells", at.Location, at.BidPrice)
		}
	}
	o := newOrder("O", event.Line{SKU: "A", Quantity: 1})
	o.Destination = &event.Destination{Lat: 43 * state.One, Lon: 100 * state.One}
	if got := decideIn(t, r.rig, o).Lines[0].Parts[0].Location; got != shopName(0) {
		t.Errorf("the order goes to %s; want the farthest store, whose till sells nothing", got)
	}
}

func TestCeilingOfBidPricesIsCounted(t *testing.T) {
	for price, isCut := range map[state.Decimal]bool{100 * state.One: false, 3 * event.MaxBidPrice: true} {
		r := openRow(t, 2, 3)
		allocation := *policy.Default(policy.NameAllocation).Allocation
		allocation.BidPrices = &event.BidPricePolicy{Enabled: true, Margin: state.One / 2}
		r.sendEvent("policy.published", &event.PolicyPublished{Name: policy.NameAllocation, Allocation: &allocation})
		r.sendEvent("product", &event.Product{SKU: "A", Price: price, Currency: "EUR"})
		r.sellUnit(0, 1)
		r.passTime(2 * state.Day)
		if got := r.rig.Forgotten["bid_price_ceiling"]; (got > 0) != isCut {
			t.Errorf("price %s: %d cuts are counted; want some: %t", price, got, isCut)
		}
	}
}

// After each event, the last record of a followed group says whether any of its stores has stock, and no record repeats the one before.
func TestAvailabilityFollowsStock(t *testing.T) {
	for _, stores := range []int{6, 200} {
		r, random := openRow(t, stores, 0), rand.New(rand.NewPCG(1, uint64(stores)))
		groups, members := []string{"east", "west"}, []int{0, 1, 2, stores - 3, stores - 2, stores - 1}
		for i, store := range members {
			r.sendEvent("location", &event.Location{Location: shopName(store), Kind: "store", Groups: []string{groups[i%2], "unfollowed"}})
		}
		stock := event.DefaultStockPolicy()
		stock.FollowedGroups = groups
		r.sendEvent("policy.published", &event.PolicyPublished{Name: policy.NameStock, Stock: stock})
		published, changes, units := map[string]bool{}, 0, make([]int64, len(members))
		r.rig.Emitted = func(record *operators.Record) {
			if e, ok := record.Payload.Value.(*event.AvailabilityChanged); ok {
				if before, isKnown := published[e.LocationGroup]; isKnown && before == e.InStock || e.LocationGroup == "unfollowed" {
					t.Errorf("%d stores: %+v is published without a change", stores, *e)
				}
				published[e.LocationGroup], changes = e.InStock, changes+1
			}
		}
		for n := range 300 {
			switch i := random.IntN(len(members)); {
			case units[i] > 0:
				r.sellUnit(n, members[i])
				units[i]--
			case random.IntN(3) == 0:
				r.sendEvent("stock.received", &event.StockReceived{SKU: "A", Location: shopName(members[i]), Quantity: 1})
				units[i]++
			}
			for g, group := range groups {
				if want := units[g]+units[g+2]+units[g+4] > 0; published[group] != want {
					t.Fatalf("%d stores, event %d: %s is published as in stock: %t; want %t", stores, n, group, published[group], want)
				}
			}
		}
		if changes < 20 {
			t.Errorf("%d stores: only %d changes", stores, changes)
		}
	}
}
