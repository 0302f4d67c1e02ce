package order_test

import (
	"fmt"
	"slices"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
)

// A dead letter's detail is stored, so released levels must keep their wording.
func TestRejectionWordingByLevel(t *testing.T) {
	const returnable = " (shipped or sold, minus earlier returns)"
	for level, want := range map[uint64][]string{
		feature.PlainTexts - 1: {
			`line 1 with SKU "cup"`,
			"line 1: 3 returned, 2 are out",
			"line 1: 2 voided, 1 are out",
			"line 1: 4 returned, 1 are out",
			"a transfer that no receipt could name",
			"transfer T has sent 1 to b",
			"a supplier order that no receipt could name",
		},
		feature.PlainTexts: {
			`the order has no line 1 with SKU "cup"; use the order's line numbers and SKUs`,
			"line 1: return quantity 3 exceeds the returnable quantity 2" + returnable,
			"line 1: void quantity 2 exceeds the voidable quantity 1 (shipped minus returned)",
			"line 1: return quantity 4 exceeds the returnable quantity 1" + returnable,
			"the transfer has no number; set document, so that goods receipts can reference the transfer",
			"transfer number T was already used to send quantity 1 to b; use a new number",
			"the supplier order has no number; set supplier_order, so that goods receipts can reference the order",
		},
	} {
		t.Run(fmt.Sprint("level ", level), func(t *testing.T) {
			if got := collectRejections(t, level); !slices.Equal(got, want) {
				t.Errorf("details:\n got %q\nwant %q", got, want)
			}
		})
	}
}

// collectRejections sends invalid order, receipt and stock events, and returns the details of their dead letters.
func collectRejections(t *testing.T, level uint64) (details []string) {
	rig, err := operatortest.NewRigAt(level, 1, retailPlan(t), start)
	if err != nil {
		t.Fatal(err)
	}
	rig.Emitted = func(r *operators.Record) {
		if d := operatortest.DeadLetterOf(r); d != nil {
			for _, f := range d.Fields {
				if f.Name == operators.FieldDetail {
					details = append(details, f.Value)
				}
			}
		}
	}
	send := func(eventType string, e state.Visitable) {
		if _, err := rig.Tell(eventType, e, operatortest.Envelope{}); err != nil {
			t.Fatal(err)
		}
		if _, err := rig.Step(state.Hour); err != nil {
			t.Fatal(err)
		}
	}
	lines := func(sku string, units int64) []event.Line {
		return []event.Line{{Line: 1, SKU: sku, Quantity: units, UnitPrice: state.One}}
	}
	send("stock.counted", &event.StockCounted{SKU: "tea", Location: "a", Quantity: 9})
	send("order.placed", newOrder("O", lines("tea", 2)...))
	send("order.cancelled", &event.OrderCancelled{Order: "O", Lines: lines("cup", 1)})
	send("order.shipped", &event.OrderShipped{Order: "O", Document: "S"})
	send("return.received", &event.ReturnReceived{Order: "O", Document: "R1", Location: "a", Lines: lines("tea", 3)})
	send("return.received", &event.ReturnReceived{Order: "O", Document: "R2", Location: "a", Lines: lines("tea", 1)})
	send("shipment.voided", &event.ShipmentVoided{Order: "O", Document: "S"})
	send("sale.completed", &event.SaleCompleted{Receipt: "B", Channel: "own_store", Location: "a", Currency: "EUR",
		Lines: lines("tea", 1)})
	send("return.received", &event.ReturnReceived{Receipt: "B", ReceiptLocation: "a", ReceiptDay: "2026-06-01",
		Document: "R3", Location: "a", Lines: lines("tea", 4)})
	send("stock.transferred", &event.StockTransferred{SKU: "tea", Location: "a", To: "b", Quantity: 1})
	send("stock.transferred", &event.StockTransferred{SKU: "tea", Location: "a", To: "b", Quantity: 1, Document: "T"})
	send("stock.transferred", &event.StockTransferred{SKU: "tea", Location: "a", To: "c", Quantity: 1, Document: "T"})
	send("stock.ordered", &event.StockOrdered{SKU: "tea", Location: "a", Quantity: 1})
	return details
}
