package order_test

import (
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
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
	n.Blocked = retail.StageAllocation + "/O1"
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
