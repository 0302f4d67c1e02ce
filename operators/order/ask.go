package order

import (
	"slices"

	"anabranch.dev/internal/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// firstCall is the state of the call that places an order. Resources of the same group answer
// within that call, so most sagas are never stored, and their requests need no memory of their own.
type firstCall struct {
	answers  []answer // in the order in which they would have come as messages
	buyer    Buyer
	claiming *attempt // the attempt as it was when round 1 sent its claims

	question event.AvailabilityRequested
	claim    event.HoldRequested
	room     []*event.AvailabilityAnswered // reused memory for the answer at each position
}

// maxDirectLines is the most lines of an order that asks its resources directly. All rounds of a
// larger one could exceed the number of effects that one call may have.
const maxDirectLines = 512

func (o *Order) beginFirstCall(buyer Buyer, beginsAttempt bool) {
	if o.head.Lines > maxDirectLines || o.level < feature.CompactOrders && o.head.Lines > maxSmallLines {
		o.large = true
	}
	if o.large || !beginsAttempt {
		o.storeBuyer(buyer)
		return
	}
	o.first = &o.scratch.first
	o.first.answers, o.first.buyer = o.first.answers[:0], buyer
}

// beginAttempt starts an attempt to serve the order's demands. It asks each SKU once, for all its lines.
func (o *Order) beginAttempt() {
	o.head.Attempt++
	o.head.Round, o.head.Refused, o.head.Pending = 0, 0, 0
	o.head.State, o.head.Started = Asking, o.c.LogTime()
	to := o.head.Destination
	if o.head.Extras != nil {
		o.leaveStore()
		if store := o.Locations.Get(o.c, o.head.Extras.Store); store != nil { // of very many places, SKUs name the nearest
			to = &event.Destination{Lat: store.Lat, Lon: store.Lon}
		}
	}
	o.fixPresent()
	sc := o.scratch
	sc.demands = o.listDemands(sc.demands[:0], "")
	for i := 0; i < len(sc.demands); {
		ask := event.AvailabilityRequested{Order: o.c.Key(), Attempt: o.head.Attempt, Resource: sc.demands[i].SKU}
		if to != nil {
			ask.Lat, ask.Lon = to.Lat, to.Lon
		}
		for ; i < len(sc.demands) && sc.demands[i].SKU == ask.Resource; i++ {
			ask.Quantity += sc.demands[i].Quantity
		}
		row := sc.texts.New(append(append(make([]byte, 0, 64), kindStock...), ask.Resource...))
		o.setResource(&Resource{Key: row, State: resourceAsked})
		o.requestAvailability(o.AskStock, row, ask)
		o.head.Pending++
	}
	if o.head.Pending == 0 && o.head.extras().WithoutStock { // there is nobody to ask
		o.measureCapacity()
	} else if o.first == nil {
		o.setOrderTimer()
	}
}

func (o *Order) setOrderTimer() {
	o.orderTimer.Set(o.c, timerOrder, o.c.LogTime()+o.loadShared().policy.Allocation.OrderTimeout)
}

// requestAvailability asks the resource with a row key what it could promise.
func (o *Order) requestAvailability(out operators.Out[event.AvailabilityRequested], row string, e event.AvailabilityRequested) {
	if first := o.first; first != nil {
		at := len(first.answers)
		for len(first.room) <= at {
			first.room = append(first.room, new(event.AvailabilityAnswered))
		}
		if first.question = e; o.level >= feature.CompactOrders { // below it, an answer may be stored at once, so its memory can't be reused
			first.question.Room = first.room[at]
		}
		if askDirectly[event.AvailabilityAnswered](o, out, row, &first.question) {
			if len(first.answers) == at { // the answer will come as a message, which keeps that memory
				first.room[at] = new(event.AvailabilityAnswered)
			}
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

// finishFirstCall advances the saga with the direct answers. If that does not decide the order, it
// sets the timeout and copies what later calls need out of reused memory.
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

func (o *Allocation) takeStockAnswer(c operators.Context, e *event.AvailabilityAnswered) error {
	return o.takeAnswer(c, answer{kindStock + e.Resource, e})
}

func (o *Allocation) takeStockHold(c operators.Context, e *event.HoldAnswered) error {
	return o.takeAnswer(c, answer{kindStock + e.Resource, e})
}

func (o *Allocation) takeCapacityAnswer(c operators.Context, e *event.AvailabilityAnswered) error {
	return o.takeAnswer(c, answer{kindCapacity + e.Resource, e})
}

func (o *Allocation) takeCapacityHold(c operators.Context, e *event.HoldAnswered) error {
	return o.takeAnswer(c, answer{kindCapacity + e.Resource, e})
}

func (o *Allocation) takeAnswer(c operators.Context, a answer) error {
	if order, _ := o.openOrder(c); order.applyAnswer(a) {
		order.save()
	}
	return nil
}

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

// applyAvailability records what a resource could promise. The last SKU's answer leads on to the
// capacities, and the last capacity's answer to a round.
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
