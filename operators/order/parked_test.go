package order_test

import (
	"fmt"
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/ordering"
)

// Supply comes for all lines of an order at once: it has them all, however many they are.
func TestSupplyForManyLines(t *testing.T) {
	for _, lines := range []int{40, 300} {
		rig, err := operatortest.NewRig(retailPlan(t), start)
		if err != nil {
			t.Fatal(err)
		}
		tell(t, rig, "stock.counted", &event.StockCounted{SKU: "A", Location: "depot", Pool: "store", Quantity: 1_000})
		tell(t, rig, "stock.transferred", &event.StockTransferred{SKU: "A", Location: "depot", Pool: "store", To: "shop", ToPool: "store",
			Quantity: 1_000, Document: "T", Arrives: start + state.Day})
		o := newOrder("O1", make([]event.Line, lines)...)
		o.Backorder = true
		for i := range o.Lines {
			o.Lines[i].SKU, o.Lines[i].Quantity = "A", 1
		}
		tell(t, rig, "order.placed", o)
		tell(t, rig, "stock.received", &event.StockReceived{SKU: "A", Location: "shop", Pool: "store", Quantity: 1_000, Document: "R", Transfer: "T"})
		if _, err := rig.Step(state.Second); err != nil { // the lines are woken in steps
			t.Fatal(err)
		}
		answer, err := rig.Query(ordering.StageInventory, "stock", "A", &inventory.StockQuestion{})
		if err != nil {
			t.Fatal(err)
		}
		for _, p := range answer.(*inventory.StockAnswer).Places {
			if p.Location == "shop" && p.Reserved != int64(lines) {
				t.Errorf("%d units are reserved; want one for each of %d lines", p.Reserved, lines)
			}
		}
	}
}

// A place turns out to be empty while an order that has all its lines there is being
// decided: it hears of every one of them.
func TestManyShortfallsAtOnce(t *testing.T) {
	const lines = 300
	sku := func(i int) string { return fmt.Sprintf("S%03d", i) }
	count := func(i int, quantity int64) *event.StockCounted {
		return &event.StockCounted{SKU: sku(i), Location: "shop", Pool: "store", Quantity: quantity}
	}
	n := newNetwork(retailPlan(t), 1)
	o := newOrder("O1", make([]event.Line, lines)...)
	for i := range o.Lines {
		o.Lines[i].SKU, o.Lines[i].Quantity = sku(i), 1
		n.Tell("stock.counted", count(i, 1))
	}
	n.Settle()
	n.Tell("order.placed", o)
	n.Settle()
	n.Tell("stock.counted", count(0, 0))
	for !n.Waits("availability.asked") {
		n.Step()
	}
	n.Blocked = "inventory/" + sku(0)
	for i := 1; i < lines; i++ {
		n.Tell("stock.counted", count(i, 0))
	}
	n.Settle()
	n.Blocked = ""
	n.Settle()
	n.verify(t, 1)
}

// The order is decided, but its parked shipment has not been applied yet when the void and the second shipment come.
func TestVoidWaitsBehindParkedShipment(t *testing.T) {
	n := newNetwork(retailPlan(t), 1)
	n.Deliver("stock.counted", &event.StockCounted{SKU: "A", Location: "shop", Pool: "store", Quantity: 5})
	shipped := &event.OrderShipped{Order: "O1", Document: "S1"}
	n.Deliver("order.placed", newOrder("O1", event.Line{SKU: "A", Quantity: 2}))
	n.Deliver("order.shipped", shipped)
	for n.findDecision("O1") == nil {
		n.Step()
	}
	n.Now += state.Second
	n.Deliver("shipment.voided", &event.ShipmentVoided{Order: "O1", Document: "S1"})
	n.Now += state.Second
	n.Deliver("order.shipped", shipped)
	n.Settle()
	n.verify(t, 1)
	if l := n.line(t, "O1", 1); l.Shipped != 2 || l.Quantity != 2 || len(n.Dead) > 0 {
		t.Errorf("line %+v, dead letters %v; want its two units shipped once", l, n.Dead)
	}
	n.decision(t, "O1", 2) // the void's
}

