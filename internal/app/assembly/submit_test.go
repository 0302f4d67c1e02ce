package assembly

import (
	"context"
	"errors"
	"path/filepath"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/kafka"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// The node has no engine: an event that got past the check would crash the test.
func TestPolicyIsRefusedWhileItsTopicCannotBeWritten(t *testing.T) {
	broker, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.EnableSASL(), kfake.EnableACLs(), kfake.User(kafka.MechanismPlain, "shop", "secret"))
	if err != nil {
		t.Fatal(err)
	}
	defer broker.Close()
	key, err := wire.CreateKey(filepath.Join(t.TempDir(), "key"))
	if err != nil {
		t.Fatal(err)
	}
	plan := &topology.Plan{Name: "retail", Topics: []topology.Topic{{Alias: "credits"}, {Alias: "service"}, {Alias: "segments"}, {Alias: "alerts"}, {Alias: "stock-movements"}}}
	n, _, err := assembleParts(Config{Plan: plan, Key: key, Kafka: kafka.Config{Brokers: broker.ListenAddrs(),
		SASL: &kafka.SASL{Mechanism: kafka.MechanismPlain, User: "shop", Password: "secret"}}})
	if err != nil {
		t.Fatal(err)
	}
	for topic, p := range map[string]*event.PolicyPublished{
		"retail.credits":         {Credit: &event.CreditPolicy{Enabled: true}},
		"retail.service":         {Service: &event.ServicePolicy{Enabled: true}},
		"retail.segments":        {Segments: &event.SegmentsPolicy{Declared: []event.Segment{{Live: true}}}},
		"retail.stock-movements": {Stock: &event.StockPolicy{PublishMovements: true}},
		"retail.alerts":          {Coupons: &event.CouponsPolicy{Enabled: true}},
	} {
		e := operators.Event{Payload: state.Nested{Value: p}}
		reply, err := n.Submit(t.Context(), e, false)
		if err != nil || reply.Outcome != core.OutcomeRefused || reply.Code != CodeTopicUnwritable || !strings.Contains(reply.Detail, "no right to Write topic "+topic) {
			t.Errorf("Submit = %+v, %v; want it refused for %s", reply, err, topic)
		}
		ended, cancel := context.WithCancel(t.Context())
		cancel()
		if _, err := n.Submit(ended, e, false); !errors.Is(err, connectors.ErrUnavailable) || errors.Is(err, context.Canceled) {
			t.Errorf("Submit without an answer from Kafka = %v; want only %v", err, connectors.ErrUnavailable)
		}
	}
	if off := (&event.PolicyPublished{Credit: &event.CreditPolicy{}}).NeededTopics(); off != nil {
		t.Errorf("a policy that switches credit off needs %v; want no topic", off)
	}
}
