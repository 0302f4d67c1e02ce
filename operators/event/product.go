package event

import (
	"cmp"
	"strings"

	"anabranch.dev/state"
)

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

// ReviewCounted ("review.counted", → product, location and day) adds a review to the sums that reports read. It names no person.
type ReviewCounted struct {
	SKU      string     `v:"sku"`
	Location string     `v:"location"`
	Channel  string     `v:"channel"`
	Rating   int64      `v:"rating"` // 0: it has none
	Time     state.Time `v:"time"`
}
