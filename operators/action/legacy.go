package action

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/rates"
	"anabranch.dev/state"
)

// Below feature.ResponseModels, a propensity is learned for each action and tier, and only from reported outcomes.
// The best candidate always wins.

const (
	priorWeight    = 20 // answers that the rule's own propensity counts for
	defaultSegment = "-"
	maxSegment     = 100
)

func (tx *txn) propensitySegment() string {
	if tier := tx.profile.Value.Tier; len(tier) > maxSegment || !canBeKey(tier) {
		return defaultSegment
	}
	return tx.profile.Value.Tier
}

func (tx *txn) findLegacyPropensity(c *candidate) state.Decimal {
	r := c.rule
	if p := tx.o.Propensities.Get(tx.r, rates.PropensityKey(r.Action, tx.propensitySegment())); p != nil {
		c.learned = rates.Counts{For: p.For, Against: p.Against}
	}
	prior := rates.Counts{For: r.Propensity * priorWeight, Against: (state.One - r.Propensity) * priorWeight}
	return c.learned.Mean(prior)
}

func (o *Operator) chooseLegacyAction(c operators.Context, tx *txn) *candidate {
	best := o.judgeCandidates(c, tx)
	for i := range tx.candidates {
		if x := &tx.candidates[i]; x.isBlocked {
			o.suppressAction(c, tx, x, 0)
		}
	}
	return best
}

func (o *Operator) countLegacyOutcome(c operators.Context, a *Alert) {
	switch a.Outcome {
	case OutcomeBought, OutcomeDeclined, OutcomeIgnored:
		o.Learned.Emit(c, rates.PropensityKey(a.Offer.Action, a.Segment),
			&event.ActionLearned{Action: a.Offer.Action, Segment: a.Segment, Taken: a.Outcome == OutcomeBought})
	}
}
