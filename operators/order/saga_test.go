package order_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/ordering"
)

// publish puts a policy into force that lets nobody draw on a shop and takes so
// much for a parcel.
func (n *network) publish(shut string, parcel state.Decimal) {
	p := *policy.Default(policy.NameAllocation).Allocation
	p.ShippingPerParcel = parcel
	p.Rules = []event.AllocationRule{{Rule: "shut", When: `place.location == "` + shut + `"`, Effect: event.EffectForbid}}
	n.Deliver("policy.published", &event.PolicyPublished{Name: policy.NameAllocation, Allocation: &p})
}

// decision is the decision about an order's attempt.
func (n *network) decision(t *testing.T, order string, attempt int64) *event.AllocationDecided {
	t.Helper()
	for _, r := range n.Records {
		if d, ok := r.Payload.Value.(*event.AllocationDecided); ok && d.Order == order && d.Attempt == attempt {
			return d
		}
	}
	t.Fatalf("order %s has no decision about attempt %d", order, attempt)
	return nil
}

// runUntilHoldsRequested places an order and lets it come to where a shop has been asked to hold
// two SKUs and the order has not heard of either.
func runUntilHoldsRequested(t *testing.T, seed uint64) *network {
	n := newNetwork(retailPlan(t), seed)
	for _, sku := range []string{"A", "B"} {
		n.Tell("stock.counted", &event.StockCounted{SKU: sku, Location: "shop", Pool: "store", Quantity: 1})
	}
	n.Settle()
	n.publish("elsewhere", 7*state.One)
	n.Tell("order.placed", newOrder("O1", event.Line{SKU: "A", Quantity: 1}, event.Line{SKU: "B", Quantity: 1}))
	for !n.Waits("hold.answered") {
		n.Step()
	}
	n.Blocked = ordering.StageAllocation + "/O1"
	n.Settle()
	return n
}

// What is claimed under a version of the policy is decided under it, whatever
// has come meanwhile. The next attempt goes by the new one.
func TestAnAttemptIsMadeUnderOneVersion(t *testing.T) {
	for seed := range uint64(20) {
		n := runUntilHoldsRequested(t, seed)
		n.publish("shop", 9*state.One)
		n.Blocked = ""
		n.Settle()
		n.verify(t, seed)
		d := n.decision(t, "O1", 1)
		if got := d.Cost.Terms.Shipping; d.Policy.Version != 1 || got != 7*state.One {
			t.Fatalf("seed %d: attempt 1 is decided by version %d, a parcel for %s; want version 1 for 7", seed, d.Policy.Version, got)
		}
		n.Tell("order.rejected", &event.OrderRejected{Order: "O1", Location: "shop", Reason: "broken"})
		n.Settle()
		n.verify(t, seed)
		if d := n.decision(t, "O1", 2); d.Policy.Version != 2 {
			t.Fatalf("seed %d: attempt 2 is decided by version %d; want 2", seed, d.Policy.Version)
		}
	}
}

// A version that too many have replaced is not kept. Whoever has chosen under it
// gives back what is claimed, and chooses again under the one in force.
func TestAnOvertakenAttemptChoosesAnew(t *testing.T) {
	const versions = policy.KeptReplaced + 2
	for seed := range uint64(20) {
		n := runUntilHoldsRequested(t, seed)
		for range versions - 2 {
			n.publish("elsewhere", 8*state.One)
		}
		open := "elsewhere"
		if seed%2 == 1 {
			open = "shop"
		}
		n.publish(open, 9*state.One)
		n.Blocked = ""
		n.Settle()
		n.verify(t, seed)
		d := n.decision(t, "O1", 1)
		if d.Policy.Version != versions {
			t.Fatalf("seed %d: decided by version %d; want %d", seed, d.Policy.Version, versions)
		}
		reserved := n.line(t, "O1", 1)
		if want := int64(1 - seed%2); reserved.Reserved() != want {
			t.Fatalf("seed %d: %d reserved where %s is shut; want %d", seed, reserved.Reserved(), open, want)
		}
	}
}

// An order whose time is up keeps nothing that was chosen under a version that is
// not kept.
func TestAnOvertakenAttemptIsDecidedInTime(t *testing.T) {
	for seed := range uint64(20) {
		n := runUntilHoldsRequested(t, seed)
		for range policy.KeptReplaced + 1 {
			n.publish("shop", 9*state.One)
		}
		n.Now += 30 * state.Second
		n.Step() // fires
		n.Blocked = ""
		n.Settle()
		n.verify(t, seed)
		d := n.decision(t, "O1", 1)
		line := n.line(t, "O1", 1)
		if d.Policy.Version != policy.KeptReplaced+2 || line.Failed != 1 {
			t.Fatalf("seed %d: decided by version %d, line %+v; want %d, and nothing reserved", seed, d.Policy.Version, line, policy.KeptReplaced+2)
		}
	}
}

func TestTimeoutIsNotCalledShort(t *testing.T) {
	n := runUntilHoldsRequested(t, 1)
	n.Now += 30 * state.Second
	n.Step() // fires
	for _, line := range n.decision(t, "O1", 1).Lines {
		if line.Outcome != event.Failed || line.Reason != "no answer in time" {
			t.Errorf("line %d is %s for the reason %q; want failed for no answer in time", line.Line, line.Outcome, line.Reason)
		}
	}
}

