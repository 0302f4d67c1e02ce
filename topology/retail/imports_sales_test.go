package retail_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/statistics"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/ordering"
)

// listDailySums returns what a rig has counted for reports, in the daily sums and in the journal.
func listDailySums(t testing.TB, rig *operatortest.Rig) (sums []statistics.Sum) {
	t.Helper()
	stages := map[state.StageID]string{}
	for _, name := range []string{ordering.StageStatistics, ordering.StageTrade} {
		stages[state.StageID(state.IDOf(name))] = name
	}
	cells := map[state.CellID]bool{}
	err := rig.Stored(func(row state.StoredRow) { cells[row.Cell] = stages[row.Cell.Stage] != "" })
	for cell, isCounted := range cells {
		if isCounted && err == nil {
			err = rig.Rows(stages[cell.Stage], cell.Key, func(_ *state.Table, _ string, row state.Visitable) {
				sums = append(sums, statistics.ListSums(row)...)
			})
		}
	}
	if err != nil {
		t.Fatal(err)
	}
	return sums
}

// wantSales compares the sums of the last days, each written as "AGE/FULFILLER UNITS AMOUNT".
func (s *importingShop) wantSales(want string) {
	s.Helper()
	var texts []string
	sums := listDailySums(s.T, s.rig)
	for age := range state.Time(4) {
		for _, location := range []string{"", "quay"} {
			var total statistics.Sum
			for _, sum := range sums {
				isThen := sum.Day == (importDay - age*state.Day).Wall().Format(time.DateOnly)
				if isThen && sum.Statistic.Subject == event.StatisticSales && sum.Statistic.Location == location {
					total.Count, total.Amount = total.Count+sum.Count, total.Amount.Add(sum.Amount)
				}
			}
			if total != (statistics.Sum{}) {
				texts = append(texts, fmt.Sprintf("%d/%s %d %s", age, location, total.Count, total.Amount))
			}
		}
	}
	if got := strings.Join(texts, ", "); got != want {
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
