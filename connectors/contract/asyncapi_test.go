package contract_test

import (
	"encoding/json"
	"testing"

	"anabranch.dev/connectors/contract"
	"anabranch.dev/engine/core"
	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/topology/retail/outline"
	"anabranch.dev/topology/retail/stores"
)

// The topics that the AsyncAPI document names are the plan's, and each type is on
// the topic that carries it.
func TestAsyncAPITopics(t *testing.T) {
	plan := storytest.BuildPlan(t, &stores.Feature{})
	text, err := contract.AsyncAPI(plan, outline.DefaultTopics(), "1")
	if err != nil {
		t.Fatal(err)
	}
	var doc struct {
		Channels map[string]struct {
			Address  string
			Messages map[string]any
		}
		Operations map[string]any
	}
	if err := json.Unmarshal(text, &doc); err != nil {
		t.Fatal(err)
	}
	for eventType, topic := range map[string]string{"order.placed": "sales", "location": "reference", "tags.read": "rfid",
		"allocation.failed": "allocations", core.DeadLetterType: "dead-letters"} {
		if c := doc.Channels[topic]; c.Address != "retail."+topic || c.Messages[eventType] == nil {
			t.Errorf("channel %s has address %q and messages %v; want %s in it", topic, c.Address, c.Messages, eventType)
		}
	}
	if doc.Operations["receive.sales"] == nil || doc.Operations["send.allocations"] == nil {
		t.Errorf("operations = %v; want sales received, allocations sent", doc.Operations)
	}
}
