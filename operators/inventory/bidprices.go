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
	// stocktakingPatience is after how long a run in steps counts as failed.
	stocktakingPatience = state.Minute
)

// pricer keeps an SKU's bid prices, and adds them to its offers.
type pricer struct {
	*txn
	solver       bidprice.Solver
	problem      bidprice.Problem
	derivedSheet bidprice.Sheet // see [pricer.deriveCurves]
}

var noSheet bidprice.Sheet

// readSheet returns the SKU's sheet, which must not be changed.
func (o *Operator) readSheet(r operators.Reader) *bidprice.Sheet {
	return cmp.Or(o.sheets.Stored(r, ""), &noSheet)
}

func horizonOf(p *event.AllocationPolicy) state.Time {
	if p == nil { // prices may outlast their policy
		return defaultHorizon
	}
	return cmp.Or(p.BidPrices.Horizon, defaultHorizon)
}

// demandOfQuantity converts a quantity to the unit of package bidprice.
func (rs *rules) demandOfQuantity(quantity int64) int64 {
	return quantity * (bidprice.Unit / event.Scale(rs.decimals))
}

// priceOffers adds the bid prices for an order of some units.
func (pr *pricer) priceOffers(offers []event.Available, units int64) {
	sheet := pr.o.readSheet(pr.c)
	if pr.c.LogTime() >= sheet.Until {
		return
	}
	isSolved := !sheet.Given
	if sheet.Zoning != nil {
		sheet = pr.deriveCurves(sheet.Zoning, offers)
	}
	sheet.PriceOffers(offers, units, pr.rules.decimals)
	for i := range offers {
		if offers[i].BidPrice == event.MaxBidPrice && isSolved {
			operators.CountForgotten(pr.c, "bid_price_ceiling", 1)
			return
		}
	}
}

// learnFromOrder samples the size of an order that asks for the first time, and has the prices solved again if they are stale.
// free is the ATP of all shelves.
func (pr *pricer) learnFromOrder(w demand, free int64) {
	stored, now := pr.o.readSheet(pr.c), pr.c.LogTime()
	isStale := stored.Due <= now && stored.IsStale(now, horizonOf(pr.pricing), free, pr.rules.decimals)
	if isStale || stored.OrderSize == 0 || bidprice.IsSampled(w.order) {
		size, _ := pr.o.orderSizes.Get(pr.c, "")
		size.AddOrder(event.WholeUnits(w.units, pr.rules.decimals))
		pr.o.orderSizes.Set(pr.c, "", size)
	}
	if isStale {
		sheet := *stored
		pr.o.scheduleSolver(pr.c, &sheet, now)
		pr.o.sheets.Put(pr.c, "", &sheet)
	}
}

// countTillSale records demand that only one location can meet.
func (pr *pricer) countTillSale(location string, quantity int64) {
	if pr.pricing != nil {
		pace, _ := pr.o.tills.Get(pr.c, location)
		pace.Add(pr.rules.demandOfQuantity(quantity), pr.c.LogTime())
		pr.o.tills.Set(pr.c, location, pace)
	}
}

// requestBidPrices schedules the solver after supply, and after a sale if the prices are old.
func (pr *pricer) requestBidPrices() {
	if !slices.ContainsFunc(pr.shelves, (*shelf).isRebooked) {
		return
	}
	stored, now := pr.o.readSheet(pr.c), pr.c.LogTime()
	isSupplied := slices.ContainsFunc(pr.shelves, func(sh *shelf) bool { return sh.suppliedUnits() != 0 })
	if stored.Due <= now && (isSupplied || stored.IsOld(now, horizonOf(pr.pricing))) && pr.o.shelves.HasSeveral(pr.c) {
		sheet := *stored
		pr.o.scheduleSolver(pr.c, &sheet, max(now, min(now, sheet.Sales.At)+supplyPause))
		pr.o.sheets.Put(pr.c, "", &sheet)
	}
}

