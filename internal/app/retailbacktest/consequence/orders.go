package consequence

import (
	"errors"
	"slices"
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
)

func (t *trial) wrapOrders() {
	for _, f := range t.listFollowUps() {
		wrapPort(f.port, func(c operators.Context, e state.Visitable, next handler) error {
			return t.admitEvent(c, e, next, f.rule)
		})
	}
	t.orders.Interceptor = t.followEvent
	wrapInput(t.orders.Shipped, t.takeWake)
	t.reviewTimer.TimerPort = t.findExpiryTimer()
	wrapTimer(t.reviewTimer.TimerPort, t.fireExpiry)
	t.rules.watchDecisions(&t.run, t.compareDecision)
}

// admitEvent drops an event whose order the trial has refused, such as a pickup at a closed store.
func (t *trial) admitEvent(c operators.Context, e state.Visitable, next handler, dropped rule) error {
	cause := c.Cause()
	past := t.arrivals.takeNote(c.Key(), func(a *arrival) bool { return a.cause == cause })
	if past == nil {
		return next(c, e)
	}
	if past.isKnown && t.readHead(c) == nil {
		t.countIf(past.err == nil, dropped)
		return past.err
	}
	err := next(c, e)
	if errors.Is(past.err, operators.ErrDuplicate) { // the trial may not know the repeat, since it has rewritten the original
		return past.err
	}
	return err
}

// isNotice reports whether a parked event only tells the buyer something.
func isNotice(p *intake.Parked) bool { return strings.HasPrefix(p.Kind, intake.KindNotice) }

// txn is one call's work on an order of a trial.
type txn struct {
	*trial
	c     operators.Context
	order *order.Order
	own   view // as the last event has left it
}

func (tx *txn) applyEvent(p *intake.Parked) error {
	err := tx.order.Apply(p)
	tx.own = tx.readOrder(tx.c)
	return err
}

// findRule returns the rule for a kind of event. Edits need none, nor does what follows from the trial's own stock.
func findRule(kind string) func(*txn, *intake.Parked, *step) error {
	switch kind {
	case intake.KindShipped:
		return (*txn).followShipment
	case intake.KindVoided:
		return (*txn).followVoid
	case intake.KindRejected:
		return (*txn).followRejection
	case intake.KindReturned:
		return (*txn).followReturn
	case intake.KindCancelled:
		return (*txn).followCancellation
	case intake.KindPicking, intake.KindPicked:
		return (*txn).followPicking
	case intake.KindIntervened:
		return (*txn).followIntervention
	}
	return nil
}

// followEvent is the trial's [order.Interceptor].
func (t *trial) followEvent(c operators.Context, o *order.Order, p *intake.Parked) error {
	if !t.rules.hasBegun() || isNotice(p) {
		return o.Apply(p)
	}
	id, follow := identifyEvent(p), findRule(p.Kind)
	past := t.steps.takeNote(c.Key(), func(s *step) bool { return s.id == id })
	var waits bool
	if p.Kind == intake.KindReturned {
		past, waits = t.takeLastTry(c, p, past)
	}
	switch {
	case waits && (past == nil || !t.readOrder(c).isSame(past.before)):
		return t.keepWaiting(c, p)
	case past == nil && follow != nil:
		return t.applyUnnoted(c, o, p)
	case past == nil:
		return o.Apply(p)
	case past.err != nil && follow != nil: // what was wrong then does not become right by chance
		return past.err
	}
	own := t.readOrder(c)
	if own.isSame(past.before) && p.Kind != intake.KindVoided { // the lines don't say which shipment took their units
		return o.Apply(p)
	}
	tx := &txn{trial: t, c: c, order: o, own: own}
	var err error
	if follow != nil {
		err = follow(tx, p, past)
	} else {
		err = tx.applyEvent(p)
	}
	if err == nil && hasSurplus(tx.own, past.after) {
		t.planReview(c, tx.own, tx.own.findStart(""), c.LogTime())
	}
	return err
}

// applyUnnoted applies an event that history has not, such as a further one. If history is only slower with
// its decision, the event waits until it is known what it does there.
func (t *trial) applyUnnoted(c operators.Context, o *order.Order, p *intake.Parked) error {
	waits, err := t.rules.isWaiting(c.Key(), identifyEvent(p))
	t.countIf(err != nil, notCovered)
	if waits {
		p.Told = false // or it would count as failed
		t.waiting[c.Key()] = true
		return t.orders.Parking().ParkEvent(c, p, true)
	}
	return o.Apply(p)
}

// endWait is called within a step of history, which may be the one that the trial's order waits for.
func (t *trial) endWait(history operators.Context) {
	if t.waiting[history.Key()] {
		delete(t.waiting, history.Key())
		t.wakeOrder(history.Key(), history.LogTime())
	}
}

// lineChange is a line before and after a step of history, and as the trial has it.
type lineChange struct{ before, after, own *orderrow.Line }

func (l lineChange) isNamedBy(named event.Line) bool {
	return named.SKU == l.own.SKU || l.own.Bundle != nil && named.SKU == l.own.Bundle.SKU
}

