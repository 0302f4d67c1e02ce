// Package tenant says how the names of a brand that shares a cluster with others are told from theirs, and lets a
// list show only such a brand's part of each item.
//
// Whatever a brand's token makes, such as an SKU or an order number, is stored with the brand and a colon before it.
// To the operators these are names like any other, so no decision pays for tenants.
//
// Start at [Qualify].
package tenant

import (
	"strings"

	"anabranch.dev/operators"
)

// Separator follows the brand in a name.
const Separator = ":"

// Qualify returns a name of a brand as it is stored.
func Qualify(brand, name string) string { return brand + Separator + name }

// FindPrefix returns the brand that a name begins with, and its separator. It returns "" for any other name.
func FindPrefix(name string) string { return name[:strings.Index(name, Separator)+1] }

// The filters by which a list shows goods. The values of [OnlySKUs] are a brand's prefix, and those of its SKUs that lack it.
const (
	FilterSKU = "sku"
	OnlySKUs  = operators.FilterOnly + FilterSKU
)

// FilterGiven finds the products that the retailer has given a brand, which lack its prefix.
const FilterGiven = "given_brand"

// TagProduct lets [FilterGiven] find a product.
func TagProduct(to operators.Listing, sku, brand string) {
	if FindPrefix(sku) != Qualify(brand, "") {
		to.Tag(FilterGiven, brand)
	}
}

// TagSKU lets both filters find an item by an SKU.
func TagSKU(to operators.Listing, sku string) {
	to.Tag(FilterSKU, sku)
	to.Tag(FilterSKU, FindPrefix(sku))
}

// ShowsSKU reports whether the page that is being read may show a line with an SKU.
func ShowsSKU(to operators.Listing, sku string) bool {
	return to.Selects(OnlySKUs, sku) || ShowsWhole(to, sku)
}

// ShowsWhole reports whether the page may show all about something, because it is for the retailer, or for the brand that has named it.
func ShowsWhole(to operators.Listing, name string) bool {
	return to.Selects(OnlySKUs, FindPrefix(name))
}
