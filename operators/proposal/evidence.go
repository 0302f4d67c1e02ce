package proposal

import (
	"cmp"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

const (
	defaultServiceLevel = state.One * 9 / 10
	// A conclusion from missing sales is drawn for every SKU and place at every review, so it must be surer than a refill.
	surplusDeviations = 3 * state.One
	// seasonCycle is how long it takes to tell goods that sell nowhere from goods out of season.
	seasonCycle = 365 * state.Day
)

// estimatePlaces replaces each place's average with its posterior.
func (tx *txn) estimatePlaces() {
	if p := tx.o.Products.Get(tx.c, tx.c.Key()); p != nil && p.Category != "" {
		tx.prior = tx.readCategoryPrior(p.Category)
		tx.reportPace(p.Category)
	}
	for i := range tx.places {
		if p := &tx.places[i]; p.pace.isActive() {
			sum := tx.findPooled(p.campaign)
			*sum = sum.addPace(p.pace)
		}
	}
	for i := range tx.places {
		if p := &tx.places[i]; p.pace.isActive() {
			p.belief = estimateDemand(p.pace, tx.sumPeers(p))
			p.perDay = multiply(p.belief.rate, p.belief.size)
		}
	}
}

// pooledPace sums the places that sell the SKU in one campaign, or in none.
type pooledPace struct {
	campaign *event.Campaign
	sum      Pace
}

func (tx *txn) findPooled(k *event.Campaign) *Pace {
	for i := range tx.pooled {
		if tx.pooled[i].campaign == k {
			return &tx.pooled[i].sum
		}
	}
	tx.pooled = append(tx.pooled, pooledPace{campaign: k})
	return &tx.pooled[len(tx.pooled)-1].sum
}

// sumPeers adds up the other places that sell the SKU, and its category, which says nothing about a campaign.
func (tx *txn) sumPeers(p *place) Pace {
	sum := *tx.findPooled(p.campaign)
	if p.pace.isActive() {
		sum = Pace{Units: sum.Units - p.pace.Units, Span: sum.Span - p.pace.Span, Demands: sum.Demands - p.pace.Demands}
	}
	if p.campaign == nil {
		sum = sum.addPace(tx.prior)
	}
	return sum
}

// isSelling reports whether enough was sold to trust a pace.
func (tx *txn) isSelling(f *forecast) bool {
	if f.pace.Units < state.Decimal(tx.policy.MinSold*tx.scale)*state.One {
		return false
	}
	if !tx.weighs {
		return true
	}
	// Three quarters of the evidence must be recent and its own. The rest may be older, or come from other places.
	return 4*f.countDemands() >= 3*tx.minEvidence &&
		(f.campaign == nil && f.allDemands >= tx.minEvidence || roundUnits(tx.findPooled(f.campaign).Demands) >= tx.minEvidence)
}

// countNeeded returns the stock with which a place lasts for a time, at the service level.
func (tx *txn) countNeeded(p *place, span state.Time) int64 {
	if !tx.weighs {
		return p.demandIn(span)
	}
	return p.belief.boundDemand(span, tx.serviceDeviations())
}

func (tx *txn) serviceDeviations() state.Decimal {
	return findDeviations(cmp.Or(tx.policy.ServiceLevel, defaultServiceLevel))
}

// countKept returns the stock that a donor keeps for a time. A store is not emptied for having sold nothing yet.
func (tx *txn) countKept(p *place, span state.Time) int64 {
	if !tx.weighs || p.pace.isActive() || tx.locationOf(p).Kind == "warehouse" {
		return tx.countNeeded(p, span)
	}
	return estimateLatentDemand(p.pace, tx.sumPeers(p), tx.scale).boundDemand(span, tx.serviceDeviations())
}

// isSurelyLeft reports whether stock outlasts a time even if demand is far higher than it seems.
func (tx *txn) isSurelyLeft(f *forecast, peers Pace, span state.Time) bool {
	own := f.pace
	if f.campaign == nil {
		own.Span = max(own.Span, f.unsold)
	}
	return !tx.weighs || f.countSupply() > estimateLatentDemand(own, peers, tx.scale).boundDemand(span, surplusDeviations)
}

// isSurelyGone reports whether stock runs out within a time even if demand is lower than it seems.
func (tx *txn) isSurelyGone(f *forecast, span state.Time) bool {
	return !tx.weighs || f.countSupply() < measureDemand(f.pace).boundDemand(span, -tx.serviceDeviations())
}

// isUnwanted reports whether a place's lack of sales is more than chance or the season: its peers
// have seen far more demands in the same time, or it has seen none for a year.
func (tx *txn) isUnwanted(p *place) bool {
	if !tx.weighs || p.unsold >= seasonCycle {
		return true
	}
	peers := tx.sumPeers(p)
	return peers.Demands > 0 && roundUnits(mulDiv(peers.Demands, p.pace.Span, peers.Span)) >= tx.minEvidence+2*p.countDemands()
}

// gradeDemands names the confidence in a rate. Its standard error is a third at 10 demands, and under a fifth at 30.
func gradeDemands(demands int64) string { return gradeEvidence(demands, 10, 30) }

func gradeCatchment(c operators.Context, p *event.ProposalsPolicy, d *Demand) string {
	if policy.MinEvidence(c.Level(), p) == 0 {
		return ""
	}
	return gradeDemands(d.countDemands(c.LogTime()))
}

// gradePace names the confidence in a pace. The usual pace is not known before each weekday was seen.
func (tx *txn) gradePace(f *forecast) string {
	switch {
	case !tx.weighs:
		return ""
	case f.campaign == nil && f.stocked < 7*state.Day:
		return event.ConfidenceLow
	}
	return gradeDemands(f.countDemands())
}

// gradeSurplus names the confidence that stock hardly sells, which grows with the time that it was on offer.
func (tx *txn) gradeSurplus(f *forecast) string {
	if !tx.weighs || f.campaign != nil {
		return tx.gradePace(f)
	}
	return gradeEvidence(int64(f.stocked/state.Day), 56, 182)
}

func gradeEvidence(evidence, medium, high int64) string {
	switch {
	case evidence >= high:
		return event.ConfidenceHigh
	case evidence >= medium:
		return event.ConfidenceMedium
	}
	return event.ConfidenceLow
}