// Feature level 1 asks by messages and stores explanations in full. Direct calls and shorter
// explanations must not show, while stock and capacity run out.
func TestDirectCallsDecideAsMessagesDo(t *testing.T) {
	for seed := range uint64(30) {
		want := explainRandomOrders(t, 1, seed)
		for _, level := range []uint64{5, 6} {
			for i, got := range explainRandomOrders(t, level, seed) {
				if got != want[i] {
					t.Fatalf("seed %d, order %d at level %d =\n%s\nwant as at level 1\n%s", seed, i, level, got, want[i])
				}
			}
		}
	}
}

// explainRandomOrders returns the decision of each order, with its explanation.
func explainRandomOrders(t *testing.T, level, seed uint64) (decisions []string) {
	places, skus, maxLines := 5, 6, 4
	if seed%5 == 0 { // more than an explanation lists, and than a small order has
		places, skus, maxLines = 40, 12, 24
	}
	random := rand.New(rand.NewPCG(seed, 0))
	rig, err := operatortest.NewRigAt(level, 1+int(seed%3/2), retailPlan(t), start)
	if err != nil {
		t.Fatal(err)
	}
	for p := range places {
		place := &event.Location{Location: fmt.Sprint("p", p), Lat: state.Decimal(random.IntN(50e6)), Lon: state.One,
			HandlingCost: state.Decimal(random.IntN(2)) * state.One, DailyCapacity: int64(seed%2) * random.Int64N(4)}
		tell(t, rig, "location", place)
		for s := range skus {
			tell(t, rig, "stock.counted", &event.StockCounted{SKU: fmt.Sprint("S", s), Location: place.Location,
				Pool: []string{"store", "online"}[random.IntN(2)], Quantity: random.Int64N(9)})
		}
	}
	for n := range 30 {
		lines := make([]event.Line, 1+random.IntN(maxLines))
		for i := range lines {
			lines[i] = event.Line{SKU: fmt.Sprint("S", random.IntN(skus+1)), Quantity: 1 + random.Int64N(4)}
		}
		o := newOrder(fmt.Sprint("O", n), lines...)
		o.Destination = &event.Destination{Lat: state.Decimal(random.IntN(50e6))}
		tell(t, rig, "order.placed", o)
		answer, err := rig.Query(ordering.StageAllocation, "decision", o.Order, &order.DecisionQuestion{})
		if err != nil || answer == nil {
			t.Fatalf("decision of %s = %v, %v; want one", o.Order, answer, err)
		}
		text, err := json.Marshal(answer)
		if err != nil {
			t.Fatal(err)
		}
		decisions = append(decisions, string(text))
	}
	return decisions
}

// In a recovered cluster an SKU may have lost what an order made of its grant. The
// first order that waits for those units in vain finds out: the next does not wait,
// and gets what the first has given back.
func TestForgottenGrantHoldsUpOneOrder(t *testing.T) {
	for _, cancelled := range []bool{false, true} {
		n := newNetwork(retailPlan(t), 1)
		n.Tell("location", &event.Location{Location: "a", Kind: "store", Channel: "own_store", Pools: []string{"store"}})
		for _, sku := range []string{"ample", "scarce"} {
			n.Tell("stock.counted", &event.StockCounted{SKU: sku, Location: "a", Pool: "store", Quantity: 1, Document: sku})
		}
		n.Settle()

		n.Lost = []string{"hold.decided", "hold.released"}
		n.place("first", "ample", "scarce")
		if cancelled {
			n.Tell("order.cancelled", &event.OrderCancelled{Order: "first"})
			n.Settle()
		}
		n.Lost = nil
		n.place("second", "scarce")
		if n.findDecision("second") != nil {
			t.Fatal("the second order did not wait for what the first was granted")
		}
		n.Now += state.Minute
		n.Settle()
		n.place("third", "scarce")
		if third := n.findDecision("third"); n.findDecision("second") == nil || third == nil {
			t.Errorf("first cancelled: %t: orders wait for what it forgot", cancelled)
		} else if got := third.Lines[0].Outcome; (got == event.Allocated) != cancelled {
			t.Errorf("first cancelled: %t: the third order is %s", cancelled, got)
		}
	}
}

// place places an order for one unit of each SKU.
func (n *network) place(order string, skus ...string) {
	e := &event.OrderPlaced{Order: order, Channel: "own_online", Location: "web", Currency: "EUR"}
	for i, sku := range skus {
		e.Lines = append(e.Lines, event.Line{Line: int64(i + 1), SKU: sku, Quantity: 1, UnitPrice: state.One})
	}
	n.Tell("order.placed", e)
	n.Settle()
}

// findDecision is the first decision about an order, or nil.
func (n *network) findDecision(order string) *event.AllocationDecided {
	for _, r := range n.Records {
		if e, ok := r.Payload.Value.(*event.AllocationDecided); ok && e.Order == order {
			return e
		}
	}
	return nil
}
