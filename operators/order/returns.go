package order

import (
	"cmp"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/money"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/till"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/reference"
	"anabranch.dev/operators/statistics/journal"
	"anabranch.dev/state"
)

// Codes of returns that can't be applied.
const (
	// Dead letter: A return arrived at a location that does not accept returns (only at an old feature level).
	// Remedy: Upgrade, then redrive. The return is recorded and raises an alert.
	CodeNoReturns = "returns_not_taken"

	// Dead letter: A return references both an order and a receipt. See
	// docs/reference/topics/sales.md#return-against-a-receipt.
	// Remedy: Resend the return with only one reference.
	CodeReturnAmbiguous = "return_ambiguous"
	// Dead letter: A return's `receipt_day` is not a date such as `2026-11-20`.
	// Remedy: Send a corrected event.
	CodeDayInvalid = "day_invalid"
)

// receiveReturn takes goods back, at any place, whatever channel they were sold in. They are there, so a rule
// that they break is no reason to refuse them: their SKU raises an alert.
func (o *Allocation) receiveReturn(c operators.Context, e *event.ReturnReceived) error {
	if err := cmp.Or(
		event.CheckName("document", e.Document),
		event.CheckName("location", e.Location),
		event.CheckLines(e.Lines, event.MinNamedPrice(c.Level())),
		checkLegacyReturnLocation(c, o.Locations, e.Location),
	); err != nil {
		return err
	}
	e = o.returnBooker.separateReturnedRow(c, e)
	switch {
	case e.NamesReceipt():
		return o.returnBooker.claimReturn(c, e)
	case e.Order != "":
		return o.applyOrPark(c, newReturn(c, e))
	}
	return o.returnBooker.returnWithoutOrder(c, newReturn(c, e), e.Location, trade.ReadLoneRefund(c.Level(), e.Lines), 0, false)
}

func newReturn(c operators.Context, e *event.ReturnReceived) *intake.Parked {
	return &intake.Parked{
		Kind: intake.KindReturned, Document: e.Document, Location: e.Location, Pool: e.Pool, Reason: e.Reason,
		Channel: e.Channel, Currency: e.Currency, Lines: e.Lines, Tags: listReturnedTags(c, e), WithoutOrder: e.Order == "",
	}
}

// returnBooker moves and counts returned goods. It also books the returns that name a receipt, or nothing.
type returnBooker struct {
	documentLog *intake.DocumentLog

	MoveGoods   operators.Out[event.GoodsMoved]
	ClaimReturn operators.Out[till.ReturnClaimed]
	TotalsAdded operators.Out[event.TotalsAdded]
	Reports     journal.Ports
	Locations   operators.Broadcast[event.Location]
	Products    operators.Broadcast[event.Product]
	Policies    operators.Broadcast[event.Policy]
}

// claimReturn asks a return's receipt what comes back. The document is recorded only with the answer, so that
// a return which is refused can be sent again.
func (rb *returnBooker) claimReturn(c operators.Context, e *event.ReturnReceived) error {
	if e.Order != "" {
		return operators.Rejectf(CodeReturnAmbiguous,
			"the return references both an order and a receipt; specify only one")
	}
	if err := cmp.Or(
		event.CheckName("receipt", e.Receipt),
		event.CheckName("receipt_location", e.ReceiptLocation),
		event.CheckName("receipt_day", e.ReceiptDay),
	); err != nil {
		return err
	}
	if _, ok := reference.ParseDay(e.ReceiptDay); !ok {
		return operators.Rejectf(CodeDayInvalid, "receipt_day %q is no date such as 2026-11-20", e.ReceiptDay)
	}
	if _, used := rb.documentLog.FindReturn(c, newReturn(c, e)); used {
		return operators.ErrDuplicate
	}
	claim, key := till.ReturnClaimed{ReturnReceived: *e}, till.JoinReceiptKey(e.ReceiptLocation, e.Receipt)
	if l := rb.Locations.Get(c, e.ReceiptLocation); l != nil {
		claim.Zone = l.Timezone
	}
	direct := claim
	direct.Direct = true
	switch answer, handled := operators.TryAsk[till.ReturnMatched](c, rb.ClaimReturn, key, &direct); {
	case !handled:
		rb.ClaimReturn.Emit(c, key, &claim)
	case answer != nil:
		return rb.bookAnswer(c, answer)
	}
	return nil
}

func (o *Allocation) bookMatchedReturn(c operators.Context, e *till.ReturnMatched) error {
	return o.returnBooker.bookAnswer(c, e)
}

