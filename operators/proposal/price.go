package proposal

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// Repricing is a suggested change of price whose condition lasts.
type Repricing struct {
	Campaign string `v:"campaign"`
	Kind     string `v:"kind"`
}

// reviewPrices compares the channels, and judges each campaign's places together and the others
// together: a shortage that a transfer can mend is no reason for another price.
func (tx *txn) reviewPrices() {
	prices := tx.listPrices()
	if tx.head.Reviewed != 0 { // the first review does not wait for prices to settle
		tx.reviewSpread(prices)
	}
	var open []Repricing
	for _, f := range tx.sums {
		was := ""
		for _, r := range tx.head.Repriced {
			if r.Campaign == f.campaignName() {
				was = r.Kind
			}
		}
		kind := tx.judgePrice(&f, was)
		if kind == "" {
			continue
		}
		open = append(open, Repricing{Campaign: f.campaignName(), Kind: kind})
		if kind != was {
			tx.suggestPrice(kind, &f, prices)
		}
	}
	tx.head.Repriced = open
}

func (tx *txn) gradePrice(kind string, f *forecast) string {
	if kind == event.PriceDown {
		return tx.gradeSurplus(f)
	}
	return tx.gradePace(f)
}

// addToSums adds the places to the sums of their campaigns.
func (tx *txn) addToSums() {
	for i := range tx.places {
		p := &tx.places[i]
		j := slices.IndexFunc(tx.sums, func(f forecast) bool { return f.campaign == p.campaign })
		if j < 0 {
			j, tx.sums = len(tx.sums), append(tx.sums, forecast{campaign: p.campaign, left: p.left, unsold: never})
		}
		tx.sums[j].addPlace(&p.forecast)
		tx.usualDemands += p.row.Usual.Demands
	}
}

// judgePrice returns the direction in which the price should change, if any.
func (tx *txn) judgePrice(f *forecast, was string) string {
	cover, k := f.estimateCover(), f.campaign
	switch {
	case was == event.PriceUp && cover < f.left, f.free > 0 && cover < f.left/2 && tx.isSelling(f) && tx.isSurelyGone(f, f.left):
		return event.PriceUp
	case k == nil:
		// Stock for two lead times is normal where goods are bought again.
		if cover > 2*f.left && tx.isSlow(f, was == event.PriceDown) && (was == event.PriceDown || tx.isSurelyLeft(f, tx.prior, tx.policy.SlowCover)) {
			return event.PriceDown
		}
	case was == event.PriceDown && cover > f.left:
		return event.PriceDown
	case f.free > 0 && cover > 2*f.left:
		// Earlier the pace is not known, and later any stock outlasts the campaign.
		if quarter := (k.Until - k.From) / 4; min(tx.now-k.From, f.stocked, f.left) >= quarter && tx.isCampaignFailing(f) {
			return event.PriceDown
		}
	}
	return ""
}

// isCampaignFailing reports whether a campaign's low sales are more than chance. Within its first day
// that takes an SKU whose demand is known.
func (tx *txn) isCampaignFailing(f *forecast) bool {
	known := !tx.usesPosterior || tx.now-f.campaign.From >= state.Day || roundUnits(max(tx.usualDemands, f.pace.Demands)) >= tx.minEvidence
	return known && tx.isSurelyLeft(f, Pace{}, f.left)
}

// suggestPrice names the lowest price for a rise and the highest for a cut, so that following it
// brings channels closer.
func (tx *txn) suggestPrice(kind string, f *forecast, prices []event.ChannelPrice) {
	if p := tx.o.Products.Get(tx.c, tx.c.Key()); len(prices) == 0 && p != nil {
		prices = []event.ChannelPrice{{Price: p.Price, Currency: p.Currency}}
	}
	e := &event.PriceSuggested{SKU: tx.c.Key(), Kind: kind, Outlook: tx.describeForecast(f, tx.gradePrice(kind, f))}
	if len(prices) > 0 {
		prices = tx.o.sortByWorth(tx.c, prices, tx.now)
		base, factor := prices[0], state.One+tx.policy.PriceStep
		if kind == event.PriceDown {
			base, factor = prices[len(prices)-1], state.One-tx.policy.PriceStep
		}
		e.Channel, e.Price, e.Currency, e.Suggested = base.Channel, base.Price, base.Currency, mulDiv(base.Price, factor, state.One)
	}
	tx.o.Price.Emit(tx.c, tx.recordKey(), e)
}

