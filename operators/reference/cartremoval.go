package reference

import (
	"cmp"
	"math"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// A removal first takes the units of its own code. What it still lacks, a variant takes from its style's line, and a
// style from the lines of its variants. One variant never takes from another. Units that a later removal names by their
// own code are taken last, because they were probably still in the cart.

// cartChange is a change with what the catalogue says of its code.
type cartChange struct {
	event.CartChange
	product *event.Product // nil if the code has no record
	style   codeStyle

	// Of an addition:
	isBought bool  // a variant was bought since, so no units are left in the end
	netted   int64 // the units that the profile has already deducted for removals of the same code
	reserved int64 // those of netted whose removal is yet to be applied
	taken    int64 // by the removals that are applied so far
}

func (x *cartChange) countLeft() int64 {
	if x.isBought {
		return 0
	}
	return x.Units - x.taken
}

func (x *cartChange) countUnreserved() int64 { return max(0, x.countLeft()-x.reserved) }

// countLost returns the units that have left the cart, although the profile still counts them.
func (x *cartChange) countLost() int64 { return x.Units - x.netted - x.countLeft() }

func (x *cartChange) isStyleOf(variant *cartChange) bool {
	return variant.SKU != x.SKU && x.style.hasVariant(variant.product)
}

// countWanted returns the most units that a removal takes.
func (x *cartChange) countWanted() int64 { return cmp.Or(x.Units, math.MaxInt64) }

// countTakenUnits returns the profile's unsettled additions, each with the units that have since left the cart.
func (k Catalogue) countTakenUnits(r operators.Reader, p *event.CustomerProfile) (additions []*cartChange) {
	var removals []*cartChange
	for _, change := range p.UnsettledCart {
		if change.SKU == "" { // it stands for the changes that the list had no room for
			operators.CountForgotten(r, "cart_styles", 1)
			continue
		}
		x := &cartChange{CartChange: change, product: k.Products.Get(r, change.SKU),
			style: k.findCodeStyle(r, change.SKU, change.Brand)}
		if x.IsRemoval {
			reserveUnits(x, additions)
			removals = append(removals, x)
			continue
		}
		x.isBought = k.isVariantBoughtSince(r, p, x.SKU, x.Brand, x.Time)
		additions = append(additions, x)
	}
	slices.Reverse(additions) // a removal takes the newest units
	for _, removal := range removals {
		taken := k.takeOwnUnits(r, p, removal, additions)
		if taken == 0 || taken < removal.Units {
			takeOtherUnits(removal, removal.Units-taken, additions)
		}
	}
	return additions
}

// reserveUnits repeats how the profile has netted a removal with the earlier additions, whose oldest is the first.
func reserveUnits(removal *cartChange, additions []*cartChange) {
	lacking := removal.countWanted()
	for _, x := range slices.Backward(additions) {
		if x.SKU == removal.SKU {
			units := min(lacking, x.Units-x.netted)
			x.netted, x.reserved, lacking = x.netted+units, x.reserved+units, lacking-units
		}
	}
}

// takeOwnUnits takes what the line of a removal's own code still had at its time, and returns how many units that was.
func (k Catalogue) takeOwnUnits(r operators.Reader, p *event.CustomerProfile, removal *cartChange,
	additions []*cartChange) (taken int64) {
	for _, x := range additions {
		if x.SKU != removal.SKU || x.Time >= removal.Time ||
			x.isBought && k.isVariantBoughtBetween(r, p, x.SKU, x.Brand, x.Time, removal.Time) {
			continue
		}
		units := min(removal.countWanted()-taken, x.Units-x.taken)
		x.taken, x.reserved, taken = x.taken+units, max(0, x.reserved-units), taken+units
	}
	return taken
}

// takeOtherUnits takes the units that a removal lacks from earlier additions of other codes. For 0, it empties one line.
func takeOtherUnits(removal *cartChange, lacking int64, additions []*cartChange) {
	matches := slices.DeleteFunc(slices.Clone(additions), func(x *cartChange) bool {
		return x.Time >= removal.Time || !x.isStyleOf(removal) && !removal.isStyleOf(x)
	})
	for _, count := range [...]func(*cartChange) int64{(*cartChange).countUnreserved, (*cartChange).countLeft} {
		for {
			sku, units := chooseCartLine(matches, lacking, count)
			if units == 0 {
				break
			}
			lacking = cmp.Or(lacking, units)
			for _, x := range matches {
				if x.SKU == sku {
					taken := min(lacking, count(x))
					x.taken += taken
					lacking -= taken
				}
			}
			if lacking == 0 {
				return
			}
		}
	}
}

// chooseCartLine guesses which line a removal means, since a style's code does not tell the size. It returns the
// newest line that has exactly the wanted units, or else the newest line. The newest addition is the first.
func chooseCartLine(additions []*cartChange, wanted int64, count func(*cartChange) int64) (sku string, units int64) {
	for _, x := range additions {
		if count(x) == 0 {
			continue
		}
		inLine := sumLine(additions, x.SKU, count)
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
