package retail_test

import (
	"testing"

	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/ordering"
)

// What the door accepts can be carried to its end. With -v the test prints the most work of one message in each step.
func TestLargestDocuments(t *testing.T) {
	const most = event.MaxLines
	for _, x := range []extent{
		{name: "long names", lines: 640, skus: 640, places: 2, spread: 1, parts: 64, long: true},
		{name: "one line from 1,000 places", lines: 1, skus: 1, places: 1_000, spread: 1_000},
		{name: "long names in three groups", tier: tier.CI, groups: 3, lines: 640, skus: 640, places: 2, spread: 1, parts: 64, long: true},
		{name: "200 places", tier: tier.CI, lines: most, skus: most, places: 200, spread: 1},
		{name: "one SKU", tier: tier.CI, lines: most, skus: 1, places: 1, spread: 1},
		{name: "one SKU of long names", tier: tier.CI, lines: 1_800, skus: 1, places: 1, spread: 1, long: true}, // which fill a record at the door
		{name: "one place", tier: tier.Full, lines: most, skus: most, places: 1, spread: 1},
		{name: "1,000 places", tier: tier.Full, lines: most, skus: most, places: 1_000, spread: 1},
		{name: "bundles of long names", tier: tier.Full, lines: most, skus: most, places: 20, spread: 1, parts: 64, long: true},
	} {
		for _, life := range []struct {
			name string
			live func(*largeShop)
		}{{"shipped", liveShipped}, {"changed", liveChanged}, {"backordered", liveBackordered}, {"reserved", liveReserved}, {"sold", liveSold}, {"imported", liveImported}} {
			t.Run(x.name+"/"+life.name, func(t *testing.T) {
				tier.Require(t, x.tier)
				life.live(openLargeShop(t, x))
			})
		}
	}
}

// A message that names all parts of this reservation could block a lane between two nodes.
func TestLargestHandoverIsReleased(t *testing.T) {
	tier.Require(t, tier.CI)
	s := openLargeShop(t, extent{groups: 3, lines: 200, skus: 200, places: 15, spread: 15, long: true})
	liveReserved(s)
	if want := "the reservation has too many parts"; s.takenOver != want {
		t.Errorf("the order's change says %q; want %q", s.takenOver, want)
	}
}

// The returned lines of an anonymous receipt wait for a buyer, and with long names not even a hundred fit.
func TestTrimmedLinesAreCounted(t *testing.T) {
	s := openLargeShop(t, extent{lines: 100, skus: 100, places: 1, spread: 1, long: true})
	liveSold(s)
	if s.rig.Forgotten["unattributed_lines"] == 0 {
		t.Error("no line is counted as forgotten")
	}
}

func liveShipped(s *largeShop) {
	o := s.newOrder(2)
	ship := func(document, location string, lines []event.Line) func() {
		return func() {
			s.tell("order.shipped", &event.OrderShipped{Order: o.Order, Document: s.pad(document), Location: location, Lines: lines})
		}
	}
	void := func(document string) func() {
		return func() { s.tell("shipment.voided", &event.ShipmentVoided{Order: o.Order, Document: s.pad(document)}) }
	}
	s.receive(2)
	s.run("decide", shelved{2, 2}, func() { s.tell("order.placed", o) })
	s.wantPublished(2)
	if s.long && s.parts > 0 && len(s.decisionIDs) < 2 {
		s.t.Error("the decision has one record, so the test does not see it divided")
	}
	s.run("explain", shelved{2, 2}, func() { s.wantExplained(o.Order) })
	s.run("redeem", shelved{2, 2}, func() {
		s.tell("coupon.redeemed", &event.CouponRedeemed{Code: "code", Customer: largeBuyer, Order: o.Order})
	})
	s.run("pick", shelved{2, 2}, func() { s.tell("order.ready", &event.OrderProgress{Order: o.Order}) })
	s.run("ship whole", shelved{}, ship("whole", "", nil))
	s.run("void", shelved{2, 2}, void("whole"))
	s.run("ship a half", shelved{1, 1}, ship("half", "", s.listLines(1)))
	s.run("ship from elsewhere", shelved{1, 0}, ship("elsewhere", s.place(s.places), s.listLines(1)))
	s.run("void that", shelved{1, 1}, void("elsewhere"))
	s.run("ship the rest", shelved{}, ship("rest", "", nil))
	s.wantTotal("shipped", 2)
	s.run("return", shelved{2, 0}, func() {
		s.tell("return.received", &event.ReturnReceived{Order: o.Order, Document: s.pad("return"), Location: s.place(0), Lines: o.Lines})
	})
	s.wantTotal("returned", 2)
	s.run("erase", shelved{2, 0}, func() { s.tell("subject.erased", &event.SubjectErased{Identifiers: largeBuyer}) })
}

