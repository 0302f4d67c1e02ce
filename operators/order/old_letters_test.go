package order_test

import (
	"fmt"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/ordering"
)

// A shipment that was refused before an upgrade may have been mended by hand, so only a redrive books it.
func TestOldShipExceedsWaitsForRedrive(t *testing.T) {
	for _, parked := range []bool{false, true} {
		for _, days := range []state.Time{0, 8, 40} {
			t.Run(fmt.Sprintf("parked %t, %d days", parked, days), func(t *testing.T) {
				rig, err := operatortest.NewRigAt(feature.ShipmentsAsSent-1, 2, retailPlan(t), start)
				s := &randomShop{t: t, rig: rig}
				s.check(err)
				letter, sent := refuseShipment(s, parked)
				s.check(rig.Raise(feature.ShipmentsAsSent))
				for day := range days + 1 {
					changeOrder(s, int64(day))
					_, err := rig.Step(min(days-day, 1) * state.Day)
					s.check(err)
					checkOutlet(s, 9)
				}

				reply, err := rig.Redrive(letter, sent)
				s.check(err)
				if days*state.Day > order.ParkedLifetime { // it is too old, and must be sent again
					if want := map[bool]string{false: operators.CodeClockBehind, true: order.CodeParkedExpired}[parked]; reply.Code != want {
						t.Fatalf("redrive = %+v; want %s", reply, want)
					}
					checkOutlet(s, 9)
					tell(t, rig, sent.Type, sent.Payload.Value)
				}
				checkOutlet(s, 7)
				_, err = rig.Redrive(letter, sent)
				s.check(err)
				changeOrder(s, int64(days)+1)
				checkOutlet(s, 7)
			})
		}
	}
}

// refuseShipment ships from an outlet that the order was not allocated to, before the order has come or after.
func refuseShipment(s *randomShop, parked bool) (letter *operators.DeadLetter, sent *operators.Event) {
	s.rig.Emitted = func(r *operators.Record) {
		if d := operatortest.DeadLetterOf(r); d != nil && letter == nil {
			letter = d
		}
	}
	s.tellEvent("location", &event.Location{Location: "outlet", ShippingCost: 99 * state.One, Pools: []string{"store"}})
	s.tellEvent("stock.counted", &event.StockCounted{SKU: "A", Location: "outlet", Pool: "store", Quantity: 9})
	s.tellEvent("stock.counted", &event.StockCounted{SKU: "A", Location: "depot", Pool: "store", Quantity: 99})
	s.tellEvent("stock.counted", &event.StockCounted{SKU: "B", Location: "depot", Pool: "store", Quantity: 99})
	placed := newOrder("O1", event.Line{SKU: "A", Quantity: 2})
	if !parked {
		s.tellEvent("order.placed", placed)
	}
	s.rig.Through = func(e *operators.Event) error { sent = e; return nil }
	s.tellEvent("order.shipped", &event.OrderShipped{Order: "O1", Document: "S1", Location: "outlet", Lines: placed.Lines})
	if s.rig.Through = nil; parked {
		s.tellEvent("order.placed", placed)
	}
	if letter == nil || letter.Code != order.CodeShipExceeds || (letter.Type == "event.resumed") != parked {
		s.t.Fatalf("dead letter = %+v; want %s", letter, order.CodeShipExceeds)
	}
	return letter, sent
}

// changeOrder adds a unit by an edit and ships it. The shipment is parked while that attempt runs, so that
// the order goes through its parked events.
func changeOrder(s *randomShop, n int64) {
	_, err := s.rig.Step(state.Second)
	s.check(err)
	s.rig.Slow(true)
	s.tellEvent("order.placed", newOrder("O1", event.Line{SKU: "A", Quantity: 2}, event.Line{SKU: "B", Quantity: n + 1}))
	s.tellEvent("order.shipped", &event.OrderShipped{Order: "O1", Document: fmt.Sprint("B", n), Lines: []event.Line{{Line: 2, SKU: "B", Quantity: 1}}})
	for more := true; more; {
		_, more, err = s.rig.Deliver(func(int) int { return 0 })
		s.check(err)
	}
	s.rig.Slow(false)
	answer, err := s.rig.Query(ordering.StageAllocation, "order", "O1", &order.Question{})
	s.check(err)
	if got := answer.(*orderrow.State).Lines[1]; got.Shipped != n+1 {
		s.t.Fatalf("line 2 = %+v; want %d shipped", got, n+1)
	}
}

func checkOutlet(s *randomShop, want int64) {
	s.t.Helper()
	answer, err := s.rig.Query(ordering.StageInventory, "stock", "A", &inventory.StockQuestion{})
	s.check(err)
	for _, p := range answer.(*inventory.StockAnswer).Places {
		if p.Location == "outlet" && p.OnHand == want {
			return
		}
	}
	s.t.Fatalf("stock = %+v; want %d on hand at the outlet", answer, want)
}
