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

// sumReturned returns the amount of the returned goods, less their returned discounts.
func sumReturned(lines []event.Line) (sum state.Decimal) {
	for _, l := range lines {
		if l.Quantity < 0 {
			l.Quantity = -l.Quantity
			sum += event.LineAmount(&l)
		}
	}
	return max(0, sum)
}

// sumSold returns the amount of the lines that have a positive quantity, apart for the chosen lines and the others.
func sumSold(lines []event.Line, isChosen func(event.Line) bool) (chosen, others state.Decimal) {
	for _, l := range lines {
		switch {
		case l.Quantity <= 0:
		case isChosen(l):
			chosen += event.LineAmount(&l)
		default:
			others += event.LineAmount(&l)
		}
	}
	return chosen, others
}

// ReadReversedDiscounts gives the lines that take back a discount the signs of a returned discount. It applies only to
// a receipt that pays out money or store credit. In any other receipt, such a line may be a voucher for the rest of the refund.
func ReadReversedDiscounts(
	c operators.Context, products operators.Broadcast[event.Product], e *event.SaleCompleted,
) *event.SaleCompleted {
	returned := sumReturned(e.Lines)
	if returned == 0 || c.Level() < feature.MinorUnits {
		return e
	}
	isAmount := func(l event.Line) bool {
		return l.Quantity > 0 && l.UnitPrice > 0 && namesNoGoods(l.SKU) && mayBeVoucher(products.Get(c, l.SKU))
	}
	// A large amount is store credit, which pays the refund out instead of money.
	creditSKUs := map[string]bool{}
	for _, l := range e.Lines {
		if isAmount(l) && event.LineAmount(&l) >= returned/2 {
			creditSKUs[l.SKU] = true
		}
	}
	isDiscount := func(l event.Line) bool { return isAmount(l) && !creditSKUs[l.SKU] }
	amounts, bought := sumSold(e.Lines, isAmount)
	reversed, _ := sumSold(e.Lines, isDiscount)
	if reversed == 0 || reversed >= returned/2 || reversed+bought >= returned || amounts+bought > returned {
		return e
	}
	read := *e
	read.Lines = slices.Clone(e.Lines)
	for i, l := range e.Lines {
		if isDiscount(l) {
			read.Lines[i].Quantity, read.Lines[i].UnitPrice = -l.Quantity, -l.UnitPrice
		}
	}
	return &read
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
		p := products.Get(c, l.SKU)
		return l.Quantity > 0 && l.UnitPrice > 0 && mayBeVoucher(p) && (p != nil || namesNoGoods(l.SKU))
	}
	// Credit can pay only the part of the refund that buys nothing else. A small amount is more likely a fee, unless
	// it is exactly that part.
	credit, bought := sumSold(e.Lines, isCredit)
	if left := returned - bought; credit == 0 || credit > left || credit < min(left, returned/2) {
		return e
	}
	read := *e
	read.Lines = slices.DeleteFunc(slices.Clone(e.Lines), isCredit)
	return &read
}
