package event

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/state"
)

// NewFactItem returns the item for whole units of a product, which is nil if it is unknown. A discount is
// only its negative amount, so that it is never taken for goods that a person has bought.
func NewFactItem(sku string, units int64, amount state.Decimal, p *Product) FactItem {
	switch {
	case amount < 0:
		return FactItem{Amount: amount}
	case p == nil:
		return FactItem{SKU: sku, Quantity: units, Amount: amount}
	}
	return FactItem{SKU: sku, Brand: p.Brand, Category: p.Category, Quantity: units, Amount: amount}
}

// MarkNonStock sets WithoutStock from the item's product, which may be nil. A discount is never marked.
func (x *FactItem) MarkNonStock(level uint8, p *Product) {
	if p != nil && p.WithoutStock && x.Amount >= 0 && level >= feature.EarnedValue {
		x.WithoutStock = true
	}
}
