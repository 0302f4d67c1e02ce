package trade

import (
	"slices"
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// A negative price is a discount. But many systems also write what they pay back with a minus sign. This file tells
// the two apart, and gives the lines of a refund the signs that they had when they were sold. It changes only copies.

// HasMinusSign reports whether the lines of a return or cancellation need that.
func HasMinusSign(level uint8, lines []event.Line) bool {
	return level >= feature.SignedRefunds && slices.ContainsFunc(lines, func(l event.Line) bool { return l.UnitPrice < 0 })
}

// soldSKU is what a sale has under one SKU. A discount may have that of the goods which it is for.
type soldSKU struct {
	hasGoods bool
	discount event.Line // the largest, if it has any
}

// ReadRefund returns a copy of a return or cancellation, corrected by the lines that were sold. With ownDiscounts, it may
// state discounts that the sale has under another SKU or not at all, as a return may. [CheckDeductions] limits those.
func ReadRefund(lines, sold []event.Line, ownDiscounts bool) []event.Line {
	skus, prices := indexSold(sold)
	paidBack := indexPaidBack(lines)
	namesDiscount := func(l event.Line) bool {
		s := skus[l.SKU]
		price, isPaidBack := paidBack[l.SKU]
		isBesideGoods := isPaidBack && (price == 0 || price >= -l.UnitPrice)
		switch {
		case prices[event.Line{SKU: l.SKU, UnitPrice: l.UnitPrice}]:
			return true
		case !s.hasGoods:
			return s.discount.UnitPrice < 0 || ownDiscounts
		case l.UnitPrice > s.discount.UnitPrice: // it may be a part of the discount, or of the price
			return l.Line == s.discount.Line || isBesideGoods
		}
		return ownDiscounts && isBesideGoods
	}

	read, refunded := slices.Clone(lines), map[string]state.Decimal{}
	for i, l := range lines {
		if l.UnitPrice < 0 && !namesDiscount(l) {
			read[i].UnitPrice = -l.UnitPrice
			refunded[l.SKU] = max(refunded[l.SKU], -l.UnitPrice)
		}
	}
	if len(refunded) == 0 {
		return read
	}
	// A credit note that has a minus sign on its goods may have either sign on their discount, or on their share of it.
	for i, l := range read {
		s := skus[l.SKU]
		discount := -s.discount.UnitPrice
		if l.UnitPrice <= 0 || discount == 0 {
			continue
		}
		isShare := l.UnitPrice < discount && discount < refunded[l.SKU] && !prices[event.Line{SKU: l.SKU, UnitPrice: l.UnitPrice}]
		if !s.hasGoods || isShare || prices[event.Line{SKU: l.SKU, UnitPrice: -l.UnitPrice}] {
			read[i].UnitPrice = -l.UnitPrice
		}
	}
	return read
}

// indexSold returns a sale's SKUs, and the prices of each, negative ones too.
func indexSold(sold []event.Line) (skus map[string]soldSKU, prices map[event.Line]bool) {
	skus, prices = map[string]soldSKU{}, map[event.Line]bool{}
	for _, l := range sold {
		if l.Quantity < 0 {
			continue
		}
		s := skus[l.SKU]
		if l.UnitPrice >= 0 {
			s.hasGoods = true
		}
		prices[event.Line{SKU: l.SKU, UnitPrice: l.UnitPrice}] = true
		if l.UnitPrice < s.discount.UnitPrice {
			s.discount = l
		}
		skus[l.SKU] = s
	}
	return skus, prices
}

// indexPaidBack returns the highest price of each SKU that a return has without a minus sign. It is 0 if none is stated.
func indexPaidBack(lines []event.Line) map[string]state.Decimal {
	prices := map[string]state.Decimal{}
	for _, l := range lines {
		if l.UnitPrice >= 0 {
			prices[l.SKU] = max(prices[l.SKU], l.UnitPrice)
		}
	}
	return prices
}

// ReadLoneRefund is [ReadRefund] for a return whose sale is not known. No discount is worth more than its goods,
// so a return that adds up to less than nothing has all its signs reversed.
func ReadLoneRefund(level uint8, lines []event.Line) []event.Line {
	if !HasMinusSign(level, lines) {
		return lines
	}
	paidBack := indexPaidBack(lines)
	var sum state.Decimal
	for _, l := range lines {
		if price, isPaidBack := paidBack[l.SKU]; !isPaidBack || price != 0 { // goods without a price may be worth any discount
			sum += event.LineAmount(&l)
		}
	}
	if sum >= 0 {
		return lines
	}
	lines = slices.Clone(lines)
	for i := range lines {
		lines[i].UnitPrice = -lines[i].UnitPrice
	}
	return lines
}

// ReadEarlyRefund is [ReadLoneRefund] for a return whose receipt is not known, and may still be on its way. It may name
// nothing but that receipt's discount, which must not become stock. So it keeps its signs, unless a line has a
// positive price, or a product has a negative one.
//
// From feature.MinorUnits on, such a return is a credit note, unless it has unpriced goods and evident discounts.
// While its receipt may still be on its way, the receipt's key rejects the credit note; see [MayBeDiscounts].
func ReadEarlyRefund(c operators.Context, products operators.Broadcast[event.Product], lines []event.Line) []event.Line {
	showsGoods := func(l event.Line) bool { return l.UnitPrice > 0 || l.UnitPrice < 0 && products.Get(c, l.SKU) != nil }
	if !HasMinusSign(c.Level(), lines) ||
		!slices.ContainsFunc(lines, showsGoods) && !MayBeDiscounts(c, products, lines) {
		return lines
	}
	return ReadLoneRefund(c.Level(), lines)
}

// MayBeDiscounts reports whether only its receipt can tell if a return is a credit note or reverses discounts. That
// is so if no price is positive, and master data has none of the SKUs with a negative price. But beside unpriced goods,
// a line is a discount if it has their SKU or the name of an amount, or if master data has those goods.
func MayBeDiscounts(c operators.Context, products operators.Broadcast[event.Product], lines []event.Line) bool {
	isClear := func(l event.Line) bool { return l.UnitPrice > 0 || products.Get(c, l.SKU) != nil }
	if c.Level() < feature.MinorUnits || !HasMinusSign(c.Level(), lines) || slices.ContainsFunc(lines, isClear) {
		return false
	}
	unpriced := indexPaidBack(lines)
	return len(unpriced) == 0 || slices.ContainsFunc(lines, func(l event.Line) bool {
		_, hasGoods := unpriced[l.SKU]
		return !hasGoods && !namesNoGoods(l.SKU)
	})
}

// namesRefund reports whether an SKU is one of the [amountNames] that do not mean a discount.
func namesRefund(sku string) bool {
	return strings.EqualFold(sku, "refund") || strings.EqualFold(sku, "adjustment")
}

// ListAmountRefunds returns the lines of a return that only pays an amount back, such as a goodwill refund, and their
// sum. It returns nil for any other return. The sale's goods and discounts stay as they are.
func ListAmountRefunds(level uint8, lines, sold []event.Line) (refunds []RefundLine, sum state.Decimal) {
	isOther := func(l event.Line) bool { return l.UnitPrice >= 0 || !namesRefund(l.SKU) }
	if level < feature.MinorUnits || slices.ContainsFunc(lines, isOther) {
		return nil, 0
	}
	skus, _ := indexSold(sold)
	for _, l := range lines {
		if _, isSold := skus[l.SKU]; isSold {
			return nil, 0
		}
		// A line's number is in the id of its fact, so it must be none of the sale's.
		refund := GoodsLine{Line: -l.Line, SKU: l.SKU, Amount: -event.LineAmount(&l), WithoutStock: true}
		refunds = append(refunds, RefundLine{GoodsLine: refund})
		sum += refund.Amount
	}
	return refunds, sum
}

// DropAmountUnits takes the units off the lines of a refund without a known sale that are only an amount.
func DropAmountUnits(c operators.Context, products operators.Broadcast[event.Product], goods []GoodsLine) {
	if c.Level() < feature.MinorUnits {
		return
	}
	for i := range goods {
		if l := &goods[i]; l.Bundle == "" && namesNoGoods(l.SKU) && mayBeVoucher(products.Get(c, l.SKU)) {
			l.Quantity, l.WithoutStock = 0, true
		}
	}
}

// ReadReceiptRefund is for a receipt with lines whose quantity and price are both negative. Such a line takes a discount
// back if goods come back beside it, or if the receipt has given that discount. Otherwise it is the goods that come back.
func ReadReceiptRefund(level uint8, e *event.SaleCompleted) *event.SaleCompleted {
	if level < feature.SignedRefunds || !slices.ContainsFunc(e.Lines, func(l event.Line) bool { return l.Quantity < 0 && l.UnitPrice < 0 }) {
		return e
	}
	if slices.ContainsFunc(e.Lines, func(l event.Line) bool { return l.Quantity < 0 && l.UnitPrice > 0 }) {
		return readNegatedRefund(level, e)
	}
	_, prices := indexSold(e.Lines)
	read := *e
	read.Lines = slices.Clone(e.Lines)
	for i, l := range e.Lines {
		if l.Quantity < 0 && l.UnitPrice < 0 && l.SKU != "" && !prices[event.Line{SKU: l.SKU, UnitPrice: l.UnitPrice}] {
			read.Lines[i].UnitPrice = -l.UnitPrice
		}
	}
	return &read
}

// SplitDeductions reads an order's return as a receipt would. Its deductions are the discounts under an SKU that has
// none in the order, such as a charge for restocking. Only the other lines can be found there.
func SplitDeductions(lines, sold []event.Line) (others, deductions []event.Line) {
	skus, _ := indexSold(sold)
	for _, l := range ReadRefund(lines, sold, true) {
		if l.UnitPrice < 0 && skus[l.SKU].discount.UnitPrice == 0 {
			deductions = append(deductions, l)
		} else {
			others = append(others, l)
		}
	}
	return others, deductions
}

// CheckDeductions refuses a return in which an SKU that was not sold may as well be paid back as deducted. Goods
// without a minus sign show that the sign means a deduction. Otherwise the line must pass for the sale's discount.
func CheckDeductions(c operators.Context, products operators.Broadcast[event.Product], lines, sold []event.Line) error {
	skus, _ := indexSold(sold)
	read := ReadRefund(lines, sold, true)
	for i, l := range lines {
		if skus[l.SKU].hasGoods && l.UnitPrice >= 0 && read[i].UnitPrice >= 0 {
			return nil
		}
	}
	var discounts state.Decimal
	for _, l := range sold {
		if IsDiscount(l) {
			discounts -= event.LineAmount(&l)
		}
	}
	for _, l := range read { // what the return names by its own SKU can't be meant a second time
		if _, isSold := skus[l.SKU]; isSold && IsDiscount(l) {
			discounts += event.LineAmount(&l)
		}
	}
	for _, l := range lines {
		if _, isSold := skus[l.SKU]; isSold || l.UnitPrice >= 0 {
			continue
		}
		if c.Level() >= feature.MinorUnits && strings.EqualFold(l.SKU, "refund") { // it must not pass for a discount
			return operators.Rejectf(CodeLineUnknown,
				"line %d: SKU %q was not sold; to refund an amount, send it in a separate return in the sale's currency",
				l.Line, l.SKU)
		}
		discounts += event.LineAmount(&l)
		p := products.Get(c, l.SKU)
		if discounts < 0 || p != nil && !p.WithoutStock {
			return operators.Rejectf(CodeLineUnknown, "line %d: SKU %q was not sold; to deduct it, list the goods beside it without a minus sign", l.Line, l.SKU)
		}
	}
	return nil
}

// Codes that orders and receipts both refuse an event with.
const (
	// Dead letter: The SKU is not on the referenced order or receipt. Or a cancellation or rejection uses the wrong
	// line number for the SKU.
	// Remedy: Fix the sender.
	CodeLineUnknown = "line_unknown"
	// Dead letter: The return exceeds the quantity shipped or sold, minus earlier returns. A return of an order's
	// unshipped units first waits 7 days for their shipment.
	// Remedy: For an order, redrive once the missing shipment is applied. For a receipt, correct the return.
	CodeReturnExceeds = "return_exceeds"
	// Dead letter: A return arrived after the return period (only at an old feature level).
	// Remedy: Upgrade, then redrive. The return is recorded and raises an alert.
	CodeReturnLate = "return_late"
)