// bookAnswer books what a receipt has answered.
func (rb *returnBooker) bookAnswer(c operators.Context, e *till.ReturnMatched) error {
	switch {
	case e.Detail != "":
		return &operators.Rejection{Code: e.Code, Text: e.Detail, Detail: e.Detail}
	case e.Code != "": // the claim was a repeat, or is a dead letter itself
		return nil
	}
	p, origin := newReturn(c, &e.Return), e.Return.ReceiptLocation
	switch {
	case len(e.Goods) > 0:
		p.Currency = e.Currency
		return rb.bookReturn(c, p, origin, cmp.Or(e.Channel, p.Channel), e.Goods, e.Sold, false)
	case e.Sold != 0: // only the time of the receipt is left, so it is not on its way
		return rb.returnWithoutOrder(c, p, origin, trade.ReadLoneRefund(c.Level(), p.Lines), e.Sold, false)
	}
	lines, mayBeVouchers := trade.ReadEarlyRefund(c, rb.Products, p.Lines), trade.MayBeDiscounts(c, rb.Products, p.Lines)
	return rb.returnWithoutOrder(c, p, origin, lines, e.FindDayEnd(), mayBeVouchers)
}

// returnWithoutOrder books a return whose key is its own document or an unknown order. In lines, only discounts are negative.
func (rb *returnBooker) returnWithoutOrder(
	c operators.Context, p *intake.Parked, origin string, lines []event.Line, sold state.Time, ifStocked bool,
) error {
	if p.Currency != "" {
		if err := event.CheckCurrency(p.Currency); err != nil {
			return err
		}
	}
	goods, err := trade.ListLoneGoods(c, rb.Products, lines, p.Currency)
	if err != nil {
		return err
	}
	trade.DropAmountUnits(c, rb.Products, goods)
	return rb.bookReturn(c, p, origin, p.Channel, goods, sold, ifStocked)
}

// bookReturn moves the goods of a return that no order knows of, unless it is a repeat. If it names no sale,
// sold is 0 and its origin is its own location. For ifStocked, see [event.GoodsMoved.IfStocked].
func (rb *returnBooker) bookReturn(
	c operators.Context, p *intake.Parked, origin, channel string,
	goods []trade.GoodsLine, sold state.Time, ifStocked bool,
) error {
	row, used := rb.documentLog.FindReturn(c, p)
	if used {
		return operators.ErrDuplicate
	}
	rb.documentLog.RecordDocument(c, row, p)
	m := event.GoodsMoved{Kind: "return", Document: p.Document, Location: p.Location, Pool: p.Pool, Time: p.Time,
		IsDamaged: isDamaged(c, p)}
	if c.Key() != p.Document {
		m.Document = c.Key() + "/" + p.Document
	}
	epcs := groupEPCs(p.Tags)
	for rest := goods; len(rest) > 0; {
		named, n := event.Line{SKU: cmp.Or(rest[0].Bundle, rest[0].SKU)}, 0
		for ; n == 0 || n < len(rest) && rest[0].Bundle != "" && rest[n].Bundle == rest[0].Bundle; n++ {
			named.Quantity += rest[n].Quantity
		}
		m.IfStocked = ifStocked && rest[0].Amount != 0 // a free gift is no voucher
		m.IsLate = sold != 0 && c.Level() >= feature.LateReturns && trade.IsLate(c, rb.Products, rb.Policies, named.SKU, sold, c.EventTime())
		trade.EmitMovements(c, rb.MoveGoods, rb.Products, m, rest[:n], epcs.takeEPCs(&named))
		rest = rest[n:]
	}
	trade.EmitGoodsTotal(c, rb.TotalsAdded, p.Currency, trade.OutcomeReturned, goods)
	rb.countReturn(c, p, journal.Sale{Origin: origin, Channel: channel}, p.Currency, goods)
	return nil
}

// moveBack moves a line's goods to the place that received them.
func (rb *returnBooker) moveBack(c operators.Context, p *intake.Parked, l *event.Line, isLate bool, epcs returnedEPCs) {
	rb.MoveGoods.Emit(c, l.SKU, &event.GoodsMoved{
		SKU: l.SKU, Kind: "return", Document: c.Key() + "/" + p.Document, Line: l.Line, IsLate: isLate,
		Location: p.Location, Pool: p.Pool, Quantity: l.Quantity, Time: p.Time, EPCs: epcs.takeEPCs(l),
		IsDamaged: isDamaged(c, p),
	})
}

// isDamaged reports whether a return's goods must be inspected before they are sold again, whatever the policy says.
func isDamaged(c operators.Context, p *intake.Parked) bool {
	return c.Level() >= feature.ReturnChecks && intake.MeansDamaged(p.Reason)
}

// orderReturns holds a return against the lines of its order.
type orderReturns struct {
	*call
	totals       *totalSender
	notifier     *notifier
	reporter     *reporter
	matcher      *matcher
	returnBooker *returnBooker
	returnList   *returnList
	parking      *intake.Parking
}

// applyReturn takes goods of an order back: at most what was shipped and has not come back.
func (rt *orderReturns) applyReturn(p *intake.Parked) error {
	if rt.level >= feature.ReturnChecks && rt.precedesShipment(p) {
		return rt.awaitShipment(p)
	}
	lines, given, err := rt.matcher.matchLines(p)
	if err != nil {
		return err
	}
	if len(lines) == 0 && !rt.rows.HasShipped() {
		return operators.Rejectf(trade.CodeReturnExceeds,
			"the return lists only deductions from the refund, and the order has no shipped goods")
	}
	epcs := groupEPCs(p.Tags)
	for i := range lines {
		l := &lines[i]
		if err := rt.checkReturn(l, given[i].Quantity, p.Time); err != nil {
			return err
		}
		if !l.WithoutStock {
			rt.returnBooker.moveBack(rt.c, p, &given[i], rt.isLate(l, p.Time), epcs)
		}
	}
	rt.returnList.addReturn(rt.c, p, lines, given)
	return rt.bookRefund(p, lines, given, true)
}

