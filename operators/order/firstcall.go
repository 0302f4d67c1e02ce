package order

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// firstCall is the state of the call that places an order. Resources of the same group answer
// within that call, so most sagas are never stored, and their requests need no memory of their own.
type firstCall struct {
	answers  []answer // in the order in which they would have come as messages
	buyer    Buyer
	claiming *attempt // that has made the claims of round 1

	question event.AvailabilityRequested
	claim    event.HoldRequested
	room     []*event.AvailabilityAnswered // by position in answers
}

// maxDirectLines bounds the orders whose first call asks directly, so that a call's effects suffice
// for all rounds.
const maxDirectLines = 512

func (o *Order) beginFirstCall(buyer Buyer) {
	if o.head.Lines > maxDirectLines || o.level < leanLevel && o.head.Lines > maxSmallLines {
		o.large = true
		o.storeBuyer(buyer)
		return
	}
	o.first = &o.scratch.first
	o.first.answers, o.first.buyer = o.first.answers[:0], buyer
}

// requestAvailability asks the resource with a row key what it could promise.
func (o *Order) requestAvailability(out operators.Out[event.AvailabilityRequested], row string, e event.AvailabilityRequested) {
	if first := o.first; first != nil {
		at := len(first.answers)
		for len(first.room) <= at {
			first.room = append(first.room, new(event.AvailabilityAnswered))
		}
		if first.question = e; o.level >= leanLevel { // below it, answers may become rows at any time
			first.question.Room = first.room[at]
		}
		if askDirectly[event.AvailabilityAnswered](o, out, row, &first.question) {
			if len(first.answers) == at { // the answer follows as a message, in that memory
				first.room[at] = new(event.AvailabilityAnswered)
			}
			return
		}
	}
	out.Emit(o.c, e.Resource, new(e))
}

// requestHold sends a claim to the resource with a row key.
func (o *Order) requestHold(out operators.Out[event.HoldRequested], row string, e event.HoldRequested) {
	if first := o.first; first != nil {
		if first.claim = e; askDirectly[event.HoldAnswered](o, out, row, &first.claim) {
			return
		}
	}
	out.Emit(o.c, e.Resource, new(e))
}

// askDirectly reports whether a request was handled, and keeps its answer if that came too.
func askDirectly[A, E any](o *Order, out operators.Out[E], row string, request *E) bool {
	a, handled := operators.TryAsk[A](o.c, out, resourceOf(row), request)
	if a != nil {
		o.first.answers = append(o.first.answers, answer{row, a})
	}
	return handled
}

// finishFirstCall advances the saga with the direct answers, then stores what a later call needs.
func (o *Order) finishFirstCall() {
	first := o.first
	if first == nil {
		return
	}
	for i := 0; i < len(first.answers); i++ {
		o.applyAnswer(first.answers[i])
	}
	if o.first = nil; o.head.State == Decided {
		return
	}
	o.setOrderTimer()
	o.storeBuyer(first.buyer)
	for i := range o.resources.items {
		r := &o.resources.items[i]
		r.Places = slices.Clone(r.Places)
	}
}

// loadClaimed returns the attempt once all claims are answered. It reuses the one that claimed in
// this call, unless places were trimmed or have a capacity, which claims change.
func (o *Order) loadClaimed() *attempt {
	if o.first != nil && o.head.Round == 1 && !o.large {
		if a := o.first.claiming; len(a.places) < maxPlaces && !a.anyLimited {
			return a
		}
	}
	return o.loadAttempt(0, false)
}
