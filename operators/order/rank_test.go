package order_test

import (
	"fmt"
	"slices"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
)

// More reservations than one step can index are stored before ranks exist, with and without the index of that level.
func TestShortfallRanksOlderReservations(t *testing.T) {
	const orders = 1200
	for _, isIndexed := range []bool{false, true} {
		rig, err := operatortest.NewRigAt(feature.ShortfallRanks-1, 1, buildPlan(t), start)
		if err != nil {
			t.Fatal(err)
		}
		onHand := int64(orders + 2)
		loseUnit := func() (losers []string) {
			onHand--
			effects := tell(t, rig, "stock.counted", &event.StockCounted{SKU: "A", Location: "shop", Quantity: onHand})
			later, err := rig.Step(state.Second)
			if err != nil {
				t.Fatal(err)
			}
			for _, r := range slices.Concat(effects.Records, later.Records) {
				if r.Type == "allocation.released" || r.Type == "reservation.released" {
					losers = append(losers, r.Key)
				}
			}
			return losers
		}
		expectLoser := func(want string) {
			t.Helper()
			if got := loseUnit(); !slices.Equal(got, []string{want}) {
				t.Fatalf("indexed %t: the shortfall takes from %v; want %s", isIndexed, got, want)
			}
		}
		tell(t, rig, "location", &event.Location{Location: "shop"})
		tell(t, rig, "stock.counted", &event.StockCounted{SKU: "A", Location: "shop", Quantity: onHand})
		line := event.Line{Line: 1, SKU: "A", Quantity: 1}
		tell(t, rig, "reservation.placed", &event.ReservationPlaced{Reservation: "cart", Owner: "web",
			Channel: "own_online", Expires: start + state.Day, Lines: []event.Line{line}})
		for i := range orders + 1 {
			tell(t, rig, "order.placed", newOrder(fmt.Sprint("O", i), line))
		}
		if isIndexed {
			expectLoser(fmt.Sprint("O", orders))
		} else {
			tell(t, rig, "order.cancelled", &event.OrderCancelled{Order: fmt.Sprint("O", orders)})
			loseUnit()
		}
		newest := &event.OrderProgress{Order: fmt.Sprint("O", orders-1)}
		tell(t, rig, "order.ready", newest)
		if err := rig.Raise(feature.ShortfallRanks); err != nil {
			t.Fatal(err)
		}
		tell(t, rig, "order.ready", newest) // the SKU has not heard of the first report
		tell(t, rig, "order.cancelled", &event.OrderCancelled{Order: fmt.Sprint("O", orders-2)})
		loseUnit()
		expectLoser("reservation/cart")
		expectLoser(fmt.Sprint("O", orders-3))
	}
}

// In any interleaving, a ready pickup keeps its unit against an order that is being decided during the sale.
func TestReadyPickupOutlastsUndecidedOrder(t *testing.T) {
	plan := retailPlan(t)
	for seed := range uint64(200) {
		n := newNetwork(plan, seed)
		n.Tell("location", &event.Location{Location: "shop"})
		for _, sku := range []string{"A", "B"} {
			n.Tell("stock.counted", &event.StockCounted{SKU: sku, Location: "shop", Quantity: 2})
		}
		n.Settle()
		pickup := newOrder("pickup", event.Line{SKU: "A", Quantity: 1})
		pickup.Pickup = &event.Pickup{Location: "shop"}
		n.Tell("order.placed", pickup)
		n.Tell("order.ready", &event.OrderProgress{Order: "pickup"})
		n.Settle()
		rival := newOrder("rival", event.Line{SKU: "A", Quantity: 1}, event.Line{SKU: "B", Quantity: 1})
		n.Tell("order.placed", rival)
		for range n.Rand.IntN(16) {
			n.Step()
		}
		n.Tell("stock.adjusted", &event.StockAdjusted{SKU: "A", Location: "shop", Quantity: -1})
		n.Settle()
		n.verify(t, seed, pickup, rival)
		if l := n.line(t, "pickup", 1); l.Reserved() != 1 {
			t.Fatalf("seed %d: the pickup has lost its unit: %+v", seed, l)
		}
	}
}