// scheduleSolver spreads SKUs over the minute after a time, so that no order waits for many to be solved.
func (o *Operator) scheduleSolver(c operators.Context, sheet *bidprice.Sheet, from state.Time) {
	const slots = 1 << 12
	sheet.Due = from + state.Minute*state.Time(1+state.ShardOf(c.Key(), slots))/slots
	o.solverTimer.Set(c, "", sheet.Due)
}

func (o *Operator) solveBidPrices(c operators.Context, _ string) error {
	tx := o.beginTxn(c)
	var shelves []*Shelf
	var next string
	if tx.indexer.readIndexState() == indexNeedless {
		shelves = tx.listShelves()
	} else {
		shelves, next = tx.listStep("")
	}
	if next != "" {
		sheet := *o.readSheet(c)
		sheet.Due = c.LogTime() + stocktakingPatience // until then no order asks for another run
		o.sheets.Put(c, "", &sheet)
		tx.pricer.beginStocktaking(shelves, next)
		return nil
	}
	var sums stockSums
	sums.addShelves(&tx.finder, shelves)
	tx.pricer.renewSheet(sums, func(sheet *bidprice.Sheet, p *bidprice.Problem) {
		p.Places = tx.pricer.listPricedPlaces(shelves)
		sheet.Curves, sheet.Zoning = tx.pricer.solver.Solve(p), nil
		tx.pricer.solver.CountDropped(c)
	})
	return nil
}

// renewSheet ends a run of the solver. Unless prices were given or are of no use, solve gives the problem its places and the sheet its prices.
func (pr *pricer) renewSheet(sums stockSums, solve func(*bidprice.Sheet, *bidprice.Problem)) {
	o, c := pr.o, pr.c
	sheet, now, sold := *o.readSheet(c), c.LogTime(), pr.accounts.Sold+sums.Reserved
	size, _ := o.orderSizes.Get(c, "")
	sheet.Free, sheet.Due, sheet.OrderSize = sums.Free, 0, size.Mean
	sheet.Sales.Add(pr.rules.demandOfQuantity(sold-sheet.Sold), now)
	switch sheet.Sold = sold; {
	case sheet.Given && now < sheet.Until:
		o.scheduleSolver(c, &sheet, sheet.Until)
	case pr.pricing != nil:
		problem := pr.beginProblem(&sheet)
		solve(&sheet, problem)
		sheet.Expected, _, _ = problem.ExpectSales()
		sheet.Until, sheet.Given = now+horizonOf(pr.pricing), false
	}
	o.sheets.Put(c, "", &sheet)
}

// beginProblem gathers the solver's input apart from the places. It is valid until the next one.
func (pr *pricer) beginProblem(sheet *bidprice.Sheet) *bidprice.Problem {
	pol, p := pr.pricing, &pr.problem
	*p = bidprice.Problem{Places: p.Places[:0], Map: pr.o.DemandMap.Get(pr.c, event.DestinationsKey), Demand: sheet.Sales.Forecast(pr.c.LogTime(), horizonOf(pol)),
		OrderSize: sheet.OrderSize, SellThrough: pol.BidPrices.SellThrough, PerKM: pol.ShippingPerKM}
	if product := pr.o.Products.Get(pr.c, pr.c.Key()); product != nil {
		p.LostSale = pr.convertCost(fixed.MulDiv(product.Price, pol.BidPrices.Margin, state.One), product.Currency)
	}
	return p
}

