package order

import (
	"cmp"
	"maps"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/explanation"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/sourcing"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// rankResponder handles the requests of SKUs for ranks.
type rankResponder struct{ allocation *Allocation }

// answerRank tells an SKU the ranks of a claim from before the upgrade. The answer does not wait for a decision that is
// under way, because that decision may itself wait for the SKU. An order that is no longer stored sends no ranks.
func (r *rankResponder) answerRank(c operators.Context, e *event.RankRequested) error {
	answer := &event.RankAnswered{Request: *e}
	if order, isKnown := r.allocation.openOrder(c); isKnown {
		claim := oldClaim{call: order.ranker.call, history: order.changes.history, decisions: &order.decision.decisionLog,
			planner: &order.planner, sku: e.SKU, attempt: e.Attempt}
		answer.Ranks = claim.listRanks()
	}
	r.allocation.AnswerRank.Emit(c, e.SKU, answer)
	return nil
}

// refuseRank lets the shortfall continue if the request has failed.
func refuseRank(e *event.RankRequested, _ string) (key string, answer *event.RankAnswered) {
	return e.SKU, &event.RankAnswered{Request: *e}
}

// oldClaim derives the ranks of a claim from before the upgrade. The order's history has the reports of picking, and
// the explanations of its decisions have the locations that it was allowed to use.
type oldClaim struct {
	*call
	history   operators.Table[event.OrderChanged]
	decisions *decisionLog
	planner   *planner

	sku     string
	attempt int64 // that made the claim. A later attempt's decision may have kept its units

	// Each is read once, because a claim may have thousands of locations.
	reports       map[string]pickingReports       // by location
	decisionsRead map[int64]*explanation.Decision // by attempt
}

// pickingReports sums up a location's entries in the history.
type pickingReports struct {
	hasBeenReady  bool
	readyAt       state.Time // event time of the last report of ready
	isLastPicking bool       // the last entry is a report of picking
}

func (oc *oldClaim) listRanks() (ranks []event.HoldRank) {
	oc.reports, oc.decisionsRead = oc.readReports(), map[int64]*explanation.Decision{}
	decidedBy := oc.findDecisionsByLocation()
	unpickedRanks := map[int64]int64{} // by decision
	for _, location := range slices.Sorted(maps.Keys(decidedBy)) {
		decision := decidedBy[location]
		if oc.rows.IsPicked(location, decision) {
			const awaitsGoods = false // a store that awaits goods is never stored as ready
			rank := oc.findPickedRank(location, oc.hasBeenReady(location, decision), awaitsGoods)
			ranks = append(ranks, event.HoldRank{Location: location, Rank: rank})
			continue
		}
		if unpickedRanks[decision] == 0 {
			unpickedRanks[decision] = oc.findUnpickedRank(decision)
		}
		ranks = append(ranks, event.HoldRank{Location: location, Rank: unpickedRanks[decision]})
	}
	return ranks
}

// findDecisionsByLocation returns, for each location of the claim, the first attempt whose decision names its units.
func (oc *oldClaim) findDecisionsByLocation() map[string]int64 {
	decidedBy := map[string]int64{}
	addParts := func(parts []orderrow.ReservedPart) {
		for i := range parts {
			p := &parts[i]
			first, isKnown := decidedBy[p.Location]
			if p.Attempt == oc.attempt && (!isKnown || p.DecidedBy() < first) {
				decidedBy[p.Location] = p.DecidedBy()
			}
		}
	}
	for _, l := range oc.rows.ListLines(nil) {
		if l.SKU == oc.sku {
			addParts(l.Parts)
		}
	}
	for _, d := range oc.rows.ListDemands(nil, oc.sku) { // a decision that is under way holds these units
		addParts(d.Held)
	}
	return decidedBy
}

// readReports leaves out the reports from before a claim's goods were sent to the store.
func (oc *oldClaim) readReports() map[string]pickingReports {
	reports, consignment := map[string]pickingReports{}, event.NameConsignment(oc.c.Key(), oc.attempt)
	oc.history.Each(oc.c, "", func(_ string, e *event.OrderChanged) {
		switch r := reports[e.Location]; {
		case e.Change == event.ChangeReady:
			reports[e.Location] = pickingReports{hasBeenReady: true, readyAt: e.At}
		case e.Change == event.ChangePicking:
			r.isLastPicking = true
			reports[e.Location] = r
		case e.Change == event.ChangeSentToStore && e.Transfer == consignment:
			clear(reports)
		}
	})
	return reports
}

// hasBeenReady reports whether a location has reported the picked units of a decision as ready. Its progress no longer
// says so once it picks or awaits later units.
func (oc *oldClaim) hasBeenReady(location string, decision int64) bool {
	progress, reports := oc.rows.ReadProgress(location), oc.reports[location]
	switch {
	case progress.Ready:
		return true
	case !reports.hasBeenReady:
		return false
	case decision <= 1 || oc.attempt > event.ConsignmentClaims: // all reports have followed these units
		return true
	case reports.isLastPicking && decision == progress.Attempt: // that report was the first for these units
		return false
	}
	// The history does not list decisions, so times must tell.
	readyAt, d := reports.readyAt, oc.findDecision(decision)
	if max(progress.ReadyAt-readyAt, readyAt-progress.ReadyAt) <= maxClockSkew {
		readyAt = progress.ReadyAt
	}
	return d == nil || readyAt >= d.Time
}

// maxClockSkew is how far a report's event time may be from the call of the customer, which has the cluster's time.
// Beyond that, the call belongs to another report, or was made while a backlog was read.
const maxClockSkew = state.Minute

func (oc *oldClaim) findUnpickedRank(decision int64) int64 {
	rank := findPickupRank(oc.head.ReadExtras().Pickup)
	if rank == event.RankMovable && oc.wasConfined(decision) {
		return event.RankTied
	}
	return rank
}

// wasConfined judges the SKU's [sourcing.Confinement] by the facts that a decision has stored.
func (oc *oldClaim) wasConfined(decision int64) bool {
	d := oc.findDecision(decision)
	if d == nil { // the units were imported, or the first decision is under way
		return false
	}
	explained, confinement := oc.decisions.explainDecision(oc.c, d, &oc.head), oc.newConfinement(d.Policy)
	explained.Decision.AddStockOfSKU(&confinement, oc.sku, explained.Lines, func(number int64) int64 {
		line, _ := oc.rows.ReadLine(number)
		return line.Decimals
	})
	return confinement.IsConfined()
}

// newConfinement uses a version of the policy, or the current one if that version is no longer kept.
func (oc *oldClaim) newConfinement(version int64) sourcing.Confinement {
	p := cmp.Or(policy.AllocationVersion(oc.c, oc.Policies, version), oc.shared.load().policy).Allocation
	return sourcing.NewConfinement(p, oc.planner.rules[slotInForce].Compile(&oc.planner.compiler, p))
}

// findDecision returns the decision of an attempt, or nil.
func (oc *oldClaim) findDecision(attempt int64) *explanation.Decision {
	if oc.decisionsRead[attempt] == nil {
		for _, d := range oc.decisions.listDecisionsUpTo(oc.c, &oc.head, attempt) {
			oc.decisionsRead[d.Attempt] = d
		}
	}
	return oc.decisionsRead[attempt]
}
