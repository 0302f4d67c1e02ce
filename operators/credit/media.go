package credit

import (
	"cmp"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// This file has the models by which media share their part of a sale, and campaigns its revenue.

// step is one on the path that led to a sale.
type step struct {
	name     string // see [nameMedium]
	campaign string // tells steps of the same name apart, where campaigns are weighed
	isClick  bool
}

// nameMedium returns the name that a touch has in accounts and in the policy's weights.
func nameMedium(p *event.CreditPolicy, medium, campaign string) string {
	if p.MediaBy == "campaign" {
		return cmp.Or(campaign, medium)
	}
	return cmp.Or(medium, campaign)
}

// weighSteps returns the weight of each step of a path, which has the earliest first.
func weighSteps(p *event.CreditPolicy, path []step) []state.Decimal {
	weights := make([]state.Decimal, len(path))
	for i := range path {
		weight, isClick := state.Decimal(1), path[i].isClick
		switch last := len(path) - 1; {
		case p.MediaModel == event.MediaLast:
			weight = state.Decimal(countIf(i == findLastStep(p, path)))
		case p.MediaModel == event.MediaPosition && (i == 0 || i == last): // each end has twice the weight of the whole middle
			weight = 2 * state.Decimal(max(1, last-1))
		case p.MediaModel == event.MediaWeights:
			weight, isClick = findRemovalEffect(p, path, i)
		}
		if isClick {
			weight *= state.Decimal(max(1, p.ClickWeight))
		}
		weights[i] = weight
	}
	return weights
}

// findLastStep returns the last click if there is one and clicks are worth more, and otherwise the last step.
func findLastStep(p *event.CreditPolicy, path []step) int {
	for i, s := range slices.Backward(path) {
		if s.isClick && p.ClickWeight > 1 {
			return i
		}
	}
	return len(path) - 1
}

// findRemovalEffect returns the weight of a medium as a whole, and whether it was ever clicked. Its first step gets that,
// however often it is on the path.
func findRemovalEffect(p *event.CreditPolicy, path []step, i int) (weight state.Decimal, isClick bool) {
	isAlike := func(s step) bool { return s.name == path[i].name && s.campaign == path[i].campaign }
	at := slices.IndexFunc(p.MediaWeights, func(w event.MediaWeight) bool { return w.Name == path[i].name })
	if at < 0 || slices.ContainsFunc(path[:i], isAlike) {
		return 0, false
	}
	return p.MediaWeights[at].Weight, slices.ContainsFunc(path, func(s step) bool { return isAlike(s) && s.isClick })
}
