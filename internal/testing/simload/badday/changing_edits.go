package badday

import (
	"slices"

	"anabranch.dev/operators/event"
)

// maxDiscounts keeps the discounts below the price of any line of goods.
const maxDiscounts = 2

// nameUnits returns some units as the shop names them, without a price.
func (it *item) nameUnits(units int64) event.Line {
	return event.Line{Line: it.Line.Line, SKU: it.SKU, Quantity: units}
}

func (b basket) findLastNumber() (last int64) {
	for _, it := range b {
		last = max(last, it.Line.Line)
	}
	return last
}

// editOrder makes one change, and perhaps renumbers the lines with it.
func (o *changingOrder) editOrder() bool {
	it, mayRenumber := o.basket[o.rand.IntN(len(o.basket))], true
	switch o.rand.IntN(5) {
	case 0, 1:
		o.addItem()
	case 2:
		if !o.changeQuantity(it) {
			return false
		}
	case 3:
		if it.hasShipped() || !o.keepsGoods(it, it.countWhole((*part).countSold)) {
			return false
		}
		o.basket = slices.DeleteFunc(o.basket, func(other *item) bool { return other == it })
		o.features["line removed"] = true
	case 4:
		if it.hasShipped() {
			return false
		}
		o.changePrice(it)
		mayRenumber = false // with a new price and a new number, it would be a new line
	}
	if mayRenumber && o.oneIn(2) {
		o.renumberItems()
		o.features["lines renumbered"] = true
	}
	o.isEdited, o.features["edit"] = true, true
	if countUnits(o.basket.listGoods(), func(p *part) int64 { return p.returned }) > 0 {
		o.features["edit after a return"] = true
	}
	o.sendVersion()
	return true
}

func (o *changingOrder) sendVersion() {
	e := o.placed
	e.Edit = o.isEdited && o.oneIn(2)
	for _, it := range o.basket {
		e.Lines = append(e.Lines, it.Line)
	}
	o.ledger.correctShares(o)
	o.sendAbout(&o.purchase, 0, "order.placed", &e)
}

// renumberItems shuffles the lines, and numbers them from 1.
func (o *changingOrder) renumberItems() {
	o.rand.Shuffle(len(o.basket), func(i, j int) { o.basket[i], o.basket[j] = o.basket[j], o.basket[i] })
	for i, it := range o.basket {
		it.Line.Line = int64(i + 1)
	}
}

// addItem adds goods, a fee or a discount.
func (o *changingOrder) addItem() {
	switch {
	case o.oneIn(3) && len(o.basket.listParts((*item).isDiscount)) < maxDiscounts:
		o.addDiscount()
	case o.oneIn(6):
		o.appendItem(event.Line{SKU: skuFee, Quantity: 1})
	default:
		o.addGoods()
	}
}

// addDiscount adds a voucher, or a discount with the SKU of an item or a component.
func (o *changingOrder) addDiscount() {
	goods := o.basket.listGoods()
	p := goods[o.rand.IntN(len(goods))]
	o.appendItem(event.Line{SKU: o.pick(skuDiscount, skuDiscount, p.sku, p.item.SKU), Quantity: 1, UnitPrice: -1})
	o.features["discount"] = true
}

func (o *changingOrder) addGoods() {
	goods := o.basket.listGoods()
	switch {
	case len(goods) > 0 && o.oneIn(3):
		o.appendGoods(goods[o.rand.IntN(len(goods))].item.SKU)
	case o.oneIn(3):
		o.appendGoods(o.pick(bundles...))
	default:
		o.appendGoods(o.pick(clothes...))
	}
}

func (o *changingOrder) appendGoods(sku string) {
	if recipes[sku] != nil {
		o.features["bundle"] = true
	}
	if slices.ContainsFunc(o.basket, func(it *item) bool { return it.isGoods() && it.SKU == sku }) {
		o.features["repeated SKU"] = true
	}
	o.appendItem(event.Line{SKU: sku, Quantity: 1 + o.rand.Int64N(3)})
	o.undecided += countUnits(o.basket[len(o.basket)-1].parts, (*part).countOpen)
}

// appendItem takes a line without a number. Of its price, only the sign counts.
func (o *changingOrder) appendItem(l event.Line) {
	it := &item{Line: l}
	it.Line.Line = o.basket.findLastNumber() + 1
	it.parts = o.priceItem(it)
	o.basket = append(o.basket, it)
}

// priceItem draws a price that the order has not used for the item's SKU or its parts. It returns the parts.
func (o *changingOrder) priceItem(it *item) []*part {
	for {
		switch {
		case it.isDiscount():
			it.UnitPrice = -o.drawPrice(1, 9)
		case it.isGoods():
			it.UnitPrice = o.drawPrice(20, 90)
		default:
			it.UnitPrice = o.drawPrice(2, 6)
		}
		parts := divideItem(it)
		prices := []event.Line{{SKU: it.SKU, UnitPrice: it.UnitPrice}}
		for _, p := range parts {
			prices = append(prices, event.Line{SKU: p.sku, UnitPrice: p.price})
		}
		if !slices.ContainsFunc(prices, func(l event.Line) bool { return o.usedPrice[l] }) {
			for _, l := range prices {
				o.usedPrice[l] = true
			}
			return parts
		}
	}
}

// changePrice keeps the cancelled units, even if a bundle gains or loses the line for its rounding remainder.
func (o *changingOrder) changePrice(it *item) {
	cancelled, parts := it.Quantity-it.countWhole((*part).countSold), o.priceItem(it)
	for i, p := range parts {
		p.cancelled = cancelled * p.each
		if len(parts) == len(it.parts) {
			p.decidedAs = it.parts[i].decidedAs
		}
	}
	if len(parts) != len(it.parts) && cancelled < it.Quantity {
		o.features["bundle regrouped"] = true
		o.undecided += it.Quantity - cancelled // one unit of each bundle moves to another line
		if o.store != nil {
			o.store.awaitedPrice = it.UnitPrice
		}
	}
	it.parts = parts
}

// changeQuantity keeps the shipped units. A lower quantity removes cancelled units first.
func (o *changingOrder) changeQuantity(it *item) bool {
	fewer := it.Quantity - (1 + o.rand.Int64N(4))
	cancelled := it.Quantity - it.countWhole((*part).countSold)
	if !it.isGoods() || fewer == 0 || fewer > cancelled+it.countWhole((*part).countOpen) {
		return false
	}
	it.Quantity -= fewer
	for _, p := range it.parts {
		p.cancelled -= min(cancelled, max(0, fewer)) * p.each
		o.undecided += max(0, -fewer) * p.each
	}
	return true
}
