package orderrow

import (
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/state"
)

// Discounts is what an order remembers of spreading its discounts. Package money keeps it.
type Discounts struct {
	// What has been added so far to the amounts at the prices of the lines.
	Cancelled state.Decimal `v:"cancelled"` // in this total, and likewise the next two
	Failed    state.Decimal `v:"failed"`
	Shipped   state.Decimal `v:"shipped"`
	Counted   state.Decimal `v:"counted"` // in the reports, by parcels that Shipped does not include yet
	Spent     state.Decimal `v:"spent"`   // in the buyer's history
	Notices   int64         `v:"notices"` // how often Spent was corrected

	// What cancellations have stated.
	Kept   state.Decimal `v:"kept"`   // of the cancelled discount lines: the part that they did not name
	Waived state.Decimal `v:"waived"` // of the cancelled goods' shares: the part that they left to the other goods

	Reclaimed *trade.Reclaimed `v:"reclaimed"` // nil before the first return
}

// maxDiscountsBytes bounds the encoded size of [Discounts].
const maxDiscountsBytes = 128