// A void needs no lines while its shipment is the only one, even if another shipment is waiting behind the void.
func TestVoidWithoutLinesIgnoresShipmentsBehindIt(t *testing.T) {
	for _, second := range []string{"S2", "S1"} {
		n := newNetwork(retailPlan(t), 1)
		listA := func(units int64) []event.Line { return []event.Line{{Line: 1, SKU: "A", Quantity: units}} }
		n.Deliver("stock.counted", &event.StockCounted{SKU: "A", Location: "shop", Pool: "store", Quantity: 5})
		n.Deliver("order.placed", newOrder("O1", listA(3)...))
		n.Deliver("order.shipped", &event.OrderShipped{Order: "O1", Document: "S1", Lines: listA(2)})
		n.Now += state.Second
		n.Deliver("shipment.voided", &event.ShipmentVoided{Order: "O1", Document: "S1"})
		n.Now += state.Second
		n.Deliver("order.shipped", &event.OrderShipped{Order: "O1", Document: second, Lines: listA(1)})
		n.Settle()
		n.verify(t, 1)
		if l := n.line(t, "O1", 1); l.Shipped != 1 || l.Reserved() != 2 || len(n.Dead) > 0 {
			t.Errorf("%s: line %+v, dead letters %v; want one unit shipped and two reserved", second, l, n.Dead)
		}
	}
}

// The message that applies a parked shipment is still on its lane. Another parcel of its number does not correct it, and a
// return does not pass it.
func TestEventsWaitForResumedOnItsLane(t *testing.T) {
	n := newNetwork(retailPlan(t), 1)
	listA := func(units int64) []event.Line { return []event.Line{{Line: 1, SKU: "A", Quantity: units}} }
	n.Deliver("stock.counted", &event.StockCounted{SKU: "A", Location: "shop", Pool: "store", Quantity: 5})
	n.Deliver("order.placed", newOrder("O1", listA(3)...))
	n.Deliver("order.shipped", &event.OrderShipped{Order: "O1", Document: "S", Lines: listA(1)})
	for n.findDecision("O1") == nil {
		n.Step()
	}
	n.Blocked = ordering.StageAllocation + "/O1"
	n.Settle()
	if !n.Waits("event.resumed") {
		t.Fatal("no message is on its way to apply the shipment")
	}
	n.Deliver("order.shipped", &event.OrderShipped{Order: "O1", Document: "S", Lines: listA(2)})
	n.Deliver("return.received", &event.ReturnReceived{Order: "O1", Document: "R", Location: "shop", Lines: listA(3)})
	n.Blocked = ""
	n.Settle()
	n.verify(t, 1)
	if l := n.line(t, "O1", 1); l.Shipped != 3 || l.Returned != 3 || len(n.Dead) > 0 {
		t.Errorf("line %+v, dead letters %v; want three units shipped and returned", l, n.Dead)
	}
}

// A rejection among the parked events starts an attempt, which may end between the messages of the later ones.
func TestParkedEventsKeepTheirOrderOnLanes(t *testing.T) {
	plan := retailPlan(t)
	for seed := range uint64(200) {
		n := newNetwork(plan, seed)
		listA := func(units int64) []event.Line { return []event.Line{{Line: 1, SKU: "A", Quantity: units}} }
		n.Deliver("stock.counted", &event.StockCounted{SKU: "A", Location: "shop", Pool: "store", Quantity: 100})
		n.Deliver("order.placed", newOrder("O1", listA(20)...))
		n.Deliver("order.rejected", &event.OrderRejected{Order: "O1", Location: "shop", Lines: listA(1)})
		for i := range 10 { // each return needs the shipment before it
			n.Deliver("order.shipped", &event.OrderShipped{Order: "O1", Document: fmt.Sprint("S", i), Lines: listA(1)})
			n.Deliver("return.received", &event.ReturnReceived{Order: "O1", Document: fmt.Sprint("R", i), Location: "shop", Lines: listA(1)})
		}
		n.Settle()
		n.verify(t, seed)
		if l := n.line(t, "O1", 1); l.Shipped != 10 || l.Returned != 10 || len(n.Dead) > 0 {
			t.Fatalf("seed %d: line %+v, dead letters %v; want ten units shipped and returned", seed, l, n.Dead)
		}
	}
}
