package retailbacktest

import (
	"testing"

	"anabranch.dev/topology/retail"
)

func TestCountingStagesSendNothing(t *testing.T) {
	plan, err := retail.Plan()
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range countingStages {
		stage := plan.Stage(name).Decl
		if len(stage.Publications) > 0 {
			t.Errorf("%s broadcasts; want it to run where several groups are replayed", name)
		}
		for _, out := range stage.Outs {
			if targets := plan.Targets(out); len(targets) > 0 {
				t.Errorf("%s sends %s to %s; want it to run where several groups are replayed", name, out.Name, targets[0].Stage)
			}
		}
	}
}
