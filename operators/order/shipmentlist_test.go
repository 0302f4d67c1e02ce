package order_test

import (
	"fmt"
	"reflect"
	"testing"

	"github.com/cockroachdb/datadriven"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/ordering"
)

func TestParcelStories(t *testing.T) {
	s := suite(t)
	s.Print = map[string][]string{
		"stock.level": {}, "allocation.decided": {}, "allocation.released": {}, "order.changed": {},
		"query order":  {"lines.line", "lines.shipped", "lines.returned", "parked", "shipments", "returns"},
		"query stock":  {"places.location", "places.on_hand", "places.atp"},
		"query ledger": {"accounts.on_hand", "accounts.sold", "accounts.returned", "accounts.found", "sum"},
	}
	datadriven.Walk(t, "testdata/parcels", func(t *testing.T, path string) { operatortest.Run(t, path, s) })
}

func lookUpOrder(t *testing.T, rig *operatortest.Rig, number string) *orderrow.State {
	t.Helper()
	answer, err := rig.Query(ordering.StageAllocation, "order", number, &order.Question{})
	if err != nil {
		t.Fatal(err)
	}
	return answer.(*orderrow.State)
}

func wantShipments(t *testing.T, rig *operatortest.Rig, number string, want ...string) {
	t.Helper()
	var got []string
	for _, s := range lookUpOrder(t, rig, number).Shipments {
		got = append(got, fmt.Sprintf("%s %s from %q, %d lines, %q",
			s.Document, s.State, s.Location, len(s.Lines), s.Carrier+s.TrackingNumber))
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("shipments of %s:\n%q; want\n%q", number, got, want)
	}
}

func oneUnitOfA() []event.Line { return []event.Line{{Line: 1, SKU: "A", Quantity: 1}} }

// newParcelShop has order O for some units of A, which are reserved at the shop.
func newParcelShop(t *testing.T, level uint64, units int64, buyer ...event.Identifier) tillRig {
	s := newTill(t, level, 1)
	tell(t, s.Rig, "stock.counted", &event.StockCounted{SKU: "A", Location: "shop", Pool: "store", Quantity: 1000})
	placed := newOrder("O", event.Line{SKU: "A", Quantity: units})
	placed.Customer = buyer
	tell(t, s.Rig, "order.placed", placed)
	return s
}

func (s tillRig) returnUnit(document string) (code string) {
	return s.sendEvent("return.received", &event.ReturnReceived{Order: "O", Document: document,
		Location: "shop", Lines: oneUnitOfA()})
}

func TestLargeShipmentAndReturnAreListedWhole(t *testing.T) {
	const lines = 100
	rig, placed := bigShop(t, lines, 1), bigOrder("O", lines)
	tell(t, rig, "order.placed", placed)
	tell(t, rig, "return.received", &event.ReturnReceived{Order: "O", Document: "R", Location: "p0",
		Lines: placed.Lines})
	tell(t, rig, "order.shipped", &event.OrderShipped{Order: "O", Document: "S", Carrier: "DHL"})
	wantShipments(t, rig, "O", `S shipped from "p0", 100 lines, "DHL"`)
	got := lookUpOrder(t, rig, "O").Returns
	if len(got) != 1 || len(got[0].Lines) != lines || got[0].State != orderrow.ReturnBooked {
		t.Errorf("returns = %+v; want one that is booked with %d lines", got, lines)
	}
}

func TestOnlyShipmentOutlastsItsDecision(t *testing.T) {
	s := newParcelShop(t, feature.Parcels, 1)
	tell(t, s.Rig, "order.shipped", &event.OrderShipped{Order: "O", Document: "S"})
	for range 40 {
		if _, err := s.Step(state.Day); err != nil {
			t.Fatal(err)
		}
	}
	wantShipments(t, s.Rig, "O", `S shipped from "shop", 1 lines, ""`)
}

func TestShipmentsOfAnEarlierLevelAreListed(t *testing.T) {
	s := newParcelShop(t, feature.Parcels-1, 4)
	step := func(eventType string, e state.Visitable) {
		tell(t, s.Rig, eventType, e)
		if _, err := s.Step(state.Minute); err != nil {
			t.Fatal(err)
		}
	}
	step("order.shipped", &event.OrderShipped{Order: "O", Document: "S1", Lines: oneUnitOfA()})
	step("order.shipped", &event.OrderShipped{Order: "O", Document: "S2", Lines: oneUnitOfA()})
	step("shipment.voided", &event.ShipmentVoided{Order: "O", Document: "S2", Lines: oneUnitOfA()})
	step("order.shipped", &event.OrderShipped{Order: "O", Document: "S3", Lines: oneUnitOfA()})
	wantShipments(t, s.Rig, "O")
	if got := s.sendEvent("return.received", &event.ReturnReceived{Order: "O", Document: "R", Location: "shop",
		Lines: []event.Line{{Line: 1, SKU: "A", Quantity: 3}}}); got != trade.CodeReturnExceeds {
		t.Errorf("below its level, an early return gives %q; want %s", got, trade.CodeReturnExceeds)
	}
	if err := s.Raise(feature.Parcels); err != nil {
		t.Fatal(err)
	}
	// A query has the level at which the last entry began.
	step("stock.counted", &event.StockCounted{SKU: "B", Location: "shop", Quantity: 1})
	earlier := []string{`S1 shipped from "shop", 1 lines, ""`, `S2 voided from "shop", 1 lines, ""`,
		`S3 shipped from "shop", 1 lines, ""`}
	wantShipments(t, s.Rig, "O", earlier...)
	step("order.shipped", &event.OrderShipped{Order: "O", Document: "S4"})
	wantShipments(t, s.Rig, "O", append(earlier, `S4 shipped from "shop", 1 lines, ""`)...)
}

