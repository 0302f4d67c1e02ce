package order

import (
	"anabranch.dev/internal/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/money"
	"anabranch.dev/state"
)

// This file sends shipments to the daily sums that reports read, and destinations to those who forecast demand.

// newStatisticItem counts units of a line, or with a sign of -1 takes them back. A discount has no units.
func newStatisticItem(spread *money.Spread, l *Line, units, sign int64) event.StatisticItem {
	item := event.StatisticItem{SKU: l.SKU, Amount: state.Decimal(sign) * event.Amount(l.UnitPrice, units, l.Decimals)}
	if l.UnitPrice >= 0 {
		item.Count = sign * event.WholeUnits(units, l.Decimals)
	}
	if spread != nil {
		item.Amount += spread.CountParcel(l.Line, units, sign)
	}
	return item
}

// countShipment counts a parcel, or with a sign of -1 its void. Goods count where they have left. Of lines, it takes
// only fees, which have no fulfiller, and the discounts that are not spread.
func (rp *reporter) countShipment(at state.Time, goods []event.ChangedLine, lines []event.Line, sign int64) {
	if len(goods) == 1 && len(goods[0].Parts) == 1 && goods[0].Parts[0].Location != "" && !rp.head.ReadExtras().WithoutStock {
		// The most common parcel has nothing to sort by location.
		l, _ := rp.rows.ReadLine(goods[0].Line)
		rp.countSales(at, goods[0].Parts[0].Location, newStatisticItem(nil, &l, goods[0].Parts[0].Quantity, sign))
		return
	}
	locations, items := []string{""}, map[string][]event.StatisticItem{}
	spread := money.Load(rp.level, rp.rows)
	for _, sent := range lines {
		if l, _ := rp.rows.ReadLine(sent.Line); l.WithoutStock {
			item := newStatisticItem(spread, &l, sent.Quantity, sign)
			if spread == nil || l.UnitPrice >= 0 {
				items[""] = append(items[""], item)
			}
		}
	}
	for _, sent := range goods {
		l, _ := rp.rows.ReadLine(sent.Line)
		for _, p := range sent.Parts {
			if items[p.Location] == nil && (p.Location != "" || rp.level < feature.UnplacedShipments) {
				locations = append(locations, p.Location)
			}
			items[p.Location] = append(items[p.Location], newStatisticItem(spread, &l, p.Quantity, sign))
		}
	}
	for _, location := range locations {
		rp.countSales(at, location, items[location]...)
	}
}

func (rp *reporter) countSales(at state.Time, location string, items ...event.StatisticItem) {
	s := event.Statistic{Subject: event.StatisticSales, Location: location, Origin: rp.head.Location, Channel: rp.head.Channel, Currency: rp.head.Currency}
	rp.sales.EmitItems(rp.c, rp.Statistics, &s, at, append(rp.sales.Items.Make(len(items))[:0], items...))
}

// reportDemand tells the destination's catchment of an online order, served or not.
func (rp *reporter) reportDemand() {
	h := &rp.head
	if h.Attempt > 1 || h.Destination == nil || rp.head.IsReservation() || h.Channel == "own_store" || h.Channel == "franchise_store" {
		return
	}
	e := &event.DemandObserved{Lat: blurDegrees(h.Destination.Lat), Lon: blurDegrees(h.Destination.Lon)}
	for _, l := range rp.rows.ListLines(nil) {
		if !l.WithoutStock {
			e.Items = append(e.Items, event.ItemDemand{SKU: l.SKU, Online: l.Quantity})
		}
	}
	rp.Demand.Emit(rp.c, e.Origin(), e)
}

// sampleOrder tells package bidprice where orders go. The destination must have coordinates.
func (rp *reporter) sampleOrder(skus int) {
	if to := rp.head.Destination; rp.head.Attempt == 1 && rp.head.ReadExtras().Pickup == nil && skus > 0 &&
		rp.shared.load().demandMap.Wants(rp.c.Key()) && !rp.head.IsReservation() {
		rp.Sampled.Emit(rp.c, event.DestinationsKey, &event.OrderSampled{Lat: blurDegrees(to.Lat), Lon: blurDegrees(to.Lon), SKUs: int64(skus)})
	}
}

// blurDegrees rounds a coordinate to about a kilometre, so that no address leaves the order.
func blurDegrees(degrees state.Decimal) state.Decimal {
	const grid = state.One / 100
	return degrees / grid * grid
}
