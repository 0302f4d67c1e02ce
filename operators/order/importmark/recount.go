package importmark

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/terms"
	"anabranch.dev/state"
)

// A mark without details was made below feature.HistoryCounts, when an import counted in the reports of sales only if
// the policy said so. Each such mark grants one recount. The methods here use it up, and report whether it was left.

// ClaimOrderRecount claims the recount of an order.
func (b *Book) ClaimOrderRecount(c operators.Context) bool { return b.claimRecount(c, rowPlaced) }

// ClaimDocumentRecount claims that of a shipment.
func (b *Book) ClaimDocumentRecount(c operators.Context, p *intake.Parked) bool {
	return b.claimRecount(c, nameImportMark(p.Kind, p.Document, p.Location, p.Time, p.Lines))
}

// ClaimSaleRecount claims that of a receipt, and returns the time with which it was first imported.
func (b *Book) ClaimSaleRecount(c operators.Context, e *event.SaleCompleted) (sold state.Time, isDue bool) {
	m := b.findSale(c, &Mark{Time: c.EventTime(), Content: terms.HashLines(e.Lines)})
	if m == nil {
		return 0, false
	}
	return m.Time, b.claimRecount(c, nameSaleRow(m.Time))
}

func (b *Book) claimRecount(c operators.Context, row string) bool {
	m, found := b.Rows.Get(c, row)
	if !found || m.Details != nil || m.IsRecounted {
		return false
	}
	m.IsRecounted = true
	b.Rows.Set(c, row, m)
	return true
}
