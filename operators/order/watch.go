package order

import (
	"slices"

	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/operators"
	"anabranch.dev/operators/order/deadline"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
)

// An order has one timer for its deadlines and its expiry, so deadlines add no timer to it, and one that is served in
// time never wakes. Invariant: that timer is due no later than the next deadline. Waking too early is harmless.

// watcher keeps the timer and the misses in step with the order. overdue.go has what happens when a deadline passes.
type watcher struct {
	*call

	misses      operators.Table[deadline.Miss]
	progress    operators.Table[orderrow.Progress]
	expiryTimer operators.Timer
}

// isOn reports whether the order can have deadlines.
func (w *watcher) isOn() bool {
	return w.shared.load().deadlines.Policy != nil && !w.head.IsReservation()
}

// wakeAt sets the timer for a time, or for the expiry if that is earlier.
func (w *watcher) wakeAt(at state.Time) { w.expiryTimer.Set(w.c, timerExpiry, min(at, w.head.Expiry)) }

// fewAttempts is how many attempts an order may have before it takes its moves one a second, and not all in one commit.
const fewAttempts = 8

// noteChange follows a change of the order's parts, progress or promise.
func (w *watcher) noteChange() {
	if w.head.ReadExtras().StoreWaits && w.head.IsDecided() { // only a decision begins a wait
		w.noteStoreWait()
	}
	switch {
	case w.head.Reserved == 0 || !w.isOn():
		w.dropMisses(nil)
	case !w.head.IsDecided(): // its decision comes here again
	case w.rows.IsLarge || w.head.Attempt > fewAttempts: // many events about single lines or places share one walk over all
		w.wakeAt((w.c.LogTime()/state.Second + 1) * state.Second)
	default:
		w.wakeAt(w.findNext(w.listDeadlines()))
	}
}

// noteStoreWait lets the time of a pickup's store count anew when it no longer waits for a source. Its score needs
// that without deadlines too.
func (w *watcher) noteStoreWait() {
	waits := w.rows.AwaitsSource()
	if waits == w.head.ReadExtras().StoreWaits {
		return
	}
	w.head.EditExtras().StoreWaits = waits
	if !waits {
		w.restartDeadlines()
	}
}

// noteAcceptance is noteChange for a location that has begun to pick a parcel, which can only end a deadline to accept or a miss.
func (w *watcher) noteAcceptance() {
	if w.isOn() && (w.shared.data.deadlines.Policy.AcceptWithin > 0 || w.misses.HasRows(w.c)) {
		w.noteChange()
	}
}

// notePromise lets the time of the locations count anew if an edit is about to shorten it. Otherwise they could lose
// the order at once, without an alert.
func (w *watcher) notePromise(promise state.Time) {
	isEarlier := promise != 0 && (w.head.PromisedBy == 0 || promise < w.head.PromisedBy)
	if isEarlier && w.isOn() {
		w.restartDeadlines()
	}
}

func (w *watcher) restartDeadlines() {
	now := operators.Present(w.c)
	w.rows.EditParts(func(p *orderrow.ReservedPart) {
		if !w.head.IsInherited(p) {
			p.Since = now
		}
	})
}

// listDeadlines returns the order's deadlines, and forgets the misses that are none any more.
func (w *watcher) listDeadlines() []orderrow.Deadline {
	list := w.shared.load().deadlines.ListDeadlines(w.c, &w.rows)
	w.dropMisses(list)
	return list
}

// dropMisses deletes all misses but those of some deadlines that have passed.
func (w *watcher) dropMisses(open []orderrow.Deadline) {
	if !w.misses.HasRows(w.c) || planted.Is("deadline: a miss outlasts its task") {
		return
	}
	isMissed := map[string]bool{}
	for i := range open {
		isMissed[open[i].MissRow()] = open[i].Due <= w.c.LogTime()
	}
	w.misses.DeleteKeys(w.c, slices.DeleteFunc(w.misses.Keys(w.c, ""), func(row string) bool { return isMissed[row] }))
}

// findNext returns when there is next something to do: an alert, a move, or the expiry.
func (w *watcher) findNext(list []orderrow.Deadline) state.Time {
	next := w.head.Expiry
	for i := range list {
		d := &list[i]
		if !w.misses.HasRows(w.c) || w.misses.Stored(w.c, d.MissRow()) == nil {
			next = min(next, d.Due)
		} else if d.MovesAt != 0 {
			next = min(next, d.MovesAt)
		}
	}
	return next
}

// noteShipment lets a location that has sent some units count as having accepted the others.
func (w *watcher) noteShipment(sent *releaseBatch) {
	if w.head.Reserved == 0 || !w.isOn() {
		return
	}
	for _, claim := range sent.claims {
		for _, part := range claim.parts {
			if p := w.rows.ReadProgress(part.Location); p.Shipped != w.head.Attempt {
				p.Shipped = w.head.Attempt
				w.progress.Set(w.c, part.Location, p)
			}
		}
	}
}

// promptDecision is how soon after its order a first decision must come for its parts to do without a time of their own.
const promptDecision = 10 * state.Second

// dateParts gives the decision's parts the times that their deadlines count from. After a first decision it returns
// the earliest deadline, which it has at hand without a look at the order's rows.
func (d *decision) dateParts(present, expires state.Time) (due state.Time) {
	common := orderrow.ReservedPart{Attempt: d.head.Attempt, Expires: expires}
	if d.head.Attempt > 1 || present > d.head.Placed+promptDecision {
		common.Since = present
	}
	if common.Since != 0 || len(d.dates) > 0 {
		d.writeDates(common.Since)
	}
	due = expires
	for _, k := range d.usedPlaces() {
		place, part := &d.market.Places[k], common
		part.Location = place.Location
		part.Planned, part.Service = place.DescribePlan()
		task := deadline.NewTask(d.head, &part)
		due = min(due, d.shared.data.deadlines.FindFirstDue(d.c, &task, place.ReadLocation()))
	}
	return due
}

func (d *decision) writeDates(since state.Time) {
	readyAt := d.findReadyAtStore()
	for i := range d.lines {
		line := d.rows.EditLine(d.lines[i].Line)
		if d.rows.IsLarge { // a stored row must not change; a small order's parts are this call's own
			line.Parts = slices.Clone(line.Parts)
		}
		for j := range line.Parts {
			p := &line.Parts[j]
			if k, known := d.market.FindPlace(p.Location); known && p.DecidedBy() == d.head.Attempt {
				p.Since = since
				p.Planned, p.Service = d.market.Places[k].DescribePlan()
				if readyAt != 0 && p.Location == d.extras.Store {
					p.Planned = readyAt
				}
			}
		}
		d.rows.SetLine(line)
	}
}
