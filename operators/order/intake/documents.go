package intake

import (
	"cmp"
	"slices"
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// DocumentLog remembers the cancellations, shipments, rejections and returns of an order, to recognise them when they come again.
type DocumentLog struct {
	Parking *Parking
	Rows    operators.Table[Document]
}

// AdmitDocument records an event's document, unless it is a repeat.
func (dl *DocumentLog) AdmitDocument(c operators.Context, p *Parked) error {
	if p.isClosing() {
		dl.recordClosing(c, p)
		return nil
	}
	content := HashDocument(p)
	row, used := dl.findHashed(c, DocumentRow(p.Kind, p.Document), p, content)
	if used {
		corrects := dl.Parking.DropCorrected(c, p)
		used = !corrects
	}
	if used {
		if !dl.isRenewed(c, row, p) {
			return operators.ErrDuplicate
		}
		p.Document += "#" + operators.RowNumber(uint64(p.Time))
		p.Renewed = true
	}
	dl.recordHashed(c, row, p, content)
	return nil
}

// FindDocument returns the row that records an event, and whether the event is a repeat. row is the
// key of its document number. From feature.DocumentContent on, an event with a known number and other
// content is new. Its number then gets a suffix, because SKUs and customers count each number once.
func (dl *DocumentLog) FindDocument(c operators.Context, row string, p *Parked) (string, bool) {
	return dl.findHashed(c, row, p, HashDocument(p))
}

func (dl *DocumentLog) findHashed(c operators.Context, row string, p *Parked, content uint64) (string, bool) {
	first, used := dl.Rows.Get(c, row)
	if c.Level() < feature.DocumentContent {
		return row, used
	}
	further := row + "#" + operators.RowNumber(content)
	repeated := dl.Rows.Stored(c, further) != nil || used && dl.isSameParcel(c, row, p, content)
	if !repeated && (first.Content == 0 || first.Content == content || dl.Parking.isCorrection(c, p)) {
		return row, used
	}
	p.Document += further[len(row):]
	return further, repeated
}

// RecordDocument stores an event under the row that was found for it.
func (dl *DocumentLog) RecordDocument(c operators.Context, row string, p *Parked) {
	dl.recordHashed(c, row, p, HashDocument(p))
}

func (dl *DocumentLog) recordHashed(c operators.Context, row string, p *Parked, content uint64) {
	d := Document{Time: c.EventTime(), Content: content}
	d.trimToLevel(c.Level())
	dl.Rows.Set(c, row, d)
	if p.Kind == KindCancelled && c.Level() >= feature.SteppedScans {
		dl.noteCancellation(c, d.Time)
	}
}

// HashDocument hashes which goods an event moves and where.
func HashDocument(p *Parked) uint64 {
	lines := p.Lines
	if p.WithoutOrder {
		lines = DropLineNumbers(lines)
	}
	return HashGoods(lines, p.Substitutes, p.Location, p.Pool)
}

// isSameParcel reports whether a shipment has the number and lines of an earlier one, and only one
// of the two names a location, as when both the shop and the warehouse report it.
func (dl *DocumentLog) isSameParcel(c operators.Context, row string, p *Parked, content uint64) bool {
	if p.Kind != KindShipped || len(p.Lines) == 0 || dl.Parking.isCorrection(c, p) {
		return false
	}
	matches := func(d *Document) bool { return d.Content != content && isSameContent(d.Content, content) }
	found := matches(dl.Rows.Stored(c, row))
	dl.Rows.Scan(c, goodsPrefix(row, content), func(key string, d *Document) bool {
		found = found || matches(d) && key == row+"#"+operators.RowNumber(d.Content)
		return !found
	})
	return found
}

// goodsPrefix begins the rows of those further documents of a number that have the same goods, at any place. A sender
// may give all parcels of an order one number.
func goodsPrefix(row string, content uint64) string {
	const goodsDigits = 10 // the others are the [PlaceBits]
	return row + "#" + operators.RowNumber(content)[:goodsDigits]
}

// scanNumber visits the first document of a number, and then those further ones whose rows have a prefix, until fn returns false.
func (dl *DocumentLog) scanNumber(c operators.Context, row, prefix string, fn func(*Document) bool) {
	if first := dl.Rows.Stored(c, row); first != nil && !fn(first) {
		return
	}
	dl.Rows.Scan(c, prefix, func(key string, d *Document) bool { return TrimDocument(key) != row || fn(d) })
}

// ListDocuments returns the documents with a number, whatever their content.
func (dl *DocumentLog) ListDocuments(c operators.Context, kind, number string) (list []Document) {
	row := DocumentRow(kind, TrimDocument(number))
	dl.scanNumber(c, row, row+"#", func(d *Document) bool {
		list = append(list, *d)
		return true
	})
	return list
}

// LatestDocument returns the event time of the last of them, or 0.
func (dl *DocumentLog) LatestDocument(c operators.Context, kind, number string) (latest state.Time) {
	for _, d := range dl.ListDocuments(c, kind, number) {
		latest = max(latest, d.Time)
	}
	return latest
}

// LatestDocumentExcept is [DocumentLog.LatestDocument] without the documents in some rows.
func (dl *DocumentLog) LatestDocumentExcept(c operators.Context, kind, number string, except []string) (latest state.Time) {
	if len(except) == 0 {
		return dl.LatestDocument(c, kind, number)
	}
	first := DocumentRow(kind, TrimDocument(number))
	dl.Rows.Scan(c, first, func(row string, d *Document) bool {
		if TrimDocument(row) == first && !slices.Contains(except, row) {
			latest = max(latest, d.Time)
		}
		return true
	})
	return latest
}

// IsReportedTwice reports whether two shipments have a number, and neither was voided.
func (dl *DocumentLog) IsReportedTwice(c operators.Context, number string) bool {
	row, voided, reports := DocumentRow(KindShipped, TrimDocument(number)), dl.LatestDocument(c, KindVoided, number), 0
	dl.scanNumber(c, row, row+"#", func(d *Document) bool {
		if d.Time > voided {
			reports++
		}
		return reports < 2
	})
	return reports == 2
}

// HasReport reports whether a document has this number and the same content, and was not voided since.
func (dl *DocumentLog) HasReport(c operators.Context, kind, number string, content uint64) (found bool) {
	var voided state.Time
	if kind == KindShipped {
		voided = dl.LatestDocument(c, KindVoided, number)
	}
	row := DocumentRow(kind, TrimDocument(number))
	prefix := row + "#"
	if c.Level() >= feature.SteppedScans {
		prefix = goodsPrefix(row, content)
	}
	dl.scanNumber(c, row, prefix, func(d *Document) bool {
		found = d.Time > voided && isSameContent(d.Content, content)
		return !found
	})
	return found
}

// An order with more than fewDocuments keeps the time of its latest cancellation in a row, instead of searching them.
const (
	fewDocuments     = 32
	rowLastCancelled = "last cancelled/"
)

// LatestCancellation returns the event time of the last cancellation under any number, or 0.
func (dl *DocumentLog) LatestCancellation(c operators.Context) (latest state.Time) {
	if last := dl.Rows.Stored(c, rowLastCancelled); last != nil {
		unnumbered, _ := dl.Rows.Get(c, DocumentRow(KindCancelled, "")) // a reservation notes its end there
		return max(last.Time, unnumbered.Time)
	}
	dl.Rows.Each(c, DocumentRow(KindCancelled, ""), func(_ string, d *Document) { latest = max(latest, d.Time) })
	return latest
}

func (dl *DocumentLog) noteCancellation(c operators.Context, at state.Time) {
	if dl.Rows.Count(c) > fewDocuments || dl.Rows.Stored(c, rowLastCancelled) != nil {
		dl.Rows.Set(c, rowLastCancelled, Document{Time: max(at, dl.LatestCancellation(c))})
	}
}

// isRenewed reports whether an event that equals an earlier one is new all the same: a shipment that was voided
// in between, or a cancellation or rejection of an order that was reopened in between.
func (dl *DocumentLog) isRenewed(c operators.Context, row string, p *Parked) bool {
	var undone state.Time
	switch p.Kind {
	case KindShipped:
		undone = dl.LatestDocument(c, KindVoided, p.Document)
	case KindCancelled, KindRejected:
		undone = dl.LatestDocument(c, KindReopened, "")
	}
	if undone == 0 {
		return false
	}
	earlier, _ := dl.Rows.Get(c, row)
	before := cmp.Or(earlier.Time, dl.LatestDocument(c, p.Kind, p.Document))
	return before <= undone && undone <= p.Time && before < p.Time
}

// FindReturn is FindDocument for a return without an order.
func (dl *DocumentLog) FindReturn(c operators.Context, p *Parked) (row string, used bool) {
	return dl.FindDocument(c, DocumentRow("return without order", operators.RowKey(p.Document, p.Location)), p)
}

// DocumentRow returns the key of a document's row.
func DocumentRow(kind, document string) string { return kind + "/" + document }

// TrimDocument returns a document's number as it was sent, without the suffixes of [DocumentLog.AdmitDocument].
func TrimDocument(document string) string {
	const suffixBytes = 17
	for at := len(document) - suffixBytes; at >= 0 && document[at] == '#' && strings.Trim(document[at+1:], "0123456789abcdef") == ""; at -= suffixBytes {
		document = document[:at]
	}
	return document
}

// NameVoid returns the name of a voided shipment in the history of its shelves.
func NameVoid(c operators.Context, document string) string {
	if c.Level() < feature.ShelfHistory {
		return ""
	}
	return c.Key() + "/" + document
}
