package order_test

import (
	"fmt"
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail/check"
	"anabranch.dev/topology/retail/ordering"
)

// verify fails if anything in state or output is not as it must be.
func (n *network) verify(t *testing.T, seed uint64, versions ...*event.OrderPlaced) {
	t.Helper()
	view := check.View{Reader: n.Store.View(), Shards: []state.Shard{0}}
	vs, err := check.State(n.Plan, []check.View{view}, true)
	if err != nil {
		t.Fatal(err)
	}
	out := check.NewOutput()
	for _, e := range versions {
		out.AddVersion(e)
	}
	for _, r := range n.Records {
		out.Add(r)
	}
	for _, v := range append(vs, out.Violations()...) {
		t.Errorf("seed %d: %s", seed, v)
	}
	if t.Failed() {
		for _, r := range n.Records {
			t.Logf("%s %s %+v", r.Type, r.Key, r.Payload.Value)
		}
		t.FailNow()
	}
}

func (n *network) line(t *testing.T, number string, line int64) orderrow.Line {
	t.Helper()
	s := n.Plan.Stage(ordering.StageAllocation)
	for _, table := range s.Decl.Tables {
		if table.Name != "heads" {
			continue
		}
		head, ok := n.Store.Cell(state.CellID{Stage: s.ID, Key: number}).Get(table, "head").(*orderrow.Head)
		if !ok || head.Small == nil {
			t.Fatalf("order %s is not known, or not small: %+v", number, head)
		}
		for _, l := range head.Small.Lines {
			if l.Line == line {
				return l
			}
		}
	}
	t.Fatalf("order %s has no line %d", number, line)
	return orderrow.Line{}
}

func retailPlan(t testing.TB) *topology.Plan {
	t.Helper()
	plan := buildPlan(t)
	return plan
}

func newOrder(number string, lines ...event.Line) *event.OrderPlaced {
	for i := range lines {
		lines[i].Line, lines[i].UnitPrice = int64(i+1), state.One
	}
	return &event.OrderPlaced{Order: number, Channel: "own_online", Location: "web", Currency: "EUR", Lines: lines}
}

// Whatever the interleaving, of orders racing for the last A and B exactly one
// gets both and the others get neither.
func TestRaceHasOneWinner(t *testing.T) {
	plan := retailPlan(t)
	for seed := range uint64(1_000) {
		n := newNetwork(plan, seed)
		for _, sku := range []string{"A", "B"} {
			n.Tell("stock.counted", &event.StockCounted{SKU: sku, Location: "shop", Pool: "store", Quantity: 1})
		}
		n.Settle()
		racers := 2 + int(seed%3)
		for i := range racers {
			a, b := event.Line{SKU: "A", Quantity: 1}, event.Line{SKU: "B", Quantity: 1}
			if i%2 == 1 {
				a, b = b, a
			}
			n.Tell("order.placed", newOrder(fmt.Sprintf("O%d", i), a, b))
		}
		n.Settle()
		n.verify(t, seed)
		winners := 0
		for i := range racers {
			first, second := n.line(t, fmt.Sprintf("O%d", i), 1), n.line(t, fmt.Sprintf("O%d", i), 2)
			if first.Reserved() != second.Reserved() {
				t.Fatalf("seed %d: order O%d got one of two", seed, i)
			}
			winners += int(first.Reserved())
		}
		if winners != 1 {
			t.Fatalf("seed %d: %d winners of %d; want 1", seed, winners, racers)
		}
	}
}

// Orders that race for the last units of cheap stores end up at the depot instead of failing.
func TestLosersOfRacesAreServedElsewhere(t *testing.T) {
	const racers = 10
	plan := retailPlan(t)
	for seed := range uint64(100) {
		n := newNetwork(plan, seed)
		for i := range racers {
			location, units := fmt.Sprint("store-", i), int64(1)
			if i == racers-2 {
				location, units = "depot", 100
			}
			n.Tell("location", &event.Location{Location: location, ShippingCost: state.Decimal(i) * state.One})
			n.Tell("stock.counted", &event.StockCounted{SKU: "A", Location: location, Pool: "store", Quantity: units})
		}
		n.Settle()
		for i := range racers {
			n.Tell("order.placed", newOrder(fmt.Sprint("O", i), event.Line{SKU: "A", Quantity: 1}))
		}
		n.Settle()
		n.verify(t, seed)
		for i := range racers {
			if l := n.line(t, fmt.Sprint("O", i), 1); l.Reserved() != 1 {
				t.Fatalf("seed %d: order O%d has %d units; want 1", seed, i, l.Reserved())
			}
		}
	}
}

// Whatever the interleaving, of orders that want a place's last parcel of today one goes
// tomorrow.
func TestLastParcelOfToday(t *testing.T) {
	plan := retailPlan(t)
	for seed := range uint64(200) {
		n := newNetwork(plan, seed)
		n.Tell("location", &event.Location{Location: "shop", Pools: []string{"store"}, DailyCapacity: 1})
		n.Tell("stock.counted", &event.StockCounted{SKU: "A", Location: "shop", Pool: "store", Quantity: 9})
		n.Settle()
		for i := range 2 {
			n.Tell("order.placed", newOrder(fmt.Sprintf("O%d", i), event.Line{SKU: "A", Quantity: 1}))
		}
		n.Settle()
		n.verify(t, seed)
		for i := range 2 {
			if l := n.line(t, fmt.Sprintf("O%d", i), 1); l.Reserved() != 1 {
				t.Fatalf("seed %d: order O%d = %+v; want it reserved", seed, i, l)
			}
		}
	}
}

