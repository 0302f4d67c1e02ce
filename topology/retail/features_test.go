package retail_test

import (
	"fmt"
	"testing"

	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail"
	"anabranch.dev/topology/retail/contacts"
	"anabranch.dev/topology/retail/coupons"
	"anabranch.dev/topology/retail/credits"
	"anabranch.dev/topology/retail/customers"
	"anabranch.dev/topology/retail/masterdata"
	"anabranch.dev/topology/retail/ordering"
	"anabranch.dev/topology/retail/proposals"
	"anabranch.dev/topology/retail/stores"
	"anabranch.dev/topology/retail/tracing"
)

func buildPlan(t *testing.T) *topology.Plan {
	t.Helper()
	plan, err := retail.Plan()
	if err != nil {
		t.Fatal(err)
	}
	return plan
}

// cutPlan returns a plan of some of another's stages.
func cutPlan(t *testing.T, plan *topology.Plan, stages ...string) *topology.Plan {
	t.Helper()
	cut, err := topology.Cut(plan, stages...).Build()
	if err != nil {
		t.Fatal(err)
	}
	return cut
}

// The tests of operators run on features alone. That is worth something only if a feature
// is wired there as it is in the whole plan.
func TestFeatureAloneIsWiredAsShipped(t *testing.T) {
	whole := buildPlan(t)
	for _, feature := range []topology.Feature{&masterdata.Feature{}, &ordering.Feature{}, &customers.Feature{}, &stores.Feature{},
		&proposals.Feature{}, &coupons.Feature{}, &tracing.Feature{}, &contacts.Feature{}, &credits.Feature{}} {
		part := storytest.BuildPlan(t, feature)
		var stages []string
		for _, s := range part.Stages {
			stages = append(stages, s.Name)
		}
		got, want := describeWiring(part), describeWiring(cutPlan(t, whole, stages...))
		for i := range min(len(got), len(want)) { // both end with their topics, so a missing line shows too
			if got[i] != want[i] {
				t.Errorf("%T alone has\n%swant\n%s", feature, got[i], want[i])
				break
			}
		}
	}
}

// describeWiring lists a plan's stages, connections, inputs and sinks. Clocks show which connections are aside.
func describeWiring(p *topology.Plan) (lines []string) {
	for _, s := range p.Stages {
		lines = append(lines, fmt.Sprintln("stage", s.Name, s.Topics, s.Depth, s.Delay, s.Together))
		for _, out := range s.Decl.Outs {
			for _, in := range p.Targets(out) {
				lines = append(lines, fmt.Sprintf("%s>%s to %s<%s\n", s.Name, out.Name, in.Stage, in.Name))
			}
		}
		for _, r := range s.Decl.ReadPorts {
			if p.Stage(r.Table.Stage) != nil {
				lines = append(lines, fmt.Sprintln(s.Name, "reads", r.Table))
			}
		}
	}
	for _, i := range p.Inputs {
		lines = append(lines, fmt.Sprintln("input", i.Type, i.Topic, i.Idempotent, i.Facts, i.AfterBacklog, i.Since))
	}
	for _, s := range p.Sinks {
		lines = append(lines, fmt.Sprintln("sink", s.Port.Name, s.Topic, s.Conflated, s.Indexed))
	}
	return append(lines, fmt.Sprintln(p.Topics))
}
