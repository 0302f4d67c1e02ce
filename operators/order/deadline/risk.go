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

// Inspector finds the risks of an order. It reads only the order's own rows, as a list must.
type Inspector struct {
	Misses   operators.Table[Miss]
	Progress operators.Table[orderrow.Progress]
}

// Findings are the risks of an order at one time.
type Findings struct {
	Risks []string   // sorted
	Until state.Time // when time alone adds another, or 0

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
	if at >= f.now {
		f.Until = min(at, cmp.Or(f.Until, at))
	}
}

// FindRisks returns why an order needs a person. One that owes nothing never does.
func (in *Inspector) FindRisks(r operators.Reader, h *orderrow.Head, lines []orderrow.Line) Findings {
	f, x := Findings{now: r.LogTime()}, h.ReadExtras()
	if x.Imported == orderrow.ImportedPast || h.IsReservation() {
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
	}
	slices.Sort(f.Risks)
	return f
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
