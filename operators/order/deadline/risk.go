package deadline

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
)

// Why an order needs a person, besides its missed deadlines.
const (
	RiskSupply  = event.AlertSupplyOverdue // what a backorder waits for has not come
	RiskFailed  = event.Failed
	RiskExpired = "expired"
	RiskHeld    = event.ChangeHeld
	RiskPromise = "promise_passed"
)

// Risks are all reasons for which an order needs a person.
var Risks = []string{event.AlertAcceptOverdue, event.AlertShipOverdue, event.AlertReadyOverdue, event.AlertCollectOverdue,
	RiskSupply, RiskFailed, RiskExpired, RiskHeld, RiskPromise}

// Inspector finds the risks of an order.
type Inspector struct {
	Misses   operators.Table[Miss]
	Progress operators.Table[orderrow.Progress]

	ListDeadlines func(operators.Reader) []orderrow.Deadline
}

// Findings are the risks of an order at one time.
type Findings struct {
	Risks []string   // sorted
	Until state.Time // when time alone may add another or change the order's urgency, or 0

	now state.Time
}

func (f *Findings) addIf(applies bool, risk string) {
	if applies && !slices.Contains(f.Risks, risk) {
		f.Risks = append(f.Risks, risk)
	}
}

// addAfter adds a risk that begins at a time, unless that is 0.
func (f *Findings) addAfter(at state.Time, risk string) {
	f.addIf(at != 0 && at < f.now, risk)
	f.lookAgainAt(at)
}

func (f *Findings) lookAgainAt(at state.Time) {
	if at >= f.now {
		f.Until = min(at, cmp.Or(f.Until, at))
	}
}

// FindRisks returns why an order needs a person. One that owes nothing never does.
func (in *Inspector) FindRisks(r operators.Reader, h *orderrow.Head, lines []orderrow.Line) Findings {
	f, x := Findings{now: r.LogTime()}, h.ReadExtras()
	if h.Kind() == orderrow.PastOrder || h.IsReservation() {
		return f
	}
	for i := range lines {
		l := &lines[i]
		if l.CountUnreserved() == 0 && len(l.Parts) == 0 {
			continue
		}
		f.addIf(l.Failed > 0, RiskFailed)
		f.addIf(l.Expired > 0, RiskExpired)
		f.addIf(x.Hold != nil, RiskHeld)
		if l.Backordered > 0 {
			f.addAfter(findSupplyLimit(l.SupplyDue, h.PromisedBy), RiskSupply)
		}
		if l.Backordered > 0 || in.hasWorkLeft(r, h, l) {
			f.addAfter(h.PromisedBy, RiskPromise)
		}
	}
	if h.Reserved > 0 && in.Misses.HasRows(r) {
		in.Misses.Each(r, "", func(_ string, m *Miss) { f.addIf(true, m.Kind) })
	} else if h.Reserved > 0 {
		in.addUnnoticed(r, h, &f)
	}
	slices.Sort(f.Risks)
	return f
}

// noticedWithin is how soon after a deadline its miss is recorded, if the order's timer is set for it.
const noticedWithin = 15 * state.Minute

// replannedWithin is how soon lists follow a change of the policy or the opening hours, which moves deadlines.
const replannedWithin = state.Hour

// addUnnoticed adds the deadlines that the order sleeps through, because it was decided before they came into force.
// Working deadlines out is dear, so it spares the young orders, which are most of the open ones.
func (in *Inspector) addUnnoticed(r operators.Reader, h *orderrow.Head, f *Findings) {
	youth := state.Day
	if h.PromisedBy > h.Placed {
		youth = min(youth, (h.PromisedBy-h.Placed)/2)
	}
	switch {
	case f.now <= h.Placed+youth:
		f.lookAgainAt(h.Placed + youth)
	case operators.Backlog(r) > 0:
		f.lookAgainAt(operators.Present(r))
	default:
		for _, d := range in.ListDeadlines(r) {
			f.addAfter(d.Due+noticedWithin, d.AlertKind())
		}
		f.lookAgainAt(f.now + replannedWithin)
	}
}

// hasWorkLeft reports whether a line has reserved units that are not waiting for their customer.
func (in *Inspector) hasWorkLeft(r operators.Reader, h *orderrow.Head, l *orderrow.Line) bool {
	for i := range l.Parts {
		t := NewTask(h, &l.Parts[i])
		if t.Step == StepReady {
			progress, _ := in.Progress.Get(r, t.Location)
			t.applyProgress(progress)
		}
		if t.Step != StepCollect {
			return true
		}
	}
	return false
}

// findSupplyLimit gives supply a day beyond its date, but at most half the time until the promise.
func findSupplyLimit(due, promise state.Time) state.Time {
	switch {
	case due == 0:
		return 0
	case promise == 0:
		return due + state.Day
	case promise <= due:
		return promise - state.Hour
	}
	return due + min(state.Day, (promise-due)/2)
}

// FindSupplyDue returns by when the last supply should have come that a backorder may be waiting for.
func FindSupplyDue(inbound []event.Inbound, promise, now state.Time) state.Time {
	due := now
	for _, in := range inbound {
		if promise == 0 || in.Arrives <= promise {
			due = max(due, in.Arrives)
		}
	}
	return due
}
