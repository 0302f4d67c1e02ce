package report

import (
	"maps"
	"slices"

	"anabranch.dev/state"
)

// row has wide sums, because a year's sales in some currencies do not fit into 64 bits of millionths.
// A count is kept as that many millionths.
type row struct {
	// isProvisional says that what was added may move to other rows, as imported sales do. If all has, nothing has happened here.
	isProvisional bool
	sums          []state.WideDecimal
	last          lastCounted // in a measure of fulfilment
	total         *row        // if set, what counts here counts there too

	values []string // of the dimensions that were asked for
}

func newRow(sums int) *row { return &row{sums: make([]state.WideDecimal, sums)} }

func (x *row) addNumber(sum int, n int64) { x.addWide(sum, state.Decimal(n).Widen()) }

func (x *row) addNumbers(numbers []int64) {
	for sum, n := range numbers {
		x.addNumber(sum, n)
	}
}

func (x *row) addWide(sum int, n state.WideDecimal) { x.sums[sum] = x.sums[sum].Add(n) }

// dropEmptyRows drops the provisional rows that have come to nothing.
func (s *scan) dropEmptyRows() {
	isCounted := func(sum state.WideDecimal) bool { return sum != state.WideDecimal{} }
	maps.DeleteFunc(s.rows, func(_ string, x *row) bool { return x.isProvisional && !slices.ContainsFunc(x.sums, isCounted) })
}
