package retail_test

import (
	"cmp"
	"strings"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/state"
)

func pricePots(prices ...state.Decimal) (lines []event.Line) {
	for i, price := range prices {
		lines = append(lines, event.Line{Line: int64(i + 1), SKU: "pot", Quantity: 1, UnitPrice: price * state.One})
	}
	return lines
}

// refundPot sells a pot with a discount, takes lines back in one of several ways, and returns the totals.
func refundPot(t *testing.T, level uint64, way string, isImport bool, lines []event.Line) (totals string) {
	s := newImportingShopAt(t, level)
	send := func(liveType string, live state.Visitable, pastType string, past state.Visitable) {
		if isImport {
			s.importRow("applied", 0, pastType, past)
		} else {
			s.sendLive(liveType, live)
		}
	}
	placed, sale := orderPots("A", 1), sellPots("1", 1, nil)
	placed.Placed.Lines, sale.Lines = pricePots(200, -20), pricePots(200, -20)
	if way == "cancellation" {
		placed.Open = make([]event.OpenLine, 2)
	}
	s.importRow("applied", 0, "sale.imported", &event.SaleImported{Sold: sale})
	if isImport {
		placed.Open = nil
	}
	s.importRow("applied", 0, "order.imported", placed)

	back := &event.ReturnReceived{Document: "R", Location: "quay", Currency: "CNY", Lines: lines}
	switch way {
	case "order", "no order":
		if way == "order" {
			back.Order = "A"
		}
		send("return.received", back, "order.imported", &event.OrderImported{Order: cmp.Or(back.Order, "R"), Returned: back})
	case "receipt":
		back.Receipt, back.ReceiptLocation, back.ReceiptDay = "1", "quay", importDay.String()[:10]
		send("return.received", back, "sale.imported", &event.SaleImported{Returned: back})
	case "cancellation":
		cancelled := &event.OrderCancelled{Order: "A", Lines: lines}
		send("order.cancelled", cancelled, "order.imported", &event.OrderImported{Order: "A", Cancelled: cancelled})
	case "till":
		note := sellPots("2", -1, nil)
		note.Lines[0].UnitPrice = lines[0].UnitPrice
		send("sale.completed", note, "sale.imported", &event.SaleImported{Sold: note})
	}
	s.wantPublished(state.Minute)
	if err := s.rig.Rows("totals", "CNY", func(_ *state.Table, row string, v state.Visitable) { totals += row + operatortest.Print(v) }); err != nil {
		t.Fatal(err)
	}
	return totals
}

func TestRefundWithMinusSignIsARefund(t *testing.T) {
	for _, way := range []string{"order", "no order", "receipt", "cancellation", "till"} {
		pairs := [][2][]event.Line{{pricePots(-200), pricePots(200)}, {pricePots(-200, 20), pricePots(200, -20)}}
		if way != "no order" && way != "till" { // only a sale can show which of two negative lines is the discount
			pairs = append(pairs, [2][]event.Line{pricePots(-20, -200), pricePots(200, -20)}, [2][]event.Line{pricePots(200, -5), pricePots(200, -5)},
				[2][]event.Line{pricePots(-200, 5), pricePots(200, -5)}, [2][]event.Line{pricePots(-5, -200), pricePots(200, -5)})
		}
		for _, isImport := range []bool{false, true} {
			for i, pair := range pairs {
				want := refundPot(t, feature.SignedRefunds-1, way, isImport, pair[1])
				if i == 0 && way == "cancellation" { // the pot now takes its discount with it
					want = strings.Replace(want, "amount=200.00", "amount=180.00", 1)
				}
				if got := refundPot(t, feature.SignedRefunds, way, isImport, pair[0]); got != want {
					t.Errorf("%s, import %t, %v:\n%s\nwant\n%s", way, isImport, pair[0], got, want)
				}
				if i == 0 && refundPot(t, feature.SignedRefunds-1, way, isImport, pair[0]) == want {
					t.Errorf("%s, import %t: the replay of the released level has changed", way, isImport)
				}
			}
		}
	}
}

func TestReceiptWithDiscountIsNotCopied(t *testing.T) {
	sale := &event.SaleCompleted{Lines: pricePots(200, -20)}
	if trade.ReadReceiptRefund(feature.SignedRefunds, sale) != sale {
		t.Error("ReadReceiptRefund(a receipt without a refund) = a copy; want the receipt")
	}
}
