package mapping_test

import (
	"os"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/topology/retail"
)

func TestWooCommerceOrderIsDecided(t *testing.T) {
	d := compile(string(must(os.ReadFile("../../docs/mappings/woocommerce.yaml"))))
	order := string(must(os.ReadFile("../../docs/mappings/woocommerce-order.json")))
	expect(t, d, makeRecord(order), `"customer":[{"type":"email"…"sku":"woo-18","quantity":2,"unit_price":"4.50"`)
	if got := describe(decode(d, makeRecord(order))); strings.Contains(got, "example.org") {
		t.Errorf("the event has the address: %s", got)
	}
	expect(t, d, makeRecord(strings.Replace(order, "processing", "pending", 1)), "ignored")
	for _, end := range [][][2]string{
		{{"cancelled", "allocation.released"}, {"cancelled", ""}},
		{{"completed", ""}, {"completed", ""}, {"cancelled", "message.dead_lettered"}}, // since all has shipped
	} {
		rig := must(operatortest.NewRig(must(retail.Plan()), makeRecord("").Time))
		for _, sku := range []string{"woo-18", "glasses-7"} {
			must(rig.Tell("stock.counted", &event.StockCounted{SKU: sku, Location: "riverside", Quantity: 5}, operatortest.Envelope{}))
		}
		for i, step := range append([][2]string{{"on-hold", "allocation.decided"}, {"processing", ""}}, end...) {
			var got []string
			rig.Emitted = func(r *operators.Record) { got = append(got, r.Type) }
			r := makeRecord(strings.Replace(order, "processing", step[0], 1))
			r.Offset = int64(i)
			for _, e := range decode(d, r) {
				must(rig.Tell(e.Type, e.Payload.Value, operatortest.Envelope{Source: e.Source, ID: e.ID, Time: e.Time}))
			}
			if step[1] == "" && got != nil || step[1] != "" && !slices.Contains(got, step[1]) {
				t.Errorf("webhook %d, %s, gave %v; want %q", i, step[0], got, step[1])
			}
		}
	}
}
