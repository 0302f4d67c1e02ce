package order

import (
	"maps"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// rankResponder handles the requests of SKUs for ranks.
type rankResponder struct{ allocation *Allocation }

// answerRank tells an SKU the ranks of a claim from before the upgrade. The answer does not wait for a decision that is
// under way, because that decision may itself wait for the SKU. An order that is no longer stored sends no ranks.
func (r *rankResponder) answerRank(c operators.Context, e *event.RankRequested) error {
	answer := &event.RankAnswered{Request: *e}
	if order, isKnown := r.allocation.openOrder(c); isKnown {
		answer.Ranks = order.ranker.listOldRanks(e.SKU, e.Attempt)
	}
	r.allocation.AnswerRank.Emit(c, e.SKU, answer)
	return nil
}

// refuseRank lets the shortfall continue if the request has failed.
func refuseRank(e *event.RankRequested, _ string) (key string, answer *event.RankAnswered) {
	return e.SKU, &event.RankAnswered{Request: *e}
}

// listOldRanks derives the ranks of a claim from the order's rows.
func (rk *ranker) listOldRanks(sku string, attempt int64) (ranks []event.HoldRank) {
	isPicked := map[string]bool{} // by location
	// A decision that is under way holds only unpicked units.
	for _, d := range rk.rows.ListDemands(nil, sku) {
		for _, p := range d.Held {
			if p.Attempt == attempt {
				isPicked[p.Location] = false
			}
		}
	}
	for _, l := range rk.rows.ListLines(nil) {
		for _, p := range l.Parts {
			if l.SKU == sku && p.Attempt == attempt {
				isPicked[p.Location] = isPicked[p.Location] || rk.rows.IsPicked(p.Location, p.DecidedBy())
			}
		}
	}
	awaitsGoods := rk.rows.AwaitsSource()
	for _, location := range slices.Sorted(maps.Keys(isPicked)) {
		rank := findPickupRank(rk.head.ReadExtras().Pickup)
		if isPicked[location] {
			rank = rk.findPickedRank(location, rk.rows.ReadProgress(location).Ready, awaitsGoods)
		}
		ranks = append(ranks, event.HoldRank{Location: location, Rank: rank})
	}
	return ranks
}
