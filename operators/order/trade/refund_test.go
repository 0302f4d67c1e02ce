package trade

import (
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

func TestCheapGoodsAreNoShareOfDiscount(t *testing.T) {
	line := func(number int64, price state.Decimal) event.Line {
		return event.Line{Line: number, SKU: "A", Quantity: 1, UnitPrice: price}
	}
	sold := []event.Line{line(1, 100), line(2, 10), line(3, -20)}
	for sent, want := range map[state.Decimal]state.Decimal{-10: 10, -5: -5} {
		if got := ReadRefund([]event.Line{line(1, -100), line(2, sent)}, sold, false); got[0].UnitPrice != 100 || got[1].UnitPrice != want {
			t.Errorf("ReadRefund(-100, %d) = %v; want 100 and %d", sent, got, want)
		}
	}
}
