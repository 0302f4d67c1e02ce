package importmark

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/terms"
	"anabranch.dev/state"
)

// A sender may give all parcels of an order one number, or none. So the marks of documents that could be taken for
// each other form a family, with a common prefix: those with the same number and SKUs.

// Limit (orders): Previously imported documents with the same order, number and SKUs that are checked for conflicts.
// Beyond (forgets compared_documents): Exact duplicates are still detected. A conflicting document may be imported as
// new.
const maxCompared = 64

var documentNames = map[string]string{intake.KindCancelled: "cancellation", intake.KindShipped: "shipment", intake.KindReturned: "return"}

// MarkDocument marks a cancellation, shipment or return. listOrdered returns the lines of its order, if it has one.
func (b *Book) MarkDocument(c operators.Context, p *intake.Parked, listOrdered func() []event.Line) error {
	d := describeDocument(p)
	if slices.ContainsFunc(p.Lines, func(l event.Line) bool { return l.UnitPrice == 0 }) {
		d.Booked = hashPrices(p.Lines, listOrdered())
	}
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
	row := nameImportMark(p.Kind, p.Document, p.Location, p.Time, p.Lines)
	if b.Rows.Stored(c, row) != nil { // a mark without details is in no family
		return operators.ErrDuplicate
	}
	sent := Mark{Time: c.EventTime(), Details: d}
	if c.Level() >= feature.ImportDetails {
		family := nameFamily(p.Kind, p.Document, d)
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

// HasDocument reports whether an equal document without a number was imported for a time.
func (b *Book) HasDocument(c operators.Context, p *intake.Parked, at state.Time) bool {
	family := nameFamily(p.Kind, "", describeLines(p.Lines))
	return b.Rows.Stored(c, family+nameImportMark(p.Kind, "", p.Location, at, p.Lines)) != nil
}

func nameFamily(kind, number string, d *Details) string {
	return operators.RowNumber(event.HashContent([]int64{int64(d.SKUs)}, kind, number)) + "/"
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

// isSameDocument must not hold for two documents that one right export could have.
func isSameDocument(p *intake.Parked, stored, sent *Mark) bool {
	was, is := stored.Details, sent.Details
	switch {
	case p.Document == "":
		return was.Goods == is.Goods && was.Location == is.Location && isOtherZone(stored.Time, sent.Time)
	case p.Kind == intake.KindShipped: // parcels share the number of their delivery
		return false
	case p.WithoutOrder && was.Location != is.Location: // each store has its own numbers
		return false
	}
	return stored.Time == sent.Time && was.Pool == is.Pool && was.Reason == is.Reason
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
	for _, l := range lines {
		paid[l.SKU] = 0
	}
	for _, l := range slices.Backward(ordered) {
		if _, isNamed := paid[l.SKU]; isNamed {
			paid[l.SKU] = l.UnitPrice
		}
	}
	var sum uint64
	for _, l := range lines {
		if price := cmp.Or(l.UnitPrice, paid[l.SKU]); price != 0 {
			sum += event.HashContent([]int64{l.Quantity, int64(max(price, -price))}, l.SKU)
		}
	}
	return shortenHash(sum)
}

// nameImportMark returns the row that marks a cancellation, shipment or return as imported.
func nameImportMark(kind, number, location string, at state.Time, lines []event.Line) string {
	goods := terms.HashQuantities(lines) // without prices, which one export may have and another lack
	return operators.RowNumber(event.HashContent([]int64{int64(goods)}, kind, location, cmp.Or(number, at.String())))
}
