package response

import (
	"cmp"
	"slices"
	"strings"

	"anabranch.dev/operators/fixed"
	"anabranch.dev/state"
)

// Feature is one fact about the customer or the trigger of an offer, such as the tier gold.
type Feature struct {
	Name    string `v:"name"` // one of the constants below, or the name of a trait
	Value   string `v:"value"`
	IsTrait bool   `v:"is_trait"`
}

// Names of the features that are not traits.
const (
	FeatureCategory = "category"
	FeatureChannel  = "channel"
	FeaturePhase    = "phase"
	FeatureTier     = "tier"
	FeatureTrigger  = "trigger"
)

// compareFeatures orders by value first, because values differ more often than names.
func compareFeatures(a, b *Feature) int {
	if order := strings.Compare(a.Value, b.Value); order != 0 {
		return order
	}
	if order := strings.Compare(a.Name, b.Name); order != 0 || a.IsTrait == b.IsTrait {
		return order
	}
	if a.IsTrait {
		return 1
	}
	return -1
}

// Key returns the key of a rule's [Learner], which is also the row of its [Model]. A rule that gets another action
// starts a new model.
func Key(rule, action string) string { return KeyPrefix(rule) + action }

// KeyPrefix returns what the keys of all actions of a rule begin with.
func KeyPrefix(rule string) string { return "rule/" + rule + "/" }

// Model is what has been learned about one rule. Its counts are weighted, so that old offers count less.
type Model struct {
	Rule      string        `v:"rule"`
	Action    string        `v:"action"`
	Offers    state.Decimal `v:"offers"`
	Responses state.Decimal `v:"responses"`
	Offset    state.Decimal `v:"offset"`  // makes the effects of the average offer add up to 0
	Effects   []Effect      `v:"effects"` // in the order of compareFeatures
}

// Effect is how much a feature changes the probability of a response.
type Effect struct {
	Feature   Feature       `v:"feature"`
	Change    state.Decimal `v:"change"`
	Offers    state.Decimal `v:"offers"` // that had the feature
	Responses state.Decimal `v:"responses"`
}

const (
	// priorOffers is how many offers the rule's own propensity counts for.
	priorOffers = 20
	// lowestShare bounds a prediction from below, as a share of the overall rate. A sum of effects can be negative.
	lowestShare = state.One / 5
)

// Predict returns the probability of a response to an offer with some features. prior is the rule's own estimate.
// A nil model predicts the prior.
func (m *Model) Predict(prior state.Decimal, features []Feature) state.Decimal {
	if m == nil {
		return prior
	}
	overall := fixed.MulDiv(m.Responses+priorOffers*prior, state.One, m.Offers+priorOffers*state.One)
	if len(features) == 0 {
		return overall
	}
	sum := overall + m.Offset
	for i := range features {
		sum += m.findChange(&features[i])
	}
	return min(max(sum, overall*lowestShare/state.One), state.One)
}

// findChange returns a feature's effect, or 0. It does not use slices.BinarySearchFunc, which copies each element.
func (m *Model) findChange(f *Feature) state.Decimal {
	for low, high := 0, len(m.Effects); low < high; {
		middle := (low + high) / 2
		switch order := compareFeatures(&m.Effects[middle].Feature, f); {
		case order == 0:
			return m.Effects[middle].Change
		case order < 0:
			low = middle + 1
		default:
			high = middle
		}
	}
	return 0
}

func sortEffects(effects []Effect) {
	slices.SortFunc(effects, func(a, b Effect) int { return compareFeatures(&a.Feature, &b.Feature) })
}

func clampValue[T cmp.Ordered](x, low, high T) T { return min(max(x, low), high) }
