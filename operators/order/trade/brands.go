package trade

import (
	"cmp"
	"iter"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

const (
	// Limit (credit): Brands per sale whose campaigns can be attributed revenue; fewer with long names.
	// Beyond (forgets sale_brands): Further brands' goods are treated as unbranded.
	maxBrands     = 256
	maxBrandBytes = 6 << 10
)

// SumBrands adds up amounts of SKUs by brand, for the revenue of campaigns. It leaves out goods without one.
func SumBrands(c operators.Context, products operators.Broadcast[event.Product], amounts iter.Seq2[string, state.Decimal]) (sums []event.BrandAmount) {
	if c.Level() < feature.CampaignReports {
		return nil
	}
	bytes := 0
	for sku, amount := range amounts {
		p := products.Get(c, sku)
		if p == nil || p.Brand == "" {
			continue
		}
		at, found := slices.BinarySearchFunc(sums, p.Brand, func(b event.BrandAmount, name string) int { return cmp.Compare(b.Brand, name) })
		switch {
		case found:
			sums[at].Amount += amount
		case len(sums) == maxBrands || bytes+len(p.Brand) > maxBrandBytes:
			operators.CountForgotten(c, "sale_brands", 1)
		default:
			sums = slices.Insert(sums, at, event.BrandAmount{Brand: p.Brand, Amount: amount})
			bytes += len(p.Brand)
		}
	}
	return sums
}

// ListKept yields the SKU of each line of goods, and what was paid for its units that have not come back. Goods that
// come back on the receipt itself count against it.
func (b Basket) ListKept(yield func(string, state.Decimal) bool) {
	var returned Basket
	if b.findUnit() != 0 {
		_, returned = b.SplitReceipt()
	}
	isCovered := returned.CoversDiscounts()
	for i := range b {
		var kept state.Decimal
		switch l := &b[i]; {
		case l.IsSold():
			kept = l.findPaid(l.Returned, l.Sold-l.Returned)
		case l.Quantity < 0 && l.UnitPrice > 0 && !isCovered:
			kept = -event.Amount(l.UnitPrice, -l.Quantity, l.Decimals)
		default:
			continue
		}
		if !yield(b[i].SKU, kept) {
			return
		}
	}
	for i := range returned {
		if l := &returned[i]; isCovered && l.IsSold() && !yield(l.SKU, -l.Paid) {
			return
		}
	}
}

// HasSeveralBrands reports whether the goods in a basket have different brands. The empty brand is one of them.
func (b Basket) HasSeveralBrands(c operators.Context, products operators.Broadcast[event.Product]) bool {
	first, hasFirst := "", false
	for i := range b {
		if b[i].UnitPrice < 0 {
			continue
		}
		brand := FindBrand(c, products, b[i].SKU)
		if hasFirst && brand != first {
			return true
		}
		first, hasFirst = brand, true
	}
	return false
}

// FindBrand returns "" for an unknown SKU.
func FindBrand(c operators.Context, products operators.Broadcast[event.Product], sku string) string {
	if p := products.Get(c, sku); p != nil {
		return p.Brand
	}
	return ""
}
