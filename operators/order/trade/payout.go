package trade

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Beside returned goods, a line with a positive amount need not be a purchase. A small amount may take back the coupon
// of those goods, and a large amount may pay their refund as store credit.

// sumReturned returns the amount of the lines that have a negative quantity and a positive price.
func sumReturned(lines []event.Line) (sum state.Decimal) {
	for i := range lines {
		if l := &lines[i]; l.Quantity < 0 && l.UnitPrice > 0 {
			sum += event.Amount(l.UnitPrice, -l.Quantity, l.Decimals)
		}
	}
	return sum
}

// readReversedDiscounts gives a line that takes back a discount the signs of a returned discount.
func readReversedDiscounts(e *event.SaleCompleted) *event.SaleCompleted {
	returned, read := sumReturned(e.Lines), e
	if returned == 0 {
		return e
	}
	for i, l := range e.Lines {
		if l.Quantity <= 0 || l.UnitPrice <= 0 || !namesNoGoods(l.SKU) || event.LineAmount(&l) >= returned/2 {
			continue
		}
		if read == e {
			read = new(*e)
			read.Lines = slices.Clone(e.Lines)
		}
		read.Lines[i].Quantity, read.Lines[i].UnitPrice = -l.Quantity, -l.UnitPrice
	}
	return read
}

// DropStoreCredit returns a receipt without the lines that pay its refund as store credit. The customer has bought
// nothing with that credit yet, and the later purchase would count the amount a second time.
func DropStoreCredit(
	c operators.Context, products operators.Broadcast[event.Product], e *event.SaleCompleted,
) *event.SaleCompleted {
	returned := sumReturned(e.Lines)
	if returned == 0 || c.Level() < feature.EarnedValue {
		return e
	}
	isCredit := func(l event.Line) bool {
		if !l.IsSold() || event.LineAmount(&l) < returned/2 || event.LineAmount(&l) > returned {
			return false
		}
		p := products.Get(c, l.SKU)
		return mayBeVoucher(p) && (p != nil || namesNoGoods(l.SKU))
	}
	if !slices.ContainsFunc(e.Lines, isCredit) {
		return e
	}
	read := *e
	read.Lines = slices.DeleteFunc(slices.Clone(e.Lines), isCredit)
	return &read
}
