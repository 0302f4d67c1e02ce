package importmark

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/state"
)

// A sender may give all parcels of an order one number, or none. So the marks of documents that could be taken for
// each other form a family, with a common prefix: those with one number, or else those with the same SKUs and location.

// Limit (orders): Imported documents of one order and number, or without a number and of the same SKUs, with which a further one is compared.
// Beyond (forgets compared_documents): An equal repeat is still known. One that differs from a document beyond these may count as new.
const maxCompared = 64

var documentNames = map[string]string{intake.KindCancelled: "cancellation", intake.KindShipped: "shipment", intake.KindReturned: "return"}

// MarkDocument marks a cancellation, shipment or return. ordered are the lines of its order, if it has one.
func (b *Book) MarkDocument(c operators.Context, p *intake.Parked, ordered []event.Line) error {
	d := describeDocument(p)
	d.Booked = hashPrices(p.Lines, ordered)
	if p.WithoutOrder { // it counts in the totals only if it has a currency
		d.Currency = cmp.Or(d.Currency, "none")
	}
	return b.markDocument(c, p, d)
}

// MarkReceiptReturn marks a return that names its receipt.
func (b *Book) MarkReceiptReturn(c operators.Context, e *event.ReturnReceived) error {
	p := &intake.Parked{Kind: intake.KindReturned, Document: e.Document, Location: e.Location, Pool: e.Pool,
		Reason: e.Reason, Channel: e.Channel, Currency: e.Currency, Lines: e.Lines}
	d := describeDocument(p)
	d.Day = hashText(e.ReceiptDay)
	return b.markDocument(c, p, d)
}

func (b *Book) markDocument(c operators.Context, p *intake.Parked, d *Details) error {
	row := trade.NameImportMark(p.Kind, p.Document, p.Location, p.Time, p.Lines)
	if b.Rows.Stored(c, row) != nil { // a mark without details is in no family
		return operators.ErrDuplicate
	}
	sent := Mark{Time: c.EventTime(), Details: d}
	if c.Level() >= feature.ImportDetails {
		family := nameFamily(p, d)
		row = family + row
		stored := b.Rows.Stored(c, row)
		if stored == nil {
			stored = b.searchFamily(c, family, p, &sent)
		}
		if stored != nil {
			return compareMarks(documentNames[p.Kind], p.Document, stored, &sent)
		}
	}
	b.storeMark(c, event.MarkKept{Row: row}, sent, nil)
	return nil
}

func nameFamily(p *intake.Parked, d *Details) string {
	var goods []int64
	if p.Document == "" {
		goods = []int64{int64(d.SKUs), int64(d.Location)}
	}
	return operators.RowNumber(event.HashContent(goods, p.Kind, p.Document)) + "/"
}

// searchFamily returns the mark of which a document is another reading, or nil.
func (b *Book) searchFamily(c operators.Context, family string, p *intake.Parked, sent *Mark) (found *Mark) {
	compared := 0
	b.Rows.Scan(c, family, func(_ string, m *Mark) bool {
		if compared == maxCompared {
			operators.CountForgotten(c, "compared_documents", 1)
			return false
		}
		compared++
		if isSameDocument(p, m, sent) {
			found = m
		}
		return found == nil
	})
	return found
}

func isSameDocument(p *intake.Parked, stored, sent *Mark) bool {
	was, is := stored.Details, sent.Details
	switch {
	case was.Goods != is.Goods && was.Location != is.Location: // two places have each done their part
		return false
	case p.Document != "":
		return mayBeOtherZone(stored.Time, sent.Time)
	case was.Goods == is.Goods:
		return mayBeMisread(stored.Time, sent.Time)
	}
	return stored.Time == sent.Time
}

func describeDocument(p *intake.Parked) *Details {
	d := describeLines(p.Lines)
	d.Prices, d.Currency = hashPrices(p.Lines, nil), p.Currency
	d.Location, d.Pool = hashText(p.Location), hashText(p.Pool)
	d.Channel, d.Reason = hashText(p.Channel), hashText(p.Reason)
	return d
}

// hashPrices hashes a document's prices without their signs, which exports write either way. Where a line
// has none, that of the first ordered line with its SKU counts.
func hashPrices(lines, ordered []event.Line) uint64 {
	paid := map[string]state.Decimal{}
	for _, l := range slices.Backward(ordered) {
		paid[l.SKU] = l.UnitPrice
	}
	var sum uint64
	for _, l := range lines {
		if price := cmp.Or(l.UnitPrice, paid[l.SKU]); price != 0 {
			sum += event.HashContent([]int64{l.Quantity, int64(max(price, -price))}, l.SKU)
		}
	}
	return shortenHash(sum)
}
