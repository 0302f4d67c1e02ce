package order

import (
	"errors"
	"strconv"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/orderrow"
)

// cancelOrder leads to [canceller.applyCancel], once the order is decided.
func (o *Allocation) cancelOrder(c operators.Context, e *event.OrderCancelled) error {
	return o.applyOrPark(c, &intake.Parked{Kind: intake.KindCancelled, Document: e.Document, Lines: e.Lines, IfOpen: e.IfOpen})
}

// shipOrder leads to [shipping.applyShipment], once the order is decided.
func (o *Allocation) shipOrder(c operators.Context, e *event.OrderShipped) error {
	return o.applyOrPark(c, &intake.Parked{Kind: intake.KindShipped, Document: e.Document, Location: e.Location, Pool: e.Pool, Lines: e.Lines, Substitutes: e.Substitutes, Cumulative: e.Cumulative,
		Carrier: e.Carrier, TrackingNumber: e.TrackingNumber})
}

func (o *Allocation) rejectAllocation(c operators.Context, e *event.OrderRejected) error {
	if err := event.CheckName("location", e.Location); err != nil {
		return err
	}
	return o.applyOrPark(c, &intake.Parked{Kind: intake.KindRejected, Document: e.Document, Location: e.Location, Reason: e.Reason, Lines: e.Lines})
}

func (o *Allocation) handleShortfall(c operators.Context, e *event.ShortfallFound) error {
	row := intake.DocumentRow(intake.KindShortfall, operators.RowKey(strconv.FormatInt(e.Attempt, 10), e.SKU, strconv.FormatInt(e.Left, 10)))
	if _, known := o.documents.Get(c, row); known {
		return operators.ErrDuplicate
	}
	o.documents.Set(c, row, intake.Document{Time: c.EventTime()})
	return o.applyOrPark(c, &intake.Parked{Kind: intake.KindShortfall, Attempt: e.Attempt, SKU: e.SKU, Parts: e.Parts})
}

func (o *Allocation) handleSupply(c operators.Context, e *event.BackorderReady) error {
	return o.applyOrPark(c, &intake.Parked{Kind: intake.KindReady, SKU: e.SKU, Lines: []event.Line{{Line: e.Line, SKU: e.SKU}}})
}

// applyOrPark drops an event that repeats an earlier one, parks it if the order has not come or is
// being decided, and otherwise applies it. An error at any later point undoes the whole call.
func (o *Allocation) applyOrPark(c operators.Context, p *intake.Parked) error {
	p.Time = c.EventTime()
	if hasDocument(p.Kind) {
		if err := checkDocument(p); err != nil {
			return err
		}
		err := o.documentLog.AdmitDocument(c, p)
		if err == nil {
			p.IsFurtherRow = o.documentLog.RecordRow(c, p.Kind, p.Document, p.Lines)
		} else if errors.Is(err, operators.ErrDuplicate) && p.HasTracking() {
			err = o.documentLog.AdmitTracking(c, p)
		}
		if err != nil {
			return err
		}
	}
	if p.Cumulative { // a later version that has overtaken it may be the only one to add its goods
		newest, _ := o.versions.Get(c, orderrow.VersionKey)
		p.Behind = max(p.Behind, newest.Time)
	}
	order, _ := o.openOrder(c)
	if h := &order.head; !h.IsDecided() || isRefusedAtOnce(h.Kind(), h.Phase, p.Kind) {
		return order.Apply(p) // which parks or refuses it
	}
	// A timer has just decided the order, and its parked events follow in the next entry. No event may pass them.
	if o.parking.HasQueue(c) || mustFollowLegacyParked(c, &o.parking, p) {
		return o.parking.JoinQueue(c, p)
	}
	return order.applyEvent(p)
}

// hasDocument reports whether repeats of a kind of event are recognised by number and content.
func hasDocument(kind string) bool {
	return kind == intake.KindShipped || kind == intake.KindCancelled || kind == intake.KindReturned || kind == intake.KindRejected
}

func checkDocument(p *intake.Parked) error {
	if len(p.Document) > event.MaxText {
		return operators.Rejectf(event.CodeName, "the document number is too long (%d bytes)", len(p.Document))
	}
	if size := max(len(p.Carrier), len(p.TrackingNumber)); size > event.MaxText {
		return operators.Rejectf(event.CodeName, "the carrier or the tracking number is too long (%d bytes)", size)
	}
	if len(p.Substitutes) > maxSubstitutes {
		return operators.Rejectf(CodeSubstituteInvalid, "%d substitutes, at most %d in one event", len(p.Substitutes), maxSubstitutes)
	}
	return nil
}

// Codes of events about an order that can't be applied.
const (
	// Dead letter: The cancellation exceeds the unshipped quantity, or no units are left to cancel.
	// Remedy: No action if the units have shipped. Otherwise look for an earlier event that removed them.
	CodeCancelExceeds = "cancel_exceeds"
	// Dead letter: A shipment includes unreserved goods and has no `location`. Or it has no lines, and the shipped
	// goods cannot be inferred.
	// Remedy: Resend the shipment with its location and lines.
	CodeShipExceeds = "ship_exceeds"
	// Dead letter: A location rejects more units than the order has reserved there, or the order has no reservation
	// there.
	// Remedy: If the order has since changed, reject only the units that are still there. Otherwise fix the sender.
	CodeRejectExceeds = "reject_exceeds"
	// Dead letter: The referenced order did not arrive within 7 days, or `edit` is set for an unknown order.
	// Remedy: Find the order. If it predates the cluster, record the movement with a stock event.
	CodeOrderUnknown = "order_unknown"
)
