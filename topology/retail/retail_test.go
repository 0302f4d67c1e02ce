package retail_test

import (
	"flag"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"anabranch.dev/topology/retail"
	"anabranch.dev/topology/retail/customers"
	"anabranch.dev/topology/retail/masterdata"
	"anabranch.dev/topology/retail/ordering"
	"anabranch.dev/topology/retail/stores"
)

var update = flag.Bool("update", false, "rewrite golden files")

func TestPlanPicture(t *testing.T) {
	plan, err := retail.Plan()
	if err != nil {
		t.Fatal(err)
	}
	got := plan.Mermaid()
	golden := filepath.Join("testdata", "plan.mmd")
	if *update {
		if err := os.WriteFile(golden, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(golden)
	if err != nil {
		t.Fatal(err)
	}
	if got != string(want) {
		t.Errorf("the plan's picture has changed; go test ./topology/retail -update rewrites it\ngot:\n%s", got)
	}
}

func TestPlanTopics(t *testing.T) {
	plan, err := retail.Plan()
	if err != nil {
		t.Fatal(err)
	}
	names := retail.DefaultTopics()
	for _, topic := range plan.Topics {
		if got, want := names[topic.Alias], "retail."+topic.Alias; got != want {
			t.Errorf("DefaultTopics()[%q] = %q; want %q", topic.Alias, got, want)
		}
		if got, want := topic.First, topic.Alias == retail.TopicReference; got != want {
			t.Errorf("topic %s: First = %v; want %v", topic.Alias, got, want)
		}
		if got, want := topic.Compacted, topic.Alias == retail.TopicStockLevels || plan.StateTopic(topic.Alias) != nil; got != want {
			t.Errorf("topic %s: Compacted = %v; want %v", topic.Alias, got, want)
		}
	}
	if names[retail.TopicDeadLetters] == "" {
		t.Error("dead letters have no topic")
	}
}

// Every stage behind an input must know from which topics its event clock comes.
func TestPlanClocks(t *testing.T) {
	plan, err := retail.Plan()
	if err != nil {
		t.Fatal(err)
	}
	for stage, want := range map[string]string{
		masterdata.StageReference: "reference",
		ordering.StageAllocation:  "sales",
		ordering.StageInventory:   "sales stock", // who only asks it keeps nobody waiting
		ordering.StageReceipt:     "sales",
		stores.StageTag:           "rfid",
		customers.StageVisit:      "beacons clicks interactions sales",
	} {
		if got := strings.Join(plan.Stage(stage).Topics, " "); got != want {
			t.Errorf("stage %s consumes %q; want %q", stage, got, want)
		}
	}
}

// Idle groups tell each other event clocks in as many rounds as the deepest stage has
// that reads its own: a connection that adds rounds must be worth it.
func TestEventClocksAreShallow(t *testing.T) {
	plan, err := retail.Plan()
	if err != nil {
		t.Fatal(err)
	}
	got := map[string]int{}
	for _, s := range plan.Stages {
		if s.HasClock() {
			got[s.Name] = s.Depth
		}
	}
	want := map[string]int{ordering.StageAllocation: 1, customers.StageCustomer: 1, stores.StageTag: 1, customers.StageInteractions: 2, customers.StageVisit: 3, stores.StageFitting: 4}
	if !maps.Equal(got, want) {
		t.Errorf("depths of event clocks = %v; want %v", got, want)
	}
}
