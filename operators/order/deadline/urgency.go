package deadline

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
)

// StepPromise stands for the order's promised time in a [Next].
const StepPromise = "promise"

// Next is the one deadline that a list shows of an order.
type Next struct {
	Step     string     `v:"step"`     // `accept`, `ship`, `ready`, `collect`, or `promise` for the order's promised time
	Due      state.Time `v:"due"`      // when the step is due
	Location string     `v:"location"` // where the step is due; empty for `promise`
}

// FindNext returns a promise that was missed, or else the order's earliest deadline, or nil. If a new policy could
// move that deadline, it brings f.Until forward.
func (in *Inspector) FindNext(r operators.Reader, h *orderrow.Head, lines []orderrow.Line, f *Findings) *Next {
	if h.Kind() == orderrow.PastOrder {
		return nil
	}
	if slices.Contains(f.Risks, RiskPromise) {
		return ChooseEarliest(nil, h.PromisedBy)
	}
	var deadlines []orderrow.Deadline
	if h.Reserved > 0 && h.ReadExtras().Hold == nil {
		deadlines = in.ListDeadlines(r)
		f.lookAgainAt(r.LogTime() + replannedWithin)
	}
	for i := range lines {
		if l := &lines[i]; l.CountUnreserved() > 0 || in.hasWorkLeft(r, h, l) {
			return ChooseEarliest(deadlines, h.PromisedBy)
		}
	}
	return ChooseEarliest(deadlines, 0) // goods that wait for their customer have kept the promise
}

// ChooseEarliest returns the first of some deadlines and a promised time, which may be 0. It returns nil for none.
func ChooseEarliest(deadlines []orderrow.Deadline, promise state.Time) (next *Next) {
	if promise != 0 {
		next = &Next{Step: StepPromise, Due: promise}
	}
	for _, d := range deadlines {
		if next == nil || d.Due < next.Due {
			next = &Next{Step: d.Step, Due: d.Due, Location: d.Location}
		}
	}
	return next
}

// risksByUrgency has all [Risks], the most urgent first.
var risksByUrgency = []string{RiskPromise, RiskFailed, RiskExpired, event.AlertShipOverdue, event.AlertReadyOverdue,
	event.AlertAcceptOverdue, RiskSupply, event.AlertCollectOverdue, RiskHeld}

// RankUrgency returns the place of an order at risk in the order desk's queue. The high bits are its most urgent
// risk, counted from 1, and the low bits its deadline. An order without a deadline follows the others of its risk.
func RankUrgency(risks []string, next *Next) uint64 {
	const dueBits = 60 // enough for 36,000 years
	const noDeadline = 1<<dueBits - 1
	risk := 1 + slices.IndexFunc(risksByUrgency, func(risk string) bool { return slices.Contains(risks, risk) })
	due := uint64(noDeadline)
	if next != nil {
		due = uint64(min(max(next.Due, 0), noDeadline-1))
	}
	return uint64(risk)<<dueBits | due
}
