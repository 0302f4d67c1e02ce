package order

import (
	"fmt"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/explanation"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/sourcing"
	"anabranch.dev/operators/policy"
)

// explainLoss answers for any location. An explanation lists only the places that were priced, which in a large chain are few.
func explainLoss(o *Allocation, r operators.Reader, d *DecisionState, location string) *explanation.WhyNot {
	a := &explanation.WhyNot{Location: location}
	for _, line := range d.Lines { // a large split has more places than an explanation lists
		if slices.ContainsFunc(line.Parts, func(p event.Part) bool { return p.Location == location }) {
			a.Because, a.IsStored = "it was chosen", true
			return a
		}
	}
	if at := slices.IndexFunc(d.Decision.Places, func(t explanation.PlaceTerms) bool { return t.Location == location }); at >= 0 {
		a.Because, a.IsStored = d.Decision.Places[at].Why, true
		if d.Decision.Places[at].Chosen {
			a.Because = "it was chosen"
		}
		return a
	}
	if o.Locations.Get(r, location) == nil && o.Deletions.Get(r, location) == nil {
		a.Because = "the location is in neither the decision nor master data"
		return a
	}
	p := policy.AllocationVersion(r, o.Policies, d.Decision.Policy.Version)
	if p == nil {
		a.Because = fmt.Sprintf("the decision does not list the location, and policy version %d is no longer kept", d.Decision.Policy.Version)
		return a
	}
	order, _ := o.openOrder(operators.NewDryRun(r, 0))
	past := order.planner.bindPolicy(p, slotInForce)
	past.fillRequest(countFree)
	m := &past.market
	m.Started, m.Now, m.MayBeRejected, m.CapacitiesAsked = d.Decision.Time, d.Decision.Time, d.Decision.Attempt > 1, false
	mayServe := func(l explanation.LineExplanation) bool { return !past.IsMissingAt(location, l.SKU) }
	if m.MayBeRejected && len(d.Lines) > 0 && !slices.ContainsFunc(d.Lines, mayServe) {
		a.Because = reasonRejected
		return a
	}
	m.Earlier = &sourcing.Earlier{HasParcel: d.Decision.IsLaterParcel}
	a.Because = explanation.DescribeLoss(m.AssessAlone(order.c, &order.shared.load().network, location), d.Decision.Cost.Total, listAllocated(&order.rows, d))
	return a
}

// listAllocated returns what a decision has allocated of each line.
func listAllocated(w *orderrow.Rows, d *DecisionState) (lines []sourcing.Units) {
	for _, l := range d.Lines {
		line, _ := w.ReadLine(l.Line)
		if units := orderrow.SumParts(l.Parts); units > 0 {
			lines = append(lines, sourcing.Units{Quantity: units, Decimals: line.Decimals})
		}
	}
	return lines
}