func TestErasureRemovesTrackingNumbers(t *testing.T) {
	buyer := event.Identifier{Type: "loyalty", Value: "00112233445566778899aabbccddeeff"}
	s := newParcelShop(t, feature.Parcels, 1, buyer)
	shipped := &event.OrderShipped{Order: "O", Document: "S", Carrier: "DHL", TrackingNumber: "123"}
	tell(t, s.Rig, "order.shipped", shipped)
	wantShipments(t, s.Rig, "O", `S shipped from "shop", 1 lines, "DHL123"`)
	tell(t, s.Rig, "subject.erased", &event.SubjectErased{Identifiers: []event.Identifier{buyer}})
	if _, err := s.Step(state.Minute); err != nil {
		t.Fatal(err)
	}
	if effects := tell(t, s.Rig, "order.shipped", shipped); !effects.Duplicate {
		t.Error("a repeat of the shipment is applied after the erasure")
	}
	wantShipments(t, s.Rig, "O", `S shipped from "shop", 1 lines, "DHL"`)
}

func TestImportedDocumentsAreListed(t *testing.T) {
	rig := newTill(t, feature.Parcels, 1).Rig
	for _, e := range []*event.OrderImported{
		{Placed: newOrder("O", event.Line{SKU: "A", Quantity: 2})},
		{Shipped: &event.OrderShipped{Order: "O", Document: "S", Location: "dc", Lines: oneUnitOfA(),
			TrackingNumber: "123"}},
		{Returned: &event.ReturnReceived{Order: "O", Document: "R", Location: "shop", Lines: oneUnitOfA()}},
	} {
		e.Order = "O"
		if _, err := rig.Tell("order.imported", e, operatortest.Envelope{Source: operators.ImportSource}); err != nil {
			t.Fatal(err)
		}
	}
	wantShipments(t, rig, "O", `S shipped from "dc", 1 lines, "123"`)
	if got := lookUpOrder(t, rig, "O").Returns; len(got) != 1 || got[0].Document != "R" {
		t.Errorf("returns = %+v; want R", got)
	}
}

func TestReturnThatHasWaitedInVainCanBeRedriven(t *testing.T) {
	s := newParcelShop(t, feature.ReturnChecks, 1)
	var letters []*operators.DeadLetter
	s.Emitted = func(r *operators.Record) {
		if d := operatortest.DeadLetterOf(r); d != nil {
			letters = append(letters, d)
		}
	}
	s.returnUnit("R")
	if _, err := s.Step(intake.ShipmentTimeout + state.Minute); err != nil {
		t.Fatal(err)
	}
	if len(letters) != 1 || letters[0].Code != trade.CodeReturnExceeds {
		t.Fatalf("dead letters = %+v; want one %s", letters, trade.CodeReturnExceeds)
	}
	tell(t, s.Rig, "order.shipped", &event.OrderShipped{Order: "O", Document: "S"})
	if _, err := s.Redrive(letters[0], nil); err != nil {
		t.Fatal(err)
	}
	if got := lookUpOrder(t, s.Rig, "O").Lines[0].Returned; got != 1 {
		t.Errorf("%d units are returned after the redrive; want 1", got)
	}
}

func TestWaitingReturnsAreLimited(t *testing.T) {
	s := newParcelShop(t, feature.ReturnChecks, 500)
	for i := range intake.MaxWaitingReturns {
		if code := s.returnUnit(fmt.Sprint("R", i)); code != "" {
			t.Fatalf("return %d is refused with %s", i, code)
		}
	}
	if code := s.returnUnit("one more"); code != trade.CodeReturnExceeds {
		t.Errorf("a return beyond the limit gives %q; want %s", code, trade.CodeReturnExceeds)
	}
	tell(t, s.Rig, "order.shipped", &event.OrderShipped{Order: "O", Document: "S"})
	if _, err := s.Step(state.Second); err != nil {
		t.Fatal(err)
	}
	if got := lookUpOrder(t, s.Rig, "O").Lines[0].Returned; got != intake.MaxWaitingReturns {
		t.Errorf("%d units are returned; want %d", got, intake.MaxWaitingReturns)
	}
}
