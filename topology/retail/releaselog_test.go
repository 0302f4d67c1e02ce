package retail_test

import (
	"testing"

	"anabranch.dev/internal/testing/releaselog"
	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/topology/retail"
)

// The stories of operators/order were recorded on the whole plan with stock proposals muted.
// A digest covers the rows of every stage, so the features that those stories need are not enough.
func TestReleasedLogsOfOrders(t *testing.T) {
	plan := buildPlan(t)
	storytest.MuteStage(plan, retail.StageProposal)
	for _, name := range []string{"orders", "sales", "numbers", "receipts"} {
		t.Run(name, func(t *testing.T) { releaselog.Replay(t, name, plan) })
	}
}
