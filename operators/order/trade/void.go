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

// ReadVoid takes a receipt as it was sent. It returns the receipt itself, unless goods come back at a negative price.
func ReadVoid(
	c operators.Context, products operators.Broadcast[event.Product], e *event.SaleCompleted,
) *event.SaleCompleted {
	if c.Level() < feature.MinorUnits {
		return e
	}
	r := voidReader{c: c, products: products, receipt: e}
	for i := range e.Lines {
		if l := &e.Lines[i]; l.Quantity > 0 {
			r.total += event.LineAmount(l)
		}
	}
	if r.total >= 0 && !slices.ContainsFunc(e.Lines, r.mayBeExchanged) {
		return e // as for most receipts with discounts
	}
	r.findSold()
	goods := r.findGoods()
	if len(goods) == 0 {
		return e
	}
	read := *e
	read.Lines = slices.Clone(e.Lines)
	for i, l := range e.Lines {
		var isReversed bool
		switch {
		case r.isVoid():
			isReversed = canBeVoided(c, products, l)
		case l.UnitPrice > 0: // it may be the discount of the exchanged goods
			isReversed = goods[l.SKU] || namesNoGoods(l.SKU) && !r.sold[l.SKU]
		default:
			isReversed = r.isGoods(l)
		}
		if isReversed {
			read.Lines[i].Quantity, read.Lines[i].UnitPrice = -l.Quantity, -l.UnitPrice
		}
	}
	return &read
}

// voidReader is the state of [ReadVoid].
type voidReader struct {
	c        operators.Context
	products operators.Broadcast[event.Product]
	receipt  *event.SaleCompleted

	total state.Decimal   // of the lines with a positive quantity
	sold  map[string]bool // the SKUs that those lines sell
}

// isVoid reports whether the receipt pays money out and sells nothing. Otherwise it is at most an exchange.
func (r *voidReader) isVoid() bool { return r.total < 0 && len(r.sold) == 0 }

// findListPrice returns 0 unless the product has a price in the receipt's currency.
func (r *voidReader) findListPrice(p *event.Product) state.Decimal {
	if p == nil || p.Currency != r.receipt.Currency {
		return 0
	}
	return p.Price
}

// mayBeExchanged rules out ordinary discounts without allocating.
func (r *voidReader) mayBeExchanged(l event.Line) bool {
	if !r.isGoods(l) {
		return false
	}
	var net state.Decimal
	for i := range r.receipt.Lines {
		if other := &r.receipt.Lines[i]; other.SKU == l.SKU {
			net += event.LineAmount(other)
		}
	}
	return net < 0
}

// isGoods reports whether a line with a negative price is goods that come back, rather than a discount.
func (r *voidReader) isGoods(l event.Line) bool {
	if !IsDiscount(l) || r.sold[l.SKU] {
		return false
	}
	p := r.products.Get(r.c, l.SKU)
	if p == nil || p.WithoutStock {
		return r.isVoid() && !namesNoGoods(l.SKU) // beside sold goods, it is a voucher
	}
	if !isStocked(p, l) {
		return false
	}
	if price := r.findListPrice(p); price > 0 {
		return -l.UnitPrice >= price/2 // less is a price adjustment
	}
	return r.total < 0 // master data may have a discount as a product
}

// findGoods returns the SKUs that come back at a negative price.
func (r *voidReader) findGoods() map[string]bool {
	goods, returned := map[string]bool{}, map[string]bool{}
	var refund state.Decimal
	for _, l := range r.receipt.Lines {
		if l.Quantity < 0 {
			returned[l.SKU] = true
			refund += NewGoodsLine(event.ResolvedLine{Line: l}).Amount
		}
	}
	// A till that has negative quantities needs negative prices for goods only to void an exchange.
	if len(returned) > 0 && (refund > 0 || !r.isVoid()) {
		return nil
	}
	for _, l := range r.receipt.Lines {
		if r.isGoods(l) && !returned[l.SKU] {
			goods[l.SKU] = true
		}
	}
	return goods
}

