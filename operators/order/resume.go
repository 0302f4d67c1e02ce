package order

import (
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/state"
)

// Resumed ("event.resumed") is an order's message to itself: apply a parked event, or continue
// deferred work.
type Resumed struct {
	Row string `v:"row"` // a parked event, or one of those below
}

// Deferred work.
const (
	resumeRest  = ""      // request backorders and resume parked events
	resumeTerms = "terms" // likewise, but not for the lines that have been woken
	resumeBegin = "begin" // the next attempt
	resumeEnd   = "end"   // follows the parked events of a step; see intake.Step
)

// dispatchParked sends each parked event to a call of its own, so that an invalid one fails alone, and
// once.
func (o *Allocation) dispatchParked(c operators.Context, _ string) (operators.Progress, error) {
	if o.parking.IsStepping(c) { // its end resumes the others
		return operators.Done(), nil
	}
	var events []string
	hasNotice := false
	o.parking.ScanWaiting(c, func(event string, p *intake.Parked) {
		events, hasNotice = append(events, event), hasNotice || strings.HasPrefix(p.Kind, intake.KindNotice)
	})
	if !hasNotice { // an import parks nothing else
		operators.EndImport(c)
	}
	head := o.heads.Stored(c, orderrow.HeadKey)
	isStepped := head != nil && len(events) > 0 && o.resumeSteps.IsStepped(c)
	if isStepped {
		const perEvent = 3 // what an event costs beside its lines
		next := c.LogTime()
		if most := max(1, o.resumeSteps.Bound/int(head.Lines+perEvent)); len(events) > most {
			events, next = events[:most], o.resumeSteps.NextDue(c)
		}
		o.parking.BeginStep(c, next)
	}
	for _, event := range events {
		o.parking.MarkTold(c, event)
		o.Resume.Emit(c, c.Key(), &Resumed{Row: event})
	}
	if isStepped {
		o.Resume.Emit(c, c.Key(), &Resumed{Row: resumeEnd})
	}
	return operators.Done(), nil // the last message schedules the next step; see [intake.Parking.EndStep]
}

// maxResumedLines bounds a step of parked events, each of which may walk all lines of the order.
//
// Limit (orders): Work per step when applying an order's queued events, measured as events × order lines. A step
// applies at least one event.
// Beyond (steps): The rest follow a millisecond later, ahead of new events.
const maxResumedLines = 256

// resumeWork continues the work that an earlier call deferred.
func (o *Allocation) resumeWork(c operators.Context, e *Resumed) error {
	switch e.Row {
	case resumeRest, resumeTerms:
		var woken map[int64]bool
		if e.Row == resumeTerms {
			woken = listWoken(c, &o.parking)
		}
		order, _ := o.openOrder(c)
		order.reallocator.askBackorders(woken)
		o.parking.ResumeParked(c)
		return nil
	case resumeBegin:
		order, known := o.openOrder(c)
		if known && order.head.Phase == orderrow.Starting {
			order.saga.beginAttempt()
			order.save()
		}
		return nil
	case resumeEnd:
		o.parking.EndStep(c)
		return nil
	}
	return o.applyParked(c, e.Row)
}

func (o *Allocation) applyParked(c operators.Context, event string) error {
	p, rows := o.parking.LoadParked(c, event)
	if p == nil {
		return refuseExpired(c, event)
	}
	order, _ := o.openOrder(c)
	if !order.head.IsDecided() || o.parking.IsInterrupted(c) {
		o.parking.PutBack(c, rows[0]) // until the running attempt is decided
		return nil
	}
	o.parking.DeleteParked(c, event, rows)
	return order.applyEvent(p)
}

// CodeParkedExpired refuses to redrive a parked event that is no longer kept.
//
// Dead letter: The redriven event had been queued for its order, and was deleted after 31 days.
// Remedy: Check the order. If the event is still missing, resend it with a current time.
const CodeParkedExpired = "parked_expired"

// refuseExpired keeps the redrive of a parked event from counting as applied once its rows may have expired. A
// younger one without rows has been corrected.
func refuseExpired(c operators.Context, event string) error {
	if c.Level() < feature.ShipmentsAsSent || event >= intake.ZeroPad(int64(c.LogTime()-ParkedLifetime), 19) {
		return nil
	}
	return operators.Rejectf(CodeParkedExpired, "the event is more than %d days old and no longer kept", ParkedLifetime/state.Day)
}

// expireOrphan ends the wait for an unknown order. A return is booked without order once the watermark
// has passed it; other events are rejected, unless they say if_open. It also ends a return's wait for its shipment.
func (o *Allocation) expireOrphan(c operators.Context, event string) error {
	p, rows := o.parking.LoadParked(c, event)
	if p == nil {
		return nil
	}
	if p.IsSetAside { // its last try fails as any parked event does, so it can be redriven or corrected
		o.parking.ResumeReturn(c, event)
		return nil
	}
	if _, known := o.heads.Get(c, orderrow.HeadKey); known { // the event will be applied soon
		first, _ := o.parked.Get(c, rows[0])
		first.Since = c.LogTime()
		o.parked.Set(c, rows[0], first)
		return nil
	}
	switch {
	case p.IfOpen:
		o.parking.DeleteParked(c, event, rows)
		return nil
	case p.Kind != intake.KindReturned:
		return operators.Rejectf(CodeOrderUnknown, "the event references order %s, which did not arrive within %d days",
			c.Key(), intake.OrphanTimeout/state.Day)
	case c.Watermark() < p.Time:
		o.orphanTimer.Set(c, event, c.LogTime()+recheckDelay)
		return nil
	}
	o.parking.DeleteParked(c, event, rows)
	return o.returnBooker.returnWithoutOrder(c, p, p.Location, trade.ReadLoneRefund(c.Level(), p.Lines), 0, false)
}
