package till

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/state"
)

// This file reads the lines of a receipt in the same way for live and imported sales.

// dropEmptyLines returns a receipt without the lines whose quantity the cashier has set to 0.
func dropEmptyLines(e *event.SaleCompleted) *event.SaleCompleted {
	if !slices.ContainsFunc(e.Lines, func(l event.Line) bool { return l.Quantity == 0 }) {
		return e
	}
	read := *e
	read.Lines, read.EPCs = nil, nil
	for i, l := range e.Lines {
		if l.Quantity == 0 {
			continue
		}
		read.Lines = append(read.Lines, l)
		if i < len(e.EPCs) {
			read.EPCs = append(read.EPCs, e.EPCs[i])
		}
	}
	return &read
}

// readSigns returns a receipt in which returned goods have a negative quantity, and only discounts a negative price.
func (o *Sales) readSigns(c operators.Context, sent *event.SaleCompleted) *event.SaleCompleted {
	if void := trade.ReadVoid(c, o.Products, sent); void != sent {
		return void
	}
	return o.readRefund(c, sent)
}

// readRefund is readSigns for a receipt that is no void.
func (o *Sales) readRefund(c operators.Context, sent *event.SaleCompleted) *event.SaleCompleted {
	return trade.ReadReversedDiscounts(c, o.Products, trade.ReadReceiptRefund(c.Level(), sent))
}

// readAsBooked returns the lines of a resent receipt as the stored receipt has them. The receipt may have been booked
// at an earlier feature level, which read its signs differently.
func (o *Sales) readAsBooked(c operators.Context, sent *event.SaleCompleted, stored *Receipt) []event.Line {
	for _, level := range []uint8{feature.SignedRefunds - 1, feature.SignedRefunds} {
		lines := trade.ReadReceiptRefund(min(level, c.Level()), sent).Lines
		if stored.hashContent() == hashSale(lines) {
			return lines
		}
	}
	return o.readSigns(c, sent).Lines
}

// findUnit returns the [trade.Item.Unit] of a new receipt, or 0 if the receipt has no discount to prorate.
func findUnit(level uint8, e *event.SaleCompleted) state.Decimal {
	if !slices.ContainsFunc(e.Lines, func(l event.Line) bool { return l.UnitPrice < 0 }) {
		return 0
	}
	return trade.FindUnit(level, e.Currency)
}

// deductReturnedShares moves the discounts that come back on a receipt into the amounts of the returned goods.
func deductReturnedShares(returned []trade.GoodsLine, resolved []event.ResolvedLine, unit state.Decimal) {
	if unit != 0 && len(returned) > 0 {
		_, basket := trade.NewBasket(resolved, unit).SplitReceipt()
		basket.DeductShares(returned)
	}
}

// describeForBuyer returns a booked receipt for the buyer's history.
func (o *Sales) describeForBuyer(
	c operators.Context, booked *event.SaleCompleted, resolved []event.ResolvedLine, unit state.Decimal,
) *event.SaleCompleted {
	return trade.DropStoreCredit(c, o.Products, o.describeShares(c, booked, resolved, unit))
}

// describeShares gives each line of goods its discount share if the receipt has several brands. The buyer's history
// knows a discount only as an amount.
func (o *Sales) describeShares(
	c operators.Context, booked *event.SaleCompleted, resolved []event.ResolvedLine, unit state.Decimal,
) *event.SaleCompleted {
	if unit == 0 {
		return booked
	}
	basket := trade.NewBasket(resolved, unit)
	if !basket.HasSeveralBrands(c, o.Products) {
		return booked
	}
	sold, returned := basket.SplitReceipt()
	described := *booked
	described.Lines = sold.ListWithShares()
	for _, l := range returned.ListWithShares() {
		l.Quantity = -l.Quantity
		described.Lines = append(described.Lines, l)
	}
	return &described
}
