package acceptance

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/kafka"
	"anabranch.dev/connectors/kafka/embedded"
	storelocation "anabranch.dev/connectors/objectstore/location"
	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/topology/retail"
)

// startCopyOfKafka returns the address of another Kafka cluster that has all records of the retail topics.
func startCopyOfKafka(t *testing.T, from string) string {
	t.Helper()
	standby, err := embedded.Start(embedded.Config{ClusterID: "standby"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := standby.Close(); err != nil {
			t.Error(err)
		}
	})
	makeTopics(t, standby.Addr())
	var topics []string
	for _, name := range retail.DefaultTopics() {
		topics = append(topics, name)
	}
	var copies []*kgo.Record
	err = kafka.ReadSince(t.Context(), kafka.Config{Brokers: []string{from}}, topics, 0,
		func(id connectors.PartitionID, r *connectors.RawRecord) error {
			copies = append(copies, &kgo.Record{Topic: id.Topic, Partition: id.Partition, Timestamp: r.Time.Wall(),
				Key: slices.Clone(r.Key), Value: slices.Clone(r.Value)})
			return nil
		})
	if err != nil {
		t.Fatal(err)
	}
	client, err := kgo.NewClient(kgo.SeedBrokers(standby.Addr()), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	if err := client.ProduceSync(t.Context(), copies...).FirstErr(); err != nil {
		t.Fatal(err)
	}
	return standby.Addr()
}

func (n *archivingNode) switchKafka() {
	n.t.Helper()
	process.WaitUntil(n.t, process.Timeout, "the switch", func() bool { // it fails until all groups have leaders
		code, out := run(n.t, "cluster", "switch-kafka", "--addr", n.HTTP)
		n.t.Log(out)
		return code == 0
	})
}

// The archive lacks an order from before a switch to a mirror. The restored cluster finds the order in the mirror.
func TestArchiveWithAGapBeforeASwitch(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.Full) // waits for several uploads
	url := t.TempDir()
	store, err := storelocation.Open(storelocation.Config{URL: url})
	if err != nil {
		t.Fatal(err)
	}
	n := startArchivingNode(t, newKey(t), "url: "+url)
	s := newShop(t, n.broker)
	sendOrder := func(id string, quantity int) {
		s.send("sales", order(id, quantity))
		s.flush()
		n.awaitDelivery(s.sent())
		awaitArchived(t, n.config, 1, time.Now())
	}
	s.opening(100)
	n.awaitDelivery(s.sent())
	sendOrder("before", 1)
	good := formatNow()
	awaitArchived(t, n.config, 1, time.Now())
	kept := listObjectNames(t, store, "log/")
	sendOrder("in-the-gap", 2)
	lost := slices.DeleteFunc(listObjectNames(t, store, "log/"), func(name string) bool { return slices.Contains(kept, name) })
	n.stopInOrder()

	config, err := os.ReadFile(n.config)
	if err != nil {
		t.Fatal(err)
	}
	standby := startCopyOfKafka(t, n.broker)
	n.config, n.broker = writeSecret(t, strings.Replace(string(config), n.broker, standby, 1)), standby
	n.Node = process.StartServe(t, n.config)
	n.switchKafka()
	n.Submit(order("by-api", 4))
	n.stopInOrder()
	for _, name := range lost {
		removeObject(t, store, name)
	}

	restored := restoreFromArchive(t, n.writeConfig(), "--to", good, "--skip-damage")
	t.Log(restored.Warnings)
	restored.wantWarning(t, "run 'cluster switch-kafka'")
	wantOutput(t, 0, "incarnation 2;", "snapshot", "restore", restored.Dir, "--config", n.config, "--require-authenticated")
	n.Node = process.StartServe(t, n.config)
	n.switchKafka()
	process.WaitUntil(t, process.Timeout, "the order from the gap", func() bool {
		return n.Get("/v1/orders/in-the-gap", new(any)) == nil
	})
	n.awaitDelivery(0)
	wantStockOfA(t, n.Node, 100, 7)
}
