package order

import (
	"cmp"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/money"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/state"
)

// This file tells the ledger of credit what orders are worth.

// stateSale sends the whole state of a decided order, so that no kind of change can be forgotten.
func (rp *reporter) stateSale() {
	h := &rp.head
	e := &event.SaleStated{Time: h.Placed, Channel: h.Channel, Location: h.Location, Staff: h.Staff, Currency: h.Currency, Returned: -rp.head.ReadExtras().Unrefunded}
	if buyer := rp.buyerKeys.Stored(rp.c, ""); buyer != nil {
		e.Buyer, e.Second = buyer.Key, buyer.Second
	}
	addGoods := func(location string, amount state.Decimal) {
		at, found := slices.BinarySearchFunc(e.Fulfillers, location, func(f event.Fulfiller, name string) int { return cmp.Compare(f.Location, name) })
		if !found {
			e.Fulfillers = slices.Insert(e.Fulfillers, at, event.Fulfiller{Location: location})
		}
		e.Fulfillers[at].Amount += amount
	}
	lines := rp.rows.ListLines(nil)
	countOwed := (*orderrow.Line).CountSold
	if hasLostAllGoods(lines) { // nobody owes a fee for nothing
		countOwed = func(l *orderrow.Line) int64 { return l.Shipped }
	}
	spread := money.Load(rp.level, &rp.rows)
	if spread != nil {
		e.Sold = spread.CorrectWorth(countOwed)
	}
	if e.Buyer != "" {
		e.Brands = trade.SumBrands(rp.c, rp.Products, money.ListKept(spread, lines, countOwed))
	}
	for _, l := range lines {
		e.Sold += event.Amount(l.UnitPrice, countOwed(l), l.Decimals)
		e.Backordered += event.Amount(l.UnitPrice, l.Backordered, l.Decimals)
		e.Returned += event.Amount(l.UnitPrice, l.Returned, l.Decimals)
		for _, p := range l.Parts {
			addGoods(p.Location, event.Amount(l.UnitPrice, p.Quantity, l.Decimals))
		}
	}
	rp.shippers.Each(rp.c, "", func(location string, s *Shipper) {
		for _, sent := range s.listLines() { // nobody knows whose units of a line have come back
			l, _ := rp.rows.ReadLine(sent.Line)
			addGoods(location, event.ShareOf(event.Amount(max(0, l.UnitPrice), sent.Quantity, l.Decimals), 0, l.Shipped-l.Returned, l.Shipped))
		}
	})
	rp.Stated.Emit(rp.c, event.OrderSale(rp.c.Key()), e)
}

// hasLostAllGoods reports whether an order asks for goods, and all of them have failed, expired or been cancelled.
func hasLostAllGoods(lines []*orderrow.Line) bool {
	return slices.ContainsFunc(lines, func(l *orderrow.Line) bool { return !l.WithoutStock && l.Quantity > 0 }) &&
		!slices.ContainsFunc(lines, func(l *orderrow.Line) bool { return !l.WithoutStock && l.CountSold() > 0 })
}
