package retail_test

import (
	"fmt"
	"testing"
	"time"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/order/importmark"
	"anabranch.dev/state"
)

// importPurchases imports an open order and a receipt with one number.
func (s *importingShop) importPurchases(want string, number int, buyer []event.Identifier) {
	s.Helper()
	placed := orderPots(fmt.Sprint(number), 1, event.OpenLine{})
	placed.Placed.Customer = buyer
	s.importRow(want, 900*state.Day, "order.imported", placed)
	s.importRow(want, 900*state.Day, "sale.imported", &event.SaleImported{Sold: sellPots(placed.Order, 1, buyer)})
}

func (s *importingShop) countMarkedBuyers(numbers int) (n int) {
	count := func(_ *state.Table, _ string, v state.Visitable) {
		if m, ok := v.(*importmark.Mark); ok {
			n += len(m.Details.Buyer)
		}
	}
	for i := range numbers {
		for stage, key := range map[string]string{"allocation": fmt.Sprint(i), "receipt": fmt.Sprint("quay/", i)} {
			if err := s.rig.Rows(stage, key, count); err != nil {
				s.Fatal(err)
			}
		}
	}
	return n
}

func TestErasureReachesOldMarks(t *testing.T) {
	const numbers = 80 // their marks take three steps
	runImportingShop(t, func(s *importingShop) {
		for i := range numbers {
			s.importPurchases("applied", i, ada)
		}
		s.noteEffects(s.rig.Step(500 * state.Day))
		s.importPurchases("import_conflict", 0, nil)
		if got := s.countMarkedBuyers(numbers); got != 3*numbers {
			t.Fatalf("%d marks hold the buyer; want %d", got, 3*numbers)
		}
		s.sendLive("subject.erased", &event.SubjectErased{Identifiers: ada})
		for range 5 {
			s.noteEffects(s.rig.Step(state.Second))
		}
		s.importPurchases("duplicate", 0, ada)
		s.importPurchases("duplicate", 0, nil)
		s.importPurchases("applied", numbers, ada)
		_, unfinished := s.rig.Erasure()
		if got := s.countMarkedBuyers(numbers + 1); got != 0 || unfinished || s.readAda() != nil {
			t.Errorf("%d marks hold the buyer, unfinished = %t, customer = %v; want nothing left", got, unfinished, s.readAda())
		}
	})
}

func newImportingShopAt(t *testing.T, level uint64) *importingShop {
	rig, err := operatortest.NewRigAt(level, 1, planWith(t, nil), importDay)
	if err != nil {
		t.Fatal(err)
	}
	rig.LetIdle()
	return &importingShop{T: t, rig: rig}
}

func TestReleasedMarksCompareLinesAlone(t *testing.T) {
	s := newImportingShopAt(t, feature.ImportDetails-1)
	cancelled := &event.OrderImported{Order: "0", Cancelled: &event.OrderCancelled{Order: "0", Document: "C"}}
	s.importPurchases("applied", 0, ada)
	s.importRow("applied", state.Day, "order.imported", cancelled)
	if err := s.rig.Raise(feature.ImportDetails); err != nil {
		t.Fatal(err)
	}
	s.importPurchases("duplicate", 0, nil)
	s.importRow("duplicate", state.Hour, "order.imported", cancelled)
	s.importRow("import_conflict", 900*state.Day, "order.imported", orderPots("0", 2))
}

// The key's cutover may lie between midnight and the order's time, and one person then has two pseudonyms.
func TestBuyersOfTwoTimesAreNotCompared(t *testing.T) {
	s := newImportingShopAt(t, feature.ImportDetails)
	s.importRow("applied", state.Hour, "order.imported", orderPots("A", 1))
	open := orderPots("A", 1, event.OpenLine{})
	open.Placed.Customer = []event.Identifier{{Type: "email", Value: "ada under the former key"}}
	s.importRow("import_conflict", state.Hour, "order.imported", open)
	s.importRow("applied", state.Day, "order.imported", open)
}

func TestImportIsComparedWithLiveEvents(t *testing.T) {
	s := newImportingShopAt(t, feature.ImportDetails)
	s.sendLive("order.placed", orderPots("A", 1).Placed)
	s.sendLive("sale.completed", sellPots("1", 1, nil))
	s.importRow("import_conflict", 0, "order.imported", orderPots("A", 2))
	s.importRow("duplicate", state.Hour, "order.imported", orderPots("A", 1))
	sale := sellPots("1", 1, nil)
	sale.Currency = "EUR"
	s.importRow("import_conflict", 0, "sale.imported", &event.SaleImported{Sold: sale})
	s.importRow("duplicate", 0, "sale.imported", &event.SaleImported{Sold: sellPots("1", 1, nil)})
}

func shipPots(document string, units int64) *event.OrderImported {
	return &event.OrderImported{Order: "A", Shipped: &event.OrderShipped{Order: "A", Document: document, Lines: listPots(units)}}
}

func TestSimilarRowsOfOneExportAreTaken(t *testing.T) {
	const march4, april3 = 214 * state.Day, 184 * state.Day
	s := newImportingShopAt(t, feature.ImportDetails)
	for _, want := range []string{"applied", "duplicate"} {
		for number, second := range []state.Time{april3, march4 - 13*state.Hour, march4 - 22*state.Hour - state.Minute} {
			sale := &event.SaleImported{Sold: sellPots(fmt.Sprint(number), 1, nil)}
			s.importRow(want, march4, "sale.imported", sale)
			s.importRow(want, second, "sale.imported", sale)
		}
		s.importRow(want, march4, "order.imported", orderPots("A", 20))
		for i, age := range []state.Time{april3, april3, april3 - state.Hour} {
			s.importRow(want, age, "order.imported", shipPots("D", int64(i+1)))
		}
		// The last three are so recent that they are also compared with live events.
		for _, age := range []state.Time{march4, march4 - 14*state.Hour, april3, 3 * state.Day, 2 * state.Day, state.Day} {
			s.importRow(want, age, "order.imported", shipPots("", 1))
		}
		for _, store := range []string{"quay", "hill"} {
			back := &event.ReturnReceived{Document: "1", Location: store, Lines: listPots(1)}
			s.importRow(want, april3, "order.imported", &event.OrderImported{Order: "1", Returned: back})
		}
	}
}

func TestUnnumberedLiveShipmentIsKnown(t *testing.T) {
	for _, age := range []state.Time{0, state.Hour} {
		s := newImportingShopAt(t, feature.ImportDetails)
		s.importRow("applied", state.Day, "order.imported", orderPots("A", 5, event.OpenLine{}))
		parcel := shipPots("", 1)
		parcel.Shipped.Location = "quay"
		s.sendLive("order.shipped", parcel.Shipped)
		s.importRow("duplicate", age, "order.imported", parcel)
	}
}

func TestShipmentWithoutLocationCountsOnce(t *testing.T) {
	for level, want := range map[uint64]int64{feature.UnplacedShipments - 1: 6, feature.UnplacedShipments: 3} {
		s := newImportingShopAt(t, level)
		s.sendLive("policy.published", &event.PolicyPublished{Name: "reports", Reports: &event.ReportsPolicy{CountSales: true}})
		s.importRow("applied", state.Day, "order.imported", orderPots("A", 3))
		s.importRow("applied", 0, "order.imported", shipPots("D", 3))
		var got int64
		for _, sum := range listDailySums(t, s.rig) {
			if sum.Day == importDay.Wall().Format(time.DateOnly) {
				got += sum.Count
			}
		}
		if got != want {
			t.Errorf("level %d: %d units sold; want %d", level, got, want)
		}
	}
}
