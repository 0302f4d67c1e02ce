package wire

import (
	"reflect"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire/internal/wiretest"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

func TestLinesCarryEPCs(t *testing.T) {
	e := wiretest.Decode(t, newDecoder(t), connectors.RawRecord{Value: []byte(`{"id": "1", "source": "pos", "type": "return.received",
		"time": "2026-11-20T12:04:09Z", "document": "B", "location": "S", "lines": [
		{"line": 1, "sku": "a", "quantity": 2, "epcs": ["TAG-1", "? ?"]}, {"line": 2, "sku": "b", "quantity": 1},
		{"line": 3, "sku": "c", "quantity": 1, "epcs": ["MDQAAAAAAAAAAAAB"]}]}`)})
	if e.Reject != nil {
		t.Fatalf("rejected: %+v", e.Reject)
	}
	want := event.LineEPCs{{"TAG-1", ""}, nil, {"303400000000000000000001"}}
	if got := e.Payload.Value.(*event.ReturnReceived).EPCs; !reflect.DeepEqual(got, want) {
		t.Errorf("EPCs = %q; want %q", got, want)
	}
}

// basket is a type of somebody else, whose operator expects no discounts.
type basket struct{ Lines []event.Line }

func (b *basket) Visit(v state.Visitor) { state.VisitStructs(v, "lines", &b.Lines) }

func TestSignsOfLines(t *testing.T) {
	d := newDecoder(t)
	if err := d.AddType(Type{Name: "basket.filled", New: func() state.Visitable { return new(basket) }}); err != nil {
		t.Fatal(err)
	}
	const discount, returned, bare = `"sku":"A","quantity":1,"unit_price":"-1"`, `"sku":"A","quantity":-1,"unit_price":1`, `"quantity":1,"unit_price":-1`
	for _, c := range []struct{ typ, line, code string }{
		{"sale.completed", discount, ""},
		{"sale.completed", returned, ""},
		{"sale.completed", bare, ""},
		{"sale.completed", `"quantity":-1,"unit_price":0`, CodeMissingField},
		{"sale.completed", `"quantity":1,"decimals":0`, CodeMissingField},
		{"sale.completed", `"sku":"A","quantity":0,"unit_price":1`, ""},
		{"order.placed", `"sku":"A","quantity":0,"unit_price":1`, CodeQuantityInvalid},
		{"sale.completed", `"sku":"A","quantity":-1000000,"unit_price":1000000`, CodeAmountAbsurd},
		{"order.placed", discount, ""},
		{"order.placed", returned, CodeQuantityInvalid},
		{"order.placed", bare, CodeMissingField},
		{"order.cancelled", discount, ""},
		{"order.shipped", discount, ""},
		{"return.received", discount, ""},
		{"return.received", returned, ""},
		{"order.cancelled", returned, ""},
		{"order.shipped", returned, CodeQuantityInvalid},
		{"basket.filled", discount, CodePriceNotPositive},
	} {
		e := wiretest.Decode(t, d, connectors.RawRecord{Value: []byte(`{"id":"1","source":"pos","type":"` + c.typ + `","time":"2026-11-20T12:04:09Z",
			"order":"O","receipt":"R","document":"D","channel":"own_store","location":"S","currency":"EUR","lines":[{"line":1,` + c.line + `}]}`)})
		if e.Reject == nil && c.code != "" || e.Reject != nil && e.Reject.Code != c.code {
			t.Errorf("%s with %s: Decode gave %+v; want code %q", c.typ, c.line, e.Reject, c.code)
		}
	}
}
