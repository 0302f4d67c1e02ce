// Package counting tells the reports what becomes of a live order: what it sells, how it is decided, who rejects it and
// whether its promise is kept. It changes nothing that an order decides by. ../pastsales.go counts imported orders.
//
// Start at [Counter]. Its callers check that counting is switched on.
package counting

import (
	"slices"
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/money"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/statistics/journal"
	"anabranch.dev/state"
)

// Counter counts for the order of the call in progress.
type Counter struct {
	Rows       *orderrow.Rows
	Deliveries operators.Table[orderrow.Deliveries]
	Verdicts   operators.Table[orderrow.Verdict]
	Delays     operators.Table[orderrow.Delay]
	Lapses     operators.Table[orderrow.Lapse]
	Writer     journal.Writer

	entry journal.Entry  // the next about fulfilment
	lines []journal.Line // of that entry
	lost  []int64        // the order's lines whose promise a decision breaks

	// Shared counts from 1 how often the feature level or a broadcast table has changed. Each order has asked that
	// already, which is cheaper than asking again.
	Shared interface{ CountRefreshes() uint64 }

	refreshes     uint64 // when hasTiers was last checked
	locationsSeen operators.TableVersion
	hasTiers      bool // some location has a city tier and coordinates
}

// newItem counts units of a line, or with a sign of -1 takes them back. A discount has no units.
func newItem(spread *money.Spread, l *orderrow.Line, units, sign int64) event.StatisticItem {
	price := state.Decimal(sign) * event.Amount(l.UnitPrice, units, l.Decimals)
	item := event.StatisticItem{SKU: l.SKU, Amount: price}
	if spread != nil {
		item.Amount += spread.CountParcel(l.Line, units, sign)
	}
	item.Discount = -item.Amount
	if l.UnitPrice >= 0 {
		item.Count, item.Discount = sign*event.WholeUnits(units, l.Decimals), price-item.Amount
	}
	return item
}

// CountShipment counts a parcel, or with a sign of -1 its void. Goods count where they have left. Of lines, it takes
// only fees, which have no fulfiller, and the discounts that are not spread.
func (k *Counter) CountShipment(c operators.Context, at state.Time, goods []event.ChangedLine, lines []event.Line, sign int64) {
	if len(goods) == 1 && len(goods[0].Parts) == 1 && goods[0].Parts[0].Location != "" && !k.Rows.Head.ReadExtras().WithoutStock {
		// The most common parcel has nothing to sort by location.
		l, _ := k.Rows.ReadLine(goods[0].Line)
		k.countSales(c, at, goods[0].Parts[0].Location, newItem(nil, &l, goods[0].Parts[0].Quantity, sign))
		return
	}
	locations, items := []string{""}, map[string][]event.StatisticItem{}
	spread := money.Load(c.Level(), k.Rows)
	for _, sent := range lines {
		if l, _ := k.Rows.ReadLine(sent.Line); l.WithoutStock {
			item := newItem(spread, &l, sent.Quantity, sign)
			if spread == nil || l.UnitPrice >= 0 {
				items[""] = append(items[""], item)
			}
		}
	}
	for _, sent := range goods {
		l, _ := k.Rows.ReadLine(sent.Line)
		for _, p := range sortParts(c.Level(), spread, sent.Parts, sign) {
			if items[p.Location] == nil && (p.Location != "" || c.Level() < feature.UnplacedShipments) {
				locations = append(locations, p.Location)
			}
			items[p.Location] = append(items[p.Location], newItem(spread, &l, p.Quantity, sign))
		}
	}
	for _, location := range locations {
		k.countSales(c, at, location, items[location]...)
	}
}

// sortParts puts a line's parts in the sequence for [money.Spread.CountParcel], which takes a shipment's last units
// first and a void's first units first. Discounted units may differ by a minor unit, so they go to locations by name.
// A void then takes from each location what it has sold.
func sortParts(level uint8, spread *money.Spread, parts []event.Part, sign int64) []event.Part {
	if spread == nil || len(parts) < 2 || level < feature.MinorUnits {
		return parts
	}
	return slices.SortedStableFunc(slices.Values(parts), func(a, b event.Part) int {
		return -int(sign) * strings.Compare(a.Location, b.Location)
	})
}

// CorrectShares adds amounts to what was paid for shipped goods, whose shares of the discounts have changed.
func (k *Counter) CorrectShares(c operators.Context, items []event.StatisticItem) {
	k.countSales(c, c.EventTime(), "", items...)
}

func (k *Counter) countSales(c operators.Context, at state.Time, location string, items ...event.StatisticItem) {
	h := k.Rows.Head
	s := event.Statistic{Subject: event.StatisticSales, Location: location, Origin: h.Location, Channel: h.Channel, Currency: h.Currency}
	k.Writer.CountSalesIn(c, &s, k.FindArea(c), at, items)
}