func liveChanged(s *largeShop) {
	o := s.newOrder(1)
	edit := func(each int64, lat state.Decimal) func() {
		return func() {
			o = s.newOrder(each)
			o.Edit, o.Reopen, o.Destination.Lat = true, true, lat*state.One
			s.tell("order.placed", o)
		}
	}
	s.receive(1)
	s.run("park a cancellation", shelved{1, 0}, func() {
		s.tell("order.cancelled", &event.OrderCancelled{Order: o.Order, Document: s.pad("early"), Lines: o.Lines})
	})
	s.run("decide and cancel", shelved{1, 0}, func() { s.tell("order.placed", o) })
	s.run("reopen", shelved{1, 1}, edit(1, 50))
	s.run("readdress", shelved{1, 1}, edit(1, 51))
	s.receive(1)
	s.run("add units", shelved{2, 2}, edit(2, 51))
	s.wantPublished(2)
	s.run("reject and re-route", shelved{2, 2}, func() {
		s.visitShelves(func(sku, place string, units int64) {
			if place == s.place(0) {
				s.tell("stock.received", &event.StockReceived{SKU: sku, Location: s.place(s.places), Quantity: 2 * units, Document: "spare"})
			}
		})
		s.wait(state.Second)
		s.tell("order.rejected", &event.OrderRejected{Order: o.Order, Document: s.pad("rejected"), Location: s.place(0)})
		s.wait(state.Second)
		s.visitShelves(func(sku, place string, _ int64) {
			if place == s.place(0) {
				s.tell("stock.counted", &event.StockCounted{SKU: sku, Location: place})
			}
		})
	})
	s.wantPublished(2)
	s.run("expire", shelved{2, 0}, func() { s.wait(state.Hour + 2*state.Minute) })
	s.wantPublished(0)
	s.run("cancel", shelved{2, 0}, func() { s.tell("order.cancelled", &event.OrderCancelled{Order: o.Order, Document: s.pad("late")}) })
}

func liveBackordered(s *largeShop) {
	o := s.newOrder(2)
	o.Backorder = true
	s.receive(1)
	for i := range s.skus {
		s.tell("stock.ordered", &event.StockOrdered{SKU: s.sku(i), Location: s.place(i % s.places), SupplierOrder: "supplier",
			Quantity: s.countUnits() / int64(s.skus), Arrives: s.rig.Now() + state.Day})
	}
	s.run("decide", shelved{1, 1}, func() { s.tell("order.placed", o) })
	s.wantTotal("backordered", 1)
	onHand := int64(1)
	if s.skus < 1_000 { // each arrival has an attempt and a parcel of its own, and a place can't send more parcels
		onHand++
		s.run("supply", shelved{2, 2}, func() {
			for i := range s.skus {
				s.tell("stock.received", &event.StockReceived{SKU: s.sku(i), Location: s.place(i % s.places),
					Quantity: s.countUnits() / int64(s.skus), Document: "late", SupplierOrder: "supplier"})
			}
		})
	}
	s.run("cancel", shelved{onHand, 0}, func() { s.tell("order.cancelled", &event.OrderCancelled{Order: o.Order, Document: s.pad("cancelled")}) })
	s.wantPublished(0)
}

func liveReserved(s *largeShop) {
	name := s.pad("cart")
	name = name[:min(len(name), event.MaxText-len(order.ReservationPrefix))]
	reserve := func() {
		s.tell("reservation.placed", &event.ReservationPlaced{Reservation: name, Owner: s.pad("shop"), Channel: "own_online",
			Expires: s.rig.Now() + state.Minute, Lines: s.listLines(1)})
	}
	o := s.newOrder(1)
	o.Reservation = name
	s.receive(1)
	s.run("reserve", shelved{1, 1}, reserve)
	s.wantPublished(1)
	s.run("expire", shelved{1, 0}, func() { s.wait(2 * state.Minute) })
	s.run("renew", shelved{1, 1}, reserve)
	s.run("hand over", shelved{1, 1}, func() { s.tell("order.placed", o) })
	s.wantPublished(1)
	s.run("give up", shelved{1, 0}, func() {
		s.tell("reservation.cancelled", &event.ReservationCancelled{Reservation: name, Owner: s.pad("shop")})
		s.tell("order.cancelled", &event.OrderCancelled{Order: o.Order, Document: s.pad("cancelled")})
	})
	s.wantPublished(0)
}

