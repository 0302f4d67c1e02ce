package intake

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/terms"
)

// kindRow is the kind of a document whose content is the line number of the first row with some goods.
// Its time is that of the row's record.
const kindRow = "row"

// RecordRow reports whether the same source has sent another row of a shipment or return with the same goods, as in a
// table with one row for each serial number. Documents are also compared without the sender's line numbers, which would
// make this row a duplicate. RecordRow does nothing unless the event was read from rows; see [operators.Change.Lines].
func (dl *DocumentLog) RecordRow(c operators.Context, kind, document string, lines []event.Line) (isFurther bool) {
	if len(lines) == 0 || operators.LinesOf(c) == "" {
		return false
	}
	goods := event.HashContent([]int64{int64(terms.HashQuantities(lines))}, kind, TrimDocument(document), c.Cause().Source)
	row, line := DocumentRow(kindRow, operators.RowNumber(goods)), uint64(lines[0].Line)
	change := operators.ChangeOf(c)
	first, isKnown := dl.Rows.Get(c, row)
	if !isKnown {
		dl.Rows.Set(c, row, Document{Time: change.Written, Content: line})
		return false
	}
	// A redelivered row may have another position, so positions tell rows apart only within one record.
	isComparable := change.Lines == operators.LinesNumbered || first.Time == change.Written
	return isComparable && first.Content != line
}