// findSold sets the SKUs that the receipt sells. Its other lines with a positive price reverse discounts: they have
// the SKU of goods that come back, or of a voucher.
func (r *voidReader) findSold() {
	net, negative := map[string]state.Decimal{}, map[string]bool{}
	var paidBack state.Decimal
	hasProduct := false // master data has some of the goods, so an SKU that it lacks is probably no goods
	for _, l := range r.receipt.Lines {
		if l.Quantity > 0 {
			net[l.SKU] += event.LineAmount(&l)
		}
		if IsDiscount(l) {
			negative[l.SKU] = true
			paidBack -= event.LineAmount(&l)
			hasProduct = hasProduct || isStocked(r.products.Get(r.c, l.SKU), l)
		}
	}
	r.sold = map[string]bool{}
	earlier := map[string]bool{} // the SKUs of the negative lines so far
	for _, l := range r.receipt.Lines {
		if IsDiscount(l) {
			earlier[l.SKU] = true
		}
		if l.Quantity < 0 || l.UnitPrice <= 0 {
			continue
		}
		isDiscount := false
		switch {
		case negative[l.SKU] && r.total < 0:
			isDiscount = earlier[l.SKU] || r.isSmallPart(l, net[l.SKU])
		case negative[l.SKU]:
			isDiscount = earlier[l.SKU] && r.isSmallPart(l, net[l.SKU])
		case !mayBeVoucher(r.products.Get(r.c, l.SKU)):
		case namesNoGoods(l.SKU):
			isDiscount = net[l.SKU] < paidBack // otherwise the customer buys a voucher
		default:
			isDiscount = r.total < 0 && (len(earlier) > 0 || hasProduct)
		}
		if !isDiscount {
			r.sold[l.SKU] = true
		}
	}
	if r.total >= 0 {
		r.addComponents()
	}
}

// isSmallPart reports whether a line with a positive price is too small to be the goods of its SKU, whose lines add up
// to net.
func (r *voidReader) isSmallPart(l event.Line, net state.Decimal) bool {
	if price := r.findListPrice(r.products.Get(r.c, l.SKU)); price > 0 {
		return net < 0 && l.UnitPrice < price
	}
	return event.LineAmount(&l) < -net
}

// addComponents counts the components of sold bundles as sold, since a discount may have the SKU of one.
func (r *voidReader) addComponents() {
	// The caller reports an error when it resolves the lines itself.
	resolved, _ := event.ResolveLines(r.c, r.products, r.receipt.Lines, r.receipt.Currency)
	for _, l := range resolved {
		if l.Bundle != nil && r.sold[l.Bundle.SKU] {
			r.sold[l.SKU] = true
		}
	}
}

// ListUnclear returns the discounts of a receipt that may as well be goods which were sold at that price. It takes
// the receipt's lines as they were read, and resolved.
func ListUnclear(
	c operators.Context, products operators.Broadcast[event.Product], read []event.Line, resolved []event.ResolvedLine,
) (unclear []event.Line) {
	if c.Level() < feature.MinorUnits {
		return nil
	}
	hasGoods := func(sku string) bool {
		return slices.ContainsFunc(resolved, func(l event.ResolvedLine) bool {
			return l.UnitPrice >= 0 && (l.SKU == sku || l.Bundle != nil && l.Bundle.SKU == sku)
		})
	}
	for _, l := range read {
		if IsDiscount(l) && isStocked(products.Get(c, l.SKU), l) && !hasGoods(l.SKU) {
			unclear = append(unclear, l)
		}
	}
	return unclear
}

// amountNames are the SKUs that tills and exports give to a line that is only an amount.
var amountNames = []string{"", "adjustment", "coupon", "discount", "rebate", "refund", "voucher"}

func namesNoGoods(sku string) bool {
	return slices.ContainsFunc(amountNames, func(name string) bool { return strings.EqualFold(name, sku) })
}

// isStocked reports whether master data says that a line can be goods from a shelf. p is nil for an unknown SKU.
func isStocked(p *event.Product, l event.Line) bool {
	return p != nil && !p.WithoutStock && p.Decimals == l.Decimals && !namesNoGoods(l.SKU)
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
