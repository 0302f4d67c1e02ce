package consequence

import (
	"fmt"
	"maps"
	"slices"

	"anabranch.dev/state"
)

type rule int

const (
	shipmentFollowed rule = iota
	shipmentLost
	shipmentAdded
	deadlineMet
	rejectionIgnored
	returnLost
	cancellationLate
	cancellationCut
	substituteIgnored
	pickingFollowed
	moveIgnored
	voidIgnored
	countCorrected
	countFloored
	countRevised
	tagsShifted
	saleLost
	movementCut
	recordKept
	notCovered
	ruleCount
)

var descriptions = [ruleCount]Use{
	shipmentFollowed: {Name: "shipment_followed", Text: "A shipment was moved to the location that this run reserved."},
	shipmentLost: {Name: "shipment_lost", Text: "A shipment omitted units that failed or still await " +
		"supply in this run."},
	shipmentAdded: {Name: "shipment_added", Text: "A newly fulfilled order was assumed to ship after the " +
		"median delay."},
	deadlineMet: {Name: "deadline_met", Text: "A newly chosen location was assumed to meet a deadline."},
	rejectionIgnored: {Name: "rejection_ignored", Text: "A rejection was ignored, " +
		"because this run chose another location."},
	returnLost:       {Name: "return_lost", Text: "A return omitted units that this run did not ship or sell."},
	cancellationLate: {Name: "cancellation_late", Text: "A cancellation came after its units had shipped."},
	cancellationCut: {Name: "cancellation_cut", Text: "A cancellation of all remaining units excluded units that " +
		"shipped in history."},
	substituteIgnored: {Name: "substitute_ignored", Text: "A substitute was not sent, " +
		"because this run chose another location."},
	pickingFollowed: {Name: "picking_followed", Text: "A picking update was moved to the location that this " +
		"run reserved."},
	moveIgnored:    {Name: "move_ignored", Text: "A manual move was ignored, because this run chose another location."},
	voidIgnored:    {Name: "void_ignored", Text: "A void was ignored, because its shipment sent nothing in this run."},
	countCorrected: {Name: "count_corrected", Text: "A stock count was applied as the same gain or loss as in history."},
	countFloored:   {Name: "count_floored", Text: "A stock count's loss was limited to the units on hand."},
	countRevised: {Name: "count_revised", Text: "A stock count's correction was revised for a movement reported " +
		"after the count."},
	tagsShifted: {Name: "tags_shifted", Text: "RFID tag counts were adjusted by this run's stock difference " +
		"from history."},
	saleLost: {Name: "sale_lost", Text: "A POS sale line was lost, because the store was out of stock or closed."},
	movementCut: {Name: "movement_cut", Text: "A transfer, " +
		"transfer receipt or adjustment was reduced to the units present."},
	recordKept: {Name: "record_kept", Text: "A master data update was ignored, " +
		"to keep an additional event's record."},
	notCovered: {Name: "not_covered", Text: "An event was affected by a difference from history " +
		"that no rule handles."},
}

// Report says what the rules have done in one trial.
type Report struct {
	Uses        []Use // of every rule, in a fixed order
	LostSales   LostSales
	DeadLetters map[string]int64 // by code: how many more than history has
	Warnings    []string         // whole sentences
}

// Use says how often a rule has changed something.
type Use struct {
	Name, Text string
	Count      int64
}

// LostSales is what tills have sold in history, and not in the trial.
type LostSales struct {
	Lines int64
	Units float64                  // a kilogram counts as one
	Value map[string]state.Decimal // by currency, before the discounts of the receipt
}

// Report returns the report of a trial so far. Trials are numbered from 0.
func (r *Rules) Report(number int) Report {
	t := r.trials[number]
	report := Report{LostSales: t.lost, DeadLetters: map[string]int64{}, Warnings: t.overrides.listWarnings()}
	report.LostSales.Units = float64(t.lostGoods) / float64(state.One)
	for i, use := range descriptions {
		use.Count = t.uses[i]
		report.Uses = append(report.Uses, use)
	}
	for _, code := range slices.Sorted(maps.Keys(t.deadLetters)) {
		if more := t.deadLetters[code] - r.history.deadLetters[code]; more > 0 {
			report.DeadLetters[code] = more
			report.Warnings = append(report.Warnings, fmt.Sprintf("More events were rejected with %s than in "+
				"history: %d more.", code, more))
		}
	}
	switch {
	case t.uses[shipmentAdded]+t.uses[deadlineMet] > 0 && r.shipping.count+r.collecting.count == 0:
		report.Warnings = append(report.Warnings, "History reports no shipments, "+
			"but the backtest simulates shipments for newly fulfilled orders and newly chosen locations. "+
			"Stock and promises kept are therefore not comparable.")
	case t.uses[shipmentAdded] > 0 && t.hasAssumedDelay:
		report.Warnings = append(report.Warnings, "Until the first shipment or pickup in history, "+
			"the delay from decision to shipment was assumed to be one day.")
	}
	return report
}
