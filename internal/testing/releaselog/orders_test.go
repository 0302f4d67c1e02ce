package releaselog

import (
	"testing"

	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
	"anabranch.dev/topology/retail/ordering"
	"anabranch.dev/topology/retail/proposals"
)

// The stories of operators/order were recorded on the whole plan with stock proposals muted.
// A digest covers the rows of every stage, so the features that those stories need are not enough.
func TestReleasedLogsOfOrders(t *testing.T) {
	plan, err := retail.Plan()
	if err != nil {
		t.Fatal(err)
	}
	storytest.MuteStage(plan, proposals.StageProposal)
	for _, name := range []string{"orders", "sales", "numbers", "receipts", "deadlines", "backorders",
		"order-changes", "order-search"} {
		t.Run(name, func(t *testing.T) { Replay(t, name, plan) })
	}
}

// The random chains of operators/order were recorded on orders and stock alone, without scores of locations,
// and without storing the comparisons with a shadow policy.
func TestReleasedLogsOfChains(t *testing.T) {
	stages := []string{"reference", "policy", "inventory", "capacity", "allocation", "acceptance", "place_numbers"}
	plan := storytest.CutPlan(t, &ordering.Feature{}, stages, nil)
	storytest.MuteStage(plan, "acceptance")
	for _, in := range plan.Stage("policy").Decl.Ins {
		if in.Name == "shadow.compared" {
			in.Handle = func(operators.Context, state.Visitable) error { return nil }
		}
	}
	Replay(t, "chains", plan)
}
