package money

import (
	"maps"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/orderrow"
)

// NumberBundles divides returned bundles among the order's lines that have whole ones out, beginning with that of the
// same number. Otherwise their parts would be taken from any line, at its price. What finds no room stays as it was sent.
func NumberBundles(rows *orderrow.Rows, given []event.Line) (numbered []event.Line) {
	if !rows.Head.ReadExtras().Bundles {
		return given
	}
	parts, outBySKU := orderrow.ListParts(rows), map[string]map[int64]int64{}
	for _, g := range given {
		if parts[g.SKU] == nil || g.UnitPrice < 0 {
			numbered = append(numbered, g)
			continue
		}
		if outBySKU[g.SKU] == nil {
			outBySKU[g.SKU] = countBundlesOut(parts[g.SKU])
		}
		out := outBySKU[g.SKU]
		for _, number := range append([]int64{g.Line}, slices.Sorted(maps.Keys(out))...) {
			taken := g
			taken.Line, taken.Quantity = number, min(g.Quantity, out[number])
			if taken.Quantity > 0 {
				numbered = append(numbered, taken)
				out[number] -= taken.Quantity
				g.Quantity -= taken.Quantity
			}
		}
		if g.Quantity > 0 {
			numbered = append(numbered, g)
		}
	}
	return numbered
}

// countBundlesOut returns how many whole bundles the buyer has, by the number of their line.
func countBundlesOut(parts []*orderrow.Line) map[int64]int64 {
	out := map[int64]int64{}
	for _, l := range parts {
		whole := (l.Shipped - l.Returned) / l.Bundle.Each
		if least, isKnown := out[l.Bundle.Line]; !isKnown || whole < least {
			out[l.Bundle.Line] = whole
		}
	}
	return out
}
