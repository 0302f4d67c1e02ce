package order

import (
	"cmp"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/state"
)

// This file sends shipments and returns to the daily sums that reports read.

// newStatisticItem counts units of a line, or with a sign of -1 takes them back. A discount has no units.
func newStatisticItem(l *Line, units, sign int64) event.StatisticItem {
	item := event.StatisticItem{SKU: l.SKU, Amount: state.Decimal(sign) * event.Amount(l.UnitPrice, units, l.Decimals)}
	if l.UnitPrice >= 0 {
		item.Count = sign * event.WholeUnits(units, l.Decimals)
	}
	return item
}

// countShipment counts a parcel, or with a sign of -1 its void. Goods count where they have left. Of lines, it takes
// only fees and discounts, which have no fulfiller.
func (o *Order) countShipment(at state.Time, goods []event.ChangedLine, lines []event.Line, sign int64) {
	locations, items := []string{""}, map[string][]event.StatisticItem{}
	for _, sent := range lines {
		if l, _ := o.readLine(sent.Line); l.WithoutStock {
			items[""] = append(items[""], newStatisticItem(&l, sent.Quantity, sign))
		}
	}
	for _, sent := range goods {
		l, _ := o.readLine(sent.Line)
		for _, p := range sent.Parts {
			if items[p.Location] == nil {
				locations = append(locations, p.Location)
			}
			items[p.Location] = append(items[p.Location], newStatisticItem(&l, p.Quantity, sign))
		}
	}
	for _, location := range locations {
		s := event.Statistic{Subject: event.StatisticSales, Location: location, Origin: o.head.Location, Channel: o.head.Channel, Currency: o.head.Currency}
		s.EmitItems(o.c, o.Statistics, at, items[location]...)
	}
}

func (o *Allocation) countReturn(c operators.Context, p *Parked, currency string, goods []GoodsLine) {
	s := event.Statistic{Subject: event.StatisticReturns, Location: p.Location, Channel: p.Channel, Currency: currency, Reason: p.Reason}
	trade.CountGoods(c, o.Statistics, s, cmp.Or(p.Time, c.EventTime()), goods)
}
