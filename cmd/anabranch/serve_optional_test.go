package main

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/kafka"
	"anabranch.dev/internal/app/cli/clitest"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/lib/settled"
	"anabranch.dev/internal/testing/process"
)

// A node may neither create nor write the topics of credit and service. It works without them, and there
// is no way to switch their policies on.
func TestServeWithoutOptionalTopics(t *testing.T) {
	broker, dir := startKafkaWithout(t, "retail.credits", "retail.service", "retail.segments"), t.TempDir()
	if code, out, errs := run(t, "key", "create", dir+"/people.key"); code != ui.ExitOK {
		t.Fatalf("key create = %d: %s%s", code, out, errs)
	}
	n := process.StartServe(t, clitest.WriteFile(t, dir, "n1.yaml", fmt.Sprintf(`node: {id: n1, data: %s/n1, peer: "127.0.0.1:%d", http: "127.0.0.1:0"}
cluster: {name: shop, shards: 16, join: ["127.0.0.1:%[2]d"]}
kafka: {brokers: [%s], sasl: {mechanism: PLAIN, user: shop, password_file: %s}}
privacy: {pseudonym_key_file: %[1]s/people.key}
`, dir, process.FreePort(t), broker.Brokers[0], clitest.WriteFile(t, dir, "password", broker.SASL.Password))))
	n.AwaitOutput(`"msg":"ready"`)
	producer, err := kafka.NewProducer(broker)
	if err != nil {
		t.Fatal(err)
	}
	defer producer.Close()
	envelope := fmt.Sprintf(`{"source":"test","time":%q,`, time.Now().Format(time.RFC3339))
	for name, topic := range map[string]string{"credit": "retail.credits", "service": "retail.service"} {
		fields := fmt.Sprintf(`"name":%q,%[1]q:{"enabled":true}}`, name)
		event := envelope + `"id":"` + name + `","type":"policy.published",` + fields
		for command, text := range map[string]string{"policy publish": "{" + fields, "event send": event} {
			code, out := n.RunCommand(append(strings.Fields(command), "-f", clitest.WriteFile(t, dir, "policy.json", text))...)
			if code != ui.ExitFailed || !strings.Contains(out, "topic_unwritable") || !strings.Contains(out, topic) {
				t.Errorf("%s of %s = %d: %s; want it refused for %s", command, name, code, out, topic)
			}
		}
		if err := producer.Produce(t.Context(), connectors.OutRecord{Topic: "retail.reference", Value: []byte(event)}, 0); err != nil {
			t.Fatal(err)
		}
	}
	awaitDelivery := func() {
		var watch settled.Watch
		process.WaitUntil(t, process.Timeout, "both records applied, and all output delivered", func() bool { return new(n.Status()).IsSettled(&watch, 2) })
	}
	awaitDelivery()
	if _, out := n.RunCommand("dead-letters", "list"); strings.Count(out, "unknown_type") < 2 {
		t.Errorf("dead-letters list = %s; want both policies from the topic", out)
	}
	stock(n, "glasses-7", 3)
	place(t, n, clitest.WriteFile(t, dir, "order.json", orderW1))
	n.Submit(envelope + `"id":"k","type":"service.contacted","medium":"text"}`)
	awaitDelivery()
	if log := n.Stderr(); strings.Contains(log, "retail.credits") || strings.Contains(log, "retail.service") {
		t.Errorf("the node misses a topic that it does not need:\n%s", log)
	}
}

// startKafkaWithout starts a broker with only the reference topic, whose user has all rights except to some topics.
func startKafkaWithout(t *testing.T, denied ...string) kafka.Config {
	var rights []kfake.ACL
	addRight := func(resource kmsg.ACLResourceType, name string, allow bool) {
		rights = append(rights, kfake.ACL{Resource: resource, Name: name, Pattern: kmsg.ACLResourcePatternTypeLiteral, Operation: kmsg.ACLOperationAll, Allow: allow})
	}
	for _, resource := range []kmsg.ACLResourceType{kmsg.ACLResourceTypeTopic, kmsg.ACLResourceTypeGroup, kmsg.ACLResourceTypeTransactionalId} {
		addRight(resource, "*", true)
	}
	for _, name := range denied {
		addRight(kmsg.ACLResourceTypeTopic, name, false)
	}
	user := &kafka.SASL{Mechanism: kafka.MechanismPlain, User: "shop", Password: "secret"}
	broker, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.EnableSASL(), kfake.EnableACLs(), kfake.User(user.Mechanism, user.User, user.Password, rights...))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(broker.Close)
	if err := broker.CreateTopic("retail.reference", 1, map[string]string{"cleanup.policy": "compact"}); err != nil {
		t.Fatal(err)
	}
	return kafka.Config{Brokers: broker.ListenAddrs(), SASL: user}
}