func (s *largeShop) newSale(receipt string) *event.SaleCompleted {
	return &event.SaleCompleted{Receipt: s.pad(receipt), Channel: "own_store", Location: s.place(0), Staff: s.pad("staff"), Currency: "EUR",
		Customer: largeBuyer, Lines: s.listLines(1)}
}

func (s *largeShop) newReturn(document, receipt string) *event.ReturnReceived {
	e := &event.ReturnReceived{Document: s.pad(document), Channel: "own_store", Location: s.place(0), Currency: "EUR", Lines: s.listLines(1)}
	if receipt != "" {
		e.Receipt, e.ReceiptLocation, e.ReceiptDay = s.pad(receipt), s.place(0), s.rig.Now().Wall().Format("2006-01-02")
	}
	return e
}

func liveSold(s *largeShop) {
	s.run("return without a receipt", shelved{1, 0}, func() { s.tell("return.received", s.newReturn("found", "")) })
	for _, receipt := range []string{"known", "anonymous"} {
		sale := s.newSale(receipt)
		if receipt == "anonymous" {
			sale.Customer = nil
		}
		s.run("sell, "+receipt, shelved{}, func() { s.tell("sale.completed", sale) })
		s.run("return, "+receipt, shelved{1, 0}, func() { s.tell("return.received", s.newReturn("of "+receipt, receipt)) })
	}
	s.wantTotal("returned", 3)
	s.run("erase", shelved{1, 0}, func() { s.tell("subject.erased", &event.SubjectErased{Identifiers: largeBuyer}) })
}

func liveImported(s *largeShop) {
	imports := func(eventType string, e state.Visitable) func() {
		return func() { s.readEffects(s.rig.Tell(eventType, e, operatortest.Envelope{Source: operators.ImportSource})) }
	}
	past, open := s.newOrder(1), s.newOrder(2)
	past.Order = s.pad("past")
	s.run("sale", shelved{}, imports("sale.imported", &event.SaleImported{Sold: s.newSale("past")}))
	s.run("its return", shelved{}, imports("sale.imported", &event.SaleImported{Returned: s.newReturn("past", "past")}))
	s.run("order", shelved{}, imports("order.imported", &event.OrderImported{Order: past.Order, Placed: past}))
	s.run("its shipment", shelved{}, imports("order.imported", &event.OrderImported{Order: past.Order,
		Shipped: &event.OrderShipped{Order: past.Order, Document: s.pad("past"), Location: s.place(0)}}))
	returned := s.newReturn("past", "")
	returned.Order = past.Order
	s.run("its return", shelved{}, imports("order.imported", &event.OrderImported{Order: past.Order, Returned: returned}))
	s.wantTotal("returned", 2)

	s.tell("return.received", s.newReturn("stock", ""))
	row, at := &event.OrderImported{Order: open.Order, Placed: open}, []event.Part{{Location: s.place(0), Quantity: int64(s.spread)}}
	for range open.Lines {
		row.Open = append(row.Open, event.OpenLine{Reserved: at, Shipped: at})
	}
	s.run("open order", shelved{1, 1}, imports("order.imported", row))
	s.run("ship it", shelved{}, func() { s.tell("order.shipped", &event.OrderShipped{Order: open.Order, Document: s.pad("live")}) })
}

// wantExplained checks that an order and its first decision show all lines.
func (s *largeShop) wantExplained(number string) {
	s.t.Helper()
	a := s.ask(ordering.StageAllocation, "order", number, &order.Question{Explained: true}).(*orderrow.State)
	for _, id := range s.decisionIDs {
		d, _ := s.ask(ordering.StageAllocation, "decision", number, &order.DecisionQuestion{ID: id}).(*order.DecisionState)
		if d == nil || len(d.Lines) != s.lines || len(a.Lines) != s.lines {
			s.t.Fatalf("decision %s is not explained with all %d lines", id, s.lines)
		}
	}
}
