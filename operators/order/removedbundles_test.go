package order_test

import (
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
)

// A set of two A and one B costs 30, so each unit that is booked adds 10 to a total.
func TestBundleShipsAfterAnEditHasRemovedIt(t *testing.T) {
	set, other := pricedLine(1, "SET", 1, 30), pricedLine(2, "C", 1, 5)
	looseA, looseB := pricedLine(4, "A", 2, 10), pricedLine(5, "B", 1, 10)
	remove, ship := editLines(other), shipLines("s", set)
	void := worthStep{"shipment.voided", &event.ShipmentVoided{Order: "J", Document: "s", Location: "depot", Lines: []event.Line{set}}}
	cancel := worthStep{"order.cancelled", &event.OrderCancelled{Order: "J", Document: "c", Lines: []event.Line{set}}}
	defineSet := func(unitsOfA int64) worthStep {
		return worthStep{"product", &event.Product{SKU: "SET", Parts: []event.BundlePart{{SKU: "A", Quantity: unitsOfA}, {SKU: "B", Quantity: 1}}}}
	}
	for _, c := range []struct {
		name, total  string
		steps        []worthStep
		legacy, want string // what is refused, or else the total
	}{
		{"plain line", "shipped", []worthStep{editLines(set), shipLines("s", other)}, "5.00", "5.00"},
		{"removed", "shipped", []worthStep{remove, ship}, "1:line_unknown", "30.00"},
		{"sent again after a void", "shipped", []worthStep{ship, remove, void, ship}, "3:line_unknown", "30.00"},
		{"taken apart", "shipped", []worthStep{editLines(other, looseA, looseB), ship}, "1:line_unknown", "30.00"},
		{"a part is ordered later", "shipped", []worthStep{remove, editLines(other, looseB), ship}, "2:line_unknown", "30.00"},
		{"the product has changed", "shipped", []worthStep{remove, defineSet(5), ship}, "2:line_unknown", "30.00"},
		{"ordered again with other parts", "shipped", []worthStep{remove, defineSet(5), editLines(set, other), ship}, "30.00", "30.00"},
		{"voided after a part was kept", "shipped", []worthStep{ship, editLines(other, looseB), void}, "10.00", "0.00"},
		{"returned after a part was kept", "returned", []worthStep{ship, editLines(other, looseB), returnLines(set)}, "20.00", "30.00"},
		{"a cancellation spares loose goods", "cancelled", []worthStep{editLines(other, looseA, looseB), cancel}, "1:line_unknown", "1:line_unknown"},
	} {
		for level, want := range map[uint64]string{feature.LargeShipments - 1: c.legacy, feature.LargeShipments: c.want} {
			s := openDepot(t, level)
			s.sendSteps(worthStep{"stock.counted", &event.StockCounted{SKU: "B", Location: "depot", Quantity: 9}},
				worthStep{"stock.counted", &event.StockCounted{SKU: "C", Location: "depot", Quantity: 9}}, defineSet(2), placeLines(set, other))
			got := s.sendSteps(c.steps...)
			if got == "" {
				got = s.readTotal(c.total)
			}
			if got != want {
				t.Errorf("%s, at level %d: %s %q; want %q", c.name, level, c.total, got, want)
			}
		}
	}
}
