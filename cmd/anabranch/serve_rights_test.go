package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"anabranch.dev/connectors/kafka"
	"anabranch.dev/internal/app/cli/clitest"
	"anabranch.dev/internal/testing/apachekafka"
	"anabranch.dev/internal/testing/process"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail"
)

// kafkaOwner is a client with all rights, beside the node under test.
type kafkaOwner struct {
	t      *testing.T
	ctx    context.Context
	client *kgo.Client
	adm    *kadm.Client
	topics []topology.Topic
}

func newKafkaOwner(t *testing.T, broker string) *kafkaOwner {
	plan, err := retail.Plan()
	if err != nil {
		t.Fatal(err)
	}
	client, err := kgo.NewClient(kgo.SeedBrokers(broker), kgo.FetchIsolationLevel(kgo.ReadCommitted()), kgo.MetadataMinAge(20*time.Millisecond), kgo.FetchMaxWait(50*time.Millisecond))
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 2*process.Timeout)
	t.Cleanup(func() { cancel(); client.Close() })
	return &kafkaOwner{t, ctx, client, kadm.NewClient(client), plan.Topics}
}

func (o *kafkaOwner) createTopic(name string, compacted bool, settings ...string) {
	o.t.Helper()
	configs := map[string]*string{}
	for _, s := range settings {
		key, value, _ := strings.Cut(s, "=")
		configs[key] = &value
	}
	if compacted {
		configs["cleanup.policy"] = kadm.StringPtr("compact")
	}
	if _, err := o.adm.CreateTopic(o.ctx, 1, -1, configs, name); err != nil {
		o.t.Fatal(err)
	}
}

func (o *kafkaOwner) grant(on *kadm.ACLBuilder, pattern kadm.ACLPattern, operations ...kadm.ACLOperation) {
	o.t.Helper()
	results, err := o.adm.CreateACLs(o.ctx, on.Allow("User:"+apachekafka.User).ResourcePatternType(pattern).Operations(operations...))
	for _, r := range results {
		err = errors.Join(err, r.Err)
	}
	if err != nil {
		o.t.Fatal(err)
	}
}

// decideOrder sends an order through Kafka and wants its allocation to be the next record there.
func (o *kafkaOwner) decideOrder(number string) {
	o.t.Helper()
	order := fmt.Appendf(nil, `{"id":%q,"source":"shop","type":"order.placed","time":%q,"order":%[1]q,"channel":"own_online","location":"web","currency":"CNY",
"destination":{"lat":39.9,"lon":116.4,"region":"BJ"},"lines":[{"line":1,"sku":"glasses-7","quantity":1,"unit_price":"899.00"}]}`, number, time.Now().UTC().Format(time.RFC3339Nano))
	if err := o.client.ProduceSync(o.ctx, &kgo.Record{Topic: "retail.sales", Value: order}).FirstErr(); err != nil {
		o.t.Fatal(err)
	}
	o.client.AddConsumeTopics("retail.allocations")
	fetches := o.client.PollRecords(o.ctx, 1)
	if fetches.NumRecords() == 0 {
		o.t.Fatalf("no decision of %s: %v", number, fetches.Err())
	}
	if got := string(fetches.Records()[0].Value); !strings.Contains(got, number) || !strings.Contains(got, "allocated") {
		o.t.Fatalf("decision = %s; want %s allocated", got, number)
	}
}

// kafkaConfig is serveConfig with more keys in its kafka section.
func kafkaConfig(t *testing.T, dir, broker, keys string) string {
	return clitest.WriteFile(t, dir, "n1.yaml", fmt.Sprintf(`node: {id: n1, data: %s/n1, peer: "127.0.0.1:%d", http: "127.0.0.1:0"}
cluster: {name: shop, shards: 16, durability: memory}
kafka: {brokers: [%s], %s}`, dir, process.FreePort(t), broker, keys))
}

