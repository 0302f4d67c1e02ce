//go:build linux

package multihost

import (
	"context"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/kafka"
	"anabranch.dev/internal/testing/apachekafka"
	"anabranch.dev/internal/testing/hosts"
	"anabranch.dev/internal/testing/process"
	"anabranch.dev/state"
)

// The default names of the topics that the tests use.
const (
	salesTopic       = "retail.sales"
	stockTopic       = "retail.stock"
	allocationsTopic = "retail.allocations"
	stockLevelsTopic = "retail.stock-levels"
	customersTopic   = "retail.customers"
	deadLettersTopic = "retail.dead-letters"
)

// broker is a Kafka cluster of one broker, on its own host.
type broker struct {
	t       *testing.T
	host    *hosts.Host
	process *apachekafka.Cluster
	address string
}

func startBroker(t *testing.T, network *hosts.Network, name string) *broker {
	t.Helper()
	host := network.AddHost(name)
	cluster := apachekafka.Run(t, apachekafka.Config{Address: host.Address, Launcher: host.Launcher})
	return &broker{t: t, host: host, process: cluster, address: cluster.Addrs()[0]}
}

func (b *broker) kill() {
	b.t.Helper()
	check(b.t, b.process.Kill(1))
}

func (b *broker) restart() {
	b.t.Helper()
	check(b.t, b.process.Restart(b.t.Context(), 1))
}

func (b *broker) createTopics(topics ...kafka.Topic) {
	b.t.Helper()
	admin, err := kafka.NewAdmin(kafka.Config{Brokers: []string{b.address}})
	check(b.t, err)
	defer admin.Close()
	ctx, cancel := context.WithTimeout(b.t.Context(), process.Timeout)
	defer cancel()
	check(b.t, admin.EnsureTopics(ctx, topics))
}

// newClient returns an ordinary Kafka client, which is closed when the test ends.
func (b *broker) newClient(options ...kgo.Opt) *kgo.Client {
	b.t.Helper()
	client, err := kgo.NewClient(append([]kgo.Opt{kgo.SeedBrokers(b.address), kgo.ProducerLinger(0)}, options...)...)
	check(b.t, err)
	b.t.Cleanup(client.Close)
	return client
}

// storedRecord is a committed record of a topic.
type storedRecord struct {
	partition  int32
	offset     int64
	time       state.Time
	key, value string
}

// readTopic returns the committed records, in order within each partition. A missing topic has no records.
func (b *broker) readTopic(topic string) (records []storedRecord) {
	b.t.Helper()
	ctx, cancel := context.WithTimeout(b.t.Context(), process.Timeout)
	defer cancel()
	check(b.t, kafka.ReadSince(ctx, kafka.Config{Brokers: []string{b.address}}, []string{topic}, 0,
		func(id connectors.PartitionID, r *connectors.RawRecord) error {
			records = append(records, storedRecord{id.Partition, r.Offset, r.Time, string(r.Key), string(r.Value)})
			return nil
		}))
	return records
}

func produce(t *testing.T, producer *kgo.Client, records ...*kgo.Record) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), process.Timeout)
	defer cancel()
	check(t, producer.ProduceSync(ctx, records...).FirstErr())
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
