package topology_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/operators/event"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail/ordering"
)

func buildCut(t *testing.T, b *topology.Builder) *topology.Plan {
	t.Helper()
	plan, err := b.Build()
	if err != nil {
		t.Fatal(err)
	}
	return plan
}

// describeEnds lists the inputs and sinks of a plan.
func describeEnds(p *topology.Plan) (lines []string) {
	for _, i := range p.Inputs {
		lines = append(lines, fmt.Sprintln("input", i.Type, i.Topic, i.Idempotent, i.Facts, i.AfterBacklog, i.Since))
	}
	for _, s := range p.Sinks {
		lines = append(lines, fmt.Sprintln("sink", s.Port.Name, s.Topic, s.Conflated, s.Indexed))
	}
	return lines
}

func TestPortsOfCutAreWiredByName(t *testing.T) {
	b := topology.Cut(storytest.BuildPlan(t, &ordering.Feature{}), "inventory", "capacity")
	topology.FeedPort(b, "test", "inventory<stock.counted", func(*event.StockCounted) string { return "one" })
	topology.FeedPort(b, "test", "capacity<hold.asked", func(*event.HoldRequested) string { return "one" })
	topology.ShowPorts(b, "shown", "inventory>stock.level", "capacity>hold.answered")
	got := describeEnds(buildCut(t, b))
	for prefix, want := range map[string]string{
		"input stock.counted ": "test false false false 0\n",
		"input hold.asked ":    "test false false false 0\n",
		"sink stock.level ":    "shown false false\n",
		"sink hold.answered ":  "shown false false\n",
	} {
		lines := slices.DeleteFunc(slices.Clone(got), func(line string) bool { return !strings.HasPrefix(line, prefix) })
		if !slices.Equal(lines, []string{prefix + want}) {
			t.Errorf("plan has %q; want only %q", lines, prefix+want)
		}
	}
}

func TestCutReportsWrongNames(t *testing.T) {
	b := topology.Cut(storytest.BuildPlan(t, &ordering.Feature{}), "inventory", "stock")
	topology.FeedPort(b, "test", "inventory<goods.moved", func(e *event.StockCounted) string { return e.SKU })
	topology.ShowPorts(b, "shown", "capacity>hold.answered")
	topology.ConnectPorts(b, "inventory>stock.level", "inventory<hold.asked")
	_, err := b.Build()
	for _, want := range []string{
		`stage "stock": cannot be kept`,
		"port inventory<goods.moved: no input of that name takes *event.StockCounted",
		"port capacity>hold.answered: there is no output of that name",
		"port inventory<hold.asked: no input of that name takes *event.StockLevel",
	} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("Build() = %v; want it to say %q", err, want)
		}
	}
}
