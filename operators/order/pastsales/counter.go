// Package pastsales counts an imported order in the reports of sales, from feature.HistoryCounts on.
//
// When an order's row comes, nobody knows whether shipments will follow. So all that counts as shipped is counted at
// once, on the day of the order and without a fulfiller. A shipment then moves its units to its own day and location,
// and a cancellation or the list of open orders takes units back. After every row, the reports hold each shipped
// unit exactly once.
//
// Start at [Counter]. recount.go has the orders that were imported below that level.
package pastsales

import (
	"slices"

	"anabranch.dev/internal/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/importmark"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/money"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/statistics/journal"
	"anabranch.dev/state"
)

// Counter counts for one call at one order.
type Counter struct {
	Call   operators.Context
	Rows   *orderrow.Rows
	Marks  *importmark.Book
	Writer *journal.Writer
}

// Units are those of a line after the first From, up to Until. Their position decides how they are rounded.
type Units struct{ Line, From, Until int64 }

// Worth is what the shipped units of each line count for, by the line's number.
type Worth map[int64]event.StatisticItem

// ReadWorth is to be called before a change to what counts as shipped, and [Counter.CountChange] after it.
func (k Counter) ReadWorth() Worth {
	if k.Call.Level() < feature.HistoryCounts {
		return nil
	}
	worth, spread := Worth{}, k.loadSpread()
	for _, l := range k.Rows.ListLines(nil) {
		worth[l.Line] = priceUnits(spread, l, l.Shipped)
	}
	return worth
}

// CountChange counts by how much the order's worth differs from before, which is nil for a new order.
func (k Counter) CountChange(before Worth) {
	after := k.ReadWorth()
	if after == nil {
		return
	}
	var items []event.StatisticItem
	for _, l := range k.Rows.ListLines(nil) {
		items = append(items, subtractItem(after[l.Line], before[l.Line]))
	}
	k.emitItems("", "", k.Rows.Head.Placed, items)
}

// MoveShipped moves units to the day and the location of their shipment.
func (k Counter) MoveShipped(p *intake.Parked, shipped []Units) {
	spread := k.loadSpread()
	var undone []event.StatisticItem
	for _, u := range shipped {
		l, _ := k.Rows.ReadLine(u.Line)
		undone = append(undone, priceBetween(spread, &l, u.Until, u.From))
		if spread != nil { // the total of what has shipped learns the parcel's discounts from this
			spread.CountParcel(u.Line, u.Until-u.From, 1)
		}
	}
	k.emitItems("", "", k.Rows.Head.Placed, undone)
	k.countParcel("", p, shipped)
}

// countParcel counts goods where they have left. Fees have no fulfiller.
func (k Counter) countParcel(kind string, p *intake.Parked, shipped []Units) {
	spread := k.loadSpread()
	var goods, fees []event.StatisticItem
	for _, u := range shipped {
		l, _ := k.Rows.ReadLine(u.Line)
		item := priceBetween(spread, &l, u.From, u.Until)
		if l.WithoutStock {
			fees = append(fees, item)
		} else {
			goods = append(goods, item)
		}
	}
	k.emitItems(kind, p.Location, p.Time, goods)
	k.emitItems(kind, "", p.Time, fees)
}

func (k Counter) loadSpread() *money.Spread { return money.Load(k.Call.Level(), k.Rows) }

func (k Counter) emitItems(kind, fulfiller string, at state.Time, items []event.StatisticItem) {
	h := k.Rows.Head
	s := event.Statistic{Subject: event.StatisticSales, Kind: kind, Location: fulfiller, Origin: h.Location, Channel: h.Channel, Currency: h.Currency}
	items = slices.DeleteFunc(items, func(item event.StatisticItem) bool { return item.Count == 0 && item.Amount == 0 && item.Discount == 0 })
	k.Writer.CountSales(k.Call, &s, at, items)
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