// Below the level, a ready pickup sent no rank. It must not lose before a newer pickup that nobody has picked.
func TestPickupReadyBeforeUpgradeOutlastsNewerPickup(t *testing.T) {
	rig, err := operatortest.NewRigAt(feature.ShortfallRanks-1, 1, buildPlan(t), start)
	if err != nil {
		t.Fatal(err)
	}
	for _, location := range []string{"shop", "mall"} {
		tell(t, rig, "location", &event.Location{Location: location})
		tell(t, rig, "stock.counted", &event.StockCounted{SKU: "A", Location: location, Quantity: 2})
	}
	placePickup := func(number string) {
		pickup := newOrder(number, event.Line{Line: 1, SKU: "A", Quantity: 1})
		pickup.Pickup = &event.Pickup{Location: "shop"}
		tell(t, rig, "order.placed", pickup)
	}
	placePickup("old")
	tell(t, rig, "order.ready", &event.OrderProgress{Order: "old"})
	if err := rig.Raise(feature.ShortfallRanks); err != nil {
		t.Fatal(err)
	}
	placePickup("new")
	var losers []string
	for _, r := range tell(t, rig, "stock.adjusted", &event.StockAdjusted{SKU: "A", Location: "shop", Quantity: -1}).Records {
		if r.Type == "allocation.released" {
			losers = append(losers, r.Key)
		}
	}
	if !slices.Equal(losers, []string{"new"}) {
		t.Fatalf("the shortfall takes from %v; want new", losers)
	}
}

func TestRepeatedProgressSendsNoRank(t *testing.T) {
	n := newNetwork(retailPlan(t), 1)
	n.Tell("location", &event.Location{Location: "shop"})
	n.Tell("stock.counted", &event.StockCounted{SKU: "A", Location: "shop", Quantity: 1})
	n.Settle()
	n.Tell("order.placed", newOrder("O", event.Line{SKU: "A", Quantity: 1}))
	n.Settle()
	for i, step := range []struct {
		report string
		isNews bool
	}{
		{"order.picking", true}, {"order.picking", false},
		{"order.ready", true}, {"order.ready", false}, {"order.picking", false},
	} {
		n.Deliver(step.report, &event.OrderProgress{Order: "O"})
		if isSent := n.Waits("hold.ranked"); isSent != step.isNews {
			t.Errorf("report %d, %s: a rank is sent: %t; want %t", i, step.report, isSent, step.isNews)
		}
		n.Settle()
	}
}

// The request of round 1 carries a pickup's rank. After a later round, the decision sends the rank in a message.
func TestPickupOutlastsDeliveriesAfterAnyRound(t *testing.T) {
	plan, seedsByMessage := retailPlan(t), map[bool]int{}
	for seed := range uint64(200) {
		n := newNetwork(plan, seed)
		n.FoundedAt = feature.ShortfallRanks
		n.Tell("location", &event.Location{Location: "shop"})
		for _, sku := range []string{"A", "B"} {
			n.Tell("stock.counted", &event.StockCounted{SKU: sku, Location: "shop", Quantity: 3})
		}
		n.Settle()
		n.Tell("order.placed", newOrder("delivery", event.Line{SKU: "A", Quantity: 1}))
		n.Settle()
		n.Tell("reservation.placed", &event.ReservationPlaced{Reservation: "cart", Owner: "web", Channel: "own_online",
			Expires: n.Now + state.Day, Lines: []event.Line{{Line: 1, SKU: "B", Quantity: 2}}})
		pickup := newOrder("pickup", event.Line{SKU: "A", Quantity: 1}, event.Line{SKU: "B", Quantity: 2})
		pickup.Pickup = &event.Pickup{Location: "shop"}
		n.Tell("order.placed", pickup)
		hasMessage := false
		for n.Step() {
			hasMessage = hasMessage || n.Waits("hold.ranked")
		}
		n.Settle()
		seedsByMessage[hasMessage]++
		n.Tell("location", &event.Location{Location: "mall"})
		n.Tell("stock.counted", &event.StockCounted{SKU: "A", Location: "mall", Quantity: 1})
		n.Settle()
		n.Tell("stock.adjusted", &event.StockAdjusted{SKU: "A", Location: "shop", Quantity: -2})
		n.Settle()
		if l := n.line(t, "pickup", 1); l.Reserved() != 1 {
			t.Fatalf("seed %d: the pickup has lost its unit: %+v", seed, l)
		}
	}
	if len(seedsByMessage) != 2 {
		t.Errorf("seeds with and without a rank message: %v; want both", seedsByMessage)
	}
}
