package event

import (
	"math/bits"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// ResolvedLine is a line as the stock sees it.
type ResolvedLine struct {
	Line
	WithoutStock bool    // it moves no goods: its product has none, or its price is negative, as a discount's is
	Bundle       *Bundle // nil unless it is a part of one
}

// Bundle says of which bundle a line is a part.
type Bundle struct {
	Line      int64         `v:"line"`       // the bundle's line number in the order
	SKU       string        `v:"sku"`        // the bundle's SKU
	UnitPrice state.Decimal `v:"unit_price"` // the price of one bundle
	Each      int64         `v:"each"`       // this component's units per bundle
}

// CodeBundleInvalid refuses a line whose bundle can't be taken apart, and stock of a bundle.
//
// Dead letter: A line's bundle contains itself or a weighed product, is nested more than four deep, or has too many
// components. Or a stock event references a bundle, which has no stock of its own.
// Remedy: Correct the product and redrive, or send stock events for the components.
const CodeBundleInvalid = "bundle_invalid"

// maxBundleDepth is how deep bundles may be nested.
//
// Limit (orders): Levels of bundles within bundles.
// Beyond (refusal): The event is rejected with `bundle_invalid`.
const maxBundleDepth = 4

// ResolveLines replaces each bundle by its parts. The first part keeps the
// bundle's line number, and the others get numbers above all that were sent. It returns nil if every line
// is one of plain goods, as most are. Quantities keep their sign.
//
// It rejects lines whose decimals differ from their product's: sender and catalogue disagree by a factor of 1000.
// A line of an unknown product is trusted.
//
// The parts' prices are whole minor units of the currency. Without a currency they are whole hundredths.
func ResolveLines(
	c operators.Context, products operators.Broadcast[Product], lines []Line, currency string,
) ([]ResolvedLine, error) {
	findUnit := func() state.Decimal {
		if c.Level() < feature.MinorUnits {
			return cent
		}
		return MinorUnit(currency)
	}
	return resolveLines(func(sku string) *Product { return products.Get(c, sku) }, lines, findUnit)
}

// ResolveLinesWith is [ResolveLines] outside an operator. findProduct returns nil for an unknown SKU.
func ResolveLinesWith(findProduct func(sku string) *Product, lines []Line, currency string) ([]ResolvedLine, error) {
	return resolveLines(findProduct, lines, func() state.Decimal { return MinorUnit(currency) })
}

// resolveLines calls findUnit only for a bundle, so that plain lines do not pay for the lookup.
func resolveLines(
	findProduct func(string) *Product, lines []Line, findUnit func() state.Decimal,
) ([]ResolvedLine, error) {
	plain, last := true, int64(0)
	for i := range lines {
		l := &lines[i]
		p := findProduct(l.SKU)
		if p != nil && p.Decimals != l.Decimals && l.UnitPrice >= 0 {
			return nil, rejectDecimals(l, p)
		}
		plain, last = plain && l.UnitPrice >= 0 && (p == nil || !p.WithoutStock && len(p.Parts) == 0), max(last, l.Line)
	}
	if plain {
		return nil, nil
	}
	var resolved []ResolvedLine
	for _, l := range lines {
		p := findProduct(l.SKU)
		if p == nil || len(p.Parts) == 0 || l.UnitPrice < 0 {
			resolved = append(resolved, ResolvedLine{Line: l, WithoutStock: l.UnitPrice < 0 || p != nil && p.WithoutStock})
			continue
		}
		parts, err := listParts(findProduct, nil, &l, p, 1, 1)
		if err != nil {
			return nil, err
		}
		for i, part := range shareBundlePrice(parts, l.UnitPrice, findUnit()) {
			one := Line{Line: l.Line, SKU: part.sku, Quantity: l.Quantity * part.each, UnitPrice: part.price}
			if i > 0 {
				last++
				one.Line = last
			}
			if max(one.Quantity, -one.Quantity) > MaxQuantity {
				return nil, operators.Rejectf(CodeQuantityLarge,
					"line %d: the bundle expands to %d units of component %s, but the limit is %d",
					l.Line, one.Quantity, part.sku, MaxQuantity)
			}
			resolved = append(resolved, ResolvedLine{one, part.product != nil && part.product.WithoutStock, &Bundle{l.Line, l.SKU, l.UnitPrice, part.each}})
		}
		if len(resolved) > MaxLines {
			break
		}
	}
	if len(resolved) > MaxLines {
		return nil, operators.Rejectf(CodeLines,
			"the event has more than %d lines after bundles are expanded into their components", MaxLines)
	}
	return resolved, nil
}

// bundled is a product in one bundle.
type bundled struct {
	sku     string
	each    int64
	product *Product // nil if it is unknown
	price   state.Decimal
}

// listParts appends the parts of so many of a bundle. A part that is a bundle is replaced by its own.
func listParts(findProduct func(string) *Product, parts []bundled, l *Line, bundle *Product, each, depth int64) (_ []bundled, err error) {
	for _, part := range bundle.Parts {
		switch p, units := findProduct(part.SKU), each*part.Quantity; {
		case units > MaxQuantity || len(parts) >= MaxLines:
			return nil, operators.Rejectf(CodeBundleInvalid, "line %d: bundle %s has too many parts", l.Line, l.SKU)
		case p != nil && p.Decimals != 0:
			return nil, operators.Rejectf(CodeBundleInvalid,
				"line %d: component %s of bundle %s is sold by weight, which bundles do not support",
				l.Line, part.SKU, bundle.SKU)
		case p == nil || len(p.Parts) == 0:
			parts = append(parts, bundled{sku: part.SKU, each: units, product: p})
		case depth == maxBundleDepth:
			return nil, operators.Rejectf(CodeBundleInvalid, "line %d: bundle %s contains itself, or bundles more than %d deep", l.Line, l.SKU, maxBundleDepth)
		default:
			if parts, err = listParts(findProduct, parts, l, p, units, depth+1); err != nil {
				return nil, err
			}
		}
	}
	return parts, nil
}

// shareBundlePrice gives the parts unit prices in whole minor units that add up to the bundle's. They are in
// proportion to the parts' own prices if all have one in the same currency, and otherwise equal. One
// unit takes what is left over, and becomes a part of its own if it has to.
func shareBundlePrice(parts []bundled, price, unit state.Decimal) []bundled {
	grain := min(cent, unit) // of the weights
	priced := !slices.ContainsFunc(parts, func(p bundled) bool {
		return p.product == nil || p.product.Price < grain || p.product.Price > MaxAmount/state.Decimal(p.each) || p.product.Currency != parts[0].product.Currency
	})
	weightOf := func(p *bundled) uint64 {
		if priced {
			return uint64(p.product.Price / grain)
		}
		return 1
	}
	var all uint64
	for i := range parts {
		all += weightOf(&parts[i]) * uint64(parts[i].each)
	}
	left := price
	for i := range parts {
		high, low := bits.Mul64(uint64(price/unit), weightOf(&parts[i]))
		units, _ := bits.Div64(high, low, all)
		parts[i].price = state.Decimal(units) * unit
		left -= parts[i].price * state.Decimal(parts[i].each)
	}
	if left == 0 {
		return parts
	}
	single := slices.IndexFunc(parts, func(p bundled) bool { return p.each == 1 })
	if single < 0 {
		single, parts = len(parts), append(parts, parts[0])
		parts[0].each, parts[single].each = parts[0].each-1, 1
	}
	parts[single].price += left
	return parts
}
