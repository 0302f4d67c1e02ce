package consequence

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail/ordering"
)

// This file notes what happens to history's orders, and answers what they were like at a trial's present.

// arrival is the note of an outside event that has reached its order, where it may have to wait.
type arrival struct {
	cause   operators.Cause
	isKnown bool // the order
	err     error
}

// step is the note of an event that has had its turn, of a review of deadlines, or of a decision.
type step struct {
	id            stepID
	at            state.Time // log time
	before, after view
	err           error

	hasWaited, waits bool // of a return, before and after the step
}

// stepID is the same in all runs. The cause is not, because an event that has waited loses it.
type stepID struct {
	kind, document, location string
	time                     state.Time
}

func identifyEvent(p *intake.Parked) stepID {
	return stepID{p.Kind, intake.TrimDocument(p.Document), p.Location, p.Time}
}

func identifyExpiry(c operators.Context) stepID { return stepID{kind: "expiry", time: c.LogTime()} }

// followUp is a port for the events that follow an order, with the rule by which a trial without that order drops them.
type followUp struct {
	port *operators.InPort
	rule rule
}

func (r *run) listFollowUps() []followUp {
	o := r.orders
	return []followUp{
		{o.Shipped.InPort, shipmentLost}, {o.Collected.InPort, shipmentLost}, {o.Returned.InPort, returnLost},
		{o.Rejected.InPort, rejectionIgnored}, {o.Voided.InPort, voidIgnored}, {o.Intervened.InPort, moveIgnored},
		{o.Picking.InPort, pickingFollowed}, {o.Ready.InPort, pickingFollowed},
	}
}

func (r *Rules) watchOrders(plan *topology.Plan) {
	for _, f := range r.history.listFollowUps() {
		wrapPort(f.port, r.noteArrival)
	}
	r.history.orders.Interceptor = r.noteEvent
	wrapTimer(r.history.findExpiryTimer(), r.noteExpiry)
	r.watchDecisions(&r.history, r.noteDecision)

	query := plan.Query(ordering.StageAllocation, visitQuery)
	next := query.Ask
	query.Ask = func(rows operators.Reader, q state.Visitable) (state.Visitable, error) {
		if v, isVisit := q.(*visit); isVisit {
			v.read(rows)
			return nil, nil
		}
		return next(rows, q)
	}
}

func (r *Rules) noteArrival(c operators.Context, e state.Visitable, next handler) error {
	if !r.hasBegun() {
		return next(c, e)
	}
	note := &arrival{cause: c.Cause(), isKnown: r.history.readHead(c) != nil}
	for _, t := range r.trials {
		t.arrivals.addNote(c.Key(), note)
	}
	note.err = next(c, e)
	return note.err
}

// beginStep notes a step before its handler runs, since a call that exceeds a limit does not return.
func (r *Rules) beginStep(c operators.Context, id stepID) *step {
	before := r.history.readOrder(c)
	s := &step{id: id, at: c.LogTime(), before: before, after: before}
	if r.hasBegun() {
		for _, t := range r.trials {
			t.steps.addNote(c.Key(), s)
			t.endWait(c)
		}
	}
	return s
}

func (r *Rules) noteEvent(c operators.Context, o *order.Order, p *intake.Parked) error {
	if isNotice(p) {
		return o.Apply(p)
	}
	s := r.beginStep(c, identifyEvent(p))
	if p.Kind == intake.KindReturned {
		s.err = r.noteReturn(c, s, p, o.Apply)
	} else {
		s.err = o.Apply(p)
	}
	if s.err != nil {
		return s.err
	}
	s.after = r.history.readOrder(c)
	if p.Kind == intake.KindShipped && !s.before.goesToStore(p) {
		r.findDelays(s.before).addDelay(p.Time - s.before.findStart(p.Location))
	}
	return nil
}

func (r *Rules) noteExpiry(c operators.Context, id string, next timerHandler) error {
	r.beginStep(c, identifyExpiry(c))
	return next(c, id)
}

// noteDecision notes a decision that a trial could better: one that leaves units unserved, or is not the first.
func (r *Rules) noteDecision(c operators.Context, head *orderrow.Head) {
	v := r.history.readOrder(c)
	if head.Attempt <= 1 && !slices.ContainsFunc(v.lines, func(l *orderrow.Line) bool { return l.Failed+l.Backordered > 0 }) {
		return
	}
	note := &step{at: c.LogTime(), after: v}
	for _, t := range r.trials {
		t.shortages.addNote(c.Key(), note)
	}
}

// watchDecisions calls decided after each call of a run that has ended an attempt, as almost any may.
func (r *Rules) watchDecisions(of *run, decided func(operators.Context, *orderrow.Head)) {
	watch := func(c operators.Context, call func() error) error {
		if !r.hasBegun() {
			return call()
		}
		before := of.readHead(c)
		if err := call(); err != nil {
			return err
		}
		after := of.readHead(c)
		if isDecided(after) && !after.IsReservation() && (!isDecided(before) || before.Attempt != after.Attempt) {
			decided(c, after)
		}
		return nil
	}
	for _, in := range of.orderStage.Ins {
		wrapPort(in, func(c operators.Context, e state.Visitable, next handler) error {
			return watch(c, func() error { return next(c, e) })
		})
	}
	for _, timer := range of.orderStage.Timers {
		wrapTimer(timer, func(c operators.Context, id string, next timerHandler) error {
			return watch(c, func() error { return next(c, id) })
		})
	}
}

// visit is the question by which the rules read the rows of history's order. A built plan takes no further
// query, so it goes through one that is there.
type visit struct {
	operators.NoQuestion
	read func(operators.Reader)
}

const visitQuery = "lines"

// visitHistory fails while the order's shard is moving.
func (r *Rules) visitHistory(key string, read func(operators.Reader)) error {
	_, err := r.cores.Query(ordering.StageAllocation, visitQuery, key, &visit{read: read})
	return err
}

// readHistory returns history's order at the trial's present. History is up to an entry ahead, which may be
// days. So that is what its next step has met, if there is one.
func (t *trial) readHistory(c operators.Context) (past view, err error) {
	if next := t.steps.findNote(c.Key(), func(s *step) bool { return s.at >= c.LogTime() }); next != nil {
		return next.before, nil
	}
	err = t.rules.visitHistory(c.Key(), func(rows operators.Reader) { past = t.rules.history.readOrder(rows) })
	return past, err
}

// isWaiting reports whether an event waits in history for a decision.
func (r *Rules) isWaiting(key string, id stepID) (waits bool, err error) {
	err = r.visitHistory(key, func(rows operators.Reader) {
		if r.history.readHead(rows) == nil {
			return
		}
		r.history.orders.Parking().ScanWaiting(rows, func(_ string, p *intake.Parked) { waits = waits || identifyEvent(p) == id })
	})
	return waits, err
}
