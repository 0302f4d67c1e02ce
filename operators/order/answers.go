package order

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// onAnswer is the handler of answers that come as messages.
func onAnswer[E any](o *Allocation, kind string, resource func(*E) string) func(operators.Context, *E) error {
	return func(c operators.Context, e *E) error {
		if order, _ := o.openOrder(c); order.applyAnswer(answer{kind + resource(e), e}) {
			order.save()
		}
		return nil
	}
}

func availabilityOf(e *event.AvailabilityAnswered) string { return e.Resource }
func holdOf(e *event.HoldAnswered) string                 { return e.Resource }

// answer is an [event.AvailabilityAnswered] or an [event.HoldAnswered] of a resource.
type answer struct {
	row   string // the resource's key
	event any
}

// applyAnswer applies an answer and reports whether the order was waiting for it.
func (o *Order) applyAnswer(a answer) bool {
	if e, ok := a.event.(*event.HoldAnswered); ok {
		return o.applyHoldAnswer(a.row, e)
	}
	return o.applyAvailability(a.row, a.event.(*event.AvailabilityAnswered))
}

// applyAvailability records a resource's availability. The last answer advances the saga.
func (o *Order) applyAvailability(row string, e *event.AvailabilityAnswered) bool {
	in := Measuring
	if isStock(row) {
		in = Asking
	}
	if o.head.State != in || o.head.Attempt != e.Attempt {
		return false
	}
	res := o.editResource(row)
	if res == nil || res.State != resourceAsked {
		return false
	}
	res.State, res.Places, res.Inbound = resourceKnown, e.Places, e.Inbound
	if e.Fault != "" {
		res.State, res.Fault = resourceUnusable, e.Fault
	}
	o.setResource(res)
	switch o.head.Pending--; {
	case o.head.Pending != 0:
	case isStock(row):
		o.measureCapacity()
	default:
		o.nextRound()
	}
	return true
}

// applyHoldAnswer records a grant or refusal.
func (o *Order) applyHoldAnswer(row string, e *event.HoldAnswered) bool {
	if o.head.State != Holding || o.head.Attempt != e.Attempt || o.head.Round != e.Round {
		o.answerStaleGrant(e, row)
		return false
	}
	res := o.editResource(row)
	if res == nil || res.State != resourceClaimed || res.Round != e.Round {
		return false
	}
	res.State = resourceGranted
	if !e.Granted {
		res.State, res.Places = resourceRefused, e.Places
		o.head.Refused++
	}
	o.setResource(res)
	o.advanceRound(row)
	return true
}

// answerStaleGrant handles an answer that the order is not waiting for. It confirms or releases a grant
// again, since after a recovery the resource may have lost the first reply. The order may be
// unknown.
func (o *Order) answerStaleGrant(e *event.HoldAnswered, row string) {
	if !e.Granted {
		return
	}
	stock := isStock(row)
	decide, release := o.DecideCapacity, o.ReleaseCapacity
	if stock {
		decide, release = o.DecideStock, o.ReleaseStock
	}
	if o.keepsGrant(e, stock) {
		decide.Emit(o.c, e.Resource, &event.HoldDecided{Order: o.c.Key(), Attempt: e.Attempt, Round: e.Round, Resource: e.Resource})
		return
	}
	release.Emit(o.c, e.Resource, &event.HoldReleased{Order: o.c.Key(), Attempt: e.Attempt, Round: e.Round, Resource: e.Resource, Reason: reasonReplan})
}

// keepsGrant reports whether the order has decided to keep something of a grant.
func (o *Order) keepsGrant(e *event.HoldAnswered, stock bool) bool {
	if !stock {
		kept := false
		o.parcels.Scan(o.c, "", func(_ string, p *Parcel) bool {
			kept = p.Attempt == e.Attempt && p.Round == e.Round && p.Capacity == e.Resource && (p.Reserved > 0 || p.Shipped)
			return !kept
		})
		return kept
	}
	for _, l := range o.listLines(nil) {
		for i := range l.Parts {
			if p := &l.Parts[i]; l.SKU == e.Resource && p.Attempt == e.Attempt && p.Round == e.Round {
				return true
			}
		}
	}
	return false
}
