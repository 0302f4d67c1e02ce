package till

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/statistics/journal"
	"anabranch.dev/state"
)

// This file tells the ledger of credit and the reports what receipts are worth.

// stateSale sends a receipt's total. Goods that come back on it are of no known sale, so they lower this one, even below 0.
// booked has its lines with parts in place of bundles.
func (o *Sales) stateSale(
	c operators.Context, e *event.SaleCompleted, booked []event.Line, resolved []event.ResolvedLine, unit state.Decimal,
) {
	buyer := identity.BuyerIdentifiers(e.Customer, e.PaymentToken)
	s := &event.SaleStated{Time: c.EventTime(), Channel: e.Channel, Location: e.Location, Staff: e.Staff, Currency: e.Currency,
		Buyer: identity.AnchorKey(buyer), Second: identity.DescribeSecond(c, buyer)}
	for i := range e.Lines {
		if l := &e.Lines[i]; l.Quantity < 0 { // weighed goods are rounded as when they were sold
			s.Sold -= trade.NewGoodsLine(event.ResolvedLine{Line: *l}).Amount
		} else {
			s.Sold += event.LineAmount(l)
		}
	}
	roundLegacySale(c.Level(), s, e.Lines)
	s.Exchanged = sumExchanged(c.Level(), e.Lines)
	s.Fulfillers = []event.Fulfiller{{Location: e.Location, Amount: s.Sold}}
	if s.Exchanged > 0 { // the location has its part in a refund too
		s.Fulfillers[0].Amount = max(s.Sold, s.Exchanged)
	}
	if s.Buyer != "" {
		s.Brands = trade.SumBrands(c, o.Products, newBasket(booked, noteBundles(resolved), unit).ListKept)
	}
	o.Stated.Emit(c, event.ReceiptSale(c.Key(), s.Time), s)
}

// sumExchanged returns what a receipt pays back for goods that come back on it.
func sumExchanged(level uint8, lines []event.Line) (sum state.Decimal) {
	for i := range lines {
		if lines[i].Quantity < 0 && level >= feature.TillRefunds {
			sum += trade.NewGoodsLine(event.ResolvedLine{Line: lines[i]}).Amount
		}
	}
	return max(0, sum)
}

// stateRefund sends what a return has paid back. It does so after credit is switched off too.
func (o *Sales) stateRefund(c operators.Context, sale *storedSale, amount state.Decimal) {
	if o.Policies.Get(c, policy.NameCredit) == nil || operators.IsImport(c) {
		return
	}
	brands := trade.SumBrands(c, o.Products, newBasket(sale.lines, sale.notes, sale.findUnit()).ListKept)
	o.Reversed.Emit(c, event.ReceiptSale(c.Key(), sale.time), &event.SaleRefunded{Amount: amount, Brands: brands})
}

// countSale counts what a receipt sells.
func (o *Sales) countSale(
	c operators.Context, e *event.SaleCompleted, resolved []event.ResolvedLine, unit state.Decimal,
) {
	o.countSaleAs(c, "", c.EventTime(), e, resolved, unit)
}

// countSaleAs takes the kind of the statistic, and its time.
func (o *Sales) countSaleAs(
	c operators.Context, kind string, at state.Time,
	e *event.SaleCompleted, resolved []event.ResolvedLine, unit state.Decimal,
) {
	s := event.Statistic{Subject: event.StatisticSales, Kind: kind, Location: e.Location, Origin: e.Location, Channel: e.Channel, Currency: e.Currency}
	if slices.ContainsFunc(e.Lines, trade.IsDiscount) {
		o.openWriter(c).CountSales(c, &s, at, listDiscountedItems(c.Level(), e.Lines, resolved, unit))
		return
	}
	memory := operators.Scratch[salesScratch](c)
	memory.items = memory.items[:0]
	for i := range e.Lines {
		if l := &e.Lines[i]; l.Quantity > 0 {
			memory.items = append(memory.items, event.StatisticItem{SKU: l.SKU, Count: event.WholeUnits(l.Quantity, l.Decimals), Amount: event.LineAmount(l)})
		}
	}
	o.openWriter(c).CountSales(c, &s, at, memory.items)
}

// countReturn counts goods that came back, where and as s says. They were sold at the origin, in the channel.
func (o *Sales) countReturn(c operators.Context, s event.Statistic, origin, channel string, goods []trade.GoodsLine) {
	if len(goods) == 0 {
		return
	}
	s.Subject = event.StatisticReturns
	sale := journal.Sale{Origin: origin, Channel: channel, IsCounted: policy.CountsSales(c, o.Policies)}
	o.openWriter(c).CountReturn(c, &s, sale, c.EventTime(), trade.ListReturnedItems(c.Level(), goods))
}

// findChannel returns the channel of a sale that a return is charged to. It returns "" if the return's own channel is
// the best guess.
func (o *Sales) findChannel(c operators.Context, sale *storedSale, e *ReturnClaimed) string {
	switch stored := sale.chunks[0].Channel; {
	case c.Level() < feature.MinorUnits || stored != "":
		return stored
	case operators.IsFoundedSince(c, feature.MinorUnits):
		return usualChannel
	}
	// The sale may have been booked at a level that stored no channel.
	if l := o.Locations.Get(c, e.ReceiptLocation); l != nil {
		return l.Channel
	}
	return ""
}

func (o *Sales) openWriter(c operators.Context) *journal.Writer {
	w := &operators.Scratch[salesScratch](c).writer
	w.Ports = journal.Ports{Sender: "receipts", Journal: o.Journal, Sums: o.Statistics, Locations: o.Locations, Products: o.Products}
	return w
}

func listDiscountedItems(
	level uint8, lines []event.Line, resolved []event.ResolvedLine, unit state.Decimal,
) (items []event.StatisticItem) {
	if level >= feature.SpreadDiscounts {
		items = listPaidItems(newBasket(lines, noteBundles(resolved), unit))
	}
	if items != nil {
		return items
	}
	// There is nothing to spread the discounts over.
	items = trade.ListItems(trade.ListPositiveGoods(lines))
	for i := range items {
		items[i].Discount = max(0, -items[i].Amount)
	}
	return items
}

func listPaidItems(basket trade.Basket) (items []event.StatisticItem) {
	for _, l := range basket {
		if l.IsSold() {
			units, price := event.WholeUnits(l.Quantity, l.Decimals), event.LineAmount(&l.Line)
			items = append(items, event.StatisticItem{SKU: l.SKU, Count: units, Amount: l.Paid, Discount: price - l.Paid})
		}
	}
	return items
}
