package gate

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Outage notices that a location's tills are offline. Silence is no evidence, because the store may be empty. But thefts
// are rare, so a run of unpaid departures without one sale means that the sales don't arrive.
type Outage struct {
	Unpaid int64      `v:"unpaid"` // incidents since the latest sale was made
	Since  state.Time `v:"since"`  // arrival of the first of them
	Latest []Arrival  `v:"latest"` // of the last offlineRun of them

	Ended    state.Time `v:"ended"`     // when the tills last came back
	CaughtUp state.Time `v:"caught_up"` // until when their stored sales may still arrive
	Alerted  state.Time `v:"alerted"`
	Alert    string     `v:"alert" since:"feature.ExitEvidence" rare:"true"` // decision id, while it stands
}

// Arrival is the log time of an incident's first passage.
type Arrival struct {
	Time state.Time `v:"time"`
}

const (
	// A run of suspectRun incidents holds alerts for up to maxWait. A run of offlineRun holds them until the tills are
	// back, or for maxOutageWait.
	suspectRun, offlineRun = 3, 6
	// runGap ends a shorter run: customers come more often than that.
	runGap = 45 * state.Minute
	// shortestOutage lets staff record the parcels that they have carried out, before an outage is reported.
	shortestOutage = 5 * state.Minute
	// leastSales show that a location's tills usually report.
	leastSales = 8

	// Limit (retention): An `unsold_exit` alert that waits for a location's offline POS.
	// Beyond: The alert is raised, and is withdrawn if the sale arrives later.
	maxOutageWait = state.Day

	// After an outage, held alerts wait for catchUpWait, and then for as long as stored sales keep arriving.
	catchUpWait, catchUpQuiet = 15 * state.Minute, 2 * state.Minute
	outageAlertGap            = 12 * state.Hour

	// A held alert is looked at again after a share of its age, within these bounds.
	recheckShare, shortestRecheck, longestRecheck = 16, 30 * state.Second, 10 * state.Minute
)

// countOverdue returns the length of the run of unpaid incidents, if its sales should have arrived by now.
func (t *Tills) countOverdue(now state.Time) int64 {
	if t.Delay.Sales < leastSales || now < t.Outage.Since+t.Delay.findWait() {
		return 0
	}
	return t.Outage.Unpaid
}

// areOffline needs a shorter run if sales are known to come later than an alert can wait, as with nightly uploads.
func (t *Tills) areOffline(now state.Time) bool {
	overdue := t.countOverdue(now)
	return overdue >= offlineRun || overdue >= suspectRun && t.Delay.exceedsWait()
}

// noteUnpaid counts an incident. One whose tag has only lost its sale to another is no sign of an outage.
func (o *Operator) noteUnpaid(c operators.Context, arrived state.Time) {
	t := *o.readTills(c)
	if arrived+burstSpan < c.LogTime() || t.Delay.Sales < leastSales {
		return
	}
	run := &t.Outage
	if run.Unpaid == 0 || run.Unpaid < offlineRun && arrived-run.findLast() > runGap {
		run.Unpaid, run.Since, run.Latest = 0, arrived, nil
	}
	run.Unpaid++
	run.Latest = slices.Concat(run.Latest[max(0, len(run.Latest)+1-offlineRun):], []Arrival{{arrived}})
	o.tills.Set(c, "", t)
}

func (o *Outage) findLast() state.Time {
	if len(o.Latest) == 0 {
		return o.Since
	}
	return o.Latest[len(o.Latest)-1].Time
}

// noteExplained takes an incident without suspects out of the run, such as a parcel that was booked after it had left.
func (o *Operator) noteExplained(c operators.Context, arrived state.Time) {
	t := *o.readTills(c)
	run := &t.Outage
	i := slices.Index(run.Latest, Arrival{arrived})
	isEarlier := arrived >= run.Since && run.Unpaid > int64(len(run.Latest)) && (len(run.Latest) == 0 || arrived < run.Latest[0].Time)
	switch {
	case i >= 0:
		run.Latest = slices.Concat(run.Latest[:i], run.Latest[i+1:])
	case !isEarlier:
		return
	}
	if run.Unpaid--; run.Unpaid == int64(len(run.Latest)) && run.Unpaid > 0 {
		run.Since = run.Latest[0].Time
	}
	if run.Alert != "" && !t.areOffline(c.LogTime()) {
		o.reviseAlert(c, o.Withdrawn, run.endAlert(c.Key(), event.WithdrawnExplained))
	}
	o.tills.Set(c, "", t)
}

