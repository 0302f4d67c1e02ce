package wire

import (
	"fmt"
	"reflect"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire/internal/wiretest"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

func TestLinesOfZeroAreDropped(t *testing.T) {
	const (
		pot   = `{"line":1,"sku":"pot","quantity":0,"epcs":["TAG-1"]}`
		cup   = `{"line":2,"sku":"cup","quantity":1,"epcs":["TAG-2"]}`
		minus = `{"line":3,"sku":"lid","quantity":-1}`
	)
	d := newDecoder(t)
	decode := func(typ, lines, more string) operators.Event {
		text := fmt.Sprintf(`{"id":"1","source":"wms","type":%q,"time":"2026-11-20T12:04:09Z",
			"order":"O","document":"D","location":"S","lines":[%s]%s}`, typ, lines, more)
		return wiretest.Decode(t, d, connectors.RawRecord{Value: []byte(text)})
	}
	wantRefusal := func(typ, lines string) {
		if e := decode(typ, lines, ""); e.Reject == nil || e.Reject.Code != CodeQuantityInvalid {
			t.Errorf("%s with %s: Decode gave %+v; want %s", typ, lines, e.Reject, CodeQuantityInvalid)
		}
	}
	want := []event.Line{{Line: 2, SKU: "cup", Quantity: 1}}
	for _, typ := range []string{
		"order.shipped", "order.collected", "shipment.voided", "order.cancelled", "order.rejected", "return.received",
	} {
		wantRefusal(typ, pot) // which must not mean the whole order
		e := decode(typ, pot+","+cup, "")
		if e.Reject != nil {
			t.Fatalf("%s: rejected: %+v", typ, e.Reject)
		}
		got := reflect.ValueOf(e.Payload.Value).Elem().FieldByName("Lines").Interface()
		if !reflect.DeepEqual(got, want) {
			t.Errorf("%s: lines = %+v; want %+v", typ, got, want)
		}
		if r, isReturn := e.Payload.Value.(*event.ReturnReceived); isReturn && fmt.Sprint(r.EPCs) != "[[TAG-2]]" {
			t.Errorf("EPCs = %q; want only those of the cup", r.EPCs)
		}
	}
	wantRefusal("return.received", cup+","+pot+","+minus) // the 0 does not hide the change of sign

	e := decode("order.shipped", pot, `,"substitutes":[{"sku":"pan","replaces":"pot","quantity":1}]`)
	if e.Reject != nil || len(e.Payload.Value.(*event.OrderShipped).Lines) > 0 {
		t.Errorf("a shipment of only a substitute gave %+v, %+v; want no lines", e.Reject, e.Payload.Value)
	}
}