// sortByWorth orders prices of several currencies by today's rates. If one is missing they stay as they are.
func (o *Operator) sortByWorth(r operators.Reader, prices []event.ChannelPrice, now state.Time) []event.ChannelPrice {
	worth := map[event.ChannelPrice]state.Decimal{}
	for _, p := range prices {
		converted, known := reference.Convert(r, o.ExchangeRates, p.Price, p.Currency, prices[0].Currency, now)
		if worth[p] = converted; !known {
			return prices
		}
	}
	return slices.SortedStableFunc(slices.Values(prices), func(a, b event.ChannelPrice) int { return cmp.Compare(worth[a], worth[b]) })
}

// listPrices returns the prices in force, and has the SKU reviewed when a price begins or ends.
func (tx *txn) listPrices() []event.ChannelPrice { return tx.o.readPrices(tx.c, tx.now, tx.reviewBy) }

// readPrices returns the prices in force, the lowest first. It passes the start and end of every price to noteTime.
func (o *Operator) readPrices(r operators.Reader, now state.Time, noteTime func(state.Time)) (prices []event.ChannelPrice) {
	o.Prices.Scan(r, reference.PriceRow(r.Key(), ""), func(_ string, p *event.Price) bool {
		if p.SKU != r.Key() { // SKUs may hold slashes
			return true
		}
		noteTime(p.From)
		noteTime(p.Until)
		if p.From <= now && (p.Until == 0 || now < p.Until) {
			prices = append(prices, event.ChannelPrice{Channel: p.Channel, Price: p.Price, Currency: p.Currency})
		}
		return true
	})
	slices.SortStableFunc(prices, func(a, b event.ChannelPrice) int { return cmp.Compare(a.Price, b.Price) })
	return prices
}

// reviewSpread alerts if prices in one currency differ too much. That ends at half the limit.
func (tx *txn) reviewSpread(prices []event.ChannelPrice) {
	limit, diverged := tx.policy.PriceSpread, false
	if tx.head.Diverged {
		limit /= 2
	}
	for i, low := range prices {
		for _, high := range prices[i+1:] {
			diverged = diverged || low.Currency == high.Currency && high.Price-low.Price > mulDiv(low.Price, limit, state.One)
		}
	}
	if diverged && !tx.head.Diverged {
		tx.o.Alert.Emit(tx.c, tx.c.Key(), &event.StockAlert{Kind: event.AlertPriceDiverges, Prices: prices})
	}
	tx.head.Diverged = diverged
}

// isSlow reports whether stock hardly sells. What was slow stays so until its cover has halved.
func (tx *txn) isSlow(f *forecast, was bool) bool {
	limit := tx.policy.SlowCover
	if was {
		limit /= 2
	}
	return f.free > 0 && f.stocked >= tx.policy.SlowAfter && (f.unsold >= tx.policy.SlowAfter || f.estimateCover() > limit)
}

// reviewSlowSellers alerts of slow places. A warehouse may only supply others, so it is slow only
// if the SKU as a whole is.
func (tx *txn) reviewSlowSellers() {
	all := forecast{unsold: never}
	for i := range tx.sums {
		all.addPlace(&tx.sums[i])
	}
	if all.free > 0 {
		tx.reviewBy(tx.now + tx.policy.SlowAfter - all.stocked)
	}
	for i := range tx.places {
		p := &tx.places[i]
		switch {
		case p.campaign != nil: // its pace is not the usual one
		case !tx.isSlow(&p.forecast, p.row.Slow):
			p.row.Slow = false
		case p.row.Slow, tx.locationOf(p).ReadKind(tx.c) == "warehouse" && !tx.isSlow(&all, false):
		case 2*p.free <= all.free && !tx.isUnwanted(p): // if all places are slow alike, the price is in question
		case !tx.isSurelyLeft(&p.forecast, tx.sumPeers(p), tx.policy.SlowCover):
		case tx.admitCondition():
			p.row.Slow = true
			tx.raiseAlert(event.AlertSlowSeller, p, 0, tx.gradeSurplus(&p.forecast))
		}
	}
}
