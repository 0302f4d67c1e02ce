package proposal

import (
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/fixed"
	"anabranch.dev/state"
)

// Pace is a moving average: units sold in a span of time with stock.
type Pace struct {
	Units state.Decimal `v:"units"`
	Span  state.Time    `v:"span"`

	Demands state.Decimal `v:"demands" since:"feature.DemandPosterior" rare:"true"` // the separate orders and sales among Units
	// What outliers have sold beyond the units that count; see [txn.estimateDonorDemand].
	Excess state.Decimal `v:"excess" since:"feature.RisingDemand" rare:"true"`
}

// addSales adds a period, then shrinks the whole to the window, so that older periods fade.
func (p *Pace) addSales(units int64, span, window state.Time) {
	p.Units = addUnits(p.Units, units)
	if p.Span += span; p.Span > window {
		if p.Demands > 0 {
			p.Demands = max(1, mulDiv(p.Demands, window, p.Span))
		}
		if p.Excess > 0 {
			p.Excess = mulDiv(p.Excess, window, p.Span)
		}
		p.Units, p.Span = mulDiv(p.Units, window, p.Span), window
	}
}

// addUnits returns a sum that is neither negative nor above maxResult.
func addUnits(sum state.Decimal, units int64) state.Decimal {
	const most = maxResult / int64(state.One)
	return min(max(0, sum+state.Decimal(min(max(units, -most), most))*state.One), maxResult)
}

// outlierDemands is by how many usual demands a period's sales may exceed what their number suggests.
const outlierDemands = 8

// addDemands counts a period's demands, and returns how many of its units should count. One huge
// order, or its cancellation, says little about the next. A place's first few demands may all have been
// small, so its usual demand is raised towards skuSize, the mean of all places.
func (p *Pace) addDemands(demands, units int64, skuSize state.Decimal) int64 {
	if units > 0 {
		demands = max(1, demands)
	}
	if p.Demands >= 2*state.One {
		own := divide(p.Units, p.Demands)
		size := max(state.One, own, limitPrior(skuSize, own))
		most := roundUnits(mulDiv(size, max(demands, -demands)+outlierDemands, 1))
		units = min(max(units, -most), most)
	}
	p.Demands = max(1, p.Demands+state.Decimal(demands)*state.One) // 0 would mean that they were not counted
	return units
}

// assumeDemands completes a pace whose demands were not counted: one for each whole unit, but at most one in two days.
func (p *Pace) assumeDemands(scale int64) {
	if p.Units > 0 && p.Demands == 0 {
		p.Demands = max(1, min(p.Units/state.Decimal(scale), max(state.One, mulDiv(state.One, p.Span, 2*state.Day))))
	}
}

// isActive reports whether the last demand has not faded yet.
func (p Pace) isActive() bool { return p.Demands >= state.One/4 && p.Units > 0 }

func (p Pace) addPace(more Pace) Pace {
	return Pace{Units: min(p.Units+more.Units, maxResult), Span: min(p.Span+more.Span, maxResult), Demands: min(p.Demands+more.Demands, maxResult)}
}

// scaleToDemands returns the same pace with the weight of so many demands.
func (p Pace) scaleToDemands(demands state.Decimal) Pace {
	return Pace{Units: mulDiv(p.Units, demands, p.Demands), Span: mulDiv(p.Span, demands, p.Demands), Demands: demands}
}

// maxResult leaves room to add two results.
const maxResult = 1 << 61

// mulDiv is a × b / c, rounded down and capped. None may be negative. Dividing by 0 gives the cap.
func mulDiv[A, B ~int64](a A, b, c B) A { return min(fixed.MulDiv(a, b, c), maxResult) }

// never is the cover of stock that does not sell.
const never = 100 * 365 * state.Day

// forecast is the stock and pace of one place, or of several together.
type forecast struct {
	free, inTransit int64
	pace            Pace  // what perDay rests on
	allDemands      int64 // that one place has ever seen
	perDay          state.Decimal
	stocked, unsold state.Time // see [Place]
	campaign        *event.Campaign
	left            state.Time // of the campaign, else the lead time
}

func (f *forecast) countSupply() int64 { return f.free + f.inTransit }

func (f *forecast) countDemands() int64 { return roundUnits(f.pace.Demands) }

// estimateCover is how long the stock lasts.
func (f *forecast) estimateCover() state.Time {
	return min(never, mulDiv(state.Day*state.Time(state.One), f.countSupply(), int64(f.perDay)))
}

// demandIn is the number of units that sell in a time, rounded.
func (f *forecast) demandIn(span state.Time) int64 {
	return roundUnits(mulDiv(f.perDay, span, state.Day))
}

func (f *forecast) addPlace(p *forecast) {
	f.free += p.free
	f.inTransit += p.inTransit
	f.pace.Units, f.perDay = min(f.pace.Units+p.pace.Units, maxResult), min(f.perDay+p.perDay, maxResult)
	f.pace.Demands, f.pace.Span = f.pace.Demands+p.pace.Demands, max(f.pace.Span, p.pace.Span)
	f.stocked = max(f.stocked, p.stocked)
	if p.free > 0 || p.pace.Units > 0 {
		f.unsold = min(f.unsold, p.unsold)
	}
}

func (f *forecast) campaignName() string { return nameOf(f.campaign) }

func nameOf(k *event.Campaign) string {
	if k == nil {
		return ""
	}
	return k.Campaign
}

func (tx *txn) describeForecast(f *forecast, confidence string) event.Outlook {
	missing := f.demandIn(f.left) - f.countSupply()
	o := event.Outlook{Free: f.free, InTransit: f.inTransit, PerDay: f.perDay, Until: tx.now + f.left,
		Campaign: f.campaignName(), AtRisk: max(0, missing), Surplus: max(0, -missing), Confidence: confidence, Demands: f.countDemands()}
	if cover := f.estimateCover(); cover < never {
		o.RunsOut = (tx.now + cover) / state.Second * state.Second
	}
	if t := tx.head.Trend; t != nil && tx.isEstablished(f) && f.pace.isActive() {
		o.Trend, o.ShopTrend = t.Factor, t.Shop.Factor
	}
	return o
}
