package wire

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire/internal/wiretest"
)

func TestAddedFieldsRefuseNothingThatWasApplied(t *testing.T) {
	const (
		ad       = `"type":"ad.shown","campaign":"autumn"`
		click    = `"type":"product.viewed","sku":"mug","url":"/?utm_campaign=autumn"`
		feedback = `"type":"feedback.given","kind":"praise"`
		shipment = `"type":"order.shipped","order":"O"`
	)
	d := newDecoder(t)
	for _, c := range []struct{ fields, added, told string }{
		{ad, `"cost":1`, "cost"},
		{ad, `"cost":1,"currency":""`, "cost"},
		{ad, `"cost":"0,25","currency":"EUR"`, "cost currency"},
		{ad, `"cost":-1,"currency":"EUR"`, "cost currency"},
		{ad, `"cost":{"micros":250000}`, "cost"},
		{ad, `"cost":1,"currency":"euros"`, "cost currency"},
		{`"type":"ad.shown","medium":"video"`, `"cost":1,"currency":"EUR"`, "cost currency"},
		{click, `"utm":"spring"`, "utm"},
		{click, `"utm":{"campaign":"spring","source":7}`, "utm"},
		{click, `"timezone":"Mars/Olympus"`, "timezone"},
		{click, `"timezone":{"offset":60}`, "timezone"},
		{feedback, `"case":4711`, "case"},
		{shipment + `,"carrier":"DHL"`, `"tracking_number":4711`, "tracking_number"},
		{shipment + `,"tracking_number":"4711"`, `"carrier":{"name":"DHL"}`, "carrier"},
		{shipment, `"carrier":7,"tracking_number":["1","2"]`, "carrier tracking_number"},
		{shipment + `,"cumulative":"perhaps"`, `"carrier":7`, "!wrong_type cumulative"},
		{ad + `,"clicked":"yes"`, `"cost":1`, "!wrong_type clicked"},
		{`"type":"promotion.clicked"`, `"utm":{"campaign":"spring","source":7}`, "!wrong_type utm.source"},
	} {
		newRecord := func(fields string) connectors.RawRecord {
			return connectors.RawRecord{Value: fmt.Appendf(nil, `{"id":"1","source":"s","time":"2026-11-21T09:00:00Z",%s}`, fields)}
		}
		record := newRecord(c.fields + "," + c.added)
		if got := listUnknown(t, record); got != c.told {
			t.Errorf("unknown fields of %s = %q; want %q", record.Value, got, c.told)
		}
		got, _ := wiretest.Collect(d, record)
		want, _ := wiretest.Collect(d, newRecord(c.fields))
		if !reflect.DeepEqual(got[0].Payload.Value, want[0].Payload.Value) {
			t.Errorf("Decode(%s) = %+v; want %+v", record.Value, got[0].Payload.Value, want[0].Payload.Value)
		}
	}
	if got, _ := ExplainUnknown("ad.shown", "cost"); !strings.Contains(got, "has an unusable value") {
		t.Errorf("ExplainUnknown() = %q; want it to say that the field is known", got)
	}
}
