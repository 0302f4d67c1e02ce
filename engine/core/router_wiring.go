package core

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/topology"
)

// These functions tell the router how a plan's ports are connected. They read no state.

// reachesClock reports whether a stage or one downstream has an event clock. A sum would come late there.
func reachesClock(plan *topology.Plan, s *topology.Stage, level uint8, seen map[*topology.Stage]bool) bool {
	if seen[s] {
		return false
	}
	seen[s] = true
	return s.HasClock() || slices.ContainsFunc(s.Decl.Outs, func(out *operators.OutPort) bool {
		return slices.ContainsFunc(plan.TargetsAt(out, level), func(in *operators.InPort) bool { return reachesClock(plan, plan.Stage(in.Stage), level, seen) })
	})
}

// findDirectAnswerPort returns the port that answers out's requests. It returns nil if more
// than the two stages are involved, because the others would miss a direct call.
func findDirectAnswerPort(plan *topology.Plan, out *operators.OutPort, level uint8) *operators.OutPort {
	onlyTarget := func(out *operators.OutPort) *operators.InPort {
		_, erases := out.New().(operators.Erasing)
		if targets := plan.TargetsAt(out, level); len(targets) == 1 && plan.SinkOf(out) == nil && !erases {
			return targets[0]
		}
		return nil
	}
	in := onlyTarget(out)
	if in == nil || in.Refuse == nil || in.Stage == out.Stage {
		return nil
	}
	answer := answerPortOf(in)
	if back := onlyTarget(answer); back == nil || back.Stage != out.Stage {
		return nil
	}
	return answer
}

// answerPortOf returns the port on which a request is answered.
func answerPortOf(request *operators.InPort) *operators.OutPort {
	out, _, _ := request.Refuse(request.New(), "")
	return out
}
