package order

import (
	"fmt"
	"slices"
	"strings"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/explanation"
	"anabranch.dev/operators/order/sourcing"
)

// describeDecision gives the reason for a decision in a few words. The words are stored and published:
// change them only with a feature level.
func (d *decision) describeDecision() string {
	text := explanation.BecauseScarce
	if !d.market.Priced || !d.sparesStock() {
		text = d.describeOutcome(d.allocated, d.backordered, d.open)
	}
	switch move := d.running.Move; {
	case move == nil:
	case move.To != "":
		text = move.Describe()
	case d.allocated < d.market.Wanted:
		text = move.Describe() + "; no other place has the rest"
	default:
		text = move.Describe() + "; " + text
	}
	if d.extras.Hold != nil {
		text += "; on hold"
	}
	if d.market.Rest().IsCut && d.open+d.backordered > 0 {
		text += "; " + sourcing.WhyCut
	}
	for _, rule := range d.market.ListExcludingRules() {
		if !strings.Contains(text, rule) {
			text += "; " + rule
		}
	}
	return text
}

func (a *attempt) describeOutcome(allocated, backordered, open int64) string {
	if len(a.skus) == 0 && a.extras.WithoutStock {
		return "needs no stock"
	}
	if !a.timedOut && allocated > 0 && backordered == 0 && open == 0 {
		return a.describeSources()
	}
	if !a.timedOut && allocated == 0 && backordered == 0 {
		return a.describeFailure()
	}
	now, later, wanted := event.InUnits(allocated, a.market.Decimals), event.InUnits(backordered, a.market.Decimals), event.InUnits(a.market.Wanted, a.market.Decimals)
	switch {
	case a.timedOut:
		return fmt.Sprintf("time is up, %d of %d units", now, wanted)
	case backordered > 0 && open > 0:
		return fmt.Sprintf("%d of %d units now, %d when supply comes, the rest is not to be had", now, wanted, later)
	case allocated == 0:
		return "backordered until supply comes"
	case open > 0:
		return fmt.Sprintf("all that can be promised, %d of %d units", now, wanted)
	}
	return fmt.Sprintf("%d of %d units now, the rest when supply comes", now, wanted)
}

// describeSources describes a plan that fills everything.
func (a *attempt) describeSources() string {
	used := a.usedPlaces()
	switch x := a.extras; {
	case a.holdsUnits() && slices.ContainsFunc(used, func(k int) bool { return sourcing.IsTooLate(a.market.Places[k].Why) }):
		return "kept, although no place can keep the promise"
	case a.market.SeeksStore():
		return "pickup at the nearest store that has everything"
	case x.Pickup.MayBeShipped() && (len(used) > 1 || a.market.Places[used[0]].Location != x.Store):
		return "pickup, shipped to its store"
	case x.Pickup != nil:
		return "pickup at its store"
	case a.running.Preferred != "" && len(used) == 1 && a.market.Places[used[0]].Location == a.running.Preferred:
		return "where its voided shipment is"
	}
	if len(used) == 1 && a.market.Places[used[0]].Joins {
		return "added to the order's unpicked parcel"
	}
	if len(used) == 1 && a.market.IsLaterParcel() {
		return "cheapest with stock for a further parcel"
	}
	if len(used) > 1 {
		if a.market.NearestWithAll() < 0 && !a.market.Rest().HasWhole {
			return fmt.Sprintf("split over %d places, none has all", len(used))
		}
		return fmt.Sprintf("split over %d places, cheaper than one", len(used))
	}
	if a.market.HasDistances() && !a.market.Places[used[0]].LacksDistance() && !a.market.Rest().HasNearer && (a.market.IsNearest(used[0]) || a.market.NearestWithAll() == used[0]) {
		return explanation.BecauseNearest
	}
	return explanation.BecauseCheapest
}

// sparesStock reports whether a place that has everything would cost less than the assigned parts, but for its bid prices.
func (d *decision) sparesStock() bool {
	if d.timedOut || d.backordered > 0 || d.open > 0 || d.extras.Pickup != nil || d.running.Preferred != "" {
		return false
	}
	return d.market.CanFillForLess(d.row.Cost.Total - d.row.Cost.Terms.Opportunity)
}
