package retailapi_test

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order"
	"anabranch.dev/state"
)

// The first order gets no answer, so exactly the orders that wait for it are never submitted.
func TestOpenOrdersThatShareAPartKeepTheirOrder(t *testing.T) {
	products := map[string]*event.Product{"product/wrap": {WithoutStock: true}}
	for sku, part := range map[string]string{"pallet": "crate", "crate": "milk", "gift": "tea", "loop": "loop"} {
		products["product/"+sku] = &event.Product{Parts: []event.BundlePart{{SKU: "wrap", Quantity: 1}, {SKU: part, Quantity: 2}}}
	}
	var asked sync.Map
	var submitted []string
	cluster := &fake{
		OnAsk: func(_, query, key string, _ state.Visitable, _ connectors.Consistency) (state.Visitable, uint64, error) {
			if _, isRepeat := asked.LoadOrStore(key, true); isRepeat {
				t.Errorf("%s was asked twice", key)
			}
			switch {
			case query == "import":
				return new(order.ImportState), 1, nil
			case products[key] != nil:
				return products[key], 1, nil
			}
			return nil, 0, connectors.ErrNotFound
		},
		OnSubmit: func(e operators.Event, _ bool) (connectors.Reply, error) {
			number := e.Payload.Value.(*event.OrderImported).Order
			if number == "pallet-quay" {
				return connectors.Reply{}, connectors.ErrUnavailable
			}
			submitted = append(submitted, number)
			return connectors.Reply{Outcome: core.OutcomeApplied, Index: 1}, nil
		},
	}
	var rows []string
	for _, number := range []string{"pallet-quay", "milk-quay", "milk-hill", "gift-quay", "loop-quay"} {
		sku, location, _ := strings.Cut(number, "-")
		rows = append(rows, fmt.Sprintf("{'event':{%s,'open':[{'reserved':[{'location':'%s','quantity':1}]},{}]}",
			vary(pastOrder, "W1", number, "coat", sku, annBuys, ""), location))
	}
	w := call(t, newHandler(t, cluster, nil), "POST", "/v1/imports", vary("{'rows':["+strings.Join(rows, ",")+"]}", "'", `"`))
	slices.Sort(submitted)
	if want := []string{"gift-quay", "loop-quay", "milk-hill"}; !slices.Equal(submitted, want) {
		t.Errorf("submitted %q; want %q\n%v", submitted, want, w.Body)
	}
}
