package policy

import (
	"cmp"
	"fmt"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// NameCredit names the policy that says how a sale is credited.
const NameCredit = "credit"

var builtInCredit = Default(NameCredit)

// Credit returns the credit policy in force. It must not be modified.
func Credit(r operators.Reader, policies operators.Broadcast[event.Policy]) *event.Policy {
	return cmp.Or(policies.Get(r, NameCredit), builtInCredit)
}

// builtInClickWeight lets a click outweigh the few impressions that usually surround it.
const builtInClickWeight = 10

// completeCredit fills in the weight of a click, so that the version shows what is in force. A publication that names
// none keeps that of the version before, in which a click and an impression may have been alike.
func completeCredit(p event.CreditPolicy, before *event.CreditPolicy) *event.CreditPolicy {
	inForce := int64(builtInClickWeight)
	if before != nil {
		inForce = max(1, before.ClickWeight)
	}
	p.ClickWeight = cmp.Or(p.ClickWeight, inForce)
	return &p
}

func (k *checker) checkCredit(p *event.CreditPolicy) {
	var sum state.Decimal
	for i, share := range p.Split.ByRole() {
		k.checkShare("split."+event.CreditRoles[i], *share)
		sum += *share
	}
	if sum != state.One {
		k.faultf("split: the shares sum to %s, but must sum to 1; an omitted role keeps its default share", sum)
	}
	k.checkDuration("staff_window_us", p.StaffWindow, event.MaxCreditWindow)
	k.checkDuration("media_window_us", p.MediaWindow, event.MaxCreditWindow)
	k.checkRange("contact_points", p.ContactPoints, 0, maxPoints)
	k.checkRange("saved_points", p.SavedPoints, 0, maxPoints)
	k.checkRange("click_weight", p.ClickWeight, 0, maxClickWeight)
	k.checkOneOf("media_by", []string{p.MediaBy}, []string{"medium", "campaign"})
	k.checkOneOf("media_model", []string{p.MediaModel}, []string{event.MediaLast, event.MediaLinear, event.MediaPosition, event.MediaWeights})
	switch n := len(p.MediaWeights); {
	case n > MaxMediaWeights:
		k.faultf("media_weights: %d entries, but at most %d are allowed", n, MaxMediaWeights)
		return
	case n == 0 && p.MediaModel == event.MediaWeights:
		k.faultf("media_weights: required if media_model is weights; 'anabranch fit media' computes them")
	case n > 0 && p.MediaModel != event.MediaWeights:
		k.faultf("media_weights: they have no effect unless media_model is weights")
	}
	var names []string
	for i, w := range p.MediaWeights {
		names = k.checkUniqueName(fmt.Sprintf("media_weights[%d].name", i), w.Name, names)
		k.checkShare(fmt.Sprintf("media_weights[%d].weight", i), w.Weight)
	}
}

// Limits of a credit policy.
const (
	// Limit (policies): Media weights in the `credit` policy.
	// Beyond (refusal): The policy is rejected with `policy_invalid`.
	MaxMediaWeights = 200
	maxPoints       = 1_000_000
	// No limit: it is the range of a field.
	maxClickWeight = 1_000
)
