package retailcmd

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"anabranch.dev/internal/app/cli/clitest"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/operators/order/explanation"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
)

func TestGetOpenStock(t *testing.T) {
	evening := state.TimeOf(time.Date(2026, 11, 20, 14, 0, 0, 0, time.UTC))
	answer := marshalAnswer(t, &inventory.StockAnswer{
		Places: []inventory.StockPlace{{Location: "bund", Pool: "store", OnHand: 2, ATP: 2, Confidence: state.One, Distance: -1,
			Hours: &inventory.PlaceHours{Open: true, Timezone: "Asia/Shanghai", LocalTime: "2026-11-20T18:30+08:00", ClosesAt: evening}}},
		Inbound: []event.Inbound{{Location: "bund", Pool: "store", Quantity: 9, Arrives: evening, SupplierOrder: "po-1"}}})
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if want := "at=2026-11-20T10%3A30%3A00Z&open=true&quantity=2"; r.URL.RawQuery != want {
			t.Errorf("query = %s; want %s", r.URL.RawQuery, want)
		}
		w.Header().Set("Content-Type", "application/json")
		ui.Printf(w, "%s", answer)
	}))
	defer server.Close()
	checkOutput(t, `LOCATION POOL  ON HAND RESERVED WITHHELD IN TRANSIT SAFETY ATP CONFIDENCE DISTANCE LOCAL TIME       HOURS
		bund     store       2        0        0          0      0   2       1.00          2026-11-20 18:30 open until 2026-11-20 22:00
		INBOUND TO POOL  QUANTITY ARRIVES              SUPPLIER ORDER
		bund       store        9 2026-11-20T14:00:00Z po-1`,
		"get", "stock", "lamp", "--open", "--quantity", "2", "--at", "2026-11-20T10:30:00Z", "--addr", server.URL)
}

func TestGetChangedOrder(t *testing.T) {
	noon := state.TimeOf(time.Date(2026, 11, 20, 12, 0, 0, 0, time.UTC))
	answer := marshalAnswer(t, &orderrow.State{Order: "1", State: orderrow.Decided, Attempt: 2, Placed: noon,
		Pickup: &orderrow.PickupState{Location: "bund", State: "ready", CollectBy: noon + state.Day}, Reservation: "cart",
		Lines: []orderrow.Line{{Line: 1, SKU: "mug", Quantity: 2, Bundle: &event.Bundle{SKU: "set"}}, {Line: 2, SKU: "bag", Quantity: 1, WithoutStock: true}},
		Decisions: []explanation.DecisionRow{
			{ID: "d-1", Attempt: 1, Time: noon, Deliveries: []event.Delivery{{Location: "dc", Service: "air", Price: state.One, Currency: "EUR", ShipsBy: noon, ArrivesBy: noon + state.Day}}},
			{ID: "d-2", Attempt: 2, Time: noon, Deliveries: []event.Delivery{{Location: "bund", ReadyAt: noon}}}},
		History: []event.OrderChanged{{Change: event.ChangeReaddressed, At: noon, Because: "decided again"}}})
	checkOutput(t, `order 1 decided attempt 2 placed 2026-11-20T12:00:00Z
		pickup at bund: ready until 2026-11-21T12:00:00Z, from reservation cart
		LINE SKU QUANTITY PRICE WAITING BACKORDERED FAILED SHIPPED CANCELLED EXPIRED RETURNED RESERVED NOTE
		   1 mug        2  0.00       0           0      0       0         0       0        0          part of set
		   2 bag        1  0.00       0           0      0       0         0       0        0          without stock
		DECISION ATTEMPT TIME                 COST POLICY BECAUSE
		d-1            1 2026-11-20T12:00:00Z 0.00 v0
		d-2            2 2026-11-20T12:00:00Z 0.00 v0
		DELIVERY FROM ATTEMPT BY            DATES
		dc                  1 air, 1.00 EUR ships by 2026-11-20T12:00:00Z, arrives by 2026-11-21T12:00:00Z
		bund                2 pickup        ready at 2026-11-20T12:00:00Z
		CHANGE      TIME                 DOCUMENT DETAILS
		readdressed 2026-11-20T12:00:00Z          decided again`, "get", "order", "1", "--addr", clitest.ServeAnswer(t, 200, string(answer), nil))
}

func TestGetStockEscapesControls(t *testing.T) {
	answer := marshalAnswer(t, &inventory.StockAnswer{Places: []inventory.StockPlace{{Location: "kite\u202ered\n", Pool: "store", Distance: -1}}})
	_, got, errs := run(t, "get", "stock", "mug", "--addr", clitest.ServeAnswer(t, 200, string(answer), nil))
	if !strings.HasPrefix(got, "LOCATION         POOL") || !strings.Contains(got, "\n"+`kite\u202ered\n  store`) {
		t.Errorf("get stock =\n%s%swant the name escaped, in a column that fits it", got, errs)
	}
}
