package orderrow

import (
	"maps"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/state"
)

// This file lists what an event can name in an order, whose rows have parts instead of bundles.

// ListSold returns all that an event can name: the lines of the order, and their bundles.
func ListSold(rows *Rows) (sold []event.Line) {
	for _, l := range rows.ListLines(nil) {
		sold = append(sold, event.Line{Line: l.Line, SKU: l.SKU, Quantity: l.Quantity, UnitPrice: l.UnitPrice})
		if b := l.Bundle; b != nil {
			sold = append(sold, event.Line{Line: b.Line, SKU: b.SKU, UnitPrice: b.UnitPrice})
		}
	}
	return sold
}

// ListParts returns the lines that are parts, by the SKU of their bundle.
func ListParts(rows *Rows) map[string][]*Line {
	parts := map[string][]*Line{}
	for _, l := range rows.ListLines(nil) {
		if l.Bundle != nil && l.Quantity > 0 {
			parts[l.Bundle.SKU] = append(parts[l.Bundle.SKU], l)
		}
	}
	return parts
}

// FindRecipe returns the parts of the bundle that an event's line names, if it names one.
func FindRecipe(parts map[string][]*Line, g event.Line) []*Line {
	all := parts[g.SKU]
	if len(all) == 0 || g.UnitPrice < 0 {
		return nil
	}
	bundle := all[max(0, slices.IndexFunc(all, func(l *Line) bool { return l.Bundle.Line == g.Line }))].Bundle
	return slices.DeleteFunc(slices.Clone(all), func(l *Line) bool { return l.Bundle.Line != bundle.Line })
}

// PriceRecipe returns the price of a bundle in which its parts have their shares, or 0 if each part's own record says it.
// Below feature.WideSums an edit changes the price of a bundle that has shipped, but not those of its parts.
func PriceRecipe(level uint8, recipe []*Line) (whole state.Decimal) {
	for _, l := range recipe {
		if level < feature.WideSums || l.Bundle.UnitPrice != recipe[0].Bundle.UnitPrice {
			return 0
		}
		whole += l.UnitPrice * state.Decimal(l.Bundle.Each)
	}
	return whole
}

// RepriceRecipe returns copies of a bundle's parts with prices in whole minor units that add up to another price. With
// maySplit, the unit that takes the remainder may become a further part. If there are no such prices, it returns the
// recipe itself.
func RepriceRecipe(rows *Rows, recipe []*Line, price state.Decimal, maySplit bool) []*Line {
	if rows.level < feature.MinorUnits || len(recipe) == 0 || price == 0 || price == recipe[0].Bundle.UnitPrice {
		return recipe
	}
	components := make([]event.Line, len(recipe))
	for i, l := range recipe {
		if l.Bundle.UnitPrice != recipe[0].Bundle.UnitPrice {
			return recipe
		}
		components[i] = event.Line{Line: int64(i), Quantity: l.Bundle.Each, UnitPrice: l.UnitPrice}
	}
	components = trade.RepriceBundle(components, price, event.MinorUnit(rows.Head.Currency))
	if components == nil || len(components) > len(recipe) && !maySplit {
		return recipe
	}
	priced := make([]*Line, len(components))
	for i, component := range components {
		l := *recipe[component.Line]
		l.UnitPrice = component.UnitPrice
		l.Bundle = &event.Bundle{Line: l.Bundle.Line, SKU: l.Bundle.SKU, UnitPrice: price, Each: component.Quantity}
		priced[i] = &l
	}
	return priced
}

// ExpandBundles replaces the bundles that an event names by their parts, as they were when the order was placed.
func ExpandBundles(level uint8, rows *Rows, given []event.Line, kind string) (expanded []event.Line) {
	parts := ListParts(rows)
	// Only goods that have moved can mean a removed bundle. A cancellation would take its parts from what is still ordered.
	if kind == intake.KindShipped || kind == intake.KindVoided || kind == intake.KindReturned {
		maps.Copy(parts, listRemovedParts(rows))
	}
	for _, g := range given {
		recipe := FindRecipe(parts, g)
		if len(recipe) == 0 {
			expanded = append(expanded, g)
		}
		recipe = RepriceRecipe(rows, recipe, g.UnitPrice, kind == intake.KindReturned)
		whole := PriceRecipe(level, recipe)
		for _, l := range recipe {
			expanded = append(expanded, event.Line{Line: l.Line, SKU: l.SKU, Quantity: g.Quantity * l.Bundle.Each, UnitPrice: l.ShareOf(level, whole, g.UnitPrice)})
		}
	}
	return expanded
}
