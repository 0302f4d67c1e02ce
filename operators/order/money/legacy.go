package money

import (
	"cmp"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/state"
)

// TakeBackByLine is [TakeBack] below feature.SpreadDiscounts. It prices each line by itself.
func TakeBackByLine(rows *orderrow.Rows, lines []orderrow.Line, given []event.Line, currency string) (goods []trade.RefundLine) {
	var unrefunded state.Decimal
	for i, g := range given {
		l := &lines[i]
		goods = append(goods, trade.RefundLine{GoodsLine: newGoodsLine(l, g)})
		price := min(max(cmp.Or(g.UnitPrice, l.UnitPrice), min(0, l.UnitPrice)), max(0, l.UnitPrice))
		if cmp.Or(currency, rows.Head.Currency) == rows.Head.Currency {
			unrefunded += event.Amount(l.UnitPrice-price, g.Quantity, l.Decimals)
		}
	}
	storeReturned(rows, lines, given, unrefunded)
	return goods
}
