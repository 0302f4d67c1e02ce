package order

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/orderrow"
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

func (sg *saga) beginFirstCall(buyer Buyer, beginsAttempt bool) {
	if sg.head.Lines > sg.limits().directLines {
		sg.rows.IsLarge = true
	}
	if sg.rows.IsLarge || !beginsAttempt {
		sg.notifier.storeBuyer(buyer)
		return
	}
	sg.first = &sg.firstMemory
	sg.first.answers, sg.first.buyer = sg.first.answers[:0], buyer
}

// beginAttempt starts an attempt to serve the order's demands. It asks each SKU once, for all its lines.
func (sg *saga) beginAttempt() {
	sg.head.BeginAttempt(sg.c.LogTime())
	if sg.head.Attempt-1 == sg.limits().inferredAttempts {
		sg.head.EditExtras().ListsShipments = true
	}
	to := sg.head.Destination
	if sg.head.Extras != nil {
		sg.leaveStore()
		if store := sg.Locations.Get(sg.c, sg.head.Extras.Store); store != nil { // of very many places, SKUs name the nearest
			to = &event.Destination{Lat: store.Lat, Lon: store.Lon}
		}
	}
	sg.fixPresent()
	var ask event.AvailabilityRequested
	if to != nil {
		ask.Lat, ask.Lon = to.Lat, to.Lon
	}
	if sg.level >= feature.PlaceSearch {
		ask.Search = sg.shared.load().firstQuestion
	}
	sg.askSKUs(ask, func(row string) bool {
		sg.rows.SetResource(&orderrow.Resource{Key: row, State: orderrow.ResourceAsked})
		return true
	})
	if sg.head.Pending == 0 && sg.head.ReadExtras().WithoutStock { // there is nobody to ask
		sg.measureCapacity()
	} else if sg.first == nil {
		sg.setOrderTimer()
	}
}

// askSKUs completes a question for each SKU, and sends it if markAsked, which gets the SKU's resource key, says so.
func (sg *saga) askSKUs(ask event.AvailabilityRequested, markAsked func(row string) bool) {
	ask.Order, ask.Attempt = sg.c.Key(), sg.head.Attempt
	sg.demands = sg.rows.ListDemands(sg.demands[:0], "")
	for i := 0; i < len(sg.demands); {
		ask.Resource, ask.Quantity = sg.demands[i].SKU, 0
		for ; i < len(sg.demands) && sg.demands[i].SKU == ask.Resource; i++ {
			ask.Quantity += sg.demands[i].Quantity
		}
		row := sg.texts.New(append(append(make([]byte, 0, 64), orderrow.KindStock...), ask.Resource...))
		if isAsked := markAsked(row); isAsked {
			sg.requester.requestAvailability(row, ask)
			sg.head.Pending++
		}
	}
}

func (sg *saga) setOrderTimer() {
	sg.orderTimer.Set(sg.c, timerOrder, sg.c.LogTime()+sg.shared.load().policy.Allocation.OrderTimeout)
}

// finishFirstCall advances the saga with the direct answers. If that does not decide the order, it
// sets the timeout and copies what later calls need out of reused memory.
func (sg *saga) finishFirstCall() {
	first := sg.first
	if first == nil {
		return
	}
	for i := 0; i < len(first.answers); i++ {
		sg.applyAnswer(first.answers[i])
	}
	sg.first = nil
	if sg.head.IsDecided() {
		return
	}
	sg.setOrderTimer()
	sg.notifier.storeBuyer(first.buyer)
	sg.rows.CopyAnswers()
}

func (o *Allocation) takeStockAnswer(c operators.Context, e *event.AvailabilityAnswered) error {
	return o.takeAnswer(c, answer{orderrow.KindStock + e.Resource, e})
}

func (o *Allocation) takeStockHold(c operators.Context, e *event.HoldAnswered) error {
	return o.takeAnswer(c, answer{orderrow.KindStock + e.Resource, e})
}

