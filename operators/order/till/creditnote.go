package till

import (
	"cmp"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/state"
)

// takeReturn is [storedSale.takeLines] for a return that may write what it pays back with a minus sign.
func (o *Sales) takeReturn(
	c operators.Context, sale *storedSale, e *event.ReturnReceived,
) (_ []trade.RefundLine, credit state.Decimal, err error) {
	if !trade.HasMinusSign(c.Level(), e.Lines) {
		return sale.takeLines(c.Level(), e)
	}
	sold := sale.listSold()
	refunds, sum := trade.ListAmountRefunds(c.Level(), e.Lines, sold)
	if refunds != nil && cmp.Or(e.Currency, sale.currency) == sale.currency {
		return refunds, sum, nil
	}
	if err := trade.CheckDeductions(c, o.Products, e.Lines, sold); err != nil {
		return nil, 0, err
	}
	read := *e
	read.Lines = trade.ReadRefund(e.Lines, sold, true)
	return sale.takeLines(c.Level(), &read)
}
