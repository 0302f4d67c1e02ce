package order

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// CodeOrderCancelled refuses a version of an order whose remainder is cancelled, unless it says reopen.
const CodeOrderCancelled = "order_cancelled"

// Kinds of documents and parked events.
const (
	kindReopened    = "reopened"
	kindPlacedAgain = "placed again" // unchanged and without reopen, behind a parked cancellation
)

// isCancelled reports whether cancellations have taken all that was not shipped. A fee that is left over does not count.
func isCancelled(lines []*Line) bool {
	if slices.ContainsFunc(lines, func(l *Line) bool { return !l.WithoutStock && l.Quantity > 0 }) {
		lines = slices.DeleteFunc(slices.Clone(lines), func(l *Line) bool { return l.WithoutStock })
	}
	return slices.ContainsFunc(lines, func(l *Line) bool { return l.Cancelled > l.Substituted }) &&
		!slices.ContainsFunc(lines, func(l *Line) bool { return l.Quantity > l.Shipped+l.Cancelled })
}

// findCancellation reports whether the order is cancelled, or has a cancellation parked, and in both cases only if
// the call's event is later. An earlier one is a copy of the order that has come late.
func (o *Order) findCancellation(reopen bool) (cancelled, parked bool) {
	var at state.Time
	o.documents.Each(o.c, documentRow(kindCancelled, ""), func(_ string, d *Document) { at = max(at, d.Time) })
	if now := o.c.EventTime(); now < at || now == at && !reopen {
		return false, false
	}
	if o.head.State == Decided {
		return isCancelled(o.listLines(nil)), false
	}
	return false, o.parked.HasRow(o.c, func(p *Parked) bool { return (p.Kind == kindCancelled || p.Kind == kindGivenUp) && !p.Told })
}

// refuseCancelled refuses an order that is placed again after its cancellation. If part of it has shipped, the
// same order is still a duplicate.
func (o *Order) refuseCancelled() error {
	if !isCancelled(o.listLines(nil)) || o.hasShipped() {
		return nil
	}
	return rejectCancelled(o.c.Key())
}

func rejectCancelled(order string) error {
	return operators.Rejectf(CodeOrderCancelled, "order %s is cancelled; to place it again, set reopen to true", order)
}

// reopenLines takes the cancelled units off the lines, so that the new version adds them again. Places that
// have rejected the order get another chance.
func (o *Order) reopenLines(lines []Line, p *Parked) {
	for i := range lines {
		l := &lines[i]
		l.Quantity, l.Cancelled = l.Quantity-l.Cancelled+l.Substituted, l.Substituted
	}
	o.rejections.DeletePrefix(o.c, "")
	o.publishChange(event.OrderChanged{Change: event.ChangeReopened, At: p.Time})
}

// listDocuments returns the documents with a number, whatever their content.
func (o *Allocation) listDocuments(c operators.Context, kind, number string) (list []Document) {
	row := documentRow(kind, trimDocument(number))
	o.documents.Each(c, row, func(key string, d *Document) {
		if trimDocument(key) == row {
			list = append(list, *d)
		}
	})
	return list
}

// latestDocument returns the event time of the last of them, or 0.
func (o *Allocation) latestDocument(c operators.Context, kind, number string) (latest state.Time) {
	for _, d := range o.listDocuments(c, kind, number) {
		latest = max(latest, d.Time)
	}
	return latest
}

// listReports returns the documents with a number, without the shipments that were voided since.
func (o *Order) listReports(kind, number string) []Document {
	var voided state.Time
	if kind == kindShipped {
		voided = o.latestDocument(o.c, kindVoided, number)
	}
	return slices.DeleteFunc(o.listDocuments(o.c, kind, number), func(d Document) bool { return d.Time <= voided })
}

// isRenewed reports whether an event that equals an earlier one is new all the same: a shipment that was voided
// in between, or a cancellation or rejection of an order that was reopened in between.
func (o *Allocation) isRenewed(c operators.Context, row string, p *Parked) bool {
	var undone state.Time
	switch p.Kind {
	case kindShipped:
		undone = o.latestDocument(c, kindVoided, p.Document)
	case kindCancelled, kindRejected:
		undone = o.latestDocument(c, kindReopened, "")
	}
	if undone == 0 {
		return false
	}
	earlier, _ := o.documents.Get(c, row)
	before := cmp.Or(earlier.Time, o.latestDocument(c, p.Kind, p.Document))
	return before <= undone && undone <= p.Time && before < p.Time
}
