package order

import (
	"fmt"
	"slices"
	"strings"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// describeDecision gives the reason for a decision in a few words. The words are stored and published:
// change them only with a feature level.
func (a *attempt) describeDecision(allocated, backordered, open int64) string {
	text := a.describeOutcome(allocated, backordered, open)
	for _, rule := range a.excludingRules() {
		if !strings.Contains(text, rule) {
			text += "; " + rule
		}
	}
	return text
}

func (a *attempt) describeOutcome(allocated, backordered, open int64) string {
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
	if len(used) > 1 {
		if a.nearestWithAll() < 0 {
			return fmt.Sprintf("split over %d places, none has all", len(used))
		}
		return fmt.Sprintf("split over %d places, cheaper than one", len(used))
	}
	if a.head.Destination != nil && (a.isNearest(used[0]) || a.nearestWithAll() == used[0]) {
		return becauseNearest
	}
	return becauseCheapest
}

// isNearest spares most orders nearestWithAll: all other places are farther than the one that this
// call has chosen for everything.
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

// describeFailure explains a decision without any source.
func (a *attempt) describeFailure() string {
	if len(a.skus) != 1 {
		if !a.policy.Allocation.PartialOrders {
			return "can't be filled whole"
		}
		return fmt.Sprintf("nothing to promise for %d SKUs", len(a.skus))
	}
	s := &a.skus[0]
	near := a.nearestOffer(s)
	switch {
	case near == nil:
		return a.describeShortage(s)
	case a.usableUnits(near) == 0:
		return a.describeOffer(near, s)
	case s.resource.State == resourceRefused:
		return a.describeShortage(s)
	}
	return "can't be filled whole"
}

// nearestOffer is the nearest place and pool that knows the SKU, or nil.
func (a *attempt) nearestOffer(s *skuDemand) *offer {
	var best *offer
	for i := range s.offers {
		f := &s.offers[i]
		if best == nil || a.places[f.place].metres < a.places[best.place].metres {
			best = f
		}
	}
	return best
}

// describeOffer describes what one place has and why that is not enough.
func (a *attempt) describeOffer(f *offer, s *skuDemand) string {
	if f.why != "" {
		return f.at.Location + ": " + f.why
	}
	return fmt.Sprintf("%s: %d to promise (%s)", f.at.Location, event.InUnits(f.at.ATP, s.decimals),
		describeStock(f.at, a.countDoubted(f.at, s), s.decimals))
}

// countDoubted is the part of what a place keeps back that is no safety stock: units whose tags are
// missing, and the discount for low confidence. Answers carry only the sum.
func (a *attempt) countDoubted(at *event.Available, s *skuDemand) int64 {
	if at.Confidence == state.One || a.c.Level() < 5 {
		return 0
	}
	safety := a.policy.Allocation.SafetyStock * event.Scale(s.decimals)
	if p := a.o.Products.Get(a.c, s.sku); p != nil && !p.Deleted && p.SafetyStock != 0 {
		safety = p.SafetyStock
	}
	return max(0, at.SafetyStock-safety)
}

func describeStock(at *event.Available, doubted, decimals int64) string {
	text := fmt.Sprintf("%d on hand", event.InUnits(at.OnHand, decimals))
	for _, part := range []struct {
		units int64
		name  string
	}{{at.Reserved, "reserved"}, {at.Withheld, "withheld"}, {at.SafetyStock - doubted, "safety"}, {doubted, "in doubt"}} {
		if part.units > 0 {
			text += fmt.Sprintf(", %d %s", event.InUnits(part.units, decimals), part.name)
		}
	}
	return text
}

const whyTimedOut = "no answer in time"

// describeShortage is the reason of a line that gets less than it wants.
func (a *attempt) describeShortage(s *skuDemand) string {
	if s.resource.Fault != "" {
		return "fault:" + s.resource.Fault
	}
	if s.resource.State == resourceAsked {
		return whyTimedOut
	}
	if len(s.offers) == 0 {
		return "no stock known"
	}
	var usable int64
	objection := ""
	for i := range s.offers {
		f := &s.offers[i]
		usable += a.usableUnits(f)
		if objection == "" && f.at.ATP > 0 {
			objection = f.why
		}
	}
	switch {
	case s.resource.State == resourceRefused:
		return "taken by others"
	case usable > 0 && a.timedOut && a.c.Level() >= 6:
		return whyTimedOut
	case usable > 0:
		return whyShort
	case objection != "":
		return objection
	}
	return "nothing to promise"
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
