package reference

import (
	"slices"

	"anabranch.dev/internal/vocabulary"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// Limits of what names a product. An alert names a dozen, and must fit into a row.
const (
	// Limit (reference, bytes): The name of a product, and all options of its variant together.
	// Beyond (refusal): The record is refused with `reference_invalid`.
	maxNameBytes = 1 << 10
	// Limit (reference): Options of a product's variant.
	// Beyond (refusal): The record is refused with `reference_invalid`.
	maxOptions = 8
)

// dropEmptyOptions leaves out the options without a value. A mapping names every option that any product has.
func dropEmptyOptions(e *event.Product) *event.Product {
	isEmpty := func(option event.Attribute) bool { return option.Value == "" }
	if !slices.ContainsFunc(e.Variant, isEmpty) {
		return e
	}
	e = new(*e)
	e.Variant = slices.DeleteFunc(slices.Clone(e.Variant), isEmpty)
	return e
}

// checkNaming checks a product's name, style and variant.
func checkNaming(e *event.Product) error {
	switch {
	case len(e.Name) > maxNameBytes:
		return rejectInvalid("product %s: its name has %d bytes, at most %d", e.SKU, len(e.Name), maxNameBytes)
	case e.Style != "" && event.CheckName("style", e.Style) != nil:
		return rejectInvalid("product %s: its style is too long for a key, or has a NUL", e.SKU)
	case len(e.Variant) > maxOptions:
		return rejectInvalid("product %s: its variant has %d options, at most %d", e.SKU, len(e.Variant), maxOptions)
	}
	bytes := 0
	for i, option := range e.Variant {
		if vocabulary.Equal(option.Name, "") {
			return rejectInvalid("product %s: variant[%d] has no name, such as size", e.SKU, i)
		}
		if slices.ContainsFunc(e.Variant[:i], func(earlier event.Attribute) bool { return vocabulary.Equal(earlier.Name, option.Name) }) {
			return rejectInvalid("product %s: variant[%d] repeats the name of an option", e.SKU, i)
		}
		bytes += len(option.Name) + len(option.Value)
	}
	if bytes > maxNameBytes {
		return rejectInvalid("product %s: its variant has %d bytes, at most %d", e.SKU, bytes, maxNameBytes)
	}
	return nil
}

// NamesQuestion asks what some SKUs are called. Any key answers it, from feature.ProductNames on.
type NamesQuestion struct {
	SKUs []string `v:"skus"`
}

// NamesAnswer has those of the SKUs that have a name, a style or a variant.
type NamesAnswer struct {
	Products []NamedProduct `v:"products"`
}

// NamedProduct is what an SKU is called, and whose it is.
type NamedProduct struct {
	SKU     string            `v:"sku"`
	Brand   string            `v:"brand"`
	Name    string            `v:"name"`
	Style   string            `v:"style"`
	Variant []event.Attribute `v:"variant"`
}

func (o *Operator) answerNames(r operators.Reader, q *NamesQuestion) (*NamesAnswer, error) {
	answer := new(NamesAnswer)
	for _, sku := range q.SKUs {
		if p := o.Products.Get(r, sku); p != nil && (p.Name != "" || p.Style != "" || len(p.Variant) > 0) {
			answer.Products = append(answer.Products, NamedProduct{SKU: sku, Brand: p.Brand, Name: p.Name, Style: p.Style, Variant: p.Variant})
		}
	}
	return answer, nil
}
