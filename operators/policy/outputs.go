package policy

import (
	"cmp"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// NameOutputs names the policy that switches the optional state topics on.
const NameOutputs = "outputs"

// Limit (policies): The highest `keep_finished_us` of the `outputs` policy.
// Beyond (refusal): The policy is rejected with `policy_invalid`.
const maxKeepFinished = 30 * state.Day

var builtInOutputs = Default(NameOutputs)

// Outputs returns the outputs policy in force. It must not be modified.
func Outputs(r operators.Reader, policies operators.Broadcast[event.Policy]) *event.Policy {
	return cmp.Or(policies.Get(r, NameOutputs), builtInOutputs)
}

func (k *checker) checkOutputs(p *event.OutputsPolicy) {
	k.checkRange("keep_finished_us", int64(p.KeepFinished), int64(state.Second), int64(maxKeepFinished))
}
