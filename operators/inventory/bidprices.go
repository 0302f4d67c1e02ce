package inventory

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/bidprice"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/fixed"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// While a policy uses bid prices, orders and stock events notice when an SKU's are out of date, and
// set a timer. Only that timer runs the solver.

const (
	sheetKept      = event.MaxBidPricesAhead
	tillKept       = 2 * bidprice.PaceWindow
	defaultHorizon = 28 * state.Day
	// supplyPause is the least time between two runs of the solver that deliveries and counts cause.
	supplyPause = state.Hour
)

var noSheet bidprice.Sheet

// readSheet returns the SKU's sheet, which must not be changed.
func (o *Operator) readSheet(r operators.Reader) *bidprice.Sheet {
	return cmp.Or(o.sheets.Stored(r, ""), &noSheet)
}

func horizonOf(p *event.AllocationPolicy) state.Time {
	return cmp.Or(p.BidPrices.Horizon, defaultHorizon)
}

// demandOfQuantity converts a quantity to the unit of package bidprice.
func (rs *rules) demandOfQuantity(quantity int64) int64 {
	return quantity * (bidprice.Unit / event.Scale(rs.decimals))
}

// priceOffers adds bid prices to the availability of all shelves, and learns from the order that asks.
func (tx *txn) priceOffers(all []event.Available, w demand) {
	stored, now, free := tx.o.readSheet(tx.c), tx.c.LogTime(), int64(0)
	if now < stored.Until {
		stored.PriceOffers(all, w.units, tx.rules.decimals)
	}
	if w.order == "" || len(all) < 2 {
		return
	}
	for i := range all {
		free += all[i].ATP
	}
	isStale := stored.Due <= now && stored.IsStale(now, horizonOf(tx.pricing), free, tx.rules.decimals)
	if isStale || stored.OrderSize == 0 || bidprice.IsSampled(w.order) {
		size, _ := tx.o.orderSizes.Get(tx.c, "")
		size.AddOrder(event.WholeUnits(w.units, tx.rules.decimals))
		tx.o.orderSizes.Set(tx.c, "", size)
	}
	if isStale {
		sheet := *stored
		tx.o.scheduleSolver(tx.c, &sheet, now)
		tx.o.sheets.Put(tx.c, "", &sheet)
	}
}

// countTillSale records demand that only one location can meet.
func (tx *txn) countTillSale(location string, quantity int64) {
	if tx.pricing != nil {
		pace, _ := tx.o.tills.Get(tx.c, location)
		pace.Add(tx.rules.demandOfQuantity(quantity), tx.c.LogTime())
		tx.o.tills.Set(tx.c, location, pace)
	}
}

// requestBidPrices schedules the solver after supply, and after a sale if the prices are old.
func (tx *txn) requestBidPrices() {
	if !slices.ContainsFunc(tx.shelves, (*shelf).isRebooked) {
		return
	}
	stored, now := tx.o.readSheet(tx.c), tx.c.LogTime()
	isSupplied := slices.ContainsFunc(tx.shelves, func(sh *shelf) bool { return sh.suppliedUnits() != 0 })
	if stored.Due <= now && (isSupplied || stored.IsOld(now, horizonOf(tx.pricing))) && tx.o.shelves.Count(tx.c) > 1 {
		sheet := *stored
		tx.o.scheduleSolver(tx.c, &sheet, max(now, min(now, sheet.Sales.At)+supplyPause))
		tx.o.sheets.Put(tx.c, "", &sheet)
	}
}

// scheduleSolver spreads SKUs over the minute after a time, so that no order waits for many to be solved.
func (o *Operator) scheduleSolver(c operators.Context, sheet *bidprice.Sheet, from state.Time) {
	const slots = 1 << 12
	sheet.Due = from + state.Minute*state.Time(1+state.ShardOf(c.Key(), slots))/slots
	o.solverTimer.Set(c, "", sheet.Due)
}

