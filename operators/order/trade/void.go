package trade

import (
	"slices"
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Many tills void a receipt by repeating it with the opposite prices. This file rewrites such lines with negative
// quantities, which is how the other code knows returned goods. docs/reference/topics/sales.md has the rules.

// ReadVoid returns the receipt itself, unless it pays money out for goods that have a negative price.
func ReadVoid(
	c operators.Context, products operators.Broadcast[event.Product], e *event.SaleCompleted,
) *event.SaleCompleted {
	if c.Level() < feature.MinorUnits || !paysOut(e.Lines) {
		return e
	}
	sold := findSoldSKUs(c, products, e.Lines)
	isGoods := func(l event.Line) bool {
		if l.UnitPrice >= 0 || namesNoGoods(l.SKU) || sold[l.SKU] {
			return false
		}
		p := products.Get(c, l.SKU)
		if p == nil || p.WithoutStock {
			return len(sold) == 0 // beside sold goods, it is a voucher
		}
		isAdjustment := p.Currency == e.Currency && -l.UnitPrice < p.Price/2
		return !isAdjustment && p.Decimals == l.Decimals
	}
	if !slices.ContainsFunc(e.Lines, isGoods) {
		return e
	}
	read := *e
	read.Lines = slices.Clone(e.Lines)
	for i, l := range e.Lines {
		if len(sold) == 0 && canBeVoided(c, products, l) || isGoods(l) {
			read.Lines[i].Quantity, read.Lines[i].UnitPrice = -l.Quantity, -l.UnitPrice
		}
	}
	return &read
}

// amountNames are the SKUs that tills and exports give to a line that is only an amount.
var amountNames = []string{"", "adjustment", "coupon", "discount", "rebate", "refund", "voucher"}

func namesNoGoods(sku string) bool {
	return slices.ContainsFunc(amountNames, func(name string) bool { return strings.EqualFold(name, sku) })
}

// paysOut reports whether a receipt has a negative total, but no negative quantity.
func paysOut(lines []event.Line) bool {
	var total state.Decimal
	for i := range lines {
		if lines[i].Quantity < 0 {
			return false
		}
		total += event.LineAmount(&lines[i])
	}
	return total < 0
}

// findSoldSKUs returns the SKUs that a receipt with a negative total sells. A void has none. Its lines with a positive
// price are discounts: they follow the voided goods, and have the SKU of those goods or of a voucher.
func findSoldSKUs(
	c operators.Context, products operators.Broadcast[event.Product], lines []event.Line,
) map[string]bool {
	sold, negative := map[string]bool{}, map[string]bool{}
	for _, l := range lines {
		switch {
		case l.UnitPrice < 0:
			negative[l.SKU] = true
		case l.UnitPrice == 0 || negative[l.SKU]:
		case len(negative) == 0 || !mayBeVoucher(products.Get(c, l.SKU)):
			sold[l.SKU] = true
		}
	}
	return sold
}

// mayBeVoucher takes nil for an SKU that master data lacks. A non-stock product with a price is a fee or a service.
func mayBeVoucher(p *event.Product) bool { return p == nil || p.WithoutStock && p.Price == 0 }

// canBeVoided excludes the lines with a negative price that can't be goods.
func canBeVoided(c operators.Context, products operators.Broadcast[event.Product], l event.Line) bool {
	p := products.Get(c, l.SKU)
	return l.UnitPrice >= 0 || !namesNoGoods(l.SKU) && (p == nil || p.Decimals == l.Decimals)
}

// readNegatedRefund is for a receipt whose returned lines have prices of both signs. No discount is worth more than
// its goods. So if these lines add up to less than nothing, the till has negated the prices as well as the quantities.
func readNegatedRefund(level uint8, e *event.SaleCompleted) *event.SaleCompleted {
	if level < feature.MinorUnits {
		return e
	}
	_, prices := indexSold(e.Lines)
	var refund state.Decimal
	for _, l := range e.Lines {
		if l.Quantity > 0 {
			continue
		}
		isDiscount := l.SKU == "" || prices[event.Line{SKU: l.SKU, UnitPrice: l.UnitPrice}]
		if l.UnitPrice < 0 && isDiscount {
			return e
		}
		refund += NewGoodsLine(event.ResolvedLine{Line: l}).Amount
	}
	if refund >= 0 {
		return e
	}
	read := *e
	read.Lines = slices.Clone(e.Lines)
	for i, l := range e.Lines {
		if l.Quantity < 0 {
			read.Lines[i].UnitPrice = -l.UnitPrice
		}
	}
	return &read
}