// noteSale takes the time of a sale, at which the tills were working. Only the incidents since then remain in the run.
func (o *Operator) noteSale(c operators.Context, at state.Time) {
	walkedOut := at + mostWalk
	if run := &o.readTills(c).Outage; run.Unpaid == 0 || walkedOut < run.Since {
		return
	}
	t, now := *o.readTills(c), c.LogTime()
	if t.countOverdue(now) >= suspectRun {
		wait := catchUpQuiet
		if t.areOffline(now) {
			wait = catchUpWait
		}
		if now > t.Outage.CaughtUp {
			t.Delay.addOutage(t.Outage.Ended != 0 && now-t.Outage.Ended < outageAlertGap)
		}
		t.Outage.Ended, t.Outage.CaughtUp = now, max(t.Outage.CaughtUp, now+wait)
	}
	run := &t.Outage
	for len(run.Latest) > 0 && run.Latest[0].Time <= walkedOut {
		run.Latest = run.Latest[1:]
	}
	run.Unpaid = int64(len(run.Latest))
	if run.Unpaid > 0 {
		run.Since = run.Latest[0].Time
	}
	if run.Alert != "" && !t.areOffline(now) {
		o.reviseAlert(c, o.Withdrawn, run.endAlert(c.Key(), event.WithdrawnTillsOnline))
	}
	o.tills.Set(c, "", t)
}

// findAlertTime returns when to look at an incident again, or a time that has passed if its alert is due. It notes in the
// incident whether it waits for offline tills.
func (o *Operator) findAlertTime(c operators.Context, in *Incident) state.Time {
	t, now := o.readTills(c), c.LogTime()
	latest := in.Until + max(maxWait, t.Delay.findWait())
	if due := min(in.Arrived+t.Delay.findWait(), latest); now < due {
		return due
	}
	recheck := now + min(max((now-in.Arrived)/recheckShare, shortestRecheck), longestRecheck)
	switch {
	case t.areOffline(now):
		if now-t.Outage.Since >= shortestOutage {
			in.WasOffline = true
			o.alertOutage(c)
		}
		return min(recheck, in.Arrived+maxOutageWait)
	case t.countOverdue(now) >= suspectRun:
		return min(recheck, latest)
	case in.Arrived < t.Outage.Ended && (in.WasOffline || t.Delay.exceedsWait() || t.Delay.findWait() > maxWait):
		return t.Outage.CaughtUp
	case in.Arrived < t.Outage.Ended:
		return min(t.Outage.CaughtUp, in.Arrived+maxWait)
	}
	return 0
}

// alertOutage tells the store that its theft alerts are on hold. Tills that fail repeatedly don't alert each time.
func (o *Operator) alertOutage(c operators.Context) {
	t := *o.readTills(c)
	if t.Outage.Alerted >= t.Outage.Since || t.Outage.Alerted != 0 && c.LogTime()-t.Outage.Alerted < outageAlertGap {
		return
	}
	if t.Outage.Alert != "" { // a short run has ended without a sale
		o.reviseAlert(c, o.Withdrawn, t.Outage.endAlert(c.Key(), event.WithdrawnReplaced))
	}
	t.Outage.Alerted = c.LogTime()
	t.Outage.Alert = o.emitAlert(c, &event.StockAlert{Kind: event.AlertTillsOffline, Found: t.Outage.Unpaid})
	o.tills.Set(c, "", t)
}

// endAlert forgets the alert that stands, and returns its withdrawal.
func (o *Outage) endAlert(location, reason string) *event.AlertRevised {
	id := o.Alert
	o.Alert = ""
	return &event.AlertRevised{Alert: id, Kind: event.AlertTillsOffline, Location: location, Reason: reason}
}
