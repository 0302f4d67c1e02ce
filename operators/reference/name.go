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

// checkDisplayName checks the name of a location or an employee. It does not quote the name, which may be personal data.
func checkDisplayName(kind, id, name string) error {
	if len(name) > event.MaxDisplayNameBytes {
		return rejectInvalid("%s %s: its name has %d bytes, at most %d; shorten the name",
			operators.Public(kind), id, len(name), event.MaxDisplayNameBytes)
	}
	return nil
}

// NamesQuestion asks what some SKUs, locations and employees are called. Any key answers it, from feature.ProductNames on.
type NamesQuestion struct {
	SKUs []string `v:"skus"`

	Locations []string `v:"locations" since:"feature.DisplayNames" rare:"true"`
	Staff     []string `v:"staff" since:"feature.DisplayNames" rare:"true"`
}

// NamesAnswer has those of the SKUs that have a name, a style or a variant, and the locations and employees that
// have a name.
type NamesAnswer struct {
	Products []NamedProduct `v:"products"`

	Locations []NamedLocation `v:"locations" since:"feature.DisplayNames" rare:"true"`
	Staff     []NamedEmployee `v:"staff" since:"feature.DisplayNames" rare:"true"`
}

// NamedLocation is what a location is called.
type NamedLocation struct {
	Location string `v:"location"`
	Name     string `v:"name"`
}

// NamedEmployee is what an employee is called, and where they work.
type NamedEmployee struct {
	Staff    string `v:"staff"`
	Location string `v:"location"`
	Name     string `v:"name"`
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
	for _, id := range q.Locations {
		if l := o.Locations.Get(r, id); l != nil && l.Name != "" {
			answer.Locations = append(answer.Locations, NamedLocation{Location: id, Name: l.Name})
		}
	}
	for _, id := range q.Staff {
		if e := o.StaffList.Get(r, id); e != nil && e.Name != "" {
			answer.Staff = append(answer.Staff, NamedEmployee{Staff: id, Location: e.Location, Name: e.Name})
		}
	}
	return answer, nil
}
