package reference

import (
	"iter"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/vocabulary"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// Styled is the row that a product has in the index of styles. The product's own broadcast can't tell that,
// since it may lag behind.
type Styled struct {
	Row string `v:"row"`

	CodeRow string `v:"code_row" since:"feature.StyleInterest" rare:"true"` // see [formatCodePrefix]
}

// StylePrefix is the row prefix of the SKUs of a product's style. It is a hash, because a brand may have any length.
func StylePrefix(p *event.Product) string {
	return operators.RowNumber(event.HashContent(nil, p.Brand, p.Style))
}

// indexStyle follows a new version of a product.
func (o *Operator) indexStyle(c operators.Context, e *event.Product) {
	var now Styled
	if !e.Deleted && e.Style != "" {
		now.Row = StylePrefix(e) + e.SKU
	}
	if now.Row != "" && c.Level() >= feature.StyleInterest {
		now.CodeRow = formatCodePrefix(e.Style) + now.Row
	}
	before, _ := o.styled.Get(c, "")
	if before == now {
		return
	}
	o.moveStyleRow(c, before.Row, now.Row, e.SKU)
	o.moveStyleRow(c, before.CodeRow, now.CodeRow, e.SKU)
	if before.Row != "" {
		o.styled.Delete(c, "")
	}
	if now.Row != "" {
		o.styled.Set(c, "", now)
	}
}

// moveStyleRow replaces an SKU's row in the index of styles. Either row may be empty.
func (o *Operator) moveStyleRow(c operators.Context, from, to, sku string) {
	if from == to {
		return
	}
	if from != "" {
		o.Styles.Withdraw(c, from)
	}
	if to != "" {
		o.Styles.Publish(c, to, Item{SKU: sku})
	}
}

// IsSameStyle reports whether two products are variants of one article. Each brand has its own styles.
func IsSameStyle(a, b *event.Product) bool {
	return a.Style != "" && a.Style == b.Style && a.Brand == b.Brand
}

// Catalogue reads the products and their styles.
type Catalogue struct {
	Products operators.Broadcast[event.Product]
	Styles   operators.Broadcast[Item]
}

// Limit (reference): SKUs per product style searched for an exchange or a customer's earlier purchase.
// Beyond (forgets style_skus): The alphabetically last SKUs are ignored.
const maxStyleSKUs = 2_048

// WalkStyle yields the products of a product's style, by SKU.
func (k Catalogue) WalkStyle(r operators.Reader, of *event.Product) iter.Seq[*event.Product] {
	return func(yield func(*event.Product) bool) {
		if of.Style == "" {
			return
		}
		seen := 0
		k.Styles.Scan(r, StylePrefix(of), func(_ string, item *Item) bool {
			if seen++; seen > maxStyleSKUs {
				operators.CountForgotten(r, "style_skus", 1)
				return false
			}
			p := k.Products.Get(r, item.SKU)
			if p == nil || !IsSameStyle(p, of) {
				return true // the two tables do not change at once
			}
			return yield(p)
		})
	}
}

// ListSizes returns the SKUs that differ from a product only in size, and the product itself, from the smallest to the
// largest. It returns none if nothing is known of its size. Sizes that can't be compared with its own are left out.
func (k Catalogue) ListSizes(r operators.Reader, of *event.Product) []string {
	label := FindSize(of)
	if len(of.Sizes) > 0 || of.Style == "" || label == "" {
		return of.Sizes
	}
	type sizedSKU struct {
		sku  string
		size size
	}
	own := parseSize(label)
	list := []sizedSKU{{of.SKU, own}}
	for p := range k.WalkStyle(r, of) {
		if other := parseSize(FindSize(p)); own.isComparable(other) && differsOnlyInSize(of, p) {
			list = append(list, sizedSKU{p.SKU, other})
		}
	}
	// Of two SKUs in one size the first stays, which is the product itself if it is one of them.
	slices.SortStableFunc(list, func(a, b sizedSKU) int { return a.size.compare(b.size) })
	list = slices.CompactFunc(list, func(a, b sizedSKU) bool { return a.size.compare(b.size) == 0 })
	skus := make([]string, len(list))
	for i := range list {
		skus[i] = list[i].sku
	}
	return skus
}

func differsOnlyInSize(a, b *event.Product) bool {
	size := findSizeOption(a)
	for i, option := range a.Variant {
		isShared := slices.ContainsFunc(b.Variant, func(other event.Attribute) bool {
			return vocabulary.Equal(option.Name, other.Name) && vocabulary.Equal(option.Value, other.Value)
		})
		if i != size && !isShared {
			return false
		}
	}
	return len(a.Variant) == len(b.Variant)
}

// Fit says how two SKUs are related by size.
type Fit uint8

// The fits.
const (
	Unrelated Fit = iota // they are different articles, or one has no size
	SameSize             // of one article, perhaps in different colours
	OtherSize
)

// HasSizes reports whether any SKU can be related to a product by size.
func HasSizes(p *event.Product) bool { return len(p.Sizes) > 0 || p.Style != "" && FindSize(p) != "" }

// CompareFit says how an SKU is related to a product. other is the SKU's product, or nil.
func CompareFit(p *event.Product, sku string, other *event.Product) Fit {
	switch {
	case sku == p.SKU:
		return SameSize
	case slices.Contains(p.Sizes, sku):
		return OtherSize
	case other == nil || !IsSameStyle(p, other):
		return Unrelated
	}
	a, b := FindSize(p), FindSize(other)
	switch {
	case a == "" || b == "":
		return Unrelated
	case isSameSize(a, b):
		return SameSize
	}
	return OtherSize
}
