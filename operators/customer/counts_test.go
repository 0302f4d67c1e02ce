package customer_test

import (
	"reflect"
	"slices"
	"testing"

	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/customer/customerstats"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail/customers"
)

const now = 20_000 * state.Day

func rig(t *testing.T) *operatortest.Rig {
	t.Helper()
	plan := storytest.CutPlan(t, &customers.Feature{}, []string{"stages", "orders"}, func(b *topology.Builder) {
		topology.FeedPort(b, "customers", "stages<stage.moved", func(e *event.StageMoved) string { return customerstats.BrandKey(e.Brand) })
		topology.FeedPort(b, "customers", "orders<orders.counted", func(e *event.OrdersCounted) string { return e.Location })
	})
	r, err := operatortest.NewRig(plan, now)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func tell(t *testing.T, r *operatortest.Rig, name string, e state.Visitable) {
	t.Helper()
	if _, err := r.Tell(name, e, operatortest.Envelope{}); err != nil {
		t.Fatal(err)
	}
}

// TestAnonymousOrders: of 100 sales at the till 10 name a loyalty number; the payment
// tokens of 60 others are linked to persons later.
func TestAnonymousOrders(t *testing.T) {
	r := rig(t)
	count := func(orders, unnamed, found int64) {
		tell(t, r, "orders.counted", &event.OrdersCounted{Location: "sanlitun", Channel: "own_store", Time: now, Orders: orders, Unnamed: unnamed, Found: found})
	}
	for i := range 100 {
		count(1, min(1, int64(i/10)), 0)
	}
	want := func(atOrder, later state.Decimal) {
		t.Helper()
		got, err := r.Query("orders", "orders", "sanlitun", &customerstats.OrdersQuestion{Day: "2024-10-04"})
		if err != nil {
			t.Fatal(err)
		}
		if a := got.(*customerstats.OrdersAnswer); a.AtOrder != atOrder || a.Now != later {
			t.Errorf("anonymous at order %s, now %s; want %s, %s", a.AtOrder, a.Now, atOrder, later)
		}
	}
	want(900_000, 900_000)
	for range 60 {
		count(0, 0, 1)
	}
	want(900_000, 300_000)
	count(0, 0, -1) // a link is withdrawn
	want(900_000, 310_000)
}

// The customers in a stage are those who entered it less those who left.
func TestFlowReconciles(t *testing.T) {
	r := rig(t)
	for _, move := range [][2]string{{"", "interested"}, {"", "aware"}, {"aware", "interested"}, {"interested", "purchased"}, {"", "loyal"}, {"loyal", ""}, {"aware", "aware"}} {
		tell(t, r, "stage.moved", &event.StageMoved{Brand: "Lumen", From: move[0], To: move[1]})
	}
	got, err := r.Query("stages", "stages", customerstats.BrandKey("Lumen"), &operators.NoQuestion{})
	if err != nil {
		t.Fatal(err)
	}
	want := []customerstats.StageCount{{Stage: "aware"}, {Stage: "interested", Customers: 1}, {Stage: "purchased", Customers: 1}, {Stage: "loyal"}}
	if a := got.(*customerstats.StagesAnswer); !slices.Equal(a.Stages, want) || len(a.Flows) != 6 {
		t.Errorf("stages = %v by %v; want %v by 6 flows", a.Stages, a.Flows, want)
	}
}

func TestMoves(t *testing.T) {
	before := []event.BrandStage{{Brand: "a", Stage: "aware"}, {Brand: "b", Stage: "loyal"}, {Brand: "d", Stage: "aware"}}
	now := []event.BrandStage{{Brand: "a", Stage: "aware"}, {Brand: "c", Stage: "interested"}, {Brand: "d", Stage: "purchased"}}
	want := []event.StageMoved{{Brand: "b", From: "loyal"}, {Brand: "c", To: "interested"}, {Brand: "d", From: "aware", To: "purchased"}}
	if got := customer.StageMoves(before, now); !reflect.DeepEqual(got, want) {
		t.Errorf("Moves = %+v; want %+v", got, want)
	}
}
