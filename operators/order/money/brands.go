package money

import (
	"maps"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/state"
)

// A buyer's history knows a discount only as an amount, which is enough for a purchase of one brand. For an order
// with several brands, the history gets the goods at the amounts paid, and each later change of a brand's discount.

// Products is the master data that has the brands.
type Products = operators.Broadcast[event.Product]

// IsByBrand reports whether the buyer's history must be told each brand's discount. s may be nil.
func IsByBrand(c operators.Context, products Products, s *Spread) bool {
	if s == nil || s.unit == 0 || !s.head.Known {
		return false
	}
	return s.head.ReadExtras().Proration.IsByBrand || s.ordered.HasSeveralBrands(c, products)
}

// ReplaceDiscounts returns the lines that a first decision reports as bought, with the goods' shares in place of the
// discounts. It requires [IsByBrand].
func (s *Spread) ReplaceDiscounts(c operators.Context, products Products, bought []event.Line) (lines []event.Line) {
	if !s.sold.CoversDiscounts() {
		return bought
	}
	for _, l := range bought {
		if l.UnitPrice >= 0 {
			lines = trade.AppendWithShare(lines, l, s.DiscountOf(l.Line, l.Quantity))
		}
	}
	s.head.EditExtras().Proration = s.sumBrands(c, products)
	return lines
}

// DropDiscounts returns the changed lines that the buyer's history is told.
func DropDiscounts(head *orderrow.Head, changed []event.Line) []event.Line {
	if told := head.ReadExtras().Proration; told == nil || !told.IsByBrand {
		return changed
	}
	return slices.DeleteFunc(slices.Clone(changed), func(l event.Line) bool { return l.UnitPrice < 0 })
}

// DivideByBrand returns by how much the buyer's spending has changed with each brand's discount, and a number that
// tells the result from earlier ones. It requires [IsByBrand]. spent is [Corrections.Spent], which applies only as long
// as the history has got the order's discount lines.
func (s *Spread) DivideByBrand(
	c operators.Context, products Products, spent state.Decimal,
) (changes []event.BrandAmount, number int64) {
	told, now := s.head.ReadExtras().Proration, s.sumBrands(c, products)
	if told.IsByBrand {
		spent = told.Total - now.Total
	}
	byBrand := map[string]state.Decimal{"": spent}
	for _, b := range told.Brands {
		byBrand[b.Brand] += b.Amount
		byBrand[""] -= b.Amount
	}
	for _, b := range now.Brands {
		byBrand[b.Brand] -= b.Amount
		byBrand[""] += b.Amount
	}
	for _, brand := range slices.Sorted(maps.Keys(byBrand)) {
		if byBrand[brand] != 0 {
			changes = append(changes, event.BrandAmount{Brand: brand, Amount: byBrand[brand]})
		}
	}
	if len(changes) > 0 {
		s.row.Notices++
		s.storeRow()
		s.head.EditExtras().Proration = now
	}
	return changes, s.row.Notices
}

// sumBrands returns the discounts of the units that count as the buyer's spending: the sold and the expired units.
func (s *Spread) sumBrands(c operators.Context, products Products) *orderrow.Proration {
	sums := &orderrow.Proration{IsByBrand: true}
	sums.Brands = trade.SumBrands(c, products, func(yield func(string, state.Decimal) bool) {
		for i := range s.lines {
			sold := s.sold[i].Sold
			expired := s.ordered[i].DiscountOf(sold, s.lines[i].Expired)
			share := s.sold[i].DiscountOf(0, sold) + max(expired, s.stranded.findShare(i))
			sums.Total += share
			if share != 0 && !yield(s.lines[i].SKU, share) {
				return
			}
		}
	})
	return sums
}

// lowerBrandDiscount notes a discount that the history has lost because goods were cancelled below their price.
func (s *Spread) lowerBrandDiscount(c operators.Context, products Products, sku string, amount state.Decimal) {
	before := s.head.ReadExtras().Proration
	if before == nil || !before.IsByBrand {
		return
	}
	told := &orderrow.Proration{IsByBrand: true, Total: before.Total - amount, Brands: slices.Clone(before.Brands)}
	brand := trade.FindBrand(c, products, sku)
	if at := slices.IndexFunc(told.Brands, func(b event.BrandAmount) bool { return b.Brand == brand }); at >= 0 {
		told.Brands[at].Amount -= amount
	}
	s.head.EditExtras().Proration = told
}
