package event

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/vocabulary"
	"anabranch.dev/state"
)

// Limits of what names a product. An alert names a dozen, and must fit into a row.
const (
	// Limit (reference, bytes): A product's `name`, or all its `variant` options together.
	// Beyond (refusal): The product is stored without the oversized field, which is reported as an unknown field.
	MaxProductNameBytes = 1 << 10
	// Limit (reference): Options of a product's variant.
	// Beyond (refusal): The product is stored without `variant`, which is reported as an unknown field.
	maxOptions = 8
)

// TrimToLevel lets products be described during an upgrade, without the fields that earlier releases ignored.
func (e *Product) TrimToLevel(level uint64) state.Visitable {
	trimmed := *e
	if level < feature.ProductNames {
		trimmed.Name, trimmed.Style, trimmed.Variant = "", "", nil
	}
	if level < feature.KeptNames {
		trimmed.KeepName, trimmed.KeepStyle, trimmed.KeepVariant = false, false, false
	}
	return &trimmed
}

// CheckVariant returns why some options can't be a product's variant, or nil.
func CheckVariant(variant []Attribute) error {
	if len(variant) > maxOptions {
		return fmt.Errorf("its variant has %d options, at most %d", len(variant), maxOptions)
	}
	bytes := 0
	for i, option := range variant {
		if vocabulary.Equal(option.Name, "") {
			return fmt.Errorf("variant[%d] has no name, such as size", i)
		}
		if slices.ContainsFunc(variant[:i], func(earlier Attribute) bool { return vocabulary.Equal(earlier.Name, option.Name) }) {
			return fmt.Errorf("variant[%d] repeats the name of an option", i)
		}
		bytes += len(option.Name) + len(option.Value)
	}
	if bytes > MaxProductNameBytes {
		return fmt.Errorf("its variant has %d bytes, at most %d", bytes, MaxProductNameBytes)
	}
	return nil
}

// FormatVariant returns the values of a product's options, such as "M, white".
func FormatVariant(variant []Attribute) string {
	values := make([]string, len(variant))
	for i, option := range variant {
		values[i] = option.Value
	}
	return strings.Join(values, ", ")
}

// FormatProduct returns how a sentence names a product, such as "Oxford shirt, M, white (shirt-m)". One without a
// name and a variant is just its SKU. Offers store the text, so a change of wording needs a feature level.
func FormatProduct(sku, name string, variant []Attribute) string {
	text := cmp.Or(name, sku)
	if len(variant) > 0 {
		text += ", " + FormatVariant(variant)
	}
	if name != "" {
		text += " (" + sku + ")"
	}
	return text
}

// StyleStock shows which variants of a style are in stock.
type StyleStock struct {
	Brand string `v:"brand"` // the style's brand
	// Up to 8 variants that are in stock, beginning with those at the customer's location.
	Variants []VariantStock `v:"variants"`
	// True if only the sizes that the customer has bought and kept are counted.
	IsOwnSize bool `v:"own_size"`
	// True if some variants are not counted, because the style has too many or a stock lookup failed.
	IsPartial bool `v:"partial"`
}

// VariantStock is the stock of one variant of a style.
type VariantStock struct {
	SKU       string `v:"sku"`             // the variant
	Here      int64  `v:"stock_here"`      // the available units at the customer's location
	Elsewhere int64  `v:"stock_elsewhere"` // the available units at all other locations
}

// ReviewCounted ("review.counted", → product, location and day) adds a review to the sums that reports read. It names no person.
type ReviewCounted struct {
	SKU      string     `v:"sku"`
	Location string     `v:"location"`
	Channel  string     `v:"channel"`
	Rating   int64      `v:"rating"` // 0: it has none
	Time     state.Time `v:"time"`
}
