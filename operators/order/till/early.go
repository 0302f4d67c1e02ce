package till

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/statistics/journal"
	"anabranch.dev/state"
)

// A till may upload a sale after its goods have come back elsewhere. Unlike an order's return, such a return cannot
// wait, because nothing shows that its receipt will ever arrive. So it is booked at once, as a return without a sale,
// and the receipt's key keeps it. The sale then replaces the return's amounts. The stock has already moved.

const (
	// Limit (orders): Returns of one receipt that are kept until the receipt arrives.
	// Beyond (forgets early_returns): A further return stays a return without an order.
	maxEarlyReturns = 32
	// Limit (orders): Lines of a return that is kept until its receipt arrives. A bundle counts as its components.
	// Beyond (forgets early_returns): The return stays a return without an order.
	maxEarlyLines = 50
)

// EarlyReturn is a return that has overtaken its receipt. It names no person.
type EarlyReturn struct {
	Claim ReturnClaimed `v:"claim"` // without its tags
	Time  state.Time    `v:"time"`  // of the return

	// What the totals and reports have counted for it, and whether they counted sales at the time.
	Counted     []trade.GoodsLine `v:"counted"`
	CountsSales bool              `v:"counts_sales"`
}

// isAwaited reports whether the row only says that there are early returns. A sale reads this row anyway, and so
// needs no other to find out.
func (r *Receipt) isAwaited() bool { return r.Content == nil && r.Sold == 0 }

// findReceipt returns the sale that has the key's number, or nil.
func (o *Sales) findReceipt(r operators.Reader) *Receipt {
	if stored := o.receipts.Stored(r, rowReceipt); stored != nil && !stored.isAwaited() {
		return stored
	}
	return nil
}

// keepEarlyReturn follows the answer that a return's receipt is unknown.
func (o *Sales) keepEarlyReturn(c operators.Context, e *ReturnClaimed, answer *ReturnMatched) {
	// No sale can arrive if it is too old, or while another sale has its number.
	mayArrive := c.LogTime() < answer.FindDayEnd()+ReceiptLifetime && o.findReceipt(c) == nil
	if c.Level() < feature.ReturnChecks || operators.IsImport(c) || !mayArrive {
		return
	}
	row := findReturnRow(e)
	if o.earlyReturns.Stored(c, row) != nil {
		return // the return's own key recognises the repeat
	}
	// The return's own key counts these goods, or rejects the return for the same faults.
	goods, err := trade.ListLoneGoods(c, o.Products, trade.ReadEarlyRefund(c, o.Products, e.Lines), e.Currency)
	if err != nil || e.Currency != "" && event.CheckCurrency(e.Currency) != nil {
		return
	}
	if len(goods) > maxEarlyLines || o.earlyReturns.Count(c) >= maxEarlyReturns {
		operators.CountForgotten(c, "early_returns", 1)
		return
	}
	trade.DropAmountUnits(c, o.Products, goods)
	for i := range goods {
		goods[i].Bundle = "" // a second SKU in each line might not fit into the row
	}
	early := EarlyReturn{Claim: *e, Time: c.EventTime(), Counted: goods, CountsSales: policy.CountsSales(c, o.Policies)}
	early.Claim.EPCs, early.Claim.Direct = nil, false
	o.earlyReturns.Set(c, row, early)
	o.receipts.Set(c, rowReceipt, Receipt{Time: c.EventTime()})
}

// matchEarlyReturns holds the early returns against the sale that was just stored, the oldest first. A return that
// does not fit stays as it was booked. It is no dead letter, since a corrected return would move the goods again.
func (o *Sales) matchEarlyReturns(c operators.Context) {
	returns := o.earlyReturns.TakePrefix(c, "")
	slices.SortStableFunc(returns, func(a, b EarlyReturn) int { return cmp.Compare(a.Time, b.Time) })
	// A returned discount may refund a share of every sold line. That must not cost the sale its limit of effects.
	refunded := 0
	for i := range returns {
		r := &returns[i]
		answer := &ReturnMatched{Return: r.Claim.ReturnReceived}
		if refunded >= event.MaxLines || o.takeBack(c, &r.Claim, r.Time, answer) != nil || len(answer.Goods) == 0 {
			operators.CountForgotten(c, "early_returns", 1)
			continue
		}
		refunded += len(answer.Goods)
		o.uncountReturn(c, r)
		trade.EmitGoodsTotal(c, o.Totals, answer.Currency, trade.OutcomeReturned, answer.Goods)
		sale := journal.Sale{Channel: cmp.Or(answer.Channel, r.Claim.Channel), IsCounted: policy.CountsSales(c, o.Policies)}
		o.countEarlyReturn(c, r, sale, answer.Currency, trade.ListReturnedItems(c.Level(), answer.Goods))
	}
}

// uncountReturn takes what was counted for an early return out of the totals and reports.
func (o *Sales) uncountReturn(c operators.Context, r *EarlyReturn) {
	total := &event.TotalsAdded{Currency: r.Claim.Currency, Outcome: trade.OutcomeReturned, Lines: -int64(len(r.Counted))}
	items := trade.ListReturnedItems(c.Level(), r.Counted)
	for i := range items {
		item := &items[i]
		item.Count, item.Amount = -item.Count, -item.Amount
		total.Units += item.Count
		total.Amount += item.Amount
	}
	total.Documents = max(-1, total.Units)
	if total.Currency != "" {
		o.Totals.Emit(c, total.Currency, total)
	}
	o.countEarlyReturn(c, r, journal.Sale{Channel: r.Claim.Channel, IsCounted: r.CountsSales}, r.Claim.Currency, items)
}

// countEarlyReturn adds items to the reports, on the day of the return.
func (o *Sales) countEarlyReturn(
	c operators.Context, r *EarlyReturn, sale journal.Sale, currency string, items []event.StatisticItem,
) {
	e := &r.Claim
	s := event.Statistic{
		Subject: event.StatisticReturns, Location: e.Location, Channel: e.Channel, Currency: currency, Reason: e.Reason,
	}
	sale.Origin = e.ReceiptLocation
	o.openWriter(c).CountReturn(c, &s, sale, r.Time, items)
}