func (o *Allocation) takeCapacityAnswer(c operators.Context, e *event.AvailabilityAnswered) error {
	return o.takeAnswer(c, answer{orderrow.KindCapacity + e.Resource, e})
}

func (o *Allocation) takeCapacityHold(c operators.Context, e *event.HoldAnswered) error {
	return o.takeAnswer(c, answer{orderrow.KindCapacity + e.Resource, e})
}

func (o *Allocation) takeAnswer(c operators.Context, a answer) error {
	order, _ := o.openOrder(c)
	order.takeAnswer(a)
	return nil
}

func (o *Order) takeAnswer(a answer) {
	changed := o.saga.applyAnswer(a)
	if changed {
		o.save()
	}
}

// answer is an [event.AvailabilityAnswered] or an [event.HoldAnswered] of a resource.
type answer struct {
	row   string // the resource's key
	event any
}

// applyAnswer applies an answer and reports whether the order was waiting for it.
func (sg *saga) applyAnswer(a answer) bool {
	if e, ok := a.event.(*event.HoldAnswered); ok {
		return sg.applyHoldAnswer(a.row, e)
	}
	return sg.applyAvailability(a.row, a.event.(*event.AvailabilityAnswered))
}

// applyAvailability records what a resource could promise. The last SKU's answer leads on to the
// capacities, and the last capacity's answer to a round. In a search, both lead on to its next step.
func (sg *saga) applyAvailability(row string, e *event.AvailabilityAnswered) bool {
	in := orderrow.Measuring
	if orderrow.IsStock(row) {
		in = orderrow.Asking
	}
	if sg.head.Phase != in || sg.head.Attempt != e.Attempt {
		return false
	}
	if s := sg.rows.Search; s != nil && in == orderrow.Asking && s.Question != e.Round {
		return false
	}
	res := sg.rows.EditResource(row)
	if res == nil || res.State != orderrow.ResourceAsked {
		return false
	}
	res.State, res.Places, res.Inbound = orderrow.ResourceKnown, e.Places, e.Inbound
	if e.Fault != "" {
		res.State, res.Fault = orderrow.ResourceUnusable, e.Fault
	}
	if e.Survey != nil || sg.rows.Search != nil || len(e.Places) > maxUnsearched && sg.shared.load().firstQuestion.Numbered > 0 {
		sg.rows.ApplySurvey(res, e)
	}
	sg.rows.SetResource(res)
	sg.head.Pending--
	switch {
	case sg.head.Pending != 0:
	case sg.rows.Search != nil && sg.rows.Search.Question == 0 && orderrow.IsStock(row):
		sg.beginSearch()
	case sg.rows.Search != nil:
		sg.advanceSearch()
	case orderrow.IsStock(row):
		sg.measureCapacity()
	default:
		sg.nextRound()
	}
	return true
}

// scheduleAttempt starts the next attempt, in a call of its own if that is a large one.
func (sg *saga) scheduleAttempt() {
	if sg.rows.CountDemands() <= maxInline {
		sg.beginAttempt()
		return
	}
	sg.head.BecomeStarting()
	sg.Resume.Emit(sg.c, sg.c.Key(), &Resumed{Row: resumeBegin})
}

// fixPresent makes the running attempt count its dates from the moment at which its decision can be out, which
// is later than log time while a backlog is read.
func (sg *saga) fixPresent() {
	if sg.head.ReadExtras().Pickup == nil && !sg.shared.load().network.HasServices() {
		return
	}
	if now := operators.Present(sg.c); now != sg.head.Started {
		sg.head.CountDatesFrom(now)
	}
}

// leaveStore lets an order whose store was chosen for it have another, once it has nothing there any more.
func (sg *saga) leaveStore() {
	if x := sg.head.ReadExtras(); x.Pickup != nil && x.Pickup.Location == "" && sg.head.Reserved == 0 && (sg.head.IsReservation() || !sg.rows.HasShipped()) {
		sg.head.LeaveStore(sg.level)
	}
}
