package reference

import (
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/vocabulary"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/tenant"
)

// A product page reports its style's code in place of an SKU until the customer chooses a size. Such a click often has
// no brand, so the index of styles has a second row for each SKU, which is found by the code alone:
//
//	RowKey("style", code) | StylePrefix | SKU
//
// A product that was last sent below feature.StyleInterest has no such row, and is found only with its brand.

// formatCodePrefix returns the row prefix of the SKUs of all styles with a code. No [StylePrefix] begins like it.
func formatCodePrefix(code string) string { return operators.RowKey("style", code) }

// HasStyles reports whether any product has a style, and whether style codes count as their variants yet.
func (k Catalogue) HasStyles(r operators.Reader) bool {
	if operators.LevelOf(r) < feature.StyleInterest {
		return false
	}
	_, some := k.Styles.First(r, "")
	return some != nil
}

// FindStyle returns the first variant of the style that an event names in place of an SKU, or nil if the code is no
// style's. brand is the event's, and may be empty. isAmbiguous is true if the code is a style's, but the brand
// does not tell whose: the event has another brand, or it has none and several brands use the code.
//
// A style may have a product record of its own, as a web shop's parent product does. That record has no variant, and
// no other style.
func (k Catalogue) FindStyle(r operators.Reader, code, brand string) (first *event.Product, isAmbiguous bool) {
	if code == "" || !k.HasStyles(r) {
		return nil, false
	}
	parent := k.Products.Get(r, code)
	if parent != nil && (len(parent.Variant) > 0 || parent.Style != "" && !IsStyleCodeOf(parent, code)) {
		return nil, false
	}
	prefixedBrand, bareCode, hasPrefix := strings.Cut(code, tenant.Separator)
	if hasPrefix {
		first = k.findFirstVariant(r, prefixedBrand, bareCode, code)
	}
	if first != nil {
		return first, false
	}
	some, isShared := k.findByCode(r, code)
	if parent != nil && parent.Style == "" && some == nil {
		return nil, false // the usual product without a style, which is spared the hash of a StylePrefix
	}
	if parent != nil {
		brand = parent.Brand
	}
	if some != nil && !isShared && (brand == "" || some.Brand == "" || vocabulary.Equal(brand, some.Brand)) {
		brand = some.Brand
	}
	first = k.findFirstVariant(r, brand, code, code)
	return first, first == nil && some != nil && parent == nil
}

// findFirstVariant returns a style's first product other than the style's own record, or nil.
func (k Catalogue) findFirstVariant(r operators.Reader, brand, style, ownSKU string) *event.Product {
	for p := range k.WalkStyle(r, &event.Product{Brand: brand, Style: style}) {
		if p.SKU != ownSKU {
			return p
		}
	}
	return nil
}

// IsStyleCodeOf reports whether a code names a product's style. The events of a brand's token have the brand's prefix.
func IsStyleCodeOf(p *event.Product, code string) bool {
	return p.Style == code || strings.HasSuffix(code, p.Style) && code == tenant.Qualify(p.Brand, p.Style)
}

// findByCode returns a product whose style has a code, or nil. isShared is true if another brand uses the code too.
func (k Catalogue) findByCode(r operators.Reader, code string) (some *event.Product, isShared bool) {
	prefix := formatCodePrefix(code)
	row, item := k.Styles.First(r, prefix)
	if item == nil {
		return nil, false
	}
	afterBrand := strings.TrimSuffix(row, item.SKU) + "\xff" // no SKU begins with this byte
	return k.Products.Get(r, item.SKU), k.Styles.Seek(r, prefix, afterBrand) != nil
}