func (o *Operator) solveBidPrices(c operators.Context, _ string) error {
	tx, sheet, now := o.beginTxn(c), *o.readSheet(c), c.LogTime()
	sold := tx.accounts.Sold
	size, _ := o.orderSizes.Get(c, "")
	sheet.Free, sheet.Due, sheet.OrderSize = 0, 0, size.Mean
	for _, s := range tx.listShelves() {
		sold, sheet.Free = sold+s.Marks.Reserved-s.Marks.Undecided, sheet.Free+tx.rules.atp(s)
	}
	sheet.Sales.Add(tx.rules.demandOfQuantity(sold-sheet.Sold), now)
	switch sheet.Sold = sold; {
	case sheet.Given && now < sheet.Until:
		o.scheduleSolver(c, &sheet, sheet.Until)
	case tx.pricing != nil:
		problem := tx.buildProblem(&sheet)
		sheet.Expected, _, _ = problem.ExpectSales()
		sheet.Curves, sheet.Until, sheet.Given = tx.solver.Solve(problem), now+horizonOf(tx.pricing), false
	}
	o.sheets.Put(c, "", &sheet)
	return nil
}

// buildProblem gathers the solver's input, which is valid until the next one.
func (tx *txn) buildProblem(sheet *bidprice.Sheet) *bidprice.Problem {
	pol, now, horizon, p := tx.pricing, tx.c.LogTime(), horizonOf(tx.pricing), &tx.problem
	*p = bidprice.Problem{Places: p.Places[:0], Map: tx.o.DemandMap.Get(tx.c, event.DestinationsKey), Demand: sheet.Sales.Forecast(now, horizon),
		OrderSize: sheet.OrderSize, SellThrough: pol.BidPrices.SellThrough, PerKM: pol.ShippingPerKM}
	if product := tx.o.Products.Get(tx.c, tx.c.Key()); product != nil {
		p.LostSale = tx.convertCost(fixed.MulDiv(product.Price, pol.BidPrices.Margin, state.One), product.Currency)
	}
	inbound, hasTills := tx.o.promisableInbound(tx.c), tx.o.tills.Count(tx.c) > 0
	for _, s := range tx.listShelves() {
		l := cmp.Or(tx.o.lookupLocation(tx.c, s.Location), &noLocation)
		if n := len(p.Places); n == 0 || p.Places[n-1].Location != s.Location {
			p.Places = append(p.Places, bidprice.Place{Location: s.Location, Handling: tx.convertCost(l.HandlingCost, l.Currency),
				Origin: bidprice.Origin{Lat: l.Lat, Lon: l.Lon, Parcel: tx.convertCost(l.ShippingCost, l.Currency)},
				Coming: event.WholeUnits(sumComing(inbound, s.Location, now, horizon), tx.rules.decimals)})
		}
		at, free := &p.Places[len(p.Places)-1], event.WholeUnits(tx.rules.atp(s), tx.rules.decimals)
		if at.Free += free; isClosedOnline(pol, l.Owner, s.Pool) {
			at.Closed += free
		}
		if hasTills {
			till, _ := tx.o.tills.Get(tx.c, s.Location)
			at.Till = till.Forecast(now, horizon)
		}
	}
	return p
}

var noLocation event.Location

// convertCost returns an amount in the policy's currency, or 0 without an exchange rate.
func (tx *txn) convertCost(amount state.Decimal, currency string) state.Decimal {
	if home := tx.pricing.Currency; amount != 0 && home != "" && currency != "" {
		var known bool
		if amount, known = reference.Convert(tx.c, tx.o.ExchangeRates, amount, currency, home, tx.c.LogTime()); !known {
			return 0
		}
	}
	return min(amount, event.MaxBidPrice)
}

// sumComing counts dated supply by the share of the horizon in which it will be there.
func sumComing(inbound []event.Inbound, location string, now, horizon state.Time) (quantity int64) {
	for i := range inbound {
		if in := &inbound[i]; in.Location == location && in.Arrives < now+horizon {
			quantity += fixed.MulDiv(in.Quantity, now+horizon-max(now, in.Arrives), horizon)
		}
	}
	return quantity
}

// isClosedOnline reports whether a pool or franchise rule keeps the retailer's own web shop from some stock.
func isClosedOnline(p *event.AllocationPolicy, owner, pool string) bool {
	const web = "own_online"
	return slices.ContainsFunc(p.Pools, func(r event.PoolRule) bool { return r.Pool == pool && slices.Contains(r.Channels, web) }) ||
		slices.ContainsFunc(p.Franchises, func(r event.OwnerRule) bool {
			return r.Owner == owner && (len(r.Channels) == 0 || slices.Contains(r.Channels, web))
		})
}

