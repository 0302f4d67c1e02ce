package identity

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// The mark of an imported order or receipt keeps a hash of each identifier of its buyer for good. The identifier
// lists those marks for as long, so that an erasure reaches them.

// Limit (customers): Imported orders and receipts per customer identifier for which the buyer is stored, to compare
// with later imports. Open orders count twice.
// Beyond (forgets buyer_marks): The buyer is not stored for further orders and receipts. Re-importing them with a
// different buyer counts as a duplicate instead of a conflict.
const maxMarks = 10_000

// listMark lists a mark, or makes it forget its buyer. It leaves the status alone, so it founds no customer.
func (o *Operator) listMark(c operators.Context, e *event.MarkKept) error {
	status, _ := o.status.Get(c, rowStatus)
	switch {
	case status.Excluded == Erased || status.Erased != 0 && status.predatesReturn(c.EventTime()):
		o.leaveMark(c, e, true)
	case o.marks.Count(c) >= maxMarks:
		operators.CountForgotten(c, "buyer_marks", 1)
		o.leaveMark(c, e, false)
	default:
		o.marks.Put(c, operators.RowKey(e.Key, e.Row), e)
	}
	return nil
}

func (o *Operator) leaveMark(c operators.Context, mark *event.MarkKept, isErased bool) {
	out := o.LeaveOrderMark
	if mark.IsReceipt {
		out = o.LeaveReceiptMark
	}
	out.Emit(c, mark.Key, &event.MarkLeft{Row: mark.Row, Erased: isErased})
}

// eraseMarks makes one step of the listed marks forget their buyer.
func (o *Operator) eraseMarks(c operators.Context) operators.Progress {
	hasMore := o.marksSteps.Drain(c, operators.Drained{Table: o.marks.Spec, Visit: func(row string) {
		o.leaveMark(c, o.marks.Stored(c, row), true)
	}})
	return operators.MoreIf(hasMore, "")
}

func (o *Operator) continueErasingMarks(c operators.Context, _ string) (operators.Progress, error) {
	return o.eraseMarks(c), nil
}
