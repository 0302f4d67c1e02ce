package order

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/orderrow"
)

// verdict says what an order does with an event.
type verdict uint8

const (
	verdictApply verdict = iota // after the events that are parked
	verdictPark                 // until the order is decided; the event is then judged again
	verdictRefuse
)

// judgeEvent is the table of an order's states. Retries of an event have been dropped before. An event that is to be
// applied can still be rejected for its content. docs/internals/retail.md shows the table.
func judgeEvent(kind orderrow.Kind, phase orderrow.Phase, eventKind string) verdict {
	switch {
	case isRefusedAtOnce(kind, phase, eventKind):
		return verdictRefuse
	case phase != orderrow.Decided:
		return verdictPark
	case kind == orderrow.Reservation && isFulfilment(eventKind):
		return verdictRefuse
	case kind != orderrow.Reservation && eventKind == intake.KindGivenUp:
		return verdictRefuse
	}
	return verdictApply
}

// isRefusedAtOnce has the refusals that wait neither for a decision nor behind parked events. The senders of these
// events have seen the order or wait for a response.
func isRefusedAtOnce(kind orderrow.Kind, phase orderrow.Phase, eventKind string) bool {
	switch eventKind {
	case intake.KindEdited:
		return phase == orderrow.Unplaced
	case intake.KindIntervened:
		return phase == orderrow.Unplaced || kind == orderrow.Reservation || kind == orderrow.PastOrder
	case intake.KindHandover:
		return kind != orderrow.Reservation
	}
	return false
}

// isFulfilment reports whether an event is about goods that were sold.
func isFulfilment(kind string) bool {
	return hasDocument(kind) || kind == intake.KindVoided || kind == intake.KindPicking || kind == intake.KindPicked ||
		kind == intake.KindTracked
}

// Apply applies, parks or refuses an event whose turn has come, without asking an [Interceptor].
func (o *Order) Apply(p *intake.Parked) error {
	switch judgeEvent(o.head.Kind(), o.head.Phase, p.Kind) {
	case verdictPark:
		return o.parkEvent(p)
	case verdictRefuse:
		return o.refuseEvent(p)
	default:
		return o.dispatchEvent(p)
	}
}

func (o *Order) parkEvent(p *intake.Parked) error {
	known := o.head.Phase != orderrow.Unplaced
	if err := o.parking.ParkEvent(o.c, p, known); err != nil {
		return err
	}
	o.reportToCoupons(known)
	return nil
}

// refuseEvent tells the sender why [judgeEvent] has refused an event.
func (o *Order) refuseEvent(p *intake.Parked) error {
	switch p.Kind {
	case intake.KindEdited:
		return operators.Rejectf(CodeOrderUnknown, "there is no order %s to edit", o.c.Key())
	case intake.KindIntervened:
		if o.head.Kind() == orderrow.PastOrder {
			return refuseIntervention("it was imported as history")
		}
		return operators.Rejectf(CodeOrderUnknown, "there is no order %s", o.c.Key())
	case intake.KindHandover: // the order that has asked continues without the units
		o.handover.HandOver.Emit(o.c, p.Document, &event.HandedOver{Reservation: o.c.Key(), Because: "is not known"})
		return nil
	case intake.KindGivenUp:
		return rejectTakenNumber(o.c.Key())
	}
	return operators.Rejectf(CodeOrderUnknown, "%s is a reservation: place an order that takes it over", o.c.Key())
}
