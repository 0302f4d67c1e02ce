package order

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/importmark"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/trade"
)

// Below feature.HistoryCounts, units without a shipment were never counted, and shipments only if the policy said so.
// The former are counted when any row of their order comes. The latter need their own row again, since only that
// has their day and location.

// nameDueRow names the mark that holds how many units of a line await the recount of their shipments.
func nameDueRow(line int64) string { return "recount/" + operators.RowNumber(uint64(line)) }

// adoptOrder counts the units without a shipment of an order that was imported below the level. It does nothing for any
// other order, or a second time.
func (k *pastSales) adoptOrder() {
	isDue := k.marks.ClaimOrderRecount(k.c)
	if !isDue {
		return
	}
	spread := k.loadSpread()
	var items []event.StatisticItem
	for _, l := range k.rows.ListLines(nil) {
		named := k.readPastShipped(l)
		if named > 0 {
			k.marks.Rows.Set(k.c, nameDueRow(l.Line), importmark.Mark{Content: uint64(named)})
		}
		mayHaveShippedLive := k.head.Kind() == orderrow.OpenOrder && l.ShippedAt > k.rows.Head.Placed
		if named < l.Shipped && !mayHaveShippedLive {
			items = append(items, priceBetween(spread, l, named, l.Shipped))
		}
	}
	k.emitItems("", "", k.rows.Head.Placed, items)
}

// recountShipment offers the reports a known shipment, if it was imported below the level and comes again for the
// first time. Its units go to the lines that await some, because returns may since have used up the room that
// matched them at first.
func (k *pastSales) recountShipment(p *intake.Parked) {
	isDue := k.marks.ClaimDocumentRecount(k.c, p)
	if !isDue {
		return
	}
	// A bundle's parts each take their own share of its quantity.
	type part struct{ sent, sku string }
	sent, taken := trade.SumBySKU(p.Lines), map[part]int64{}
	var shipped []unitRange
	for _, l := range k.rows.ListLines(nil) {
		due, _ := k.marks.Rows.Get(k.c, nameDueRow(l.Line))
		left, known := int64(due.Content), l.DescribeSent()
		units := left // a shipment without lines has all that is left
		if len(p.Lines) > 0 {
			units = min(left, sent[known.SKU]*known.Each-taken[part{known.SKU, l.SKU}])
		}
		if units > 0 {
			taken[part{known.SKU, l.SKU}] += units
			k.marks.Rows.Set(k.c, nameDueRow(l.Line), importmark.Mark{Content: uint64(left - units)})
			shipped = append(shipped, unitRange{l.Line, left - units, left})
		}
	}
	k.countParcel(event.KindRecount, p, shipped)
}