// Many orders queue for two SKUs behind one that is slow to decide: they are
// answered one by one, each by the one before it giving up, and the queue may be
// longer than the longest chain of causes.
func TestLongQueue(t *testing.T) {
	n := newNetwork(retailPlan(t), 1)
	for _, sku := range []string{"A", "Z"} {
		n.Tell("stock.counted", &event.StockCounted{SKU: sku, Location: "shop", Pool: "store", Quantity: 1})
	}
	n.Settle()
	n.Tell("order.placed", newOrder("slow", event.Line{SKU: "Z", Quantity: 1}))
	for !n.Waits("hold.answered") {
		n.Step()
	}
	n.Blocked = "allocation/slow"
	const orders = 100
	for i := range orders {
		n.Tell("order.placed", newOrder(fmt.Sprintf("O%d", i), event.Line{SKU: "A", Quantity: 1}, event.Line{SKU: "Z", Quantity: 1}))
	}
	n.Settle()
	n.Blocked = ""
	n.Settle()
	n.verify(t, 1)
	slow := n.line(t, "slow", 1)
	var got int64
	for i := range orders {
		l := n.line(t, fmt.Sprintf("O%d", i), 1)
		got += l.Reserved()
	}
	if slow.Reserved() != 1 || got != 1 {
		t.Errorf("%d of Z and %d of A reserved; want one each", slow.Reserved(), got)
	}
}

// A busy shop: orders, cancellations, shipments, rejections, walk-ins, counts,
// transfers, full days, timeouts, changes of policy and of what places can send, in any
// interleaving.
func TestInterleavings(t *testing.T) {
	plan := retailPlan(t)
	seeds := uint64(300)
	calls, dead := 0, 0
	for seed := range seeds {
		n := newNetwork(plan, seed)
		busy(n)
		n.Settle()
		for range 3 { // let order timers and retries run out
			n.Now += state.Minute
			n.Settle()
		}
		n.verify(t, seed)
		calls += n.Calls
		dead += len(n.Dead)
	}
	t.Logf("%d calls, %d dead letters", calls, dead)
}

func busy(n *network) {
	pick := func(names ...string) string { return names[n.Rand.IntN(len(names))] }
	sku := func() string { return pick("A", "B", "C") }
	place := func() string { return pick("p1", "p2", "p3") }
	for i, name := range []string{"p1", "p2", "p3"} {
		n.Tell("location", &event.Location{Location: name, TakesReturns: true, Pools: []string{"store"},
			DailyCapacity: int64(i * 2), ShippingCost: state.Decimal(i) * state.One})
	}
	for _, s := range []string{"A", "B", "C"} {
		n.Tell("stock.counted", &event.StockCounted{SKU: s, Location: place(), Pool: "store", Quantity: int64(n.Rand.IntN(5))})
	}
	n.Settle()
	for i := range 40 {
		number := fmt.Sprintf("O%d", n.Rand.IntN(8))
		document := fmt.Sprintf("D%d", i)
		quantity := int64(1 + n.Rand.IntN(3))
		switch n.Rand.IntN(15) {
		case 0, 1, 2, 3, 4:
			o := newOrder(number, event.Line{SKU: sku(), Quantity: quantity}, event.Line{SKU: sku(), Quantity: 1}, event.Line{SKU: sku(), Quantity: 2})
			o.Backorder = n.Rand.IntN(2) == 0
			if n.Rand.IntN(2) == 0 {
				o.PromisedBy = n.Now + state.Time(n.Rand.IntN(4))*state.Day
			}
			n.Tell("order.placed", o)
		case 5:
			n.Tell("order.cancelled", &event.OrderCancelled{Order: number, Document: document})
		case 6:
			e := &event.OrderShipped{Order: number, Document: document}
			if n.Rand.IntN(2) == 0 {
				e.Location = place()
			}
			n.Tell("order.shipped", e)
		case 7:
			n.Tell("order.rejected", &event.OrderRejected{Order: number, Document: document, Location: place(), Reason: "not_found"})
		case 8:
			n.Tell("sale.completed", &event.SaleCompleted{Receipt: document, Channel: "own_store", Location: place(), Currency: "EUR",
				Lines: []event.Line{{Line: 1, SKU: sku(), Quantity: quantity, UnitPrice: 1}}})
		case 9:
			n.Tell("stock.received", &event.StockReceived{SKU: sku(), Location: place(), Pool: "store", Quantity: quantity, Document: document})
		case 10:
			n.Tell("stock.transferred", &event.StockTransferred{SKU: sku(), Location: place(), Pool: "store", To: "p1", ToPool: "store",
				Quantity: quantity, Document: document, Arrives: n.Now + state.Day})
		case 11:
			n.Tell("stock.counted", &event.StockCounted{SKU: sku(), Location: place(), Pool: "store", Quantity: quantity, Document: document})
		case 12:
			n.Now += state.Time(n.Rand.IntN(40)) * state.Second
		case 13:
			n.Tell("policy.published", policyOf(n.Rand.IntN(2) == 0))
		case 14:
			n.Tell("location", &event.Location{Location: place(), TakesReturns: true, Pools: []string{"store"}, DailyCapacity: int64(n.Rand.IntN(4))})
		}
		for range n.Rand.IntN(30) {
			n.Step()
		}
	}
}

func policyOf(partial bool) *event.PolicyPublished {
	return &event.PolicyPublished{Name: "allocation", Allocation: &event.AllocationPolicy{
		ShippingPerParcel: state.One, OrderTimeout: 30 * state.Second, ReservationTTL: 14 * state.Day,
		ReturnsTo: "on_hand", PartialOrders: partial, ReturnDays: 30, CapacityPrice: state.One,
	}}
}
