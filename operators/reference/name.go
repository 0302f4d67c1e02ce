package reference

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// keepNaming returns the product with the stored name, style and variant where it asks to keep them. That request is not stored.
func (o *Operator) keepNaming(r operators.Reader, e *event.Product) *event.Product {
	if !e.KeepName && !e.KeepStyle && !e.KeepVariant {
		return e
	}
	whole, stored := *e, cmp.Or(o.Products.Get(r, e.SKU), new(event.Product))
	if e.KeepName {
		whole.Name = stored.Name
	}
	if e.KeepStyle {
		whole.Style = stored.Style
	}
	if e.KeepVariant {
		whole.Variant = slices.Clone(stored.Variant)
	}
	whole.KeepName, whole.KeepStyle, whole.KeepVariant = false, false, false
	return &whole
}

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

// checkNaming checks a product's name, style and variant. A decoder of records has left out those that would fail.
func checkNaming(e *event.Product) error {
	switch {
	case len(e.Name) > event.MaxProductNameBytes:
		return rejectInvalid("product %s: its name has %d bytes, at most %d", e.SKU, len(e.Name), event.MaxProductNameBytes)
	case e.Style != "" && event.CheckName("style", e.Style) != nil:
		return rejectInvalid("product %s: its style is too long for a key, or has a NUL", e.SKU)
	}
	if err := event.CheckVariant(e.Variant); err != nil {
		return rejectInvalid("product %s: %s", e.SKU, operators.Public(err.Error())) // it quotes no value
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
