package proposal

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/worklist"
	"anabranch.dev/state"
)

// appraisal collects an SKU's lasting proposals, each with the money at stake; see docs/reference/features/worklists.md.
type appraisal struct {
	*txn
	product   *event.Product // nil until a proposal needs the prices
	prices    []event.ChannelPrice
	proposals []worklist.Proposal
}

// reportProposals brings the worklists up to date with what the review has found.
func (tx *txn) reportProposals() {
	if tx.c.Level() < feature.Worklists {
		return
	}
	a := appraisal{txn: tx}
	a.addPlaces()
	a.addRepricings()
	a.addDemands()
	if len(a.proposals) == 0 && !tx.head.Listed {
		return
	}
	done := tx.o.Worklists.ReportAll(tx.c, a.proposals)
	tx.head.Listed = len(a.proposals) > 0 || !done
	if !done {
		tx.reviewBy(tx.now + state.Second)
	}
}

func (a *appraisal) addPlaces() {
	for i := range a.places {
		p := &a.places[i]
		if p.row.Shortage != nil {
			a.addShortage(p)
		}
		if p.row.Delisted && p.free > 0 {
			item := ProposalItem{Kind: event.AssortmentRemove, Location: p.row.Stock.Location, Pool: p.row.Stock.Pool, Quantity: p.free}
			line := a.addProposal(item, "")
			line.Stake = a.priceQuantity(line, p.free, a.policy.PriceStep)
			line.Confidence = a.gradeSurplus(&p.forecast)
		}
	}
}

func (a *appraisal) addRepricings() {
	for _, change := range a.head.Repriced {
		a.addRepricing(change)
	}
}

func (a *appraisal) addDemands() {
	for _, store := range a.stores {
		a.addDemand(store)
	}
}

// addProposal returns the proposal's line, which is priced but has no stake yet.
func (a *appraisal) addProposal(item ProposalItem, detail string) *worklist.Line {
	if a.product == nil {
		a.product, a.prices = a.o.readProduct(a.c), a.listPrices()
		if len(a.prices) > 1 {
			a.prices = a.o.sortByWorth(a.c, a.prices, a.now)
		}
	}
	item.SKU, item.Decimals = a.c.Key(), a.product.Decimals
	p, price := item.toProposal(detail), a.choosePrice(&item)
	p.Line.Price, p.Line.Currency = price.Price, price.Currency
	a.proposals = append(a.proposals, p)
	return &a.proposals[len(a.proposals)-1].Line
}

func (a *appraisal) priceQuantity(line *worklist.Line, quantity int64, share state.Decimal) state.Decimal {
	return worklist.NewEstimator(a.c.Level()).PriceQuantity(line, quantity, share)
}

// choosePrice returns the price of the location's channel, or else the lowest. For a change of price it agrees with suggestPrice.
func (a *appraisal) choosePrice(item *ProposalItem) event.ChannelPrice {
	switch {
	case len(a.prices) == 0:
		return event.ChannelPrice{Price: a.product.Price, Currency: a.product.Currency}
	case item.Kind == event.ProposalPriceDown:
		return a.prices[len(a.prices)-1]
	}
	l := a.o.Locations.Get(a.c, item.Location)
	return a.prices[max(0, slices.IndexFunc(a.prices, func(p event.ChannelPrice) bool { return l != nil && p.Channel == l.Channel }))]
}

// addShortage shares the sales that the place would lose among its transfers and its replenishment.
func (a *appraisal) addShortage(p *place) {
	s := p.row.Shortage
	_, full := a.refillLimits(p)
	proposed := s.Suggested - s.Arrived
	lost := min(max(p.demandIn(full)-p.countSupply()-p.onOrder, a.scale), proposed)
	s.visitItems(ProposalItem{Location: p.row.Stock.Location, Pool: p.row.Stock.Pool}, func(item ProposalItem, detail string) {
		line := a.addProposal(item, detail)
		line.Stake = mulDiv(a.priceQuantity(line, lost, state.One), item.Quantity, proposed)
		line.Confidence = a.gradePace(&p.forecast)
	})
}

// addRepricing takes as the stake what the new price changes in the worth of the stock. Without stock there is nothing to reprice.
func (a *appraisal) addRepricing(change Repricing) {
	item, step := ProposalItem{Kind: event.ProposalPriceUp}, a.policy.PriceStep
	if change.Kind == event.PriceDown {
		item.Kind, step = event.ProposalPriceDown, -step
	}
	sum := a.sums[slices.IndexFunc(a.sums, func(f forecast) bool { return f.campaignName() == change.Campaign })]
	if item.Quantity = sum.countSupply(); item.Quantity > 0 {
		line := a.addProposal(item, change.Campaign)
		line.Stake, line.Suggested = a.priceQuantity(line, item.Quantity, a.policy.PriceStep), mulDiv(line.Price, state.One+step, state.One)
		line.Confidence = a.gradePrice(change.Kind, &sum)
	}
}

// addDemand takes as the stake the demand that the store's stock does not meet.
func (a *appraisal) addDemand(store string) {
	d := a.o.demands.Stored(a.c, store)
	if !d.Suggested {
		return
	}
	_, here := a.listPools(store)
	item := ProposalItem{Kind: here.chooseAssortmentKind(), Location: store,
		Quantity: d.sumDays(a.now).sumSignals() - here.countSupply()}
	if item.Quantity > 0 {
		line := a.addProposal(item, "")
		line.Stake = a.priceQuantity(line, item.Quantity, state.One)
		line.Confidence = gradeCatchment(a.c, a.policy, d)
		a.reviewBy(d.findNextDrop(a.now)) // an SKU without stock has no other review
	}
}

// findNextDrop returns when the oldest demand that still counts no longer does.
func (d *Demand) findNextDrop(now state.Time) state.Time {
	oldest := int64(now / state.Day)
	for _, day := range d.Days {
		if !day.isStale(now) {
			oldest = min(oldest, day.Day)
		}
	}
	return state.Time(oldest+demandDays) * state.Day
}

// reportSearch keeps a suggested search term on its store's worklist while its demand lasts.
func (o *Catchment) reportSearch(c operators.Context, term string) error {
	d, _ := o.searches.Get(c, operators.RowNumber(event.HashContent(nil, term)))
	p := ProposalItem{Kind: event.AssortmentAdd, Location: readStore(c), Query: term, Quantity: d.sumDays(c.LogTime()).Searched}.toProposal("")
	if !d.Suggested || p.Line.Quantity == 0 {
		o.Worklists.EndProposal(c, &p)
		return nil
	}
	p.Line.Confidence = gradeCatchment(c, readPolicy(c, o.Policies), &d)
	o.Worklists.ReportProposal(c, &p)
	o.searchTimer.Set(c, term, d.findNextDrop(c.LogTime()))
	return nil
}
