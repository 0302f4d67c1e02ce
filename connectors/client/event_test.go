package client

import (
	"strings"
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

func TestOnlyRequiredZerosAreWritten(t *testing.T) {
	for _, tt := range []struct {
		data state.Visitable
		want string
	}{
		{&event.StockAsked{SKU: "a", Location: "b"}, `"stock.asked","sku":"a","location":"b"}`},
		{&event.Reader{Reader: "r", Location: "b"}, `"reader":"r","antenna":0,"location":"b"}`},
		{&event.ConsentChanged{Identifiers: []event.Identifier{{Type: "account", Value: "7"}}, Purpose: "marketing"},
			`"identifiers":[{"type":"account","value":"7"}],"purpose":"marketing","granted":false}`},
		{&event.OrderPlaced{Order: "W", Channel: "social", Currency: "EUR", Destination: new(event.Destination),
			Lines: []event.Line{{Line: 1, SKU: "gift", Quantity: 1}}},
			`"currency":"EUR","destination":{},"lines":[{"line":1,"sku":"gift","quantity":1,"unit_price":"0.00"}]}`},
		{&event.SaleCompleted{Lines: []event.Line{{Line: 1, SKU: "a", UnitPrice: 1}}, EPCs: event.LineEPCs{{"TAG-1"}}},
			`"quantity":0,"unit_price":"0.000001","epcs":["TAG-1"]}]}`},
	} {
		text, err := Event{ID: "1", Data: tt.data}.MarshalJSON()
		if err != nil || !strings.HasSuffix(string(text), tt.want) {
			t.Errorf("%T = %s, %v; want it to end with %s", tt.data, text, err, tt.want)
		}
	}
}

func TestInvalidEvents(t *testing.T) {
	for want, e := range map[string]Event{
		"has no ID":                      {Data: new(event.StockCounted)},
		"has no Data":                    {ID: "1"},
		"pointer to the event's struct":  {ID: "1", Data: (*event.StockCounted)(nil)},
		"needs one of: product.searched": {ID: "1", Data: new(event.Click)},
		"needs one of: stock.counted":    {ID: "1", Type: "stock.received", Data: new(event.StockCounted)},
		"not marked as an input":         {ID: "1", Data: new(event.StockLevel)},
		"sku is not valid UTF-8":         {ID: "1", Data: &event.StockCounted{SKU: "\xff"}},
	} {
		_, err := e.MarshalJSON()
		expectError(t, err, want)
	}
}
