package cli

import (
	"strings"
	"testing"

	"anabranch.dev/internal/app/cli/clitest"
	"anabranch.dev/internal/testing/countertest"
	"anabranch.dev/topology"
)

func TestMain(m *testing.M) {
	clitest.ClearEnv()
	m.Run()
}

func run(t *testing.T, args ...string) (code int, stdout, stderr string) {
	return clitest.Run(t, &Program{Name: "anabranch", Version: "dev", Plan: buildPlan}, args...)
}

// buildPlan is the counter with a topic of reference data.
func buildPlan() (*topology.Plan, error) {
	return countertest.PlanWith(func(b *topology.Builder) {
		topology.InputTopic(b, "reference", true)
	})
}

func TestTextsNameTheProgram(t *testing.T) {
	for want, args := range map[string][]string{
		"  depots serve --config anabranch.yaml":              {"serve", "--help"},
		"depots: --entry is missing; 'depots cluster status'": {"cluster", "skip"},
		"depots v1\n": {"version"},
	} {
		if _, out, errs := clitest.Run(t, &Program{Name: "depots", Version: "v1"}, args...); !strings.Contains(out+errs, want) {
			t.Errorf("%v = %s%s; want %q", args, out, errs, want)
		}
	}
}
