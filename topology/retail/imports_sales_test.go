package retail_test

import (
	"fmt"
	"strings"
	"testing"

	"anabranch.dev/internal/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/statistics"
	"anabranch.dev/state"
)

// wantSales compares the sums of the last days, each written as "AGE/FULFILLER UNITS AMOUNT".
func (s *importingShop) wantSales(want string) {
	s.Helper()
	var sums []string
	for age := range state.Time(4) {
		for _, location := range []string{"", "quay"} {
			key := fmt.Sprintf("sales/%d/%s", importDay/state.Day-age, location)
			err := s.rig.Rows("statistics", key, func(_ *state.Table, row string, v state.Visitable) {
				sum := statistics.ReadSum(key, row, v)
				sums = append(sums, fmt.Sprintf("%d/%s %d %s", age, sum.Statistic.Location, sum.Count, sum.Amount))
			})
			if err != nil {
				s.Fatal(err)
			}
		}
	}
	if got := strings.Join(sums, ", "); got != want {
		s.Errorf("sales = %q; want %q", got, want)
	}
}

func shipPotsFromQuay(document string, units int64) *event.OrderImported {
	parcel := shipPots(document, units)
	parcel.Shipped.Location = "quay"
	return parcel
}

func TestPastOrderCountsOnceAfterEveryRow(t *testing.T) {
	runImportingShop(t, func(s *importingShop) {
		s.importRow("applied", 3*state.Day, "order.imported", orderPots("A", 5))
		s.wantSales("3/ 5 4500.00")
		s.importRow("applied", 2*state.Day, "order.imported", shipPotsFromQuay("1", 2))
		s.wantSales("2/quay 2 1800.00, 3/ 3 2700.00")
		s.importRow("applied", state.Day, "order.imported", &event.OrderImported{Order: "A", Cancelled: &event.OrderCancelled{Order: "A"}})
		s.repeatAfter(40 * state.Day)
		s.wantSales("2/quay 2 1800.00")
	})
}

func TestPastParcelsShareTheDiscount(t *testing.T) {
	s, order := newImportingShopAt(t, feature.Newest), orderPots("A", 3)
	order.Placed.Lines = append(order.Placed.Lines, event.Line{Line: 2, SKU: "off", Quantity: 1, UnitPrice: -100 * state.One})
	s.importRow("applied", 3*state.Day, "order.imported", order)
	s.wantSales("3/ 3 2600.00")
	for _, document := range []string{"1", "2", "3"} {
		s.importRow("applied", state.Day, "order.imported", shipPotsFromQuay(document, 1))
	}
	s.wantSales("1/quay 3 2600.00")
}

func TestPastParcelKeepsItsDiscountWhenTheRestIsCancelled(t *testing.T) {
	s, order := newImportingShopAt(t, feature.Newest), orderPots("A", 2)
	order.Placed.Lines = append(order.Placed.Lines, event.Line{Line: 2, SKU: "off", Quantity: 1, UnitPrice: -100 * state.One})
	s.importRow("applied", 3*state.Day, "order.imported", order)
	s.importRow("applied", 2*state.Day, "order.imported", shipPotsFromQuay("1", 1))
	s.importRow("applied", state.Day, "order.imported", &event.OrderImported{Order: "A", Cancelled: &event.OrderCancelled{Order: "A"}})
	s.wantSales("2/quay 1 850.00")
}

func TestOpenUnitsCountWhenTheyShip(t *testing.T) {
	s := newImportingShopAt(t, feature.Newest)
	s.sendLive("policy.published", &event.PolicyPublished{Name: "reports", Reports: &event.ReportsPolicy{CountSales: true}})
	s.importRow("applied", state.Day, "order.imported", orderPots("A", 5))
	s.importRow("applied", state.Day, "order.imported", orderPots("A", 5, event.OpenLine{Shipped: []event.Part{{Quantity: 2}}}))
	s.sendLive("order.shipped", shipPotsFromQuay("1", 3).Shipped)
	s.wantSales("0/quay 3 2700.00, 1/ 2 1800.00")
}

func TestEarlyImportCountsOnceWhenRepeated(t *testing.T) {
	for wasCounting, before := range map[bool]string{false: "", true: "1/quay 2 1800.00, 2/quay 2 1800.00"} {
		s := newImportingShopAt(t, feature.HistoryCounts-1)
		s.sendLive("policy.published", &event.PolicyPublished{Name: "reports", Reports: &event.ReportsPolicy{CountSales: wasCounting}})
		importAll := func(want string) {
			s.importRow(want, 3*state.Day, "order.imported", orderPots("A", 5))
			for _, number := range []string{"1", "2"} {
				s.importRow(want, 2*state.Day, "order.imported", shipPotsFromQuay(number, 1))
				s.importRow(want, state.Day, "sale.imported", &event.SaleImported{Sold: sellPots(number, 1, nil)})
			}
		}
		importAll("applied")
		s.wantSales(before)
		if err := s.rig.Raise(feature.Newest); err != nil {
			t.Fatal(err)
		}
		for range 2 {
			importAll("duplicate")
			s.wantSales("1/quay 2 1800.00, 2/quay 2 1800.00, 3/ 3 2700.00")
		}
	}
}
