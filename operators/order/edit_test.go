package order_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/order"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/customers"
	"anabranch.dev/topology/retail/ordering"
)

// Stories of repeated numbers. After an event they show its order and the stock, if changed.
func TestRepeatedNumbers(t *testing.T) {
	for _, groups := range []int{1, 2, 4} {
		t.Run(fmt.Sprint(groups, " groups"), func(t *testing.T) {
			datadriven.Walk(t, "testdata/numbers", func(t *testing.T, path string) {
				s := suite(t)
				s.Groups, s.Sorted = groups, true
				s.Print["allocation.decided"] = []string{"attempt", "lines.line", "lines.quantity", "lines.outcome"}
				s.Print["customer.value"] = nil
				story, err := operatortest.NewStory(s)
				if err != nil {
					t.Fatal(err)
				}
				shown := map[string]string{}
				datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
					if d.Cmd == "history" {
						return describe(t, story.Rig, customers.StageCustomer, "customer", "email:w", &customer.Question{Identifier: "email:w"},
							"portrait.purchases", "timeline.kind", "timeline.sku", "timeline.quantity", "timeline.amount")
					}
					text, err := story.Tell(d)
					if err != nil {
						d.Fatalf(t, "%v", err)
					}
					for _, key := range strings.Fields("O1 O2 O3 O4 A B C") {
						if now := describeOrder(t, story.Rig, key) + describeStock(t, story.Rig, key); now != shown[key] {
							text, shown[key] = text+key+": "+now+"\n", now
						}
					}
					return text
				})
			})
		})
	}
}

func describe(t *testing.T, rig *operatortest.Rig, stage, query, key string, q state.Visitable, fields ...string) string {
	t.Helper()
	answer, err := rig.Query(stage, query, key, q)
	if err != nil {
		t.Fatal(err)
	}
	if answer == nil {
		return ""
	}
	return operatortest.Print(answer, fields...)
}

func describeOrder(t *testing.T, rig *operatortest.Rig, key string) string {
	return describe(t, rig, ordering.StageAllocation, "order", key, &order.Question{}, "destination", "reserved", "lines.line", "lines.sku",
		"lines.quantity", "lines.backordered", "lines.failed", "lines.cancelled", "lines.shipped", "lines.returned")
}

func describeStock(t *testing.T, rig *operatortest.Rig, sku string) string {
	return describe(t, rig, ordering.StageInventory, "stock", sku, &inventory.StockQuestion{}, "places.on_hand", "places.reserved", "places.in_transit")
}

func orderOf(sku string, quantity int64, price state.Decimal) *event.OrderPlaced {
	return &event.OrderPlaced{Order: "O1", Channel: "own_online", Currency: "EUR",
		Lines: []event.Line{{Line: 1, SKU: sku, Quantity: quantity, UnitPrice: price}}}
}

// Versions arrive twice each, in any order, while the order is being decided.
func TestNewestVersionStands(t *testing.T) {
	plan := suite(t).Plan
	versions := []*event.OrderPlaced{orderOf("A", 5, 1), orderOf("B", 2, 1), orderOf("A", 1, 1), orderOf("B", 9, 1), orderOf("A", 3, 1)}
	for seed := range uint64(30) {
		r := rand.New(rand.NewPCG(seed, 0))
		rig, err := operatortest.NewRigOf(1<<(seed%3), plan, start)
		if err != nil {
			t.Fatal(err)
		}
		deliver := func(messages int) {
			for range messages {
				if _, _, err := rig.Deliver(r.IntN); err != nil {
					t.Fatal(err)
				}
				if _, err := rig.Step(1); err != nil {
					t.Fatal(err)
				}
			}
		}
		for _, sku := range []string{"A", "B"} {
			tell(t, rig, "stock.counted", &event.StockCounted{SKU: sku, Location: "dc", Quantity: 5})
		}
		rig.Slow(true)
		for _, i := range r.Perm(2 * len(versions)) {
			if _, err := rig.Tell("order.placed", versions[i/2], operatortest.Envelope{Time: start + state.Time(i/2)}); err != nil {
				t.Fatal(err)
			}
			deliver(r.IntN(4))
		}
		deliver(200)
		const want = "places=(on_hand=5 reserved=3) places=(on_hand=5)"
		if got := describeStock(t, rig, "A") + " " + describeStock(t, rig, "B"); got != want {
			t.Errorf("seed %d: stock = %s; want %s", seed, got, want)
		}
	}
}

func TestNumbersOfEarlierLevelsStayDuplicates(t *testing.T) {
	rig, err := operatortest.NewRigAt(3, 1, suite(t).Plan, start)
	if err != nil {
		t.Fatal(err)
	}
	free, err := rig.Tell("order.placed", orderOf("A", 1, 0), operatortest.Envelope{})
	if err != nil {
		t.Fatal(err)
	}
	if d := operatortest.DeadLetterOf(free.Records[0]); d == nil || d.Code != event.CodePrice {
		t.Errorf("free goods at level 3: dead letter %v; want %s", d, event.CodePrice)
	}
	send := func(n int64, want bool) {
		for i, effects := range []*operatortest.Effects{
			tell(t, rig, "stock.counted", &event.StockCounted{SKU: "A", Location: "dc", Quantity: n, Document: "D"}),
			tell(t, rig, "stock.received", &event.StockReceived{SKU: "A", Location: "dc", Quantity: n, Document: "D"}),
			tell(t, rig, "stock.transferred", &event.StockTransferred{SKU: "A", Location: "dc", To: "shop", Quantity: n, Document: "D"}),
			tell(t, rig, "order.placed", orderOf("A", n, 1)),
			tell(t, rig, "order.shipped", &event.OrderShipped{Order: "O1", Lines: orderOf("A", n, 1).Lines}),
		} {
			if effects.Duplicate != want {
				t.Errorf("event %d with %d units: duplicate = %v; want %v", i, n, effects.Duplicate, want)
			}
		}
	}
	send(1, false)
	send(2, true)
	if err := rig.Raise(4); err != nil {
		t.Fatal(err)
	}
	send(3, true)
}
