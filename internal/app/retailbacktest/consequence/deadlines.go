package consequence

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/order/deadline"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
)

// fireExpiry does what is due at newly chosen places, just before the order would find that they have not.
func (t *trial) fireExpiry(c operators.Context, id string, next timerHandler) error {
	if id == timerReview {
		return t.reviewOrder(c)
	}
	if t.rules.hasBegun() {
		if err := t.forestallExpiry(c); err != nil {
			return err
		}
	}
	return next(c, id)
}

func (t *trial) forestallExpiry(c operators.Context) error {
	past, err := t.readHistory(c)
	if same := t.steps.takeNote(c.Key(), func(s *step) bool { return s.id == identifyExpiry(c) }); same != nil {
		past = same.before
	}
	own := t.readOrder(c)
	if err != nil || t.isBusy(c, own) { // a busy order sets its timer again
		t.countIf(err != nil, notCovered)
		return nil
	}
	tx := t.openTxn(c, own)
	// Where log time leaps, this timer may fire before a review that was due earlier.
	usual := min(own.head.Expiry, own.findStart("")+t.rules.findDelays(own).findUsual())
	if err := tx.meetDeadlines(past, min(usual, c.LogTime())); err != nil {
		return err
	}
	if usual > c.LogTime() {
		return nil
	}
	if err := tx.shipSurplus(past, max(usual, c.EventTime())); err != nil {
		return err
	}
	return tx.meetDeadlines(past, c.LogTime())
}

// meetDeadlines does the steps that are due by a time, each at its last moment. A step may postpone or begin
// another, so the deadlines are listed anew after each.
func (tx *txn) meetDeadlines(past view, by state.Time) error {
	var met [][2]string
	for {
		open := tx.order.ListDeadlines()
		i := slices.IndexFunc(open, func(d orderrow.Deadline) bool {
			isDue := d.Due <= by && d.Step != deadline.StepCollect && !slices.Contains(met, [2]string{d.Location, d.Step})
			return isDue && isNewlyChosen(d.Location, tx.own, past)
		})
		if i < 0 {
			return nil
		}
		met = append(met, [2]string{open[i].Location, open[i].Step})
		if err := tx.meetDeadline(&open[i], past); err != nil {
			return err
		}
	}
}

func (tx *txn) meetDeadline(d *orderrow.Deadline, past view) error {
	p := &intake.Parked{Location: d.Location, Time: max(d.Due, tx.c.EventTime())}
	switch d.Step {
	case deadline.StepAccept:
		p.Kind = intake.KindPicking
	case deadline.StepReady:
		p.Kind = intake.KindPicked
	default:
		p.Kind, p.Document = intake.KindShipped, tx.nameOwnEvent()
	}
	hadSurplus := hasSurplus(tx.own, past)
	if err := tx.applyEvent(p); err != nil {
		return err
	}
	tx.uses[deadlineMet]++
	tx.countIf(hadSurplus && !hasSurplus(tx.own, past), shipmentAdded)
	return nil
}

// sameStart is how much later history may have asked a place, if that is to count as the same task.
const sameStart = state.Minute

// isNewlyChosen reports whether history says nothing about how a location does its task. It does if the
// location has the task there too, and for as long, or has lost it.
func isNewlyChosen(location string, own, past view) bool {
	if !past.hasUnitsAt(location) {
		return !slices.ContainsFunc(past.lines, func(l *orderrow.Line) bool { return l.FormerAt(location) > 0 })
	}
	x := own.head.ReadExtras()
	awaitsNewParcel := location == x.Store && x.Consigned > past.head.ReadExtras().Consigned
	return awaitsNewParcel || past.findStart(location) > own.findStart(location)+sameStart
}
