package simload

import (
	"fmt"
	"strings"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/testing/sim"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/check"
)

// Check checks the retail invariants on a cluster at rest (V2, V3, V5, V11) and finds
// undecided orders (V13).
func (l *Load) Check(f *sim.Final) []error {
	errs := l.checkState(f, true)
	out := check.NewOutput()
	for _, o := range l.versions {
		out.AddVersion(o)
	}
	for _, rec := range f.Records {
		out.Add(rec)
		f.Counts[rec.Type]++
		if d, ok := rec.Payload.Value.(*event.AllocationDecided); ok && strings.HasPrefix(d.Because, "time is up") {
			f.Counts[decidedLate]++
		}
	}
	errs = append(errs, toErrors(out.Violations())...)
	errs = append(errs, checkAssertions(f)...)
	errs = append(errs, checkHolds(f)...)
	errs = append(errs, l.checkPolicies(f)...)
	errs = append(errs, l.checkMalformed(f)...)
	return append(errs, l.checkDecided(f)...)
}

// CheckRecovered is the part of Check that holds after recovery from one node. The
// topics may then have lost nodes' records and duplicates, and with several groups
// orders and stock need not agree.
func (l *Load) CheckRecovered(f *sim.Final) []error {
	errs := append(l.checkState(f, len(f.Groups) == 1), checkAssertions(f)...)
	return append(errs, l.checkDecided(f)...)
}

// checkHolds finds orders that kept stock which was not held for them (V2). If they
// released it later, only the dead letter shows it.
func checkHolds(f *sim.Final) (errs []error) {
	for _, rec := range f.Records {
		if d, ok := rec.Payload.Value.(*operators.DeadLetter); ok && d.Code == hold.CodeHoldUnknown {
			errs = append(errs, fmt.Errorf("V2: %s does not hold what an order has decided to keep, after %s", d.Key, d.Cause.ID))
		}
	}
	return errs
}

// checkAssertions finds failed assertions of operators. Those calls are undone, so only
// the dead letter shows them.
func checkAssertions(f *sim.Final) (errs []error) {
	for _, rec := range f.Records {
		if d, ok := rec.Payload.Value.(*operators.DeadLetter); ok && (d.Code == operators.CodeOperatorPanic || d.Code == operators.CodeOperatorError) {
			errs = append(errs, fmt.Errorf("%s of %s at %s: an assertion of the operator failed", d.Type, d.Key, d.Stage))
		}
	}
	return errs
}

func toErrors(vs check.Violations) (errs []error) {
	for _, v := range vs {
		errs = append(errs, fmt.Errorf("%s", v))
	}
	return errs
}

// checkState checks the stages' rows. If agree is set, orders and stock must match.
func (l *Load) checkState(f *sim.Final, agree bool) []error {
	var views []check.View
	for i, g := range f.Groups {
		view := check.View{Reader: g.View}
		for s := range f.Config.Shards {
			if f.GroupOf(state.Shard(s)) == i {
				view.Shards = append(view.Shards, state.Shard(s))
			}
		}
		view.Shards = append(view.Shards, core.GroupShard(f.Config.Shards, i))
		views = append(views, view)
	}
	vs, err := check.State(f.Plan, views, agree)
	if err != nil {
		return append(toErrors(vs), err)
	}
	return toErrors(vs)
}

// checkDecided finds orders that were neither decided nor refused.
func (l *Load) checkDecided(f *sim.Final) (errs []error) {
	excused := map[string]bool{}
	for i := range f.Lost {
		if o, ok := l.placedBy(&f.Lost[i]); ok {
			excused[o] = true
		}
	}
	for _, rec := range f.Records {
		switch p := rec.Payload.Value.(type) {
		case *event.AllocationDecided:
			excused[p.Order] = true
		case *operators.DeadLetter:
			excused[p.Key] = true
		case *event.AllocationReleased:
			excused[p.Order] = true
		}
	}
	for _, o := range l.placed {
		if !excused[o.Order] && !l.wasCancelled(o.Order) {
			errs = append(errs, fmt.Errorf("V13: order %s was never decided", o.Order))
		}
	}
	return errs
}

// placedBy is the order that a lost event placed.
func (l *Load) placedBy(e *operators.Event) (order string, ok bool) {
	if o, ok := e.Payload.Value.(*event.OrderPlaced); ok { // through the API
		return o.Order, true
	}
	for i := range l.sent {
		if sent := &l.sent[i].Events[0]; sent.ID == e.ID {
			o, ok := sent.Payload.Value.(*event.OrderPlaced)
			if ok {
				return o.Order, true
			}
		}
	}
	return "", false
}

// wasCancelled reports whether the whole order was cancelled. A cancellation that
// arrives first leaves nothing to decide.
func (l *Load) wasCancelled(order string) bool {
	for i := range l.sent {
		if c, ok := l.sent[i].Events[0].Payload.Value.(*event.OrderCancelled); ok && c.Order == order && len(c.Lines) == 0 {
			return true
		}
	}
	return false
}

// decidedLate counts decisions that the order's timeout has forced.
const decidedLate = "decision when time is up"

// RequiredPaths lists the outcomes and rare paths that a set of runs must cover.
func RequiredPaths(clock core.Clock, groups int) []string {
	names := []string{"allocation.decided", "allocation.failed", "allocation.released", "stock.level", "stock.alert",
		"dead letter: json_invalid", "dead letter: unknown_type", "dead letter: quantity_invalid", "dead letter: clock_behind",
		"dead letter: not_withheld"}
	for _, kind := range malformedRecords {
		names = append(names, "dead letter: "+kind.code)
	}
	if clock == core.ClockReplay { // there is no API, and nobody reacts to decisions
		return names
	}
	if groups > 1 { // one group answers at once
		names = append(names, decidedLate)
		names = append(names, "node killed while growing", "node killed while a zone is lost", "node killed while shrinking")
	}
	names = append(names, shelvesCompared, "cluster down", "outcome compared", "offer with consent: "+ruleAtOnce, "offer with consent: "+ruleReminder)
	names = append(names, "majority lost", "entry lost for good", "leader among the lost goes on", "sink of a lost node refused",
		"record on Kafka again after a recovery", "read of what was acknowledged", "read refused by a deposed leader", "stale answer compared")
	return append(names, "policy change", "shadow compared", "shadow difference", "race", "dead letter: cancel_exceeds",
		"dead letter: ship_exceeds", "dead letter: reject_exceeds", "dead letter: return_exceeds")
}
