//go:build linux

package multihost

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"anabranch.dev/connectors/kafka"
	"anabranch.dev/internal/testing/apachekafka"
	"anabranch.dev/internal/testing/hosts"
	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
)

// documentedMirrorSettings is the file that the manual prescribes.
const documentedMirrorSettings = "../../../docs/mirrormaker/mm2.properties"

// smallMirrorSettings fit MirrorMaker to clusters of one broker on a small machine. None affects what is copied.
const smallMirrorSettings = `
replication.factor = 1
offset-syncs.topic.replication.factor = 1
heartbeats.topic.replication.factor = 1
config.storage.replication.factor = 1
offset.storage.replication.factor = 1
status.storage.replication.factor = 1
offset.storage.partitions = 1
status.storage.partitions = 1
emit.heartbeats.enabled = false
emit.checkpoints.enabled = false
sync.topic.acls.enabled = false
standby.plugin.discovery = service_load
standby.scheduled.rebalance.max.delay.ms = 0
`

// mirror is MirrorMaker with the documented settings, on its own host.
type mirror struct {
	*apachekafka.MirrorMaker
	t          *testing.T
	host       *hosts.Host
	properties string
}

// startMirror starts a mirror. Its further settings override the documented settings.
func startMirror(t *testing.T, host *hosts.Host, primary, standby *broker, settings ...string) *mirror {
	t.Helper()
	documented, err := os.ReadFile(documentedMirrorSettings)
	check(t, err)
	properties := strings.Join(append([]string{string(documented), smallMirrorSettings,
		"primary.bootstrap.servers = " + primary.address,
		"standby.bootstrap.servers = " + standby.address,
		"listeners = http://" + host.Address + ":8083",
	}, settings...), "\n")
	// Processes with the same alias for the source cluster would share their work and their settings.
	m := &mirror{t: t, host: host, properties: strings.ReplaceAll(properties, "primary", host.Name)}
	m.start()
	return m
}

func (m *mirror) start() {
	m.t.Helper()
	m.MirrorMaker = apachekafka.RunMirrorMaker(m.t, m.host.Launcher, m.properties)
}

// TestMirrorSettings shows what the documented settings guarantee, and what a mirror copies without them.
func TestMirrorSettings(t *testing.T) {
	t.Parallel()
	requireMirrorMaker(t)
	runOnHosts(t, func(network *hosts.Network) {
		primary, standby := startBroker(t, network, "primary"), startBroker(t, network, "standby")
		const exact, loose = "retail.exact", "loose"
		primary.createTopics(kafka.Topic{Name: exact, Partitions: 3, Compacted: true}, kafka.Topic{Name: loose, Partitions: 3})
		mirrors := []*mirror{
			startMirror(t, network.AddHost("exact"), primary, standby),
			startMirror(t, network.AddHost("loose"), primary, standby, "primary->standby.topics = "+loose,
				"primary.consumer.isolation.level = read_uncommitted", "standby.exactly.once.source.support = disabled"),
		}
		producer := primary.newClient(kgo.TransactionalID("shop"), kgo.ProducerBatchMaxBytes(16<<20),
			kgo.ProducerBatchCompression(kgo.GzipCompression()))
		write := func(value string, end kgo.TransactionEndTry) {
			check(t, producer.BeginTransaction())
			for _, topic := range []string{exact, loose} {
				produce(t, producer, &kgo.Record{Topic: topic, Key: []byte("key"), Value: []byte(value)})
			}
			check(t, producer.EndTransaction(t.Context(), end))
		}
		// All records have the same key, so they arrive in order.
		awaitCopy := func(value string) {
			process.WaitUntil(t, 2*process.Timeout, "the copy of "+value, func() bool {
				return len(findCopies(standby, exact, value)) > 0 && len(findCopies(standby, loose, value)) > 0
			})
		}

		write("aborted", kgo.TryAbort)
		write(strings.Repeat("large ", 1<<19), kgo.TryCommit)
		write("before the crash", kgo.TryCommit)
		awaitCopy("before the crash")
		for _, m := range mirrors {
			m.Kill()
			m.start()
		}
		write("after the crash", kgo.TryCommit)
		awaitCopy("after the crash")

		if !slices.EqualFunc(standby.readTopic(exact), primary.readTopic(exact), isCopy) {
			t.Errorf("the records of %s differ between the clusters", exact)
		}
		expectSameLayout(t, primary, standby, exact)
		if len(findCopies(standby, loose, "aborted")) == 0 {
			t.Error("a mirror that reads uncommitted records did not copy the aborted record")
		}
		if copies := findCopies(standby, loose, "before the crash"); len(copies) != 2 || !isCopy(copies[0], copies[1]) {
			t.Errorf("without exactly-once, the copies of a record after a crash = %v; want two equal records", copies)
		}
	})
}

func requireMirrorMaker(t *testing.T) {
	t.Helper()
	tier.Require(t, tier.Full)
	apachekafka.RequireMirrorMaker(t)
}

// isCopy reports whether two records differ at most in their offsets.
func isCopy(a, b storedRecord) bool {
	a.offset = b.offset
	return a == b
}

func findCopies(b *broker, topic, value string) []storedRecord {
	return slices.DeleteFunc(b.readTopic(topic), func(r storedRecord) bool { return r.value != value })
}

// expectSameLayout compares a topic's partition count and cleanup policy.
func expectSameLayout(t *testing.T, primary, standby *broker, topic string) {
	t.Helper()
	describe := func(b *broker) string {
		admin := kadm.NewClient(b.newClient())
		details, err := admin.ListTopics(t.Context(), topic)
		check(t, err)
		configs, err := admin.DescribeTopicConfigs(t.Context(), topic)
		check(t, err)
		policy := slices.IndexFunc(configs[0].Configs, func(c kadm.Config) bool { return c.Key == "cleanup.policy" })
		return fmt.Sprintf("%d partitions, %s", len(details[topic].Partitions), configs[0].Configs[policy].MaybeValue())
	}
	if got, want := describe(standby), describe(primary); got != want {
		t.Errorf("%s on the standby has %s; want %s", topic, got, want)
	}
}