// bookRefund notes lines as returned, and tells totals, reports and the buyer what is paid back.
func (rt *orderReturns) bookRefund(p *intake.Parked, lines []orderrow.Line, given []event.Line, isLive bool) error {
	var listed []event.Line // at the stated prices, or else at the order's
	for i, g := range given {
		price := cmp.Or(g.UnitPrice, lines[i].UnitPrice)
		listed = lines[i].AppendNotice(listed, g.Quantity, price)
	}
	if err := checkMatchedWorth(rt.limits(), listed); err != nil {
		return err
	}
	if refund := rt.takeAmounts(p); refund != nil {
		rt.reportRefund(p, refund, listed, isLive)
		return nil
	}
	deductions, err := rt.listDeductions(p)
	if err != nil {
		return err
	}
	if rt.level < feature.SpreadDiscounts {
		return rt.bookLegacyRefund(p, lines, given, listed, isLive)
	}
	refund := money.TakeBack(rt.level, &rt.rows, lines, given, rt.matcher.pieces, deductions, p.Currency)
	rt.reportRefund(p, refund, listed, isLive)
	return nil
}

// takeAmounts returns nil unless a return only pays an amount back. It lowers the order's credit by that amount.
func (rt *orderReturns) takeAmounts(p *intake.Parked) []trade.RefundLine {
	if !trade.HasMinusSign(rt.level, p.Lines) || cmp.Or(p.Currency, rt.head.Currency) != rt.head.Currency {
		return nil
	}
	refund, sum := trade.ListAmountRefunds(rt.level, p.Lines, orderrow.ListSold(&rt.rows))
	if sum != 0 && rt.head.ReadExtras().Credited {
		rt.head.EditExtras().Unrefunded -= sum
	}
	return refund
}

func (rt *orderReturns) reportRefund(p *intake.Parked, refund []trade.RefundLine, listed []event.Line, isLive bool) {
	goods := trade.ListGoods(refund)
	trade.EmitGoodsTotal(rt.c, rt.totals.TotalsAdded, rt.head.Currency, trade.OutcomeReturned, goods)
	if isLive {
		rt.reporter.observeRefund(listed)
	}
	rt.returnBooker.countReturn(rt.c, p, rt.reporter.counter.DescribeSale(rt.c), rt.head.Currency, goods)
	rt.notifier.notifyRefund(p, refund)
}

// listDeductions returns the lines of a return that [matcher.readSigns] leaves out, since the order has none for them.
func (rt *orderReturns) listDeductions(p *intake.Parked) ([]event.Line, error) {
	if !trade.HasMinusSign(rt.level, p.Lines) {
		return nil, nil
	}
	sold := orderrow.ListSold(&rt.rows)
	_, deductions := trade.SplitDeductions(p.Lines, sold)
	return deductions, trade.CheckDeductions(rt.c, rt.Products, p.Lines, sold)
}

func (rt *orderReturns) checkReturn(l *orderrow.Line, units int64, at state.Time) error {
	if l.UnitPrice < 0 && rt.level >= feature.SpreadDiscounts && l.Shipped+l.Cancelled > 0 { // several returns may each name a part of it
		return nil
	}
	if left := l.Shipped - l.Returned; units > left {
		return operators.Rejectf(trade.CodeReturnExceeds,
			"line %d: return quantity %d exceeds the returnable quantity %d (shipped or sold, minus earlier returns)",
			l.Line, units, left)
	}
	return rt.checkLegacyPeriod(l, at)
}

func (rt *orderReturns) isLate(l *orderrow.Line, at state.Time) bool {
	if l.ShippedAt == rt.head.Placed && rt.head.Kind() == orderrow.OpenOrder { // nobody has said when it left
		return false
	}
	return trade.IsLate(rt.c, rt.Products, rt.Policies, l.SKU, l.ShippedAt, at)
}

// countReturn takes the origin, the channel and the currency of the sale.
func (rb *returnBooker) countReturn(c operators.Context, p *intake.Parked, sale journal.Sale, currency string, goods []trade.GoodsLine) {
	s := event.Statistic{Subject: event.StatisticReturns, Location: p.Location, Channel: p.Channel, Currency: currency, Reason: p.Reason}
	w := &operators.Scratch[Order](c).reporter.counter.Writer
	w.Ports = rb.Reports // no order may have been opened yet
	sale.IsCounted = policy.CountsSales(c, rb.Policies)
	w.CountReturn(c, &s, sale, cmp.Or(p.Time, c.EventTime()), trade.ListReturnedItems(c.Level(), goods))
}
