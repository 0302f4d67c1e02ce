package order

import (
	"cmp"
	"slices"
	"strings"

	"anabranch.dev/internal/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/state"
)

// documentLog remembers the cancellations, shipments, rejections and returns of an order, to recognise them when they come again.
type documentLog struct {
	parking *parking

	documents operators.Table[Document]
}

// admitDocument records an event's document, unless it is a repeat.
func (dl *documentLog) admitDocument(c operators.Context, p *Parked) error {
	if len(p.Document) > event.MaxText {
		return operators.Rejectf(event.CodeName, "document of %d bytes", len(p.Document))
	}
	if len(p.Substitutes) > maxSubstitutes {
		return operators.Rejectf(CodeSubstituteInvalid, "%d substitutes, at most %d in one event", len(p.Substitutes), maxSubstitutes)
	}
	row, used := dl.findDocument(c, documentRow(p.Kind, p.Document), p)
	if used {
		corrects := dl.parking.dropCorrected(c, p)
		used = !corrects
	}
	if used {
		if c.Level() < feature.ShipmentsAsSent || !dl.isRenewed(c, row, p) {
			return operators.ErrDuplicate
		}
		p.Document += "#" + operators.RowNumber(uint64(p.Time))
		p.renewed = true
	}
	dl.recordDocument(c, row, p)
	return nil
}

// hasDocument reports whether repeats of a kind of event are recognised by number and content.
func hasDocument(kind string) bool {
	return kind == kindShipped || kind == kindCancelled || kind == kindReturned || kind == kindRejected
}

// findDocument returns the row that records an event, and whether the event is a repeat. row is the
// key of its document number. From feature.DocumentContent on, an event with a known number and other
// content is new. Its number then gets a suffix, because SKUs and customers count each number once.
func (dl *documentLog) findDocument(c operators.Context, row string, p *Parked) (string, bool) {
	first, used := dl.documents.Get(c, row)
	if c.Level() < feature.DocumentContent {
		return row, used
	}
	content := hashDocument(p)
	suffix := "#" + operators.RowNumber(content)
	repeated := dl.documents.Stored(c, row+suffix) != nil || used && dl.isSameParcel(c, row, p, content)
	if !repeated && (first.Content == 0 || first.Content == content || dl.parking.isCorrection(c, p)) {
		return row, used
	}
	p.Document += suffix
	return row + suffix, repeated
}

func (dl *documentLog) recordDocument(c operators.Context, row string, p *Parked) {
	d := Document{Time: c.EventTime()}
	if c.Level() >= feature.DocumentContent {
		d.Content = hashDocument(p)
	}
	dl.documents.Set(c, row, d)
}

// hashDocument hashes which goods an event moves and where.
func hashDocument(p *Parked) uint64 {
	lines := p.Lines
	if p.withoutOrder {
		lines = trade.DropLineNumbers(lines)
	}
	return trade.HashDocument(lines, p.Substitutes, p.Location, p.Pool)
}

// isSameParcel reports whether a shipment has the number and lines of an earlier one, and only one
// of the two names a location, as when both the shop and the warehouse report it.
func (dl *documentLog) isSameParcel(c operators.Context, row string, p *Parked, content uint64) bool {
	if p.Kind != kindShipped || len(p.Lines) == 0 || dl.parking.isCorrection(c, p) {
		return false
	}
	matches := func(d *Document) bool { return d.Content != content && trade.IsSameContent(d.Content, content) }
	found := matches(dl.documents.Stored(c, row))
	dl.documents.Scan(c, row+"#", func(key string, d *Document) bool {
		found = found || matches(d) && key == row+"#"+operators.RowNumber(d.Content)
		return !found
	})
	return found
}

// listDocuments returns the documents with a number, whatever their content.
func (dl *documentLog) listDocuments(c operators.Context, kind, number string) (list []Document) {
	row := documentRow(kind, trimDocument(number))
	dl.documents.Each(c, row, func(key string, d *Document) {
		if trimDocument(key) == row {
			list = append(list, *d)
		}
	})
	return list
}

// latestDocument returns the event time of the last of them, or 0.
func (dl *documentLog) latestDocument(c operators.Context, kind, number string) (latest state.Time) {
	for _, d := range dl.listDocuments(c, kind, number) {
		latest = max(latest, d.Time)
	}
	return latest
}

// listReports returns the documents with a number, without the shipments that were voided since.
func (dl *documentLog) listReports(c operators.Context, kind, number string) []Document {
	var voided state.Time
	if kind == kindShipped {
		voided = dl.latestDocument(c, kindVoided, number)
	}
	return slices.DeleteFunc(dl.listDocuments(c, kind, number), func(d Document) bool { return d.Time <= voided })
}

// isRenewed reports whether an event that equals an earlier one is new all the same: a shipment that was voided
// in between, or a cancellation or rejection of an order that was reopened in between.
func (dl *documentLog) isRenewed(c operators.Context, row string, p *Parked) bool {
	var undone state.Time
	switch p.Kind {
	case kindShipped:
		undone = dl.latestDocument(c, kindVoided, p.Document)
	case kindCancelled, kindRejected:
		undone = dl.latestDocument(c, kindReopened, "")
	}
	if undone == 0 {
		return false
	}
	earlier, _ := dl.documents.Get(c, row)
	before := cmp.Or(earlier.Time, dl.latestDocument(c, p.Kind, p.Document))
	return before <= undone && undone <= p.Time && before < p.Time
}

func (dl *documentLog) findReturn(c operators.Context, p *Parked) (row string, used bool) {
	return dl.findDocument(c, documentRow("return without order", operators.RowKey(p.Document, p.Location)), p)
}

// trimDocument returns a document's number as it was sent, without the suffixes of [documentLog.admitDocument].
func trimDocument(document string) string {
	const suffixBytes = 17
	for at := len(document) - suffixBytes; at >= 0 && document[at] == '#' && strings.Trim(document[at+1:], "0123456789abcdef") == ""; at -= suffixBytes {
		document = document[:at]
	}
	return document
}
