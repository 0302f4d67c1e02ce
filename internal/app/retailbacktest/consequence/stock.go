package consequence

import (
	"cmp"
	"errors"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/state"
)

// Every rule about stock compares one number, which both runs measure just before the event: the book that a
// count is held against, or the units that a movement can take.

// reading is history's note of that number.
type reading struct {
	id    readingID
	units int64
	err   error // of the event
}

type readingID struct {
	port     uint32
	location string
	cause    operators.Cause
}

func (r *run) listMeasuredPorts() []*operators.InPort {
	o := r.stock
	return []*operators.InPort{o.Counted.InPort, o.Imported.InPort, o.Moved.InPort, o.Transferred.InPort, o.Received.InPort,
		o.Adjusted.InPort, o.ItemCounted.InPort, o.Seen.InPort}
}

// measureStock returns the number, and where it was measured. That is "" for an event that does not depend on stock.
func (r *run) measureStock(c operators.Context, e state.Visitable) (units int64, location string) {
	switch e := e.(type) {
	case *event.StockCounted:
		return r.stock.ReadBook(c, e.Location, e.Pool, c.EventTime()), e.Location
	case *event.GoodsMoved:
		if e.Kind == inventory.KindSale || event.StepSign(e.Kind) < 0 && e.Quantity > 0 {
			return r.countTakeable(c, e.Location, e.Pool, e.Quantity, e.Time), e.Location
		}
	case *event.StockTransferred:
		return r.countTakeable(c, e.Location, e.Pool, e.Quantity, 0), e.Location
	case *event.StockReceived:
		if e.Transfer != "" {
			transfer, _ := r.transfers.Get(c, e.Transfer)
			return min(e.Quantity, transfer.Coming()+transfer.Scanned), e.Location
		}
	case *event.StockAdjusted:
		if e.Quantity < 0 {
			return r.countTakeable(c, e.Location, e.Pool, -e.Quantity, 0), e.Location
		}
		if event.IsSameWord(c.Level(), e.Reason, inventory.ReasonInspected) {
			accounts, _ := r.accounts.Get(c, "")
			return min(e.Quantity, accounts.Returned), e.Location
		}
	case *event.ItemCounted:
		if e.MissRate == 0 { // otherwise the session asks again, with the tags that were shifted the first time
			return r.sumBooks(c, e.Scope.Location, cmp.Or(e.Last, e.Scope.Ended)), e.Scope.Location
		}
	case *event.ItemSeen:
		return r.sumBooks(c, e.Location, c.LogTime()), e.Location
	}
	return 0, ""
}

// countTakeable returns how many of some units a shelf has. A movement from before its last count takes none off it, and so finds all.
func (r *run) countTakeable(c operators.Context, location, pool string, units int64, at state.Time) int64 {
	shelf := r.stock.FindShelf(c, location, pool)
	switch {
	case shelf == nil:
		return 0
	case cmp.Or(at, c.EventTime()) < shelf.Counted:
		return units
	}
	return min(units, shelf.OnHand)
}

func (r *Rules) watchStock() {
	r.watchLateMovements(&r.history, func(id shelfID, units int64) {
		for _, t := range r.trials {
			t.addAbsorbed(id, -units)
		}
	})
	for _, in := range r.history.listMeasuredPorts() {
		wrapPort(in, func(c operators.Context, e state.Visitable, next handler) error { return r.noteReading(c, in, e, next) })
	}
}

func (r *Rules) noteReading(c operators.Context, in *operators.InPort, e state.Visitable, next handler) error {
	if !r.hasBegun() {
		return next(c, e)
	}
	units, location := r.history.measureStock(c, e)
	if location == "" {
		return next(c, e)
	}
	note := &reading{id: readingID{in.ID, location, c.Cause()}, units: units}
	for _, t := range r.trials {
		t.readings.addNote(c.Key(), note)
	}
	note.err = next(c, e)
	return note.err
}

func (t *trial) wrapStock() {
	t.rules.watchLateMovements(&t.run, t.addAbsorbed)
	for _, in := range t.listMeasuredPorts() {
		wrapPort(in, func(c operators.Context, e state.Visitable, next handler) error { return t.followStock(c, in, e, next) })
	}
	wrapInput(t.stock.Adjusted, t.takeRevision)
	t.wrapTills()
}

func (t *trial) followStock(c operators.Context, in *operators.InPort, e state.Visitable, next handler) error {
	if !t.rules.hasBegun() {
		return next(c, e)
	}
	own, location := t.measureStock(c, e)
	if location == "" {
		return next(c, e)
	}
	id := readingID{in.ID, location, c.Cause()}
	past := t.readings.takeNote(c.Key(), func(r *reading) bool { return r.id == id })
	switch {
	case past == nil: // a further event means what it says
		return next(c, e)
	case past.err != nil: // the trial would not know the repeat of an event that it has rewritten
		return past.err
	}
	switch e := e.(type) {
	case *event.StockCounted:
		return t.followCount(c, e, past.units, own, next)
	case *event.ItemCounted:
		return next(c, t.shiftSession(e, own-past.units))
	case *event.ItemSeen:
		return next(c, t.shiftPresence(e, own-past.units))
	case *event.GoodsMoved:
		return t.followSale(c, e, past.units-own, next)
	}
	return t.followMovement(c, e, past.units-own, next)
}

// followMovement leaves out the units that history had for a movement, and the trial lacks.
func (t *trial) followMovement(c operators.Context, e state.Visitable, lacking int64, next handler) error {
	if lacking > 0 {
		t.uses[movementCut]++
		var left int64
		e, left = cutMovement(e, lacking)
		if left == 0 {
			return nil
		}
	}
	err := next(c, e)
	t.countIf(errors.Is(err, operators.ErrDuplicate), notCovered) // a cut has made two lines of a document equal
	return err
}

func cutMovement(e state.Visitable, units int64) (_ state.Visitable, left int64) {
	var quantity *int64
	switch whole := e.(type) {
	case *event.StockTransferred:
		cut := *whole
		e, quantity = &cut, &cut.Quantity
	case *event.StockReceived:
		cut := *whole
		e, quantity = &cut, &cut.Quantity
	case *event.StockAdjusted:
		cut := *whole
		e, quantity = &cut, &cut.Quantity
	}
	if *quantity < 0 {
		units = -units
	}
	*quantity -= units
	return e, *quantity
}
