package retail_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/cockroachdb/datadriven"

	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
	"anabranch.dev/topology/retail/ordering"
)

func TestOrderTakesOneCommit(t *testing.T) {
	for _, groups := range []int{1, 4, 12} {
		if commits := countCommits(t, groups, true); slices.Max(commits) != 1 {
			t.Errorf("commits from record to decision in %d groups = %v; want 1 each", groups, commits)
		}
	}
	if commits := countCommits(t, 4, false); slices.Max(commits) < 3 {
		t.Errorf("commits in 4 groups without reserved shards = %v; want several, or this test sees nothing", commits)
	}
}

// countCommits places orders of known buyers for three SKUs, at a store with a limit of parcels. It counts the
// entries up to each decision: one takes the record in, and each message between groups takes another.
func countCommits(t *testing.T, groups int, reserved bool) (commits []int) {
	story, err := newStory(groups, reserved)
	if err != nil {
		t.Fatal(err)
	}
	setup := "location location=S1 kind=store channel=own_store lat=31.23 lon=121.47 timezone=Asia/Shanghai pools=store daily_capacity=100\n----\n\n"
	for n := range 6 {
		setup += fmt.Sprintf("count sku=sku-%d location=S1 quantity=100 document=C%d\n----\n\n", n, n)
	}
	datadriven.RunTestFromString(t, setup, func(t *testing.T, d *datadriven.TestData) string {
		if _, err := story.Tell(d); err != nil {
			t.Fatal(err)
		}
		return ""
	})
	story.Rig.Slow(true)
	for n := range 20 {
		order := &event.OrderPlaced{Order: fmt.Sprint("O", n), Location: "S1", Channel: "own_store", Currency: "CNY",
			Customer:    []event.Identifier{{Type: "loyalty", Value: fmt.Sprint(n)}},
			Destination: &event.Destination{Lat: 31 * state.One, Lon: 121 * state.One}}
		for line := range 3 {
			order.Lines = append(order.Lines, event.Line{Line: int64(line + 1), SKU: fmt.Sprint("sku-", (n+line)%6), Quantity: 1, UnitPrice: state.One})
		}
		count, more := 1, true
		effects, err := story.Rig.Tell("order.placed", order, operatortest.Envelope{})
		for ; err == nil && more && !slices.ContainsFunc(effects.Records, isDecision); count++ {
			effects, more, err = story.Rig.Deliver(func(int) int { return 0 })
		}
		if err != nil || !more {
			t.Fatalf("order %d is not decided: %v", n, err)
		}
		commits = append(commits, count)
	}
	return commits
}

func isDecision(r *operators.Record) bool { return r.Type == "allocation.decided" }

// Whatever an order asks before it is decided must be with it, also in a later plan.
func TestOrdersAskOnlyWhatIsTogether(t *testing.T) {
	plan, err := retail.Plan()
	if err != nil {
		t.Fatal(err)
	}
	for _, out := range plan.Stage(ordering.StageAllocation).Decl.Outs {
		for _, in := range plan.Targets(out) {
			if in.Refuse != nil && !plan.IsTogether(in.Stage) {
				t.Errorf("orders ask the stage %s for %s, which may be in another group", in.Stage, in.Name)
			}
		}
	}
	sharding := state.ReserveShards(256, 4)
	for _, input := range plan.Inputs {
		if input.Topic != retail.TopicSales && input.Topic != retail.TopicStock {
			continue
		}
		added := core.Partition{Topic: core.JoinAlias(input.Topic, "erp."+input.Type)}
		if !input.Together || !sharding.IsReserved(core.PartitionShard(added, plan, sharding)) {
			t.Errorf("%s from a topic that is added to %s crosses groups", input.Type, input.Topic)
		}
	}
}
