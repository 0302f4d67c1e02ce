package policy

import (
	"cmp"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// NameWorklists names the policy that says how much a location is asked to do in a day.
const NameWorklists = "worklists"

// Limit (policies): The highest `max_items` of a worklist.
// Beyond (refusal): The policy is rejected with `policy_invalid`.
const maxWorklistItems = 200

var builtInWorklists = Default(NameWorklists)

// Worklists returns the worklists policy in force. It must not be modified.
func Worklists(r operators.Reader, policies operators.Broadcast[event.Policy]) *event.Policy {
	return cmp.Or(policies.Get(r, NameWorklists), builtInWorklists)
}

func (k *checker) checkWorklists(p *event.WorklistsPolicy) {
	k.checkRange("max_items", p.MaxItems, 1, maxWorklistItems)
	k.checkAmount("max_spend", p.MaxSpend, 0, event.MaxAmount)
	if p.MaxSpend > 0 && p.Currency == "" {
		k.faultf("currency: is missing, and max_spend needs it")
	}
	k.checkAmount("cost_share", p.CostShare, state.One/100, state.One)
	if minute, ok := reference.ParseMinute(p.WriteAt); !ok || minute >= 24*60 {
		k.faultf("write_at: must be from 00:00 to 23:59")
	}
	k.checkRange("gather_us", int64(p.Gather), int64(state.Second), int64(12*state.Hour))
	k.checkRange("declined_rest_us", int64(p.DeclinedRest), int64(state.Second), int64(maxDays*state.Day))
	k.checkRange("accepted_rest_us", int64(p.AcceptedRest), int64(state.Second), int64(maxDays*state.Day))
}
