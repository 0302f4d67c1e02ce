package statistics

import (
	"math"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// addNarrowSum is [Operator.addSum] below the level of feature.WideSums and feature.TradeJournal. All brands share one
// limit. An amount has 64 bits, so a sum continues in another row before it can wrap.
func addNarrowSum(c operators.Context, table operators.Table[Sum], s Sum, count int64, amount state.Decimal) {
	row, before := findRow(c, table, &sharedSums, nil, &s)
	for before != nil && isHalfFull(before.Amount) {
		row += "+"
		before = table.Stored(c, row)
	}
	if before != nil {
		s = *before
	}
	s.Count += count
	event.AddToSum(c.Level(), &s.Amount, amount)
	table.Put(c, row, &s)
}

func isHalfFull(sum state.WideDecimal) bool {
	amount, _ := sum.Narrow() // it fits at these levels
	return max(amount, -amount) > math.MaxInt64/2
}
