package reference

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// A removal first takes the units of its own code, which the profile has already done. What it still lacks, a variant
// takes from its style's line, and a style from the lines of its variants. One variant never takes from another.

// cartChange is a change with what the catalogue says of its code.
type cartChange struct {
	event.CartChange
	product *event.Product // nil if the code has no record
	style   codeStyle
	taken   int64 // of an addition's units
}

func (x *cartChange) countLeft() int64 { return x.Units - x.taken }

func (x *cartChange) isStyleOf(variant *cartChange) bool {
	return variant.SKU != x.SKU && x.style.hasVariant(variant.product)
}

// countTakenUnits returns the profile's unsettled additions, each with the units that have since left the cart.
func (k Catalogue) countTakenUnits(r operators.Reader, p *event.CustomerProfile) (additions []*cartChange) {
	for _, change := range p.UnsettledCart {
		if change.SKU == "" { // it stands for the changes that the list had no room for
			operators.CountForgotten(r, "cart_styles", 1)
			continue
		}
		x := &cartChange{CartChange: change, product: k.Products.Get(r, change.SKU),
			style: k.findCodeStyle(r, change.SKU, change.Brand)}
		if x.IsRemoval {
			applyRemoval(x, additions)
			continue
		}
		if k.isVariantBoughtSince(r, p, x.SKU, x.Brand, x.Time) {
			x.taken = x.Units
		}
		additions = append(additions, x)
	}
	return additions
}

// applyRemoval takes a removal's units from earlier additions. Without a quantity, it empties one line.
func applyRemoval(removal *cartChange, additions []*cartChange) {
	matches := slices.DeleteFunc(slices.Clone(additions), func(x *cartChange) bool {
		return x.Time >= removal.Time || !x.isStyleOf(removal) && !removal.isStyleOf(x)
	})
	slices.Reverse(matches)
	isWholeLine := removal.Units == 0
	for lacking := removal.Units; isWholeLine || lacking > 0; isWholeLine = false {
		sku, units := chooseCartLine(matches, lacking)
		if units == 0 {
			return
		}
		if isWholeLine {
			lacking = units
		}
		for _, x := range matches {
			if x.SKU == sku {
				taken := min(lacking, x.countLeft())
				x.taken += taken
				lacking -= taken
			}
		}
	}
}

// chooseCartLine guesses which line a removal means, since a style's code does not tell the size. It returns the
// newest line that has exactly the wanted units, or else the newest line. The newest addition is the first.
func chooseCartLine(additions []*cartChange, wanted int64) (sku string, units int64) {
	for _, x := range additions {
		if x.countLeft() == 0 {
			continue
		}
		inLine := sumLine(additions, x.SKU, (*cartChange).countLeft)
		if inLine == wanted {
			return x.SKU, inLine
		}
		if units == 0 {
			sku, units = x.SKU, inLine
		}
	}
	return sku, units
}

func sumLine(additions []*cartChange, sku string, count func(*cartChange) int64) (units int64) {
	for _, x := range additions {
		if x.SKU == sku {
			units += count(x)
		}
	}
	return units
}
