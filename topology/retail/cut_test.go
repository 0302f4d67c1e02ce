package retail_test

import (
	"fmt"
	"slices"
	"testing"

	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// describePlan lists all that the engine reads of a plan.
func describePlan(p *topology.Plan) []string {
	return append(describeWiring(p), fmt.Sprintln(p.Names()))
}

func TestCutOfAllStagesIsThePlan(t *testing.T) {
	plan := buildPlan(t)
	want := describePlan(plan)
	var stages []string
	for _, s := range slices.Backward(plan.Stages) {
		stages = append(stages, s.Name)
	}
	if got := describePlan(cutPlan(t, plan, stages...)); !slices.Equal(got, want) {
		t.Errorf("cut of all stages =\n%s\nwant\n%s", got, want)
	}
}

// Whatever ports a stage has, it can be tested alone, and the cut leaves the plan as it was.
func TestEveryStageCanBeCutOut(t *testing.T) {
	plan := buildPlan(t)
	before := describePlan(plan)
	for _, s := range plan.Stages {
		cut := cutPlan(t, plan, s.Name)
		for _, out := range s.Decl.Outs {
			for _, in := range cut.Targets(out) {
				if in.Stage != s.Name {
					t.Errorf("cut of %s leads %s to %s, which is cut off", s.Name, out.Name, in.Stage)
				}
			}
		}
		for _, r := range s.Decl.ReadPorts {
			if !slices.ContainsFunc(cut.Tables(), func(table *state.Table) bool { return table == r.Table }) {
				t.Errorf("cut of %s lacks the broadcast table %s", s.Name, r.Name)
			}
		}
	}
	if after := describePlan(plan); !slices.Equal(after, before) {
		t.Errorf("plan after its cuts =\n%s\nwant\n%s", after, before)
	}
}
