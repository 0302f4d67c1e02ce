package order

import (
	"anabranch.dev/internal/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// This file sends shipments to the daily sums that reports read, and destinations to those who forecast demand.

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
func (rp *reporter) countShipment(at state.Time, goods []event.ChangedLine, lines []event.Line, sign int64) {
	locations, items := []string{""}, map[string][]event.StatisticItem{}
	for _, sent := range lines {
		if l, _ := rp.rows.ReadLine(sent.Line); l.WithoutStock {
			items[""] = append(items[""], newStatisticItem(&l, sent.Quantity, sign))
		}
	}
	for _, sent := range goods {
		l, _ := rp.rows.ReadLine(sent.Line)
		for _, p := range sent.Parts {
			if items[p.Location] == nil && (p.Location != "" || rp.level < feature.UnplacedShipments) {
				locations = append(locations, p.Location)
			}
			items[p.Location] = append(items[p.Location], newStatisticItem(&l, p.Quantity, sign))
		}
	}
	for _, location := range locations {
		s := event.Statistic{Subject: event.StatisticSales, Location: location, Origin: rp.head.Location, Channel: rp.head.Channel, Currency: rp.head.Currency}
		s.EmitItems(rp.c, rp.Statistics, at, items[location]...)
	}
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
