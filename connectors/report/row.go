package report

import (
	"maps"
	"math/big"
	"slices"

	"anabranch.dev/state"
)

// row has unbounded sums, because a year's sales in some currencies do not fit into 64 bits of millionths.
type row struct {
	// isProvisional says that what was added may move to other rows, as imported sales do. If all has, nothing has happened here.
	isProvisional bool
	room          [9]int64 // for recent in most measures
	// recent is what has yet to be added to the sums. Adding to a big.Int for each of a year's lines would take longer
	// than reading them, so that waits until a number would wrap, or the pass ends.
	recent []int64
	last   lastCounted // in a measure of fulfilment
	total  *row        // if set, what counts here counts there too

	values []string // of the dimensions that were asked for
	base   string   // its key in the bases
	sums   []big.Int
}

func newRow(sums int) *row {
	x := &row{sums: make([]big.Int, sums)}
	x.recent = append(x.room[:0], make([]int64, sums)...)
	return x
}

func (x *row) addNumber(sum int, n int64) {
	if !canAdd(x.recent[sum], n) {
		x.settleSum(sum)
	}
	x.recent[sum] += n
}

// addOne is for a sum that grows in no other way, and so can't wrap.
func (x *row) addOne(sum int) { x.recent[sum]++ }

func (x *row) addNumbers(numbers []int64) {
	for sum, n := range numbers {
		x.addNumber(sum, n)
	}
}

func (x *row) addMoney(sum int, amount state.WideDecimal) {
	if narrow, fits := amount.Narrow(); fits {
		x.addNumber(sum, int64(narrow))
		return
	}
	x.sums[sum].Add(&x.sums[sum], amount.Millionths())
}

func (x *row) settleSum(sum int) {
	if whole := &x.sums[sum]; whole.Sign() == 0 {
		whole.SetInt64(x.recent[sum])
	} else {
		whole.Add(whole, big.NewInt(x.recent[sum]))
	}
	x.recent[sum] = 0
}

// settleRows completes the sums. It follows each pass.
func (s *scan) settleRows() {
	for _, x := range s.rows {
		for sum, n := range x.recent {
			if n != 0 {
				x.settleSum(sum)
			}
		}
	}
}

// dropEmptyRows drops the provisional rows that have come to nothing.
func (s *scan) dropEmptyRows() {
	maps.DeleteFunc(s.rows, func(_ string, x *row) bool {
		return x.isProvisional && !slices.ContainsFunc(x.sums, func(sum big.Int) bool { return sum.Sign() != 0 })
	})
}

// formatAmount writes millionths as a decimal.
func formatAmount(millionths *big.Int) string {
	if millionths.IsInt64() {
		return state.Decimal(millionths.Int64()).String()
	}
	return formatQuotient(millionths, big.NewInt(int64(state.One)))
}
