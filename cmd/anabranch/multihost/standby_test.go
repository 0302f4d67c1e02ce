//go:build linux

package multihost

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"anabranch.dev/connectors/kafka"
	"anabranch.dev/internal/app/assembly"
	"anabranch.dev/internal/testing/hosts"
	"anabranch.dev/internal/testing/process"
	"anabranch.dev/state"
)

// failover is a cluster whose Kafka is mirrored to a standby. Two MirrorMaker processes share the topics, as the
// tasks of one MirrorMaker do, so that the test can make topics lag by different amounts.
type failover struct {
	t                *testing.T
	network          *hosts.Network
	cluster          *cluster
	shop             *shop
	primary, standby *broker
	fast             *mirror // copies fastFeed, the progress topic and the other topics
	slow             *mirror // copies slowFeed and the allocations
}

// primaryStart is the first offset of the primary's input partitions. The standby's partitions start at 0.
const primaryStart = 1000

func startFailover(t *testing.T, network *hosts.Network, groups int) *failover {
	f := &failover{t: t, network: network,
		primary: startBroker(t, network, "primary"), standby: startBroker(t, network, "standby")}
	for _, feed := range feeds {
		f.primary.createTopics(kafka.Topic{Name: feed.orders, Partitions: assembly.Partitions},
			kafka.Topic{Name: feed.receipts, Partitions: 1})
		f.advanceStart(feed.orders, assembly.Partitions)
		f.advanceStart(feed.receipts, 1)
	}
	f.cluster = startCluster(t, network, f.primary, clusterConfig{groups: groups, resendWindow: "15m"})
	for _, feed := range feeds {
		file := f.cluster.pathOf(feed.receipts + ".yaml")
		check(t, os.WriteFile(file, fmt.Appendf(nil, receiptsDefinition, feed.receipts), 0o600))
		f.cluster.run("topic", "apply", "-f", file)
	}
	slowTopics := strings.Join([]string{slowFeed.orders, slowFeed.receipts, allocationsTopic}, ", ")
	f.slow = startMirror(t, network.AddHost("slow"), f.primary, f.standby, "primary->standby.topics = "+slowTopics)
	f.fast = startMirror(t, network.AddHost("fast"), f.primary, f.standby,
		"primary->standby.topics = retail[.].*, anabranch[.].*, "+fastFeed.receipts,
		"primary->standby.topics.exclude = "+slowTopics)

	f.shop = newShop(t, f.primary)
	f.shop.trade(2 * cancelAfter)
	process.WaitUntil(t, 2*process.Timeout, "both mirrors at work", func() bool {
		return len(f.standby.readTopic(progressTopic)) > 0 && len(f.standby.readTopic(allocationsTopic)) > 0
	})
	network.Delay(f.fast.host, f.primary.host, 100*time.Millisecond)
	network.Delay(f.slow.host, f.primary.host, 1500*time.Millisecond)
	f.shop.trade(200)
	return f
}

var progressTopic = kafka.SharedProgressTopic(clusterName)

// advanceStart makes an empty topic of the primary begin at primaryStart, as if retention had deleted older records.
func (f *failover) advanceStart(topic string, partitions int32) {
	client := f.primary.newClient(kgo.RecordPartitioner(kgo.ManualPartitioner()))
	var filler []*kgo.Record
	var starts kadm.Offsets
	for partition := range partitions {
		for range primaryStart {
			filler = append(filler, &kgo.Record{Topic: topic, Partition: partition})
		}
		starts.AddOffset(topic, partition, primaryStart, -1)
	}
	produce(f.t, client, filler...)
	deleted, err := kadm.NewClient(client).DeleteRecords(f.t.Context(), starts)
	check(f.t, err)
	check(f.t, deleted.Error())
}

// cutOffKafkaClients cuts off the primary's clients one by one, which leaves every kind of difference.
func (f *failover) cutOffKafkaClients() {
	// The cluster applies input and publishes decisions that the slow mirror never copies.
	f.network.Cut(f.slow.host, f.primary.host)
	f.shop.trade(2 * cancelAfter)
	f.cluster.awaitSettled()
	f.shop.trade(cancelAfter)

	// The fast mirror copies input that the cluster never reads.
	for _, n := range f.cluster.nodes {
		f.network.Cut(n.host, f.primary.host)
	}
	f.shop.trade(2 * cancelAfter)
	process.WaitUntil(f.t, process.Timeout, "the fast mirror has caught up", func() bool {
		return len(f.standby.readTopic(fastFeed.receipts)) == len(f.shop.receipts[fastFeed.receipts])
	})

	// The last input reaches nobody.
	f.network.Cut(f.fast.host, f.primary.host)
	f.shop.trade(cancelAfter)
}

// mirrorLag is how the standby differs from the cluster's state when the switch begins.
type mirrorLag struct {
	applied, mirrored map[string]int // records, by topic of receipts
	// progressAhead is how much newer the standby's last progress record is than its last allocation.
	progressAhead time.Duration
}

func (f *failover) measureLag() mirrorLag {
	lag := mirrorLag{applied: map[string]int{}, mirrored: map[string]int{}}
	inputs := f.cluster.nodes[0].Status().Inputs
	for _, feed := range feeds {
		lag.mirrored[feed.receipts] = len(f.standby.readTopic(feed.receipts))
		i := slices.IndexFunc(inputs, func(in process.Input) bool { return strings.HasSuffix(in.Topic, feed.receipts) })
		if i < 0 {
			f.t.Fatalf("the status lacks %s: %+v", feed.receipts, inputs)
		}
		lag.applied[feed.receipts] = int(inputs[i].Next - primaryStart)
	}
	findNewest := func(topic string) (newest state.Time) {
		for _, r := range f.standby.readTopic(topic) {
			newest = max(newest, r.time)
		}
		return newest
	}
	lag.progressAhead = findNewest(progressTopic).Wall().Sub(findNewest(allocationsTopic).Wall())
	f.t.Logf("receipts: applied %v, mirrored %v; the mirrored progress is %v ahead of the allocations",
		lag.applied, lag.mirrored, lag.progressAhead)
	return lag
}

func (lag mirrorLag) expectEveryCase(t *testing.T) {
	t.Helper()
	if lag.mirrored[slowFeed.receipts] >= lag.applied[slowFeed.receipts] {
		t.Error("the standby lacks no input that the cluster has applied")
	}
	if lag.mirrored[fastFeed.receipts] <= lag.applied[fastFeed.receipts] {
		t.Error("the standby has no input that the cluster has not read")
	}
	if lag.progressAhead <= 0 {
		t.Error("the standby's progress topic is not ahead of its allocations")
	}
}