func (tx *txn) listChanges(past *step) []lineChange {
	changes := make([]lineChange, len(past.after.lines))
	for i, after := range past.after.lines {
		changes[i] = lineChange{past.before.findNumber(after.Line), after, tx.own.findLine(after)}
	}
	return changes
}

// applyWithin applies an event as far as the trial has room for it. measure says how many units of a line
// it was about in history, and how many it can be about now.
func (tx *txn) applyWithin(p *intake.Parked, past *step, cut rule, measure func(lineChange) (units, room int64)) error {
	var lines []event.Line
	isCut := false
	for _, l := range tx.listChanges(past) {
		units, room := measure(l)
		if l.after.UnitPrice < 0 || units <= 0 { // a discount goes with its goods
			continue
		}
		isCut = isCut || room < units
		if room > 0 {
			lines = append(lines, nameUnits(l.own, min(units, room)))
		}
	}
	if !isCut {
		return tx.applyEvent(p)
	}
	tx.uses[cut]++
	if len(lines) == 0 {
		return nil
	}
	rest := *p
	if len(p.Lines) > 0 { // without lines it means whatever is left
		rest.Lines = lines
	}
	return tx.applyEvent(&rest)
}

func (tx *txn) followRejection(p *intake.Parked, past *step) error {
	if len(p.Lines) == 0 && tx.own.hasUnitsAt(p.Location) { // the place has refused the order as such
		return tx.applyEvent(p)
	}
	return tx.applyWithin(p, past, rejectionIgnored, func(l lineChange) (units, room int64) {
		return sumAt(l.before, p.Location) - sumAt(l.after, p.Location), sumAt(l.own, p.Location)
	})
}

func (tx *txn) followReturn(p *intake.Parked, past *step) error {
	return tx.applyWithin(p, past, returnLost, func(l lineChange) (units, room int64) {
		return l.after.Returned - l.before.Returned, l.own.RoomFor(p.Kind)
	})
}

// followCancellation cancels no more than history has. One that means whatever is left would also take the units that
// history has shipped and the trial has failed, and they would no longer be a lost sale.
func (tx *txn) followCancellation(p *intake.Parked, past *step) error {
	measure := func(l lineChange) (units, room int64) {
		return l.after.Cancelled - l.before.Cancelled, l.own.RoomFor(p.Kind)
	}
	wouldTakeMore := func(l lineChange) bool {
		units, room := measure(l)
		isMeant := len(p.Lines) == 0 || p.IfOpen && slices.ContainsFunc(p.Lines, l.isNamedBy)
		return isMeant && l.after.RoomFor(p.Kind) == 0 && room > units && !l.own.WithoutStock
	}
	changes := tx.listChanges(past)
	if !slices.ContainsFunc(changes, wouldTakeMore) {
		return tx.applyWithin(p, past, cancellationLate, measure)
	}
	tx.uses[cancellationCut]++
	named := *p
	named.Lines = nil
	for _, l := range changes {
		if units, _ := measure(l); units > 0 && l.after.UnitPrice >= 0 {
			named.Lines = append(named.Lines, nameUnits(l.own, units))
		}
	}
	if len(named.Lines) == 0 {
		return nil
	}
	return tx.applyWithin(&named, past, cancellationLate, measure)
}

// followPicking passes a place's news on to those that have its lines now. One that history has chosen too reports for itself.
func (tx *txn) followPicking(p *intake.Parked, past *step) error {
	var locations []string
	if tx.own.hasUnitsAt(p.Location) || p.Location == "" && tx.own.head.Reserved > 0 {
		locations = append(locations, p.Location)
	}
	for _, l := range tx.listChanges(past) {
		if sumAt(l.before, p.Location) == 0 {
			continue
		}
		for _, part := range l.own.Parts {
			if !slices.Contains(locations, part.Location) && !past.before.hasUnitsAt(part.Location) {
				locations = append(locations, part.Location)
			}
		}
	}
	tx.countIf(!slices.Equal(locations, []string{p.Location}), pickingFollowed)
	for _, location := range locations {
		if err := tx.applyEvent(&intake.Parked{Kind: p.Kind, Time: p.Time, Location: location}); err != nil {
			return err
		}
	}
	return nil
}

// followIntervention takes a move for a verdict on the place that was chosen, like a rejection. A hold is about the order.
func (tx *txn) followIntervention(p *intake.Parked, past *step) error {
	e := p.Intervention
	if e.Action == event.InterventionHold || e.Action == event.InterventionRelease {
		return tx.applyEvent(p)
	}
	for _, l := range tx.listChanges(past) {
		isMeant := len(p.Parts) == 0 || slices.ContainsFunc(p.Parts, func(named event.HoldPart) bool { return named.Line == l.before.Line })
		isElsewhere := sumAt(l.own, e.From) < sumAt(l.before, e.From) || e.From == "" && !hasSameParts(l.before, l.own)
		if isMeant && isElsewhere {
			tx.uses[moveIgnored]++
			return nil
		}
	}
	return tx.applyEvent(p)
}
