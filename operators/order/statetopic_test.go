package order_test

import (
	"fmt"
	"testing"

	"github.com/cockroachdb/datadriven"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

func TestFulfilmentOrderStories(t *testing.T) {
	s := suite(t)
	s.Print = map[string][]string{
		"stock.level": {}, "stock.alert": {}, "allocation.decided": {}, "allocation.released": {}, "order.changed": {},
		"reservation.decided": {},
		"fulfilment_order.state": {"order", "location", "status", "method", "lines", "hold", "deadlines", "service",
			"ships_by", "promised_by", "destination", "pickup_store"},
	}
	datadriven.Walk(t, "testdata/fulfilmentorders", func(t *testing.T, path string) { operatortest.Run(t, path, s) })
}

// The largest order has more lines than a record can hold. Its last lines appear when the first have shipped.
func TestFulfilmentOrderOfTheLargestOrder(t *testing.T) {
	s := openCupShop(t, feature.Newest)
	outputs := event.DefaultOutputsPolicy()
	outputs.FulfilmentOrders = true
	s.sendSteps(worthStep{"policy.published", &event.PolicyPublished{Name: policy.NameOutputs, Outputs: outputs}})
	var lines []event.Line
	for n := range int64(event.MaxLines) {
		lines = append(lines, pricedLine(n+1, "cup", 1, 10))
	}
	readLatest := func(kind string, e state.Visitable) (latest *event.FulfilmentOrder) {
		t.Helper()
		now, err := s.Tell(kind, e, operatortest.Envelope{})
		if err != nil {
			t.Fatal(err)
		}
		later, err := s.Step(state.Second)
		if err != nil {
			t.Fatal(err)
		}
		for _, r := range append(now.Records, later.Records...) {
			if f, ok := r.Payload.Value.(*event.FulfilmentOrder); ok {
				latest = f
			}
		}
		if latest == nil {
			t.Fatalf("%s gave no fulfilment order", kind)
		}
		return latest
	}
	f := readLatest("order.placed", &event.OrderPlaced{Order: "O", Channel: "own_online", Currency: "IDR", Lines: lines})
	if f.OmittedLines == 0 {
		t.Fatalf("all %d lines fit into one record", len(f.Lines))
	}
	for shipped := 0; f.Status != event.FulfilmentClosed; {
		if left := len(f.Lines) + int(f.OmittedLines); left != len(lines)-shipped || f.Lines[0].Line != int64(shipped+1) {
			t.Fatalf("after %d shipped lines, %d are left, from line %d", shipped, left, f.Lines[0].Line)
		}
		parcel := lines[shipped : shipped+len(f.Lines)]
		shipped += len(parcel)
		f = readLatest("order.shipped",
			&event.OrderShipped{Order: "O", Document: fmt.Sprint(shipped), Location: "depot", Lines: parcel})
	}
}
