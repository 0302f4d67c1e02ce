package order

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/counting"
	"anabranch.dev/operators/order/importmark"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/money"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
)

// This file counts an imported order in the reports of sales, from feature.HistoryCounts on.
//
// When an order's row comes, nobody knows whether shipments will follow. So all that counts as shipped is counted at
// once, on the day of the order and without a fulfiller. A shipment then moves its units to its own day and location,
// and a cancellation or the list of open orders takes units back. After every row, the reports hold each shipped
// unit exactly once.
//
// pastsales_recount.go has the orders that were imported below that level.

// pastSales counts the sales of an imported order.
type pastSales struct {
	*call
	marks   *importmark.Book
	counter *counting.Counter
}

// unitRange is the units of a line in the positions (from, until]. Their position decides how they are rounded.
type unitRange struct{ line, from, until int64 }

// shippedWorth is what the shipped units of each line count for, by the line's number.
type shippedWorth map[int64]event.StatisticItem

// readWorth is to be called before a change to what counts as shipped, and [pastSales.countChange] after it.
func (k *pastSales) readWorth() shippedWorth {
	if k.level < feature.HistoryCounts {
		return nil
	}
	worth, spread := shippedWorth{}, k.loadSpread()
	for _, l := range k.rows.ListLines(nil) {
		item := priceUnits(spread, l, l.Shipped)
		if spread != nil {
			item.Amount, item.Discount = item.Amount-spread.StrandedOf(l.Line), item.Discount+spread.StrandedOf(l.Line)
		}
		worth[l.Line] = item
	}
	return worth
}

// countChange counts by how much the order's worth differs from before, which is nil for a new order.
func (k *pastSales) countChange(before shippedWorth) {
	after := k.readWorth()
	if after == nil {
		return
	}
	var items []event.StatisticItem
	for _, l := range k.rows.ListLines(nil) {
		items = append(items, subtractItem(after[l.Line], before[l.Line]))
	}
	k.emitItems("", "", k.rows.Head.Placed, items)
}

// moveShipped moves units to the day and the location of their shipment.
func (k *pastSales) moveShipped(p *intake.Parked, shipped []unitRange) {
	spread := k.loadSpread()
	var undone []event.StatisticItem
	for _, u := range shipped {
		l, _ := k.rows.ReadLine(u.line)
		undone = append(undone, priceBetween(spread, &l, u.until, u.from))
		if spread != nil { // the total of what has shipped learns the parcel's discounts from this
			spread.CountParcel(u.line, u.until-u.from, 1)
		}
	}
	k.emitItems("", "", k.rows.Head.Placed, undone)
	k.countParcel("", p, shipped)
}

// countParcel counts goods where they have left. Fees have no fulfiller.
func (k *pastSales) countParcel(kind string, p *intake.Parked, shipped []unitRange) {
	spread := k.loadSpread()
	var goods, fees []event.StatisticItem
	for _, u := range shipped {
		l, _ := k.rows.ReadLine(u.line)
		item := priceBetween(spread, &l, u.from, u.until)
		if l.WithoutStock {
			fees = append(fees, item)
		} else {
			goods = append(goods, item)
		}
	}
	k.emitItems(kind, p.Location, p.Time, goods)
	k.emitItems(kind, "", p.Time, fees)
}

func (k *pastSales) loadSpread() *money.Spread { return money.Load(k.level, &k.rows) }

func (k *pastSales) emitItems(kind, fulfiller string, at state.Time, items []event.StatisticItem) {
	h := k.rows.Head
	s := event.Statistic{Subject: event.StatisticSales, Kind: kind, Location: fulfiller, Origin: h.Location, Channel: h.Channel, Currency: h.Currency}
	items = slices.DeleteFunc(items, func(item event.StatisticItem) bool { return item.Count == 0 && item.Amount == 0 && item.Discount == 0 })
	k.counter.Writer.CountSalesIn(k.c, &s, k.counter.FindArea(k.c), at, items)
}

// priceUnits returns what the first units of a line count for. A discount that is spread counts with its goods.
func priceUnits(spread *money.Spread, l *orderrow.Line, units int64) event.StatisticItem {
	item := event.StatisticItem{SKU: l.SKU}
	if units == 0 || spread != nil && l.UnitPrice < 0 {
		return item
	}
	item.Amount = event.Amount(l.UnitPrice, units, l.Decimals)
	if l.UnitPrice < 0 {
		item.Discount = -item.Amount
		return item
	}
	item.Count = event.WholeUnits(units, l.Decimals)
	if spread != nil {
		item.Discount = spread.DiscountOf(l.Line, units)
		item.Amount -= item.Discount
	}
	return item
}

// priceBetween is a difference, so that the parts of a line add up to the whole. It is negative if until is before from.
func priceBetween(spread *money.Spread, l *orderrow.Line, from, until int64) event.StatisticItem {
	return subtractItem(priceUnits(spread, l, until), priceUnits(spread, l, from))
}

func subtractItem(a, b event.StatisticItem) event.StatisticItem {
	return event.StatisticItem{SKU: a.SKU, Count: a.Count - b.Count, Amount: a.Amount - b.Amount, Discount: a.Discount - b.Discount}
}

// readPastShipped returns how many units of a line imported shipments have named.
func (k *pastSales) readPastShipped(l *orderrow.Line) int64 {
	if partly := k.marks.Rows.Stored(k.c, orderrow.LineRow(l.Line)); partly != nil {
		return int64(partly.Content)
	}
	if l.ShippedAt > k.head.Placed {
		return l.Shipped
	}
	return 0
}
