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
	shipmentFollowed:  {Name: "shipment_followed", Text: "A shipment followed the new reservation."},
	shipmentLost:      {Name: "shipment_lost", Text: "A shipment lost units that now fail or still wait."},
	shipmentAdded:     {Name: "shipment_added", Text: "A newly served order shipped after the usual delay."},
	deadlineMet:       {Name: "deadline_met", Text: "A newly chosen place was taken to meet a deadline."},
	rejectionIgnored:  {Name: "rejection_ignored", Text: "A rejection did not count, because another place was chosen."},
	returnLost:        {Name: "return_lost", Text: "A return lost units that were not shipped or sold."},
	cancellationLate:  {Name: "cancellation_late", Text: "A cancellation came after its units had shipped."},
	cancellationCut:   {Name: "cancellation_cut", Text: "A cancellation of what is left spared units that history had shipped."},
	substituteIgnored: {Name: "substitute_ignored", Text: "A substitute was not sent, because another place was chosen."},
	pickingFollowed:   {Name: "picking_followed", Text: "News of picking followed the new reservation."},
	moveIgnored:       {Name: "move_ignored", Text: "A person's move did not count, because another place was chosen."},
	voidIgnored:       {Name: "void_ignored", Text: "A void did not count, because its shipment had not."},
	countCorrected:    {Name: "count_corrected", Text: "A count became the correction that it was."},
	countFloored:      {Name: "count_floored", Text: "A count's correction was more than the shelf had."},
	countRevised:      {Name: "count_revised", Text: "A count's correction was revised for a movement that was reported after it."},
	tagsShifted:       {Name: "tags_shifted", Text: "RFID tags were shifted by the difference in stock."},
	saleLost:          {Name: "sale_lost", Text: "A line of a till sale found no stock, or its store closed."},
	movementCut:       {Name: "movement_cut", Text: "A transfer, its receipt or an adjustment was cut to the units that were there."},
	recordKept:        {Name: "record_kept", Text: "Reference data did not replace that of a further event."},
	notCovered:        {Name: "not_covered", Text: "An event met a difference for which there is no rule."},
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
			report.Warnings = append(report.Warnings, fmt.Sprintf("More events than in history were refused with %s: %d.", code, more))
		}
	}
	switch {
	case t.uses[shipmentAdded]+t.uses[deadlineMet] > 0 && r.shipping.count+r.collecting.count == 0:
		report.Warnings = append(report.Warnings, "History reports no shipments, but newly served orders and newly chosen places ship. So stock and promises kept are not comparable.")
	case t.uses[shipmentAdded] > 0 && t.hasAssumedDelay:
		report.Warnings = append(report.Warnings, "Until history's first shipment or pickup, the usual delay was taken to be one day.")
	}
	return report
}
