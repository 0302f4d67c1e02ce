package order

import (
	"fmt"
	"slices"
	"strings"

	"anabranch.dev/operators/event"
)

// describeDecision gives the reason for a decision in a few words. The words are stored and published:
// change them only with a feature level.
func (d *decision) describeDecision() string {
	text := becauseScarce
	if !d.priced || !d.sparesStock() {
		text = d.describeOutcome(d.allocated, d.backordered, d.open)
	}
	for _, rule := range d.excludingRules() {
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
	now, later, wanted := event.InUnits(allocated, a.decimals), event.InUnits(backordered, a.decimals), event.InUnits(a.wantedUnits(), a.decimals)
	switch {
	case a.timedOut:
		return fmt.Sprintf("time is up, %d of %d units", now, wanted)
	case allocated == 0 && backordered == 0:
		return a.describeFailure()
	case backordered > 0 && open > 0:
		return fmt.Sprintf("%d of %d units now, %d when supply comes, the rest is not to be had", now, wanted, later)
	case allocated == 0:
		return "backordered until supply comes"
	case open > 0:
		return fmt.Sprintf("all that can be promised, %d of %d units", now, wanted)
	}
	return fmt.Sprintf("%d of %d units now, the rest when supply comes", now, wanted)
}

const (
	becauseNearest  = "nearest with stock, no split"
	becauseCheapest = "cheapest with stock, no split"
)

// describeSources describes a plan that fills everything.
func (a *attempt) describeSources() string {
	used := a.usedPlaces()
	switch x := a.extras; {
	case x.Held && slices.ContainsFunc(used, func(k int) bool { return a.places[k].why == whyLate }):
		return "kept, although no place can keep the promise"
	case a.seeksStore():
		return "pickup at the nearest store that has everything"
	case x.Pickup != nil:
		return "pickup at its store"
	case x.Preferred != "" && len(used) == 1 && a.places[used[0]].location == x.Preferred:
		return "where its voided shipment is"
	}
	if len(used) > 1 {
		if a.nearestWithAll() < 0 {
			return fmt.Sprintf("split over %d places, none has all", len(used))
		}
		return fmt.Sprintf("split over %d places, cheaper than one", len(used))
	}
	if a.measures && (a.isNearest(used[0]) || a.nearestWithAll() == used[0]) {
		return becauseNearest
	}
	return becauseCheapest
}

// isNearest reports whether this call has chosen a place that is nearer than all others. It is a
// shortcut that saves most orders the work of nearestWithAll.
func (a *attempt) isNearest(place int) bool {
	for k := range a.places {
		if k != place && a.places[k].metres <= a.places[place].metres {
			return false
		}
	}
	return a.explained && !a.optimistic
}

// nearestWithAll is the nearest place that could fill everything alone, or -1.
func (a *attempt) nearestWithAll() int {
	a.numbers = resizeBuffer(a.numbers, len(a.places))
	filled := a.numbers // SKUs, by place
	clear(filled)
	for i := range a.skus {
		s := &a.skus[i]
		var units int64
		for j := range s.offers { // those of a place are adjacent
			f := &s.offers[j]
			if j > 0 && s.offers[j-1].place != f.place {
				units = 0
			}
			before := units
			if units += a.usableUnits(f); before < s.quantity && units >= s.quantity {
				filled[f.place]++
			}
		}
	}
	best := -1
	for k, n := range filled {
		if n == int64(len(a.skus)) && (best < 0 || a.places[k].metres < a.places[best].metres) {
			best = k
		}
	}
	return best
}

// excludingRules lists the rules that excluded available stock, each once.
func (a *attempt) excludingRules() []string {
	var rules []string
	for i := 0; a.anyExcluded && i < len(a.skus); i++ {
		for j := range a.skus[i].offers {
			f := &a.skus[i].offers[j]
			if f.at.ATP > 0 && strings.HasPrefix(f.why, rulePrefix) && !slices.Contains(rules, f.why) {
				rules = append(rules, f.why)
			}
		}
	}
	return rules
}
