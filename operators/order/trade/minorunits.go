package trade

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// FindUnit returns the [Item.Unit] of a purchase that is booked at a feature level.
func FindUnit(level uint8, currency string) state.Decimal {
	if level < feature.MinorUnits {
		return 0
	}
	return event.MinorUnit(currency)
}

// DivideInUnits is [event.DivideAmount] with cumulative sums that are rounded down to whole units. The last share takes
// any fraction that the amount has. No share exceeds its weight, unless the amount exceeds the sum of the weights.
// A unit of 0 stands for a millionth.
func DivideInUnits(amount state.Decimal, weights []state.Decimal, unit state.Decimal) []state.Decimal {
	var whole state.Decimal
	for _, weight := range weights {
		whole += weight
	}
	if unit == 0 || whole == 0 {
		return event.DivideAmount(amount, weights)
	}
	shares := make([]state.Decimal, len(weights))
	var weighed, given state.Decimal
	for i, weight := range weights {
		weighed += weight
		sum := event.ShareOf(amount, 0, weighed, whole)
		if weighed < whole {
			sum -= sum % unit
		}
		if amount <= whole { // these bounds matter only for weights that are not whole units
			sum = min(max(sum, given, amount-(whole-weighed)), given+weight)
		}
		shares[i], given = sum-given, sum
	}
	return shares
}

// RepriceBundle prorates another price over the components of one bundle, in whole units. A component's quantity is
// its units per bundle. One unit takes the remainder. If that unit needs a line of its own, the line is appended and
// has the number of the first component.
//
// It returns nil if the price is too low to give a share to each component that had one.
func RepriceBundle(components []event.Line, price, unit state.Decimal) []event.Line {
	var whole, count state.Decimal
	for i := range components {
		whole += event.LineAmount(&components[i])
		count += state.Decimal(components[i].Quantity)
	}
	if whole == price {
		return components
	}
	priced, left := slices.Clone(components), price
	for i := range priced {
		l := &priced[i]
		share := price / count
		if whole > 0 {
			share = event.ShareOf(price, 0, l.UnitPrice, whole)
		}
		if share < unit && l.UnitPrice > 0 {
			return nil
		}
		l.UnitPrice = share - share%unit
		left -= event.LineAmount(l)
	}
	if left == 0 {
		return priced
	}
	single := slices.IndexFunc(priced, func(l event.Line) bool { return l.Quantity == 1 })
	if single < 0 {
		single, priced = len(priced), append(priced, priced[0])
		priced[0].Quantity, priced[single].Quantity = priced[0].Quantity-1, 1
	}
	priced[single].UnitPrice += left
	return priced
}