// CodeBidPrices refuses an [event.StockValued].
//
// Dead letter: A `stock.valued` has too many prices, two for one location, one above 1,000,000, or an `until` more
// than 365 days ahead.
// Remedy: Correct it and send it again.
const CodeBidPrices = "bid_prices_invalid"

// takeBidPrices puts prices from outside in the place of the solver's.
func (o *Operator) takeBidPrices(c operators.Context, e *event.StockValued) error {
	var curves []bidprice.Curve
	for _, p := range e.Prices {
		curves = append(curves, bidprice.Curve{Location: p.Location, Price: p.Price, Ceiling: p.Price})
	}
	bidprice.SortCurves(curves)
	if err := checkCurves(curves); err != nil {
		return err
	}
	if e.Until > c.LogTime()+event.MaxBidPricesAhead {
		return operators.Rejectf(CodeBidPrices, "until is more than %d days ahead", int64(event.MaxBidPricesAhead/state.Day))
	}
	sheet := *o.readSheet(c)
	if c.EventTime() < sheet.Valued {
		return operators.ErrDuplicate
	}
	sheet.Curves, sheet.Until, sheet.Given, sheet.Valued = curves, e.Until, true, c.EventTime()
	o.scheduleSolver(c, &sheet, c.LogTime())
	o.sheets.Put(c, "", &sheet)
	return nil
}

func checkCurves(curves []bidprice.Curve) error {
	if fit := bidprice.CountFitting(curves); fit < len(curves) {
		return operators.Rejectf(CodeBidPrices, "%d prices, but there is room for only %d", len(curves), fit)
	}
	for i, curve := range curves {
		if curve.Price < 0 || curve.Price > event.MaxBidPrice {
			return operators.Rejectf(CodeBidPrices, "the price %s is not between 0 and %s", curve.Price, event.MaxBidPrice)
		}
		if i > 0 && curves[i-1].Location == curve.Location {
			return operators.Rejectf(CodeBidPrices, "the location %s has two prices", operators.Public(curve.Location))
		}
	}
	return nil
}

// BidPricesAnswer says what the next unit of an SKU is worth at each location.
type BidPricesAnswer struct {
	SKU      string           `v:"sku"`
	Use      string           `v:"use"`      // `in_force`, `shadow` or `off`
	Source   string           `v:"source"`   // `solver`, `stock.valued`, or `none` if there are no current prices
	Solved   state.Time       `v:"solved"`   // when the solver last ran
	Until    state.Time       `v:"until"`    // when the prices expire
	Forecast int64            `v:"forecast"` // whole units that orders and tills want within the horizon, at the pace so far
	Places   []PricedLocation `v:"places"`
}

// PricedLocation is one location of a [BidPricesAnswer].
type PricedLocation struct {
	Location string        `v:"location"`
	Pool     string        `v:"pool"`
	ATP      int64         `v:"atp"`
	BidPrice state.Decimal `v:"bid_price"`
}

func (o *Operator) answerBidPrices(r operators.Reader, _ *operators.NoQuestion) (*BidPricesAnswer, error) {
	sheet, rules := o.readSheet(r), o.loadRules(r)
	var offers []event.Available
	for _, s := range o.shelves.listAtLeast(r) {
		offers = append(offers, event.Available{Location: s.Location, Pool: s.Pool, ATP: rules.atp(s)})
	}
	if offers == nil {
		return nil, nil
	}
	a := &BidPricesAnswer{SKU: r.Key(), Use: "off", Source: "none", Solved: sheet.Sales.At}
	if p := policy.FindBidPricing(r, o.Policies); p != nil {
		a.Use, a.Forecast = "shadow", (sheet.Sales.Forecast(sheet.Sales.At, horizonOf(p))+bidprice.Unit/2)/bidprice.Unit
		if policy.UsesBidPrices(policy.Allocation(r, o.Policies).Allocation) {
			a.Use = "in_force"
		}
	}
	if r.LogTime() < sheet.Until {
		if a.Source, a.Until = "solver", sheet.Until; sheet.Given {
			a.Source = o.Valued.Name
		}
		sheet.PriceOffers(offers, 1, rules.decimals)
	}
	for _, at := range offers {
		a.Places = append(a.Places, PricedLocation{Location: at.Location, Pool: at.Pool, ATP: at.ATP, BidPrice: at.BidPrice})
	}
	return a, nil
}
