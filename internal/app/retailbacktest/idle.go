package retailbacktest

import (
	"math"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/state"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail/customers"
	"anabranch.dev/topology/retail/ordering"
	"anabranch.dev/topology/retail/proposals"
)

// A trial saves the work that no compared decision depends on. History can't, since it must match the archived digests.
var (
	// countingStages only count or publish, and send nothing to any other.
	countingStages = []string{ordering.StageTotals, ordering.StageTrade, ordering.StageFulfilment,
		customers.StageOrders, customers.StageStages}
	// advisingStages ask or tell other stages, but change no order and no action.
	advisingStages = []string{
		customers.StageCalibration, proposals.StageProposal, proposals.StageCategory, proposals.StageTrend,
		proposals.StageCatchment, proposals.StageWorklist, ordering.StageStatistics, customers.StageDirectory,
	}
	// actionStages read stock, but change no order.
	actionStages = []string{customers.StageAction, customers.StageAlert, customers.StagePropensity,
		customers.StageBestseller, customers.StageResponse}
)

func listUnreadStages(comparesActions, replaysSeveralGroups bool) []string {
	switch {
	case replaysSeveralGroups:
		// Each message between groups sets the pace of others. With fewer, an unchanged policy would decide differently.
		return countingStages
	case comparesActions:
		return slices.Concat(countingStages, advisingStages)
	}
	return slices.Concat(countingStages, advisingStages, actionStages)
}

// idleStages leaves the messages to those stages as they are, because a request is answered at once only if none waits.
func idleStages(plan *topology.Plan, names []string) {
	for _, name := range names {
		stage := plan.Stage(name).Decl
		for _, in := range stage.Ins {
			in.Handle = func(operators.Context, state.Visitable) error { return nil }
		}
		for _, timer := range stage.Timers {
			timer.Fire = func(operators.Context, string) error { return nil }
		}
	}
}

// idleStockRecords saves the records about stock that only go to topics.
func idleStockRecords(plan *topology.Plan) {
	stock := plan.Stage(ordering.StageInventory).Operator.(*inventory.Operator)
	stock.Journal.IsIdle = true
	stock.Level.Since = math.MaxUint8 // No feature level opens the port.
}
