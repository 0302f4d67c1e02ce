package retailcmd

import (
	"maps"
	"testing"

	"anabranch.dev/internal/app/assembly"
	"anabranch.dev/internal/app/cli/clitest"
	"anabranch.dev/internal/app/cli/nodeconfig"
	"anabranch.dev/topology/retail"
)

func TestMain(m *testing.M) {
	clitest.ClearEnv()
	m.Run()
}

func run(t *testing.T, args ...string) (code int, stdout, stderr string) {
	return clitest.Run(t, NewProgram("dev"), args...)
}

// The configuration takes the same topics as the retail topology documents.
func TestTopicsOfConfiguration(t *testing.T) {
	file := clitest.WriteFile(t, t.TempDir(), "n1.yaml", "{node: {id: n1, data: d}, cluster: {name: shop}, kafka: {brokers: ['k:1']}}")
	loaded, err := nodeconfig.Load(nodeconfig.Blueprint{Plan: retail.Plan}, file)
	if err != nil {
		t.Fatal(err)
	}
	if want := retail.DefaultTopics(); !maps.Equal(loaded.Settings.Topics, want) {
		t.Errorf("topics = %v; want %v", loaded.Settings.Topics, want)
	}
}

func TestTopicsHaveNames(t *testing.T) {
	plan, err := retail.Plan()
	if err != nil {
		t.Fatal(err)
	}
	compacted := map[string]bool{}
	for _, topic := range assembly.BrokerTopics(plan) {
		if topic.Name == "" || topic.Partitions < 1 {
			t.Errorf("topic = %+v", topic)
		}
		compacted[topic.Name] = topic.Compacted
	}
	if !compacted["retail.stock-levels"] || !compacted["retail.reference"] || compacted["retail.sales"] {
		t.Errorf("compacted = %v; want stock levels and reference data only", compacted)
	}
}
