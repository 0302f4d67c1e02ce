package badday

import (
	"slices"

	"anabranch.dev/operators/event"
)

// beginTask lets a location treat a task in its own way.
func (s *shop) beginTask(o *order, t *task) {
	o.changed = s.now
	s.counts["task: "+t.location]++
	ifStillWanted := func(step func(*order, *task)) func() {
		return func() {
			if len(o.listWork(t)) > 0 && !o.isHeld && !t.isRejected && !t.isReady {
				step(o, t)
			}
		}
	}
	switch t.location {
	case warehouse, storeServes:
		if o.goesToStore() || s.oneIn(2) {
			s.runIn(0, 1, ifStillWanted(s.pickGoods))
		}
		s.runIn(2, 8, ifStillWanted(s.finishTask))
	case storePicks:
		s.runIn(0, 5, ifStillWanted(s.pickGoods))
	case storeRejects:
		s.runIn(0, 5, ifStillWanted(s.rejectTask))
	case storeLate:
		if o.pickup != nil || s.oneIn(3) { // this may be just in time, or cross the cluster's move
			s.runIn(10, 100, ifStillWanted(s.finishTask))
		}
	}
}

func (o *order) acceptAt(location string) {
	for _, t := range o.listTasks() {
		t.isAccepted = t.isAccepted || t.location == location
	}
}

func (s *shop) pickGoods(o *order, t *task) {
	o.acceptAt(t.location)
	s.sendAbout(&o.purchase, 0, "order.picking", &event.OrderProgress{Order: o.number, Location: t.location})
}

func (s *shop) rejectTask(o *order, t *task) {
	t.isRejected = true
	e := &event.OrderRejected{Order: o.number, Document: s.newName("rejection"), Location: t.location, Reason: s.pick("not_found", "too_busy")}
	for _, l := range o.listWork(t) {
		e.Lines = append(e.Lines, l.nameUnits(l.countOpen()))
	}
	t.rejected = slices.Clone(e.Lines)
	s.sendAbout(&o.purchase, 0, "order.rejected", e)
}

func (s *shop) finishTask(o *order, t *task) {
	switch {
	case o.pickup == nil || o.goesToStore() && t.location != o.pickup.Location:
		lines := o.listWork(t)
		first := s.rand.IntN(len(lines)) // some orders leave in two parcels
		s.shipLines(o, t.location, lines[first:])
		s.shipLines(o, t.location, lines[:first])
	case !o.goesToStore() || o.isParcelHere:
		for _, t := range o.listTasks() {
			t.isReady = true
		}
		s.sendAbout(&o.purchase, 0, "order.ready", &event.OrderProgress{Order: o.number, Location: t.location})
	}
}

// shipLines sends those of some lines that are still owed and on the shelf, whether or not the location is to serve them.
func (s *shop) shipLines(o *order, location string, lines []*line) {
	lines = slices.DeleteFunc(slices.Clone(lines), func(l *line) bool {
		return l.countOpen() == 0 || l.leftFrom != "" || s.shelves[shelf{l.SKU, location}] < l.countOpen()
	})
	if len(lines) == 0 {
		return
	}
	o.acceptAt(location)
	e := &event.OrderShipped{Order: o.number, Document: s.newName("parcel"), Location: location, Lines: s.takeGoods(location, lines)}
	s.sendAbout(&o.purchase, o.age, "order.shipped", e)
	if !o.goesToStore() {
		s.handOver(o, location, lines)
	}
}

// takeGoods takes the open units of some lines off a location's shelves. Another location's task stays, until that is told to stop.
func (s *shop) takeGoods(location string, lines []*line) (taken []event.Line) {
	for _, l := range lines {
		taken = append(taken, l.nameUnits(l.countOpen()))
		s.shelves[shelf{l.SKU, location}] -= l.countOpen()
		l.leftFrom, l.leftAt = location, s.now
		if l.task != nil && l.task.location == location {
			l.task = nil
		}
	}
	return taken
}

// handOver books goods that have left for the customer. Fees and discounts leave with the first.
func (s *shop) handOver(o *order, location string, lines []*line) {
	for _, l := range o.lines {
		if slices.Contains(lines, l) {
			s.ledger.bookSale(&o.purchase, l, location)
		} else if !l.isGoods() {
			s.ledger.bookSale(&o.purchase, l, "")
		}
	}
	s.planReturns(&o.purchase)
}

// receiveParcel takes in what was shipped to a store. If the store calls the customer at once, that may be its only report.
func (s *shop) receiveParcel(o *order, l *line, transfer string) {
	o.isParcelHere = true
	isWanted := l.countOpen() > 0 && !o.isHeld && l.task != nil
	if isWanted && s.oneIn(2) {
		s.shelves[shelf{l.SKU, o.pickup.Location}] += l.Quantity
	} else {
		s.receiveGoods(&event.StockReceived{SKU: l.SKU, Location: o.pickup.Location, Quantity: l.Quantity, Document: s.newName("arrival"), Transfer: transfer})
	}
	if isWanted {
		s.finishTask(o, l.task)
	}
}
