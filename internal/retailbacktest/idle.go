package retailbacktest

import (
	"math"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/state"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail"
)

// A trial saves the work that no compared decision depends on. History can't, since it must match the archived digests.
var (
	// reportingStages only count, publish or advise.
	reportingStages = []string{
		retail.StageTotals, retail.StageStatistics, retail.StageOrders, retail.StageStages, retail.StageDirectory, retail.StageCalibration,
		retail.StageProposal, retail.StageCategory, retail.StageTrend, retail.StageCatchment, retail.StageWorklist,
	}
	// actionStages read stock, but change no order.
	actionStages = []string{retail.StageAction, retail.StageAlert, retail.StagePropensity, retail.StageBestseller}
)

// idleUnreadStages leaves the messages to those stages as they are, because a request is answered at once only if none waits.
func idleUnreadStages(plan *topology.Plan, comparesActions bool) {
	names := reportingStages
	if !comparesActions {
		names = slices.Concat(names, actionStages)
	}
	for _, name := range names {
		stage := plan.Stage(name).Decl
		for _, in := range stage.Ins {
			in.Handle = func(operators.Context, state.Visitable) error { return nil }
		}
		for _, timer := range stage.Timers {
			timer.Fire = func(operators.Context, string) error { return nil }
		}
	}
	stock := plan.Stage(retail.StageInventory).Operator.(*inventory.Operator)
	stock.Journal.IsIdle = true
	stock.Level.Since = math.MaxUint8 // No feature level opens the port.
}
