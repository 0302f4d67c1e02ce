package profile

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
)

// A running total is the fold of a customer's partials, kept up to date fact by fact, for a customer
// who has too many identifiers to fold them each time. It must equal that fold. A fold evicts only
// at its end, so it never forgets an entry's past, whereas a total evicts as it goes. The total
// therefore puts what it evicts aside, and takes it back when the entry comes up again.

// Evicted is an entry for which a running total has no room. One field is set.
type Evicted struct {
	SKU      *SKU      `v:"sku"`
	Brand    *Brand    `v:"brand"`
	Category *Category `v:"category"`
	Case     *Case     `v:"case"`
}

// Overflow keeps the entries that one running total has evicted, by name.
type Overflow interface {
	// PutEntry stores an entry.
	PutEntry(name string, e Evicted)
	// TakeEntry removes and returns an entry, which is empty if there is none.
	TakeEntry(name string) Evicted
}

// Accumulate adds a partial to a running total. An evicted entry resumes when it comes
// up again, as in a fold of all partials. Lists by time need no overflow: what they evict
// stays too old.
func (p *PartialProfile) Accumulate(o *PartialProfile, overflow Overflow, r *ValueRules) {
	rest := *o
	rest.Brands, rest.Cases, rest.Anonymous = nil, nil, nil
	p.copyListsOf(&rest)
	p.mergePartial(&rest)
	p.trimToLimits(r.level, new(Forgotten))
	p.Earlier = mergeEarlier(p.Earlier, o.Earlier)
	p.SKUs = accumulateList(p.SKUs, o.SKUs, overflow,
		func(list []SKU, evicted func(SKU)) []SKU { return p.trimTotalSKUs(list, r.level, evicted) },
		func(x *SKU) string { return "s" + x.SKU }, func(e *Evicted) **SKU { return &e.SKU })
	p.Brands = accumulateList(p.Brands, o.Brands, overflow,
		func(list []Brand, evicted func(Brand)) []Brand { return trimBrands(list, r.level, evicted) },
		func(x *Brand) string { return "b" + x.Brand }, func(e *Evicted) **Brand { return &e.Brand })
	p.Categories = accumulateList(p.Categories, o.Categories, overflow,
		func(list []Category, evicted func(Category)) []Category {
			return evictOldest(list, maxCategories, evicted)
		},
		func(x *Category) string { return "c" + x.Category }, func(e *Evicted) **Category { return &e.Category })
	p.Cases = accumulateList(p.Cases, o.Cases, overflow,
		func(list []Case, evicted func(Case)) []Case { return trimCases(list, r.level, evicted) },
		func(x *Case) string { return "k" + x.Case }, func(e *Evicted) **Case { return &e.Case })
}

// trimTotalSKUs returns the SKUs that a total keeps, and adds the purchases among the others to its earlier ones.
func (p *PartialProfile) trimTotalSKUs(list []SKU, level uint8, evicted func(SKU)) []SKU {
	if level < feature.KeptInterests {
		forgetRepeats(list)
		return evictOldest(list, maxSKUs, evicted)
	}
	g := Goods{SKUs: list, Earlier: p.Earlier}
	g.trimSKUsByKind(new(Forgotten), evicted)
	p.Earlier = g.Earlier
	return g.SKUs
}

func accumulateList[T any, P evictable[T]](total, more []T, overflow Overflow, trim func([]T, func(T)) []T,
	name func(*T) string, field func(*Evicted) **T) []T {
	if len(more) == 0 {
		return total
	}
	more = slices.Clone(more)
	for i := range more {
		e := overflow.TakeEntry(name(&more[i]))
		if *field(&e) != nil {
			P(&more[i]).mergeFrom(*field(&e))
		}
	}
	return trim(mergeLists[T, P](total, more), func(x T) {
		var e Evicted
		*field(&e) = &x
		overflow.PutEntry(name(&x), e)
	})
}
