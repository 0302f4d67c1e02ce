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
	// A place's usual pace is not known before it has had stock on each day of a week.
	daysToKnowPace = 7
)

// poolPaces adds the places to the peers of their campaigns.
func (tx *txn) poolPaces() {
	for i := range tx.places {
		if p := &tx.places[i]; p.pace.isActive() {
			sum := tx.findPooled(p.campaign)
			*sum = sum.addPace(p.pace)
		}
	}
}

// noteDemandSize keeps the mean size of the SKU's demands outside campaigns. The next review needs it to tell outliers
// before it has seen all places. All places must have been pooled.
func (tx *txn) noteDemandSize() {
	if !tx.method.poolsDemandSize {
		return
	}
	tx.head.DemandSize = 0
	if usual := tx.findPooled(nil); usual.Demands > 0 {
		tx.head.DemandSize = divide(usual.Units, usual.Demands)
	}
}

// estimatePlaces replaces each place's average with its posterior. All places must have been pooled.
func (tx *txn) estimatePlaces() {
	for i := range tx.places {
		p := &tx.places[i]
		if p.pace.isActive() {
			p.setPosterior(tx.estimatePlace(p))
		}
		if p.campaign != nil && p.free == 0 && !tx.isSelling(&p.forecast) {
			tx.fallBackToUsualPace(p)
		}
	}
}

func (tx *txn) estimatePlace(p *place) posterior {
	if !tx.isEstablished(&p.forecast) {
		return estimateDemand(p.pace, tx.sumPeers(p), ratePriorDemands, sizePriorDemands)
	}
	demand := estimateDemand(p.pace, tx.sumPeers(p), tx.method.ratePriorDemands, establishedSizePriorDemands)
	demand.rate = multiply(demand.rate, tx.readTrend())
	return demand
}

func (p *place) setPosterior(demand posterior) {
	p.posterior, p.perDay = demand, multiply(demand.rate, demand.size)
}

// fallBackToUsualPace serves a place that has sold out before its campaign's pace was known. Without
// stock it gains no evidence, so it would get no refill until the campaign ends.
func (tx *txn) fallBackToUsualPace(p *place) {
	usual := forecast{pace: p.row.Usual, allDemands: p.allDemands}
	usual.pace.Span = max(usual.pace.Span, state.Day)
	if p.usesUsualPace = tx.isSelling(&usual); p.usesUsualPace {
		p.setPosterior(measureDemand(usual.pace))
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
	if p.pace.isActive() { // the sum lacks it only if campaigns have changed between two steps
		sum = Pace{Units: max(0, sum.Units-p.pace.Units), Span: max(0, sum.Span-p.pace.Span), Demands: max(0, sum.Demands-p.pace.Demands)}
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
	if !tx.usesPosterior {
		return true
	}
	// The rest of the evidence may be older, or come from other places.
	return tx.hasOwnEvidence(f) &&
		(f.campaign == nil && f.allDemands >= tx.minEvidence || roundUnits(tx.findPooled(f.campaign).Demands) >= tx.minEvidence)
}

// countNeeded returns the stock with which a place lasts for a time, at the service level. A new place
// gets its margin day by day, or the least evidence would cause the largest order.
func (tx *txn) countNeeded(p *place, span state.Time) int64 {
	if !tx.usesPosterior {
		return p.demandIn(span)
	}
	deviations := tx.serviceDeviations()
	if days := p.stocked / state.Day; days < daysToKnowPace && p.campaign == nil {
		deviations = mulDiv(deviations, days, daysToKnowPace)
	}
	// The margin need only last until another refill could arrive, as in an (s, S) policy.
	if short, _ := tx.coverLimits(&p.forecast); span > short && tx.isEstablished(&p.forecast) {
		return p.posterior.boundDemand(short, deviations) + tx.countCoverDemand(p, span-short)
	}
	return p.posterior.boundDemand(span, deviations)
}

// countCoverDemand returns the units that a refill adds for a span beyond the reorder point. They leave out the rise
// that the SKU shares with the shop, as in a damped trend (Gardner and McKenzie, 1985). If the rise lasts, the next
// refill only comes sooner. If it was a peak, units that were bought for it would be left over.
func (tx *txn) countCoverDemand(p *place, span state.Time) int64 {
	if t := tx.head.Trend; t != nil && tx.method.dampsShopRise {
		rise := max(state.One, min(t.Factor, t.Shop.Factor))
		span = mulDiv(span, state.One, rise)
	}
	return p.demandIn(span)
}

func (tx *txn) serviceDeviations() state.Decimal {
	return findDeviations(cmp.Or(tx.policy.ServiceLevel, defaultServiceLevel))
}

// countKept returns the stock that a donor keeps for a time. A store is not emptied for having sold nothing yet.
func (tx *txn) countKept(p *place, span state.Time) int64 {
	deviations := tx.serviceDeviations()
	if tx.isEstablished(&p.forecast) { // a transfer is wasted if the donor must then buy; a young pace has a wide spread already
		deviations = max(deviations, surplusDeviations)
	}
	switch {
	case !tx.usesPosterior:
		return p.demandIn(span)
	case p.pace.isActive() || tx.locationOf(p).ReadKind(tx.c) == "warehouse":
		return tx.estimateDonorDemand(p).boundDemand(span, deviations)
	}
	return estimateLatentDemand(p.pace, tx.sumPeers(p), tx.scale).boundDemand(span, deviations)
}

// estimateDonorDemand takes the size of a place's demands at face value, with its outliers, if that is more than the
// forecast. A large order is too little evidence to buy for the next one, but enough not to give away the stock for it.
func (tx *txn) estimateDonorDemand(p *place) posterior {
	demand := p.posterior
	if tx.method.protectsDonors && p.pace.isActive() {
		demand.size = max(demand.size, divide(p.pace.Units+p.pace.Excess, p.pace.Demands))
	}
	return demand
}

// isSurelyLeft reports whether stock outlasts a time even if demand is far higher than it seems.
func (tx *txn) isSurelyLeft(f *forecast, peers Pace, span state.Time) bool {
	own := f.pace
	if f.campaign == nil {
		own.Span = max(own.Span, f.unsold)
	}
	return !tx.usesPosterior || f.countSupply() > estimateLatentDemand(own, peers, tx.scale).boundDemand(span, surplusDeviations)
}

// isSurelyGone reports whether stock runs out within a time even if demand is lower than it seems.
func (tx *txn) isSurelyGone(f *forecast, span state.Time) bool {
	return !tx.usesPosterior || f.countSupply() < measureDemand(f.pace).boundDemand(span, -tx.serviceDeviations())
}

// isUnwanted reports whether a place's lack of sales is more than chance or the season: its peers
// have seen far more demands in the same time, or it has seen none for a year.
func (tx *txn) isUnwanted(p *place) bool {
	if !tx.usesPosterior || p.unsold >= seasonCycle {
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

// gradePace names the confidence in a pace.
func (tx *txn) gradePace(f *forecast) string {
	switch {
	case !tx.usesPosterior:
		return ""
	case f.campaign == nil && f.stocked < daysToKnowPace*state.Day:
		return event.ConfidenceLow
	}
	return gradeDemands(f.countDemands())
}

// gradeSurplus names the confidence that stock hardly sells, which grows with the time that it was on offer.
func (tx *txn) gradeSurplus(f *forecast) string {
	if !tx.usesPosterior || f.campaign != nil {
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
