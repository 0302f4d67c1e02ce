package event_test

import (
	"math"
	"strings"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

func TestCheckLines(t *testing.T) {
	ok := event.Line{Line: 1, SKU: "A", Quantity: 1, UnitPrice: 1}
	with := func(change func(*event.Line)) []event.Line {
		l := ok
		change(&l)
		return []event.Line{l}
	}
	tests := []struct {
		name  string
		lines []event.Line
		code  string
	}{
		{"good", []event.Line{ok}, ""},
		{"none", nil, event.CodeNoLines},
		{"too many", make([]event.Line, event.MaxLines+1), event.CodeLines},
		{"line 0", with(func(l *event.Line) { l.Line = 0 }), event.CodeLine},
		{"line twice", []event.Line{ok, ok}, event.CodeLineTwice},
		{"lines out of order", []event.Line{{Line: 2, SKU: "A", Quantity: 1, UnitPrice: 1}, ok}, ""},
		{"line twice out of order", []event.Line{ok, {Line: 2, SKU: "A", Quantity: 1, UnitPrice: 1}, ok}, event.CodeLineTwice},
		{"no sku", with(func(l *event.Line) { l.SKU = "" }), event.CodeMissing},
		{"control character", with(func(l *event.Line) { l.SKU = "A\x00B" }), event.CodeName},
		{"long sku", with(func(l *event.Line) { l.SKU = strings.Repeat("x", event.MaxText+1) }), event.CodeName},
		{"quantity 0", with(func(l *event.Line) { l.Quantity = 0 }), event.CodeQuantity},
		{"negative", with(func(l *event.Line) { l.Quantity = -1 }), event.CodeQuantity},
		{"absurd", with(func(l *event.Line) { l.Quantity = event.MaxQuantity + 1 }), event.CodeQuantityLarge},
		{"price 0", with(func(l *event.Line) { l.UnitPrice = 0 }), event.CodePrice},
		{"dear", with(func(l *event.Line) { l.UnitPrice = event.MaxAmount + 1 }), event.CodeAmount},
		{"dear together", []event.Line{
			{Line: 1, SKU: "A", Quantity: 2, UnitPrice: event.MaxAmount / 2},
			{Line: 2, SKU: "A", Quantity: 1, UnitPrice: 1}}, event.CodeAmount},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) { wantCode(t, event.CheckLines(tt.lines, 1), tt.code) })
	}
}

func TestDiscountsBeginAtTheirLevel(t *testing.T) {
	priced := func(prices ...state.Decimal) (lines []event.Line) {
		for i, price := range prices {
			lines = append(lines, event.Line{Line: int64(i + 1), SKU: "A", Quantity: 2, UnitPrice: price})
		}
		return lines
	}
	wantCode(t, event.CheckLines(priced(-1), event.MinPrice(feature.TillReceipts-1)), event.CodePrice)
	wantCode(t, event.CheckLines(priced(-1), event.MinNamedPrice(feature.TillReceipts-1)), event.CodePrice)
	least := event.MinPrice(feature.TillReceipts)
	wantCode(t, event.CheckLines(priced(-event.MaxAmount/2), least), "")
	wantCode(t, event.CheckLines(priced(-event.MaxAmount/2, 1), least), event.CodeAmount)
	wantCode(t, event.CheckLines(priced(math.MinInt64), least), event.CodeAmount)
}

func TestCheckChannelAndCurrency(t *testing.T) {
	for _, c := range event.ChannelClasses {
		wantCode(t, event.CheckChannel(c), "")
	}
	wantCode(t, event.CheckChannel("web"), event.CodeChannel)
	wantCode(t, event.CheckCurrency("GBP"), "")
	for _, c := range []string{"", "gbp", "GB", "GBPX", "G1P"} {
		wantCode(t, event.CheckCurrency(c), event.CodeCurrency)
	}
}

func wantCode(t *testing.T, err error, code string) {
	t.Helper()
	got := ""
	if err != nil {
		got = operators.CodeOf(err)
	}
	if got != code {
		t.Errorf("code = %q (%v); want %q", got, err, code)
	}
}
