package badday

import (
	"slices"
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// purchase is an order or a receipt.
type purchase struct {
	number  string
	sale    string // its name in the ledger of credit
	isOrder bool
	buyer   string // empty if unknown
	origin  string
	placed  state.Time
	age     state.Time // how much earlier it is dated, so that its goods can come back too late
	lines   []*line
	story   string // for failures
}

// line has what the shop has done with a line, and where the cluster has put its open units. These always stay together.
type line struct {
	event.Line
	paid state.Decimal // for all its units, after discounts

	shipped, cancelled, returned int64
	returnedUnnamed              int64  // by a route that does not name the purchase
	leftFrom                     string // who has sent it, to the customer or to the store
	leftAt                       state.Time

	task     *task
	reserved int64  // for that task
	lack     string // without a task: failed, expired, backordered, or empty during an attempt
	lackFrom period
	failed   int64 // units that have ever failed, unless a person has had them sourced again
}

func (l *line) countOpen() int64 { return l.Quantity - l.shipped - l.cancelled }
func (l *line) isDiscount() bool { return l.UnitPrice < 0 }
func (l *line) isGoods() bool    { return !l.isDiscount() && l.SKU != skuFee }

// nameUnits returns some units as an event names them, without a price.
func (l *line) nameUnits(units int64) event.Line {
	return event.Line{Line: l.Line.Line, SKU: l.SKU, Quantity: units}
}

// task is what a decision asks of a location.
type task struct {
	location   string
	since      period // in which its time began to count
	isFirst    bool
	isAccepted bool
	isReady    bool // as the store knows it
	isCalled   bool // the customer has been told so
	isRejected bool
	rejected   []event.Line // the units that its rejection names
}

type order struct {
	purchase
	promise       state.Time
	pickup        *event.Pickup
	neverCollects bool
	isParcelHere  bool // at the store that it was shipped to

	isHeld     bool
	heldFrom   period
	changed    state.Time // when it last got a task, or a person stepped in
	isAttended bool       // a person is looking after it
	wasMoved   bool       // a person or the cluster has changed it, so a store's report may have come too late

	concerns map[concern]period // from when until when the shop had each
	looks    []look
	alerts   []look
}

func (o *order) goesToStore() bool { return o.pickup != nil && o.pickup.ShipToStore }

// listOpenGoods returns the lines of goods that are neither handed over nor cancelled.
func (o *order) listOpenGoods() []*line {
	return slices.DeleteFunc(slices.Clone(o.lines), func(l *line) bool { return !l.isGoods() || l.countOpen() == 0 })
}

// listWork returns the open lines of a task.
func (o *order) listWork(t *task) []*line {
	return slices.DeleteFunc(o.listOpenGoods(), func(l *line) bool { return l.task != t })
}

func (o *order) listTasks() (tasks []*task) {
	for _, l := range o.listOpenGoods() {
		if l.task != nil && !slices.Contains(tasks, l.task) {
			tasks = append(tasks, l.task)
		}
	}
	return tasks
}

// undoRejections follows a rejection that has crossed a move of one of its lines, and was refused as a whole.
// The other lines stay with the store, and so do their deadlines.
func (o *order) undoRejections() {
	for _, t := range o.listTasks() {
		hasLeft := func(named event.Line) bool {
			l := o.lines[named.Line-1]
			return l.task != t || min(l.reserved, l.countOpen()) < named.Quantity
		}
		if slices.ContainsFunc(t.rejected, hasLeft) {
			t.isRejected = false
		}
	}
}

func (s *shop) readRecords() {
	for _, rec := range s.cluster.Records()[s.read:] {
		s.read++
		switch e := rec.Payload.Value.(type) {
		case *event.AllocationDecided, *event.AllocationReleased, *event.OrderChanged:
			if o := s.changing[rec.Key]; o != nil {
				o.followRecord(rec)
			} else {
				s.followOrder(s.byNumber[rec.Key], rec)
			}
		case *event.StockAlert:
			if o := s.byNumber[e.Document]; o != nil && strings.HasSuffix(e.Kind, "_overdue") {
				s.noteStory(&o.purchase, e.Kind, e.Location)
				o.alerts = append(o.alerts, look{at: rec.Time, risks: []string{e.Kind}})
			}
		case *operators.DeadLetter:
			if o := s.byNumber[e.Key]; o != nil && e.Code == "reject_exceeds" {
				o.undoRejections()
			}
		case *event.CreditBooked:
			s.credited[e.Sale] = true
		default:
			s.followCoupons(rec)
		}
	}
}

func (s *shop) followOrder(o *order, rec *operators.Record) {
	s.noteStory(&o.purchase, rec.Type, rec.Payload.Value)
	when := period{rec.Time, s.now}
	switch e := rec.Payload.Value.(type) {
	case *event.AllocationDecided:
		s.followDecision(o, e, when)
	case *event.AllocationReleased:
		s.followRelease(o, e, when)
	case *event.OrderChanged:
		s.followChange(o, e, when)
	}
	s.noteConcerns(o)
}

func (s *shop) followDecision(o *order, e *event.AllocationDecided, when period) {
	if e.Attempt == 1 {
		when.from = o.placed
	}
	tasks := map[string]*task{}
	for _, decided := range e.Lines {
		l := o.lines[decided.Line-1]
		if decided.Outcome != "allocated" {
			l.lack, l.lackFrom = decided.Outcome, when
			if l.lack == riskFailed {
				l.failed += decided.Quantity
				s.noteConcern(o, concern{risk: riskFailed, begins: when}) // even if a cancellation is on its way
			}
			continue
		}
		if l.lack != "" {
			s.counts["allocated after it was "+l.lack]++
		}
		if l.lack == riskFailed {
			l.failed -= decided.Quantity
		}
		l.lack = ""
		if !l.isGoods() {
			continue
		}
		location := decided.Parts[0].Location
		s.checkAssignment(o, l, &decided, when)
		if location == l.leftFrom { // the decision has crossed that shipment
			continue
		}
		if l.SKU == skuBulky && location == storeServes { // it is left over from another order
			o.isParcelHere = true
		}
		if tasks[location] == nil {
			tasks[location] = &task{location: location, since: when, isFirst: e.Attempt == 1}
			s.beginTask(o, tasks[location])
		}
		l.task, l.reserved = tasks[location], decided.Quantity
	}
}

func (s *shop) followRelease(o *order, e *event.AllocationReleased, when period) {
	s.counts["released: "+e.Reason]++
	o.wasMoved = o.wasMoved || e.Reason != "cancelled" && e.Reason != "rejected"
	var lost []*line
	for _, released := range e.Lines {
		l, part := o.lines[released.Line-1], released.Parts[0]
		s.checkRelease(o, l, e.Reason, part.Location, when)
		if l.task == nil || l.task.location != part.Location { // it has crossed a shipment
			continue
		}
		l.reserved -= part.Quantity
		if l.reserved == 0 {
			l.task = nil
		}
		if e.Reason == riskExpired {
			l.lack, l.lackFrom = riskExpired, when
		}
		if part.Location == storeLate && (e.Reason == "overdue" || e.Reason == "moved") {
			lost = append(lost, l)
		}
	}
	if len(lost) > 0 && (o.pickup == nil || o.goesToStore()) {
		s.runIn(0, 4, func() { s.shipLines(o, storeLate, lost) })
	}
}

func (s *shop) followChange(o *order, e *event.OrderChanged, when period) {
	s.counts["changed: "+e.Change]++
	switch e.Change {
	case event.ChangeHeld:
		if !o.isHeld {
			o.isHeld, o.heldFrom = true, when
			s.noteConcern(o, concern{risk: riskHeld, begins: when}) // even if a shipment or cancellation is on its way
			s.runIn(5, 20, func() { s.intervene(o, event.OrderIntervened{Action: event.InterventionRelease}) })
		}
	case event.ChangeHoldReleased:
		o.isHeld = false
		for _, t := range o.listTasks() {
			t.since = when
			s.beginTask(o, t)
		}
	case event.ChangeReady:
		for _, t := range o.listTasks() {
			t.isReady, t.isCalled, t.since = true, true, when
		}
		s.runIn(1, 20, func() { s.collectOrder(o) })
	case event.ChangeSentToStore:
		s.followParcel(o, e, when)
	}
}

// followParcel awaits what was shipped to the store of a pickup.
func (s *shop) followParcel(o *order, e *event.OrderChanged, when period) {
	sent := e.Lines[0]
	l, arrival := o.lines[sent.Line-1], min(s.now+25*state.Second, s.start+endsAt)
	switch {
	case l.task == nil:
		l.task, l.reserved, l.lack = &task{location: e.Location, since: when}, sent.Quantity, ""
		s.runAt(arrival, func() { s.receiveParcel(o, l, e.Transfer) })
	case l.task.location != o.pickup.Location:
		s.failf("%s is not told to stop%s", l.task.location, o.story)
	case sent.Cancelled != sent.Quantity:
		s.failf("%s waits for a parcel although its store has the goods%s", o.number, o.story)
	default: // the store serves the order from its own shelf by now, so the parcel is spare
		l.leftFrom = ""
		s.runAt(arrival, func() {
			s.receiveGoods(&event.StockReceived{SKU: l.SKU, Location: e.Location, Quantity: sent.Quantity, Document: s.newName("arrival"), Transfer: e.Transfer})
		})
	}
}
