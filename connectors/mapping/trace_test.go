package mapping_test

import (
	"testing"

	"anabranch.dev/connectors"
)

func TestMappedEventsKeepTheTrace(t *testing.T) {
	const parent = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"
	d := compile(`{type: stock.counted, fields: {sku: {from: $.s, table: {a: cap}}, location: W, quantity: $.n}}`)
	for value, isRejected := range map[string]bool{
		`{"s":"a","n":1}`:  false,
		`{"s":"a","n":-1}`: true, // by the decoder of events
		`{"s":"b","n":1}`:  true, // by the mapping
		`{`:                true,
	} {
		r := makeRecord(value)
		r.Headers = []connectors.Header{{Key: "traceparent", Value: []byte(parent)}, {Key: "tracestate", Value: []byte("a=1")}}
		events := decode(d, r)
		if len(events) != 1 || events[0].Trace != parent+",a=1" || (events[0].Reject != nil) != isRejected {
			t.Errorf("Decode(%s) = %+v; want one event with the trace, rejected: %v", value, events, isRejected)
		}
	}
}
