package action

import (
	"slices"

	"anabranch.dev/operators"
)

// StyleVariants are the SKUs that a customer's interest in a style stands for.
type StyleVariants struct {
	Code     string   `v:"code"`
	SKUs     []string `v:"skus"`   // without the sizes that are wrong for the customer
	IsBought bool     `v:"bought"` // the customer has kept a variant, and the style is no longer in their cart
}

// Limit (customers): Variants of all styles in one recommendation list or store associate's customer card.
// Beyond (forgets shortlist_variants): The styles of the customer's weakest interests are treated as sold out.
const maxShortlistVariants = 1_024

// listStyles returns the variants of the styles among the customer's interests.
func (k *ranking) listStyles() (styles []StyleVariants) {
	isWrongSize := func(sku string) bool { return k.sizes.isWrongSize(k.o, k.r, k.profile, sku, k.now-k.rest) }
	left := maxShortlistVariants
	for i := range k.profile.Interests {
		x := &k.profile.Interests[i]
		first, _ := k.o.openCatalogue().FindStyle(k.r, x.SKU, x.Brand)
		if first == nil {
			continue
		}
		skus, _ := openStyles(k.o).listVariants(k.r, x.SKU, first.Brand)
		left -= len(skus) - 1 // the style's own code is no variant
		if left < 0 {
			operators.CountForgotten(k.r, "shortlist_variants", 1)
			break
		}
		x = k.sizes.addVariantPurchases(k.o, k.r, k.profile, x)
		if x.Bought > 0 {
			skus = slices.DeleteFunc(skus, isWrongSize)
		}
		styles = append(styles, StyleVariants{Code: x.SKU, SKUs: skus, IsBought: x.Bought > 0 && x.InCart == 0})
	}
	return styles
}

// FindVariants returns what an item or an interest of the customer stands for: a style's variants, or the SKU itself.
func (s *Shortlist) FindVariants(code string) StyleVariants {
	if i := slices.IndexFunc(s.Styles, func(style StyleVariants) bool { return style.Code == code }); i >= 0 {
		return s.Styles[i]
	}
	return StyleVariants{Code: code, SKUs: []string{code}}
}
