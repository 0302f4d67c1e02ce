package event

import (
	"fmt"
	"slices"
	"strconv"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// Weighed is the Decimals of goods that are counted in thousandths of a unit; all
// others have 0. Prices and costs are always per whole unit.
const Weighed = 3

// Scale returns the quantity that makes one whole unit.
func Scale(decimals int64) int64 {
	if decimals == Weighed {
		return 1000
	}
	return 1
}

// WholeUnits rounds a quantity up to whole units, for counts and rules that span products.
func WholeUnits(quantity, decimals int64) int64 {
	if decimals == Weighed {
		return (quantity + 999) / 1000
	}
	return quantity
}

// Amount returns what a quantity costs, rounded up to a millionth. It overflows only
// if the result does.
func Amount(unitPrice state.Decimal, quantity, decimals int64) state.Decimal {
	q := state.Decimal(quantity)
	if decimals == Weighed {
		return unitPrice/1000*q + (unitPrice%1000*q+999)/1000
	}
	return unitPrice * q
}

// WideAmount is [Amount] for a price and a quantity that were not checked together. It does not overflow.
func WideAmount(unitPrice state.Decimal, quantity, decimals int64) state.WideDecimal {
	if decimals == Weighed {
		return (unitPrice / 1000).Times(quantity).Add(Amount(unitPrice%1000, quantity, Weighed).Widen())
	}
	return unitPrice.Times(quantity)
}

// AddToSum adds an amount to a stored sum. Below feature.WideSums the sum wraps as a Decimal does, because
// other replicas may store nothing larger.
func AddToSum(level uint8, sum *state.WideDecimal, amount state.Decimal) {
	*sum = sum.Add(amount.Widen())
	if level < feature.WideSums {
		wrapped, _ := sum.Narrow()
		*sum = wrapped.Widen()
	}
}

func rejectDecimals(l *Line, p *Product) error {
	return operators.Rejectf(CodeDecimals,
		"line %d: the quantity has decimals set to %d, but the product's master data has %d; use the product's value",
		l.Line, l.Decimals, p.Decimals)
}

// checkSameDecimals rejects a document that has one SKU both weighed and by the piece. A discount on weighed
// goods may be either.
func checkSameDecimals(lines []Line) error {
	var weighed []string
	for i := range lines {
		if lines[i].Decimals == Weighed && lines[i].UnitPrice >= 0 {
			weighed = append(weighed, lines[i].SKU)
		}
	}
	slices.Sort(weighed)
	for i := range lines {
		if _, found := slices.BinarySearch(weighed, lines[i].SKU); found && lines[i].Decimals != Weighed && lines[i].UnitPrice >= 0 {
			return operators.Rejectf(CodeDecimals,
				"line %d: another line sells the same SKU by weight; use the same decimals in both lines",
				lines[i].Line)
		}
	}
	return nil
}

// InUnits prints a quantity in units, under any verb: 1500 with three decimals as 1.500.
func InUnits(quantity, decimals int64) fmt.Formatter { return quantityText{quantity, decimals} }

type quantityText struct{ quantity, decimals int64 }

// Format implements [fmt.Formatter].
func (q quantityText) Format(f fmt.State, _ rune) { fmt.Fprint(f, FormatUnits(q.quantity, q.decimals)) }

// FormatUnits returns what [InUnits] prints.
func FormatUnits(quantity, decimals int64) string {
	if decimals == Weighed {
		return fmt.Sprintf("%d.%03d", quantity/1000, quantity%1000)
	}
	return strconv.FormatInt(quantity, 10)
}
