package profile

import "slices"

// Evicted is an entry for which a running total has no room. One field is set.
type Evicted struct {
	SKU      *SKU      `v:"sku"`
	Brand    *Brand    `v:"brand"`
	Category *Category `v:"category"`
	Case     *Case     `v:"case"`
}

// Overflow keeps what a running total has evicted, by name.
type Overflow interface {
	Put(name string, e Evicted)
	// Take removes an entry and returns it, empty if there is none.
	Take(name string) Evicted
}

// Accumulate adds a partial to the running total of many. An entry that was evicted goes on
// from where it was when it comes up again, as it does in a fold of them all. Lists by day or
// time need no overflow: what they evict stays too old.
func (p *Partial) Accumulate(o *Partial, overflow Overflow) {
	rest := *o
	rest.SKUs, rest.Brands, rest.Categories, rest.Cases, rest.Unnamed = nil, nil, nil, nil, nil
	p.merge(&rest)
	p.bound()
	p.SKUs = accumulate(p.SKUs, o.SKUs, maxSKUs, overflow,
		func(x *SKU) string { return "s" + x.SKU }, func(e *Evicted) **SKU { return &e.SKU })
	p.Brands = accumulate(p.Brands, o.Brands, maxBrands, overflow,
		func(x *Brand) string { return "b" + x.Brand }, func(e *Evicted) **Brand { return &e.Brand })
	p.Categories = accumulate(p.Categories, o.Categories, maxCategories, overflow,
		func(x *Category) string { return "c" + x.Category }, func(e *Evicted) **Category { return &e.Category })
	p.Cases = accumulate(p.Cases, o.Cases, maxCases, overflow,
		func(x *Case) string { return "k" + x.Case }, func(e *Evicted) **Case { return &e.Case })
}

func accumulate[T any, P interface {
	item[T]
	kept
}](total, more []T, l limit, overflow Overflow, name func(*T) string, field func(*Evicted) **T) []T {
	if len(more) == 0 {
		return total
	}
	more = slices.Clone(more)
	for i := range more {
		if e := overflow.Take(name(&more[i])); *field(&e) != nil {
			P(&more[i]).add(*field(&e))
		}
	}
	return evict[T, P](union[T, P](total, more), l, func(x T) {
		var e Evicted
		*field(&e) = &x
		overflow.Put(name(&x), e)
	})
}