// listPricedPlaces sums shelves by location, for the solver. The result is valid until the next one.
func (pr *pricer) listPricedPlaces(shelves []*Shelf) []bidprice.Place {
	pol, now, horizon, p := pr.pricing, pr.c.LogTime(), horizonOf(pr.pricing), &pr.problem
	p.Places = p.Places[:0]
	inbound, hasTills := pr.arrivals.promisableInbound(nil), pr.o.tills.HasRows(pr.c)
	for _, s := range shelves {
		if pr.finder.isDeleted(s.Location) {
			continue
		}
		l := cmp.Or(pr.o.lookupLocation(pr.c, s.Location), &noLocation)
		if n := len(p.Places); n == 0 || p.Places[n-1].Location != s.Location {
			p.Places = append(p.Places, bidprice.Place{Location: s.Location, Handling: pr.convertCost(l.HandlingCost, l.Currency),
				Origin: bidprice.Origin{Lat: l.Lat, Lon: l.Lon, Parcel: pr.convertCost(l.ShippingCost, l.Currency)},
				Coming: event.WholeUnits(sumComing(inbound, s.Location, now, horizon), pr.rules.decimals)})
		}
		at, free := &p.Places[len(p.Places)-1], event.WholeUnits(pr.rules.atp(s), pr.rules.decimals)
		if at.Free += free; isClosedOnline(pol, l.Owner, s.Pool) {
			at.Closed += free
		}
		if hasTills {
			till, _ := pr.o.tills.Get(pr.c, s.Location)
			at.Till = till.Forecast(now, horizon)
		}
	}
	return p.Places
}

var noLocation event.Location

// convertCost returns an amount in the policy's currency, or 0 without an exchange rate.
func (pr *pricer) convertCost(amount state.Decimal, currency string) state.Decimal {
	if home := pr.pricing.Currency; amount != 0 && home != "" && currency != "" {
		var known bool
		if amount, known = reference.Convert(pr.c, pr.o.ExchangeRates, amount, currency, home, pr.c.LogTime()); !known {
			return 0
		}
	}
	if amount > event.MaxBidPrice {
		operators.CountForgotten(pr.c, "bid_price_ceiling", 1)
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
// Dead letter: A `stock.valued` has too many prices, two prices for one location, a price above 1,000,000, or an
// `until` more than 365 days ahead.
// Remedy: Send a corrected event.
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
	if !policy.UsesBidPrices(policy.Allocation(c, o.Policies).Allocation) {
		o.Off.Report(c, policy.SwitchBidPrices, "stock.valued")
	}
	sheet.Curves, sheet.Zoning, sheet.Until, sheet.Given, sheet.Valued = curves, nil, e.Until, true, c.EventTime()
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
	Places   []PricedLocation `v:"places"`   // the bid price of each pool

	Next string `v:"next" since:"feature.PlaceSearch" rare:"true"` // where the next page begins, if there is one
}

// BidPricesQuestion ("bids_page") asks for one page of a [BidPricesAnswer].
type BidPricesQuestion struct {
	From string `v:"from"` // the Next of the page before
}

// PricedLocation is one location of a [BidPricesAnswer].
type PricedLocation struct {
	Location string        `v:"location"`
	Pool     string        `v:"pool"`
	ATP      int64         `v:"atp"`
	BidPrice state.Decimal `v:"bid_price"` // the opportunity cost of taking one unit from this pool
}

func (o *Operator) answerBidPrices(r operators.Reader, _ *operators.NoQuestion) (*BidPricesAnswer, error) {
	return describeBidPrices(o, r, o.shelves.listAtLeast(r), ""), nil
}

func (o *Operator) answerBidPricesPage(r operators.Reader, q *BidPricesQuestion) (*BidPricesAnswer, error) {
	shelves, next := o.beginQuery(r).listStep(q.From)
	return describeBidPrices(o, r, shelves, next), nil
}

func describeBidPrices(o *Operator, r operators.Reader, shelves []*Shelf, next string) *BidPricesAnswer {
	sheet, tx := o.readSheet(r), o.beginQuery(r)
	var offers []event.Available
	for _, s := range shelves {
		offers = append(offers, event.Available{Location: s.Location, Pool: s.Pool, ATP: tx.finder.publishedATP(s)})
	}
	if offers == nil {
		return nil
	}
	a := &BidPricesAnswer{SKU: r.Key(), Use: "off", Source: "none", Solved: sheet.Sales.At, Next: next}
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
		tx.pricer.priceOffers(offers, 1)
	}
	for _, at := range offers {
		a.Places = append(a.Places, PricedLocation{Location: at.Location, Pool: at.Pool, ATP: at.ATP, BidPrice: at.BidPrice})
	}
	return a
}
