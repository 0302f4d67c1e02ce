package policy

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

const (
	// Limit (policies): Hold-outs in the `actions` policy.
	// Beyond (refusal): The policy is rejected with `policy_invalid`.
	maxHoldOuts = 8
	// Limit (policies): Ended hold-out periods in the `lift` report.
	// Beyond (forgets hold_out_periods): The period that ended first is dropped.
	maxEndedPeriods = 8
)

// IsHeldOut reports whether a hold-out selects a customer id. Hold-outs of different names select independently,
// and a larger share includes all customers of a smaller one.
func IsHeldOut(holdOut string, share state.Decimal, customer string) bool {
	sum := sha256.Sum256([]byte(holdOut + "\x00" + customer))
	lot := binary.BigEndian.Uint64(sum[:]) % uint64(state.One)
	return state.Decimal(lot) < share
}

// FindHoldOut returns the first hold-out that keeps a marketing action from a customer, or "". For marketing that
// is no action, pass an empty one: only a hold-out of all actions applies to it.
func FindHoldOut(p *event.ActionPolicy, customer, action string) string {
	for i := range p.HoldOuts {
		h := &p.HoldOuts[i]
		applies := len(h.Actions) == 0 || slices.Contains(h.Actions, action)
		if applies && IsHeldOut(h.HoldOut, h.Share, customer) {
			return h.HoldOut
		}
	}
	return ""
}

// advancePeriods returns the periods that a new version of the action policy carries: the ended ones in the order
// of their ends, and then the running ones. A changed hold-out begins a new period, because purchases from
// before the change would be counted for arms that did not exist then.
func advancePeriods(c operators.Context, before []event.HoldOutPeriod, p *event.Policy) []event.HoldOutPeriod {
	now := max(p.Published, 1) // a replay's clock may not have started, and an end of 0 is none
	var running, ended []event.HoldOutPeriod
	for _, h := range p.Actions.HoldOuts {
		actions := slices.Compact(slices.Sorted(slices.Values(h.Actions)))
		running = append(running, event.HoldOutPeriod{HoldOut: h.HoldOut, Version: p.Version, Share: h.Share, Actions: actions, Began: now})
	}
	for _, old := range before {
		unchanged := slices.IndexFunc(running, func(x event.HoldOutPeriod) bool {
			return x.HoldOut == old.HoldOut && x.Share == old.Share && slices.Equal(x.Actions, old.Actions)
		})
		switch {
		case old.Ended != 0:
			ended = append(ended, old)
		case unchanged >= 0:
			running[unchanged] = old
		default:
			old.Ended = now
			ended = append(ended, old)
		}
	}
	if excess := len(ended) - maxEndedPeriods; excess > 0 {
		operators.CountForgotten(c, "hold_out_periods", excess)
		ended = ended[excess:]
	}
	return append(ended, running...)
}

// Limit (policies): Actions in one hold-out.
// Beyond (refusal): The policy is rejected with `policy_invalid`.
const maxHeldActions = 8

func (k *checker) checkHoldOuts(p *event.ActionPolicy) {
	if n := len(p.HoldOuts); n > maxHoldOuts {
		k.faultf("hold_outs: %d entries, but at most %d are allowed", n, maxHoldOuts)
		return
	}
	var names []string
	for i, h := range p.HoldOuts {
		field := fmt.Sprintf("hold_outs[%d]", i)
		if h.HoldOut == "" || len(h.HoldOut) > maxName {
			k.faultf("%s.hold_out: %d bytes, but must have 1 to %d", field, len(h.HoldOut), maxName)
		} else if slices.Contains(names, h.HoldOut) {
			k.faultf("%s.hold_out: %q is listed twice", field, h.HoldOut)
		}
		names = append(names, h.HoldOut)
		if h.Share <= 0 || h.Share >= state.One {
			k.faultf("%s.share: %s must be above 0 and below 1, such as 0.10 for a tenth", field, h.Share)
		}
		k.checkHeldActions(field+".actions", h.Actions, p.Rules)
	}
}

func (k *checker) checkHeldActions(field string, actions []string, rules []event.ActionRule) {
	if n := len(actions); n > maxHeldActions {
		k.faultf("%s: %d entries, but at most %d are allowed", field, n, maxHeldActions)
		return
	}
	for _, action := range actions {
		isKnown, isService := false, false
		for i := range rules {
			if rules[i].Action == action {
				isKnown = true
				isService = isService || rules[i].Purpose == event.PurposeService
			}
		}
		if !isKnown {
			k.faultf("%s: no rule has the action %q", field, action)
		} else if isService {
			k.faultf("%s: %q is a service action; hold-outs apply only to marketing actions", field, action)
		}
	}
}