// The rights of docs/operate/kafka.md suffice on Apache Kafka. Four of them are granted late.
func TestServeWithLeastRights(t *testing.T) {
	t.Parallel()
	broker := apachekafka.Run(t, apachekafka.Config{Secure: true, Properties: map[string]string{"broker.session.timeout.ms": "60000",
		"authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer", "super.users": "User:ANONYMOUS"}})
	o, progress := newKafkaOwner(t, broker.Addrs()[0]), kafka.SharedProgressTopic("shop")
	grantTopic := func(name string, ops ...kadm.ACLOperation) {
		o.grant(kadm.NewACLs().Topics(name), kadm.ACLPatternLiteral, ops...)
	}
	o.grant(kadm.NewACLs().TransactionalIDs("shop-"), kadm.ACLPatternPrefixed, kadm.OpWrite)
	o.grant(kadm.NewACLs().Groups(kafka.DefaultGroup), kadm.ACLPatternLiteral, kadm.OpRead)
	grantTopic(progress, kadm.OpRead, kadm.OpWrite, kadm.OpDescribeConfigs)
	for _, topic := range o.topics {
		name := "retail." + topic.Alias
		o.createTopic(name, topic.Compacted || topic.First)
		switch {
		case name == "retail.reference", name == "retail.clicks", name == "retail.dead-letters":
		case topic.Input:
			grantTopic(name, kadm.OpRead)
		default:
			grantTopic(name, kadm.OpWrite)
		}
	}
	o.createTopic(progress, true)
	process.WaitUntil(t, process.Timeout, "the broker to know the last topic", func() bool {
		topics, err := o.adm.ListTopics(o.ctx, progress)
		return err == nil && topics.Has(progress)
	})
	dir := t.TempDir()
	password := clitest.WriteFile(t, dir, "password", apachekafka.Password)
	if err := os.Chmod(password, 0o440); err != nil { // as mounted with fsGroup
		t.Fatal(err)
	}
	config := kafkaConfig(t, dir, broker.AddrsOf(apachekafka.Scram)[0], "sasl: {mechanism: SCRAM-SHA-512, user: "+apachekafka.User+", password_file: "+password+"}")

	n := process.StartServe(t, config)
	n.AwaitOutput(`no right to Write[^"]*","topics":\["retail.dead-letters"\]`)
	awaitStatus(t, n, "no right to Read topic retail.reference, which must be read before the other topics")
	grantTopic("retail.reference", kadm.OpRead)
	n.AwaitOutput(`"msg":"ready"`)
	stock(n, "glasses-7", 9)
	o.decideOrder("W-1")
	awaitStatus(t, n, "waiting: no right to Read topic retail.clicks")
	n.AwaitOutput(`"msg":"alarm","code":"input_denied"`)
	grantTopic("retail.dead-letters", kadm.OpWrite)
	grantTopic("retail.clicks", kadm.OpRead)
	n.AwaitOutput(`"msg":"alarm cleared","code":"input_denied"`)
	process.WaitUntil(t, process.Timeout, "committed offsets", func() bool {
		offsets, err := o.adm.FetchOffsets(o.ctx, kafka.DefaultGroup)
		return err == nil && len(offsets["retail.sales"]) == 1
	})
	const denial = "no right to Read topic retail.stock-levels"
	if code, out := n.RunCommand("cluster", "republish"); code != 1 || !strings.Contains(out, denial) {
		t.Errorf("cluster republish = %d: %s; want %q", code, out, denial)
	}
	n.AwaitOutput(`"msg":"alarm","code":"republish_incomplete"`)
	grantTopic("retail.stock-levels", kadm.OpRead)
	n.AwaitOutput(`"msg":"alarm cleared","code":"republish_incomplete"`)
	n.Terminate()
	process.StartServe(t, config) // reads its progress back
	o.decideOrder("W-2")
}

func awaitStatus(t *testing.T, n *process.Node, want string) {
	t.Helper()
	process.WaitUntil(t, process.Timeout, want, func() bool {
		var status any
		return n.Get("/v1/cluster", &status) == nil && strings.Contains(fmt.Sprint(status), want)
	})
}
