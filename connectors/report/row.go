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
	layout        *sumLayout  // of sums
	last          lastCounted // in a measure of fulfilment
	total         *row        // if set, what counts here counts there too

	values []string // of the dimensions that were asked for
}

func newRow(layout *sumLayout) *row {
	return &row{sums: make([]state.WideDecimal, layout.size), layout: layout}
}

func (x *row) findSum(sum sumName) *state.WideDecimal { return &x.sums[x.layout.indexOf(sum)] }

func (x *row) add(addends ...addend) {
	for _, a := range addends {
		kept := x.findSum(a.sum)
		*kept = kept.Add(a.value)
	}
}

// addNumber is [row.add] for one number. It builds no list, since a journal has millions of lines.
func (x *row) addNumber(sum sumName, n int64) {
	kept := x.findSum(sum)
	*kept = kept.Add(state.Decimal(n).Widen())
}

// readNumber returns a count, or the millionths of a decimal, that fits into 64 bits.
func (x *row) readNumber(sum sumName) int64 {
	n, _ := x.findSum(sum).Narrow()
	return int64(n)
}

// dropEmptyRows drops the provisional rows that have come to nothing.
func (s *scan) dropEmptyRows() {
	isCounted := func(sum state.WideDecimal) bool { return sum != state.WideDecimal{} }
	maps.DeleteFunc(s.rows, func(_ string, x *row) bool { return x.isProvisional && !slices.ContainsFunc(x.sums, isCounted) })
}
