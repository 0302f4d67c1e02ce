package importmark

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/order/terms"
	"anabranch.dev/state"
)

const (
	salePrefix = "sale/"
	// restampedWithin is how far apart two equal sales with one number may be, and still be one.
	restampedWithin = 12 * state.Hour
)

func nameSaleRow(at state.Time) string { return salePrefix + operators.RowNumber(uint64(at)) }

// MarkSale marks a receipt. A till may begin at 1 each day, so a number can have many sales.
func (b *Book) MarkSale(c operators.Context, e *event.SaleCompleted) error {
	buyer := identity.BuyerIdentifiers(e.Customer, e.PaymentToken)
	d := describeSold(e.Lines)
	d.Currency, d.Channel = e.Currency, hashText(e.Channel)
	d.Pool, d.Staff, d.Buyer = hashText(e.Pool), hashText(e.Staff), hashBuyer(c.Key(), buyer)
	sent := Mark{Time: c.EventTime(), Content: terms.HashLines(e.Lines), Details: d}

	switch stored := b.findSale(c, &sent); {
	case stored == nil:
		b.storeMark(c, event.MarkKept{Row: nameSaleRow(sent.Time), IsReceipt: true}, sent, buyer)
		return nil
	case stored.Details != nil:
		return compareMarks("receipt", e.Receipt, stored, &sent)
	case stored.Content == sent.Content:
		return operators.ErrDuplicate
	}
	return operators.Rejectf(CodeImportConflict, "receipt %s of that time was imported with other lines", e.Receipt)
}

// findSale returns the mark of the sale that is meant, or nil if the number is used again.
func (b *Book) findSale(c operators.Context, sent *Mark) (found *Mark) {
	if !b.Rows.HasRows(c) {
		return nil
	}
	if m := b.Rows.Stored(c, nameSaleRow(sent.Time)); m != nil && m.Details != nil {
		return m
	}
	b.Rows.ScanFrom(c, salePrefix, nameSaleRow(max(0, sent.Time-zoneOffset)), func(_ string, m *Mark) bool {
		if isSameSale(m, sent) {
			found = m
		}
		return found == nil && m.Time < sent.Time+zoneOffset
	})
	return found
}

func isSameSale(stored, sent *Mark) bool {
	switch {
	case stored.Time == sent.Time:
		return true
	case stored.Content != sent.Content:
		return false
	}
	return measureGap(stored.Time, sent.Time) <= restampedWithin || stored.Details != nil && isOtherZone(stored.Time, sent.Time)
}
