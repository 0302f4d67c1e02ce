package proposal

import (
	"cmp"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// A pace is an average over weeks, so it lags when demand rises or falls, and one place sees too few demands to tell.
// Many places together can: each review compares the demands that came with those that the paces had expected.
// The ratio for an SKU, drawn towards that of the whole [Shop], multiplies the SKU's paces.
//
//   - Demands are counted, not units. Otherwise one giant order would be a trend.
//   - A place is compared only with itself, and only while it has stock. Otherwise a new store would be a rise, and an empty shelf a fall.
//   - What is expected comes from the plain pace. So a trend ends by itself once the paces have caught up.

// Outcome compares the demands of some places in some time with those that their paces had expected.
type Outcome struct {
	Seen     state.Decimal `v:"seen"` // less cancellations, so it may be negative
	Expected state.Decimal `v:"expected"`

	// What has become of their refills; see uptake.go.
	Followed int64 `v:"followed"`
	Ignored  int64 `v:"ignored"`
}

func (o Outcome) addOutcome(more Outcome) Outcome {
	return Outcome{Seen: min(o.Seen+more.Seen, maxResult), Expected: min(o.Expected+more.Expected, maxResult),
		Followed: o.Followed + more.Followed, Ignored: o.Ignored + more.Ignored}
}

// Trend is what the reviews of an SKU have found of its trend.
type Trend struct {
	At         state.Time    `v:"at"`     // up to which outcomes are counted
	Recent     Outcome       `v:"recent"` // it fades as a pace does
	Unreported Outcome       `v:"unreported"`
	Reported   state.Time    `v:"reported"` // when the shop was last told
	Factor     state.Decimal `v:"factor"`
	Shop       ShopTrend     `v:"shop"` // as the review has found it, so that all its steps agree
}

// These were chosen on April to October 2011 of the data set of bench/proposals.
const (
	outcomePause = 3 * state.Day // between two reports of an SKU
	// A place counts with at most twice its expected demands and this many more, since its own rush says little about the others.
	rushDemands = 4 * state.One

	highestTrend    = 2 * state.One
	lowestShopTrend = state.One / 2
)

// roundTrend rounds to whole percent, which is how proposals show it.
func roundTrend(factor state.Decimal) state.Decimal {
	const percent = state.One / 100
	return (factor + percent/2) / percent * percent
}

func (tx *txn) followsTrend() bool { return tx.usesPosterior && tx.c.Level() >= feature.ShopTrend }

// isEstablished reports whether the trend applies to a forecast. A campaign has a pace of its own, and a young pace does not lag.
func (tx *txn) isEstablished(f *forecast) bool {
	return f.campaign == nil && f.pace.Span >= daysToKnowPace*state.Day && tx.followsTrend()
}

// readTrend returns the factor for the established paces.
func (tx *txn) readTrend() state.Decimal {
	if tx.head.Trend == nil { // the level was raised between two steps
		return state.One
	}
	return tx.head.Trend.Factor
}

// measureOutcome compares a place's demands since the last review with its pace since its first sale. The time before
// is left out, whatever was imported: the store may have been stocked before it opened, or before its tills were connected.
func (tx *txn) measureOutcome(stored *Place, stock *event.StockPosition) Outcome {
	if tx.head.Trend == nil || stored.Campaign != "" || stored.Stock.Demands <= 0 || stored.Stock.Free == 0 {
		return Outcome{}
	}
	if stored.At < tx.head.Trend.At { // the row of an idle place is older than the last review
		aged := *stored
		tx.countIdleTime(&aged, tx.head.Trend.At)
		stored = &aged
	}
	span := stored.Usual.Span - stored.OpeningSpan
	if stored.At >= tx.now || span < daysToKnowPace*state.Day {
		return Outcome{}
	}
	expected := mulDiv(max(0, stored.Usual.Demands-stored.OpeningDemands), tx.now-stored.At, span)
	demands := stock.Demands - stored.Stock.Demands
	if stock.Sold == stored.Stock.Sold { // returns have undone them, so the pace takes none either
		demands = 0
	}
	return Outcome{Seen: state.Decimal(demands) * state.One, Expected: expected}
}

// dampRush returns an outcome without the demands of a rush, and notes those in the row. Cancellations take them back
// first, or a rush that is cancelled would be a fall. Other cancellations count in full, or they would be a rise.
func (p *Place) dampRush(o Outcome) Outcome {
	uncounted := max(0, o.Seen-2*o.Expected-rushDemands)
	if o.Seen < 0 {
		uncounted = max(o.Seen, -p.UncountedDemands)
	}
	p.UncountedDemands += uncounted
	o.Seen -= uncounted
	return o
}

// discountPast prepares the usual pace for a span that is about to be added, so that its past fades as e^(−t/window).
//
// By itself [Pace.addSales] leaves window/(window+t) of it, which is much more if t is long. And t is long exactly where
// nothing has sold, since an idle row is not written. Slow shelves would expect too much, and a steady chain would seem to fall.
func (tx *txn) discountPast(p *Place, span state.Time) {
	window := tx.policy.PaceWindow
	excess := min(p.Usual.Span, window) + span - window // A new policy may have shortened the window.
	if span == 0 || excess <= 0 || p.Campaign != "" || !tx.followsTrend() {
		return
	}
	// whole is span + window × (eˣ − 1 − x), for x = excess/window. Where the series is cut short, next to nothing is left anyway.
	whole, term := span, excess
	for n := state.Time(2); n <= 6; n++ {
		term = mulDiv(term, excess, window) / n
		whole = min(whole+term, maxResult)
	}
	usual := &p.Usual
	if usual.Demands > 0 { // 0 would mean that they were not counted
		usual.Demands = max(1, mulDiv(usual.Demands, span, whole))
	}
	if usual.Excess > 0 {
		usual.Excess = mulDiv(usual.Excess, span, whole)
	}
	usual.Units, usual.Span = mulDiv(usual.Units, span, whole), mulDiv(usual.Span, span, whole)
	p.OpeningSpan, p.OpeningDemands = mulDiv(p.OpeningSpan, span, whole), mulDiv(p.OpeningDemands, span, whole)
}

// fadeOpening shrinks the opening as the usual pace will shrink when a span is added to it.
func (p *Place) fadeOpening(span, window state.Time) {
	whole := p.Usual.Span + span
	if whole <= window || p.OpeningSpan == 0 {
		return
	}
	p.OpeningSpan, p.OpeningDemands = mulDiv(p.OpeningSpan, window, whole), mulDiv(p.OpeningDemands, window, whole)
	if p.OpeningSpan < state.Hour { // it is no longer worth its bytes
		p.OpeningSpan, p.OpeningDemands = 0, 0
	}
}

func (tx *txn) sumOutcomes() (sum Outcome) {
	for i := range tx.places {
		sum = sum.addOutcome(tx.places[i].outcome)
		if tx.isNewlyIgnored(&tx.places[i]) {
			sum.Ignored++
		}
	}
	return sum
}

// updateTrend takes the outcome of all places, and sets the factor for the rest of the review.
func (tx *txn) updateTrend(outcome Outcome) {
	if !tx.followsTrend() {
		tx.head.Trend = nil
		return
	}
	t := *cmp.Or(tx.head.Trend, &Trend{})
	sum, window := t.Recent.addOutcome(outcome), tx.policy.PaceWindow
	span := window + max(0, tx.now-t.At)
	t.At = tx.now
	t.Recent = Outcome{Seen: mulDiv(max(0, sum.Seen), window, span), Expected: mulDiv(sum.Expected, window, span)}
	t.Shop = tx.readShopTrend()
	tx.method = selectMethod(tx.c.Level(), &t) // as the later steps of a review will
	t.Factor = tx.method.estimateTrend(t.Recent, t.Shop.Factor)

	t.Unreported = t.Unreported.addOutcome(outcome)
	t.Reported = min(t.Reported, tx.now) // log time can be rewound
	if t.Unreported != (Outcome{}) && tx.now >= t.Reported+outcomePause {
		tx.o.ReportOutcome.Emit(tx.c, shopKey, new(t.Unreported))
		t.Unreported, t.Reported = Outcome{}, tx.now
	}
	tx.head.Trend = &t
}

func (tx *txn) readShopTrend() ShopTrend {
	shop := tx.o.ShopTrend.Get(tx.c, shopKey)
	if shop == nil || tx.now > shop.At+shopTrendLifetime {
		return ShopTrend{Factor: state.One, IgnoresRefills: shop != nil && shop.IgnoresRefills}
	}
	return *shop
}

// estimateTrend is the mean of a Gamma-Poisson posterior whose prior is the shop's trend.
func (m *method) estimateTrend(own Outcome, shop state.Decimal) state.Decimal {
	factor := divide(own.Seen+multiply(m.trendPriorDemands, shop), own.Expected+m.trendPriorDemands)
	lowest := multiply(min(shop, state.One), m.lowestOwnTrend)
	return roundTrend(min(max(factor, lowest), highestTrend))
}
