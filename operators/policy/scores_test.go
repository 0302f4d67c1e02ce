package policy_test

import (
	"strings"
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

func TestScoresPolicyLimits(t *testing.T) {
	for want, change := range map[string]func(*event.ScoresPolicy){
		"":                         func(p *event.ScoresPolicy) { p.Execution.TagsRead = 0 },
		"service.bar":              func(p *event.ScoresPolicy) { p.Service.Bar = 80 * state.One },
		"service.on_time":          func(p *event.ScoresPolicy) { p.Service.OnTime = -1 },
		"execution.recovered":      func(p *event.ScoresPolicy) { p.Execution.Recovered = p.Execution.Bar - 1 },
		"execution.count_every_us": func(p *event.ScoresPolicy) { p.Execution.CountEvery = 30 },
	} {
		p := event.DefaultScoresPolicy()
		change(p)
		faults := policy.CheckInDetail(&event.PolicyPublished{Name: policy.NameScores, Scores: p})
		if got, _, _ := strings.Cut(strings.Join(faults, ""), ":"); got != want || len(faults) > 1 {
			t.Errorf("faults = %q; want one of %q", faults, want)
		}
	}
}
