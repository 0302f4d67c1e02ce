package order

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/deadline"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
)

// enforcer acts on missed deadlines: it alerts the location, and later seeks another place and lowers the first one's score.
type enforcer struct {
	*watcher
	changes *changeLog
	mover   *mover
	parking *intake.Parking

	Alert           operators.Out[event.StockAlert]
	AlertRegistered operators.Out[event.AlertRegistered]
	PlaceServed     operators.Out[event.PlaceServed]
	PlaceObserved   operators.Out[event.PlaceObserved]
}

// reviewDeadlines does what is due and sets the timer again. It reports whether the order has changed.
//
// It acts only once all is known that the location has reported. Otherwise an outage of the cluster or of Kafka
// would have orders shipped twice.
func (en *enforcer) reviewDeadlines() (hasChanged bool) {
	c := en.c
	if operators.Backlog(c) > 0 || !en.head.IsDecided() || en.parking.CountParked(c) > 0 {
		en.wakeAt(operators.Present(c) + state.Second)
		return false
	}
	known := min(c.LogTime(), c.Watermark())
	list := en.listDeadlines()
	hasChanged = en.recordMisses(list, known)
	if hasChanged { // the grace counts from the alert
		list = en.listDeadlines()
	}
	overdue := slices.DeleteFunc(slices.Clone(list), func(d orderrow.Deadline) bool { return d.MovesAt == 0 || d.MovesAt > known })
	if len(overdue) > 0 {
		en.seekOtherPlace(overdue)
		en.wakeAt(c.LogTime() + state.Second)
		return true
	}
	next := en.findNext(list)
	if next <= c.LogTime() { // it waits for the watermark, and asks less often the longer that stands still
		next = c.LogTime() + max(state.Second, min(next-known, recheckDelay), min((c.LogTime()-next)/4, 10*recheckDelay))
	}
	en.wakeAt(next)
	return hasChanged
}

// recordMisses notes the deadlines that have newly passed by a time, and reports whether there were any. A location
// with units of several decisions gets one alert for them.
func (en *enforcer) recordMisses(list []orderrow.Deadline, by state.Time) bool {
	isAlerted := map[[2]string]bool{}
	for i := range list {
		d := &list[i]
		if d.Due > by || en.misses.Stored(en.c, d.MissRow()) != nil {
			continue
		}
		en.misses.Set(en.c, d.MissRow(), deadline.Miss{Kind: d.AlertKind(), Alerted: en.c.LogTime()})
		if subject := [2]string{d.Location, d.Step}; !isAlerted[subject] {
			isAlerted[subject] = true
			en.raiseAlert(d)
		}
	}
	return len(isAlerted) > 0
}

// alertKeyPrefix keeps these alerts apart from those that other stages number by SKU or location.
const alertKeyPrefix = "order/"

func (en *enforcer) raiseAlert(d *orderrow.Deadline) {
	alert := &event.StockAlert{Kind: d.AlertKind(), Location: d.Location, Document: en.c.Key(), Due: d.Due}
	id := en.Alert.Emit(en.c, alertKeyPrefix+en.c.Key(), alert)
	en.AlertRegistered.Emit(en.c, id, event.RegisterStockAlert(en.level, id, alert))
	en.changes.recordChange(event.OrderChanged{Change: event.ChangeOverdue, At: d.Due, Location: d.Location, Because: describeMiss(d)})
}

func describeMiss(d *orderrow.Deadline) string {
	return "not " + event.DescribeOverdue(d.AlertKind()) + " in time"
}

// seekOtherPlace starts an attempt for the oldest task of some deadlines. The others follow one by one, so that
// goods which only one location has do not hold up those of other locations. All are blamed now, which rules them out as the new place.
func (en *enforcer) seekOtherPlace(overdue []orderrow.Deadline) {
	d := &overdue[0]
	for i := range overdue {
		en.lowerScore(&overdue[i])
		if overdue[i].Attempt < d.Attempt {
			d = &overdue[i]
		}
	}
	miss, _ := en.misses.Get(en.c, d.MissRow())
	miss.Sought = en.c.LogTime()
	en.misses.Set(en.c, d.MissRow(), miss)
	move := &orderrow.Move{From: []string{d.Location}, FirstAttempt: d.Attempt, Reason: describeMiss(d) + " at " + d.Location}
	obstacle := en.mover.beginMove(move, nil)
	if obstacle != "" {
		en.changes.recordMove(move, event.ChangeNotMoved, obstacle, nil)
	}
}

// lowerScore counts a task once as rejected and late, whether or not another place is found.
func (en *enforcer) lowerScore(d *orderrow.Deadline) {
	progress := en.rows.ReadProgress(d.Location)
	if d.IsExcused || progress.Blamed >= d.Attempt {
		return
	}
	progress.Blamed = d.Attempt
	en.progress.Set(en.c, d.Location, progress)
	en.PlaceServed.Emit(en.c, d.Location, &event.PlaceServed{Location: d.Location, Rejected: true})
	if en.shared.load().scoresOn {
		en.PlaceObserved.Emit(en.c, d.Location, event.ObserveCase(event.ObservedDeadline, true))
	}
}
