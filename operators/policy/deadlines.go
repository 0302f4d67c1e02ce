package policy

import (
	"cmp"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// NameDeadlines names the policy that says how long a location may take over an order.
const NameDeadlines = "deadlines"

var builtInDeadlines = newBuiltIns(NameDeadlines)

// Deadlines returns the deadlines in force, or nil if there are none. They must not be modified.
func Deadlines(r operators.Reader, policies operators.Broadcast[event.Policy]) *event.DeadlinesPolicy {
	if operators.LevelOf(r) < feature.Deadlines {
		return nil
	}
	p := builtInDeadlines.findInForce(r, policies).Deadlines
	if !p.Enabled {
		return nil
	}
	return p
}

// completeDeadlines fills in what a publication leaves to the cluster, so that the version shows what is in force.
func completeDeadlines(r operators.Reader, p event.DeadlinesPolicy) *event.DeadlinesPolicy {
	p.SourceAgain = cmp.Or(p.SourceAgain, BuiltIn(r, NameDeadlines).Deadlines.SourceAgain)
	return &p
}

func (k *checker) checkDeadlines(p *event.DeadlinesPolicy) {
	const longest = int64(30 * state.Day)
	k.checkRange("accept_within_us", int64(p.AcceptWithin), 0, longest)
	k.checkRange("ship_within_us", int64(p.ShipWithin), 0, longest)
	k.checkRange("ready_within_us", int64(p.ReadyWithin), 0, longest)
	k.checkRange("collect_within_us", int64(p.CollectWithin), 0, longest)
	k.checkRange("grace_us", int64(p.Grace), int64(state.Second), longest)
	k.checkRange("lead_us", int64(p.Lead), int64(state.Second), longest)
	if p.SourceAgain != "" {
		k.checkOneOf("source_again", []string{p.SourceAgain}, event.Vocabularies["source_again"].Words)
	}
}
