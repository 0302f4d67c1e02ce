package orderrow

import (
	"anabranch.dev/operators/event"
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

// Proration marks an order whose discounts are prorated in whole minor units. An order lacks it if it has never had
// a discount, or if it got its first discount below feature.MinorUnits. Package money keeps it.
type Proration struct {
	// IsByBrand says that the buyer's history is told each brand's discount, because the order has had several brands.
	// The history then gets no discount lines.
	IsByBrand bool                `v:"by_brand"`
	Total     state.Decimal       `v:"total"`  // the discount that the history has been told
	Brands    []event.BrandAmount `v:"brands"` // their parts of Total, by name; the rest is the empty brand's
}

func (p *Proration) mostBytes() int {
	if p == nil {
		return 0
	}
	n := 48
	for i := range p.Brands {
		n += 16 + len(p.Brands[i].Brand)
	}
	return n
}

// Shares is what a line remembers of the order's discounts. Package money keeps it.
type Shares struct {
	Returned state.Decimal `v:"returned"` // that the returned units had when they were refunded
	Counted  state.Decimal `v:"counted"`  // that the sales reports have for the line
	Reversed state.Decimal `v:"reversed"` // that refunds have reversed and booked on the line
}

// ReadShares returns a copy of the line's shares.
func (l *Line) ReadShares() Shares {
	if l.Shares == nil {
		return Shares{}
	}
	return *l.Shares
}

// SetShares replaces the line's shares, which the stored row and other copies of the line may refer to.
func (l *Line) SetShares(s Shares) {
	l.Shares = nil
	if s != (Shares{}) {
		l.Shares = new(s)
	}
}
