package topology_test

import (
	"fmt"
	"strings"
	"testing"

	"anabranch.dev/topology"
)

func TestTogetherNamesWhatThePlanHas(t *testing.T) {
	for _, c := range []struct {
		stages, topics []string
		want           string
	}{
		{[]string{"b"}, nil, `stage "b": is passed to topology.Together, but the plan has no such stage`},
		{[]string{"a"}, []string{"own-out"}, `topic "own-out": is passed to topology.TogetherTopics, but is not an input`},
		{nil, []string{"own-in"}, "but no stage is passed to topology.Together"},
		{[]string{"a"}, []string{"own-in"}, "<nil>"},
	} {
		b := topology.New("attached")
		topology.Together(b, c.stages...)
		topology.TogetherTopics(b, c.topics...)
		topology.Attach(b, "a", &attached{})
		plan, err := b.Build()
		if !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("Build with %v and %v together = %v; want %s", c.stages, c.topics, err, c.want)
		}
		if err == nil && !(plan.IsTogether("a") && plan.Input("told").Together && plan.IsTopicTogether("own-in")) {
			t.Error("stage, input and topic are not all together")
		}
	}
}
