package order

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// firstCall is what the call that takes a small order in keeps in memory. Resources of the
// same group answer within it, so that most orders are decided there, and nothing of their
// saga is ever stored.
type firstCall struct {
	answers  []answer // in the order in which they would have come as messages
	buyer    Buyer
	claiming *attempt // that has made the claims of round 1

	demands   [maxSmallLines]Demand // room for the lists of [Small]
	resources [maxSmallLines]Resource
}

// answer is an [event.AvailabilityAnswered] or an [event.HoldAnswered] of a kind of resource.
type answer struct {
	kind  string
	event any
}

// sendRequest asks a resource for an answer of type A.
func sendRequest[A, E any](c operators.Context, head *Head, out operators.Out[E], kind, key string, request *E) {
	if head.first == nil {
		out.Emit(c, key, request)
	} else if a := operators.Ask[A](c, out, key, request); a != nil {
		head.first.answers = append(head.first.answers, answer{kind, a})
	}
}

// finishFirstCall takes the saga as far as the answers at hand lead, and stores what a later
// call would need.
func (o *Allocation) finishFirstCall(c operators.Context, head *Head) {
	first := head.first
	for i := 0; i < len(first.answers); i++ {
		o.fileAnswer(c, head, first.answers[i])
	}
	if head.first = nil; head.State != Decided {
		o.setOrderTimer(c)
		o.storeBuyer(c, head, first.buyer)
		if s := head.Small; s != nil {
			s.Demands, s.Resources = slices.Clone(s.Demands), slices.Clone(s.Resources)
		}
	}
}

// onAnswer is the handler of answers that come as messages.
func onAnswer[E any](o *Allocation, kind string) func(operators.Context, *E) error {
	return func(c operators.Context, e *E) error {
		if head, _ := o.heads.Get(c, rowHead); o.fileAnswer(c, &head, answer{kind, e}) {
			o.save(c, &head)
		}
		return nil
	}
}

// fileAnswer reports whether the order has waited for an answer. Others change nothing.
func (o *Allocation) fileAnswer(c operators.Context, head *Head, a answer) bool {
	if e, ok := a.event.(*event.HoldAnswered); ok {
		return o.fileHold(c, head, a.kind+e.Resource, e)
	}
	return o.fileAvailability(c, head, a.kind, a.event.(*event.AvailabilityAnswered))
}

// fileAvailability files what an SKU could promise, or a place's day has left. The last
// answer moves on.
func (o *Allocation) fileAvailability(c operators.Context, head *Head, kind string, e *event.AvailabilityAnswered) bool {
	in, then := Asking, o.measure
	if kind == kindCapacity {
		in, then = Measuring, o.nextRound
	}
	if head.State != in || head.Attempt != e.Attempt {
		return false
	}
	res, asked := o.resource(c, head, kind+e.Resource)
	if !asked || res.State != resourceAsked {
		return false
	}
	res.State, res.Places, res.Inbound = resourceKnown, e.Places, e.Inbound
	if e.Fault != "" {
		res.State, res.Fault = resourceUnusable, e.Fault
	}
	o.setResource(c, head, &res)
	if head.Pending--; head.Pending == 0 {
		then(c, head)
	}
	return true
}

// fileHold files the answer to a claim.
func (o *Allocation) fileHold(c operators.Context, head *Head, row string, e *event.HoldAnswered) bool {
	if head.State != Holding || head.Attempt != e.Attempt || head.Round != e.Round {
		o.unexpected(c, head, e, row)
		return false
	}
	res, asked := o.resource(c, head, row)
	if !asked || res.State != resourceClaimed || res.Round != e.Round {
		return false
	}
	res.State = resourceGranted
	if !e.Granted {
		res.State, res.Places = resourceRefused, e.Places
		head.Refused++
	}
	o.setResource(c, head, &res)
	o.advance(c, head, row)
	return true
}

// loadClaimed is the attempt whose claims are all answered. The one that has made them in
// this call is still true, unless places were left out or have a capacity, which claims change.
func (o *Allocation) loadClaimed(c operators.Context, head *Head) *attempt {
	if head.first != nil && head.Round == 1 && head.Small != nil {
		a := head.first.claiming
		if len(a.places) < maxPlaces && !slices.ContainsFunc(a.places, func(p placeInfo) bool { return p.capacity != "" }) {
			return a
		}
	}
	return o.load(c, head, 0, false)
}
