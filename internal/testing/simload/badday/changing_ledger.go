package badday

import "anabranch.dev/state"

// This file books a changing order by docs/reference/features/money.md#orders-that-change.

func nameNetSales(sku, origin string) string { return "net sales of " + sku + " from " + origin }

func (b ledger) addSales(o *changingOrder, sku, fulfiller string, units int64, amount state.Decimal) {
	b.add(accountTotal+"shipped", units, amount)
	b.add(nameReportRow("sales", sku, fulfiller, o.origin), units, amount)
	b.addNetSales(o, sku, units, amount)
}

func (b ledger) addRefund(o *changingOrder, sku, store string, units int64, amount state.Decimal) {
	b.add(accountTotal+"returned", units, amount)
	b.add(nameReportRow("returns", sku, store, ""), units, amount)
	b.addNetSales(o, sku, -units, -amount)
}

// addNetSales books nothing for an order that will be undone. The cluster's own sums must then come to zero.
func (b ledger) addNetSales(o *changingOrder, sku string, units int64, amount state.Decimal) {
	if !o.isUndone {
		b.add(nameNetSales(sku, o.origin), units, amount)
		b.addCredit(&o.purchase, amount)
		b.addSpending(&o.purchase, amount)
	}
}

func (b ledger) bookShipped(o *changingOrder, g lot, fulfiller string) {
	if !g.item.isDiscount() {
		share := g.sumShares(g.shipped, g.units)
		b.addSales(o, g.sku, fulfiller, g.units, g.sumPrice(g.units)-share)
		g.reported += share
	}
	g.shipped += g.units
}

func (b ledger) bookVoided(o *changingOrder, g lot, fulfiller string) {
	g.shipped -= g.units
	if !g.item.isDiscount() {
		share := g.sumShares(g.shipped, g.units)
		b.addSales(o, g.sku, fulfiller, -g.units, share-g.sumPrice(g.units))
		g.reported -= share
	}
}

// bookCancellation books the units at their price. [ledger.closeChangingOrder] deducts the cancelled discount.
func (b ledger) bookCancellation(p *part, units int64) {
	b.add(accountTotal+"cancelled", units, p.sumPrice(units))
	b.add(accountTotal+"ordered", units, p.sumPrice(units)) // they stay there, even if an edit removes them
	p.cancelled += units
}

func (b ledger) bookRefund(o *changingOrder, goods []lot, store string) {
	for _, g := range goods {
		share := g.sumShares(g.returned, g.units)
		b.addRefund(o, g.sku, store, g.units, g.sumPrice(g.units)-share)
		g.returned, g.refunded = g.returned+g.units, g.refunded+share
	}
}

// reverseOpenShares deducts the discounts of the open units from a refund.
func (b ledger) reverseOpenShares(o *changingOrder, store string) {
	for _, p := range o.basket.listSold() {
		p.reversed = p.sumShares(p.shipped, p.countOpen())
		b.addRefund(o, p.sku, store, 0, -p.reversed)
	}
}

// correctShares prorates the discounts again, and books what that changes for the shipped units.
func (b ledger) correctShares(o *changingOrder) {
	o.basket.prorate()
	for _, p := range o.basket.listSold() {
		share := p.sumShares(0, p.shipped) + p.reversed
		if share != p.reported {
			o.features["shipped share corrected"] = true
			b.addSales(o, p.sku, "", 0, p.reported-share)
			p.reported = share
		}
	}
}

// closeChangingOrder requires that no unit is open. The discount that no sale has got is then cancelled.
func (b ledger) closeChangingOrder(o *changingOrder) {
	discounts := o.basket.sumDiscounts()
	b.add(accountTotal+"ordered", 0, -discounts)
	for _, p := range o.basket.listSold() {
		b.add(accountTotal+"ordered", p.countSold(), p.sumPrice(p.countSold()))
		discounts -= p.reported
	}
	b.add(accountTotal+"cancelled", 0, -discounts)
}
