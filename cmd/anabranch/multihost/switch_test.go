//go:build linux

package multihost

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"anabranch.dev/internal/testing/hosts"
	"anabranch.dev/internal/testing/process"
)

// TestMirrorFailover kills Kafka under load, and follows docs/operate/kafka-failover.md.
func TestMirrorFailover(t *testing.T) {
	t.Run("gradual", func(t *testing.T) {
		testFailover(t, func(f *failover) mirrorLag {
			f.cutOffKafkaClients()
			lag := f.killKafka()
			lag.expectEveryCase(f.t)
			return lag
		}, (*failover).switchAtOnce)
	})
	t.Run("sudden", func(t *testing.T) { testFailover(t, (*failover).killKafka, (*failover).switchAtOnce) })
	t.Run("interrupted", func(t *testing.T) { testFailover(t, (*failover).killKafka, (*failover).switchAcrossKill) })
}

// switchCommand runs the command after its dry run, and returns the report that producers go by.
type switchCommand func(f *failover, dryRun string) (report string)

func (f *failover) switchAtOnce(string) string { return f.cluster.run("cluster", "switch-kafka") }

// switchAcrossKill kills all nodes as soon as one group has switched, and then runs the command on another node.
func (f *failover) switchAcrossKill(dryRun string) string {
	c := f.cluster
	var command sync.WaitGroup
	first := c.nodes[0].Node
	command.Go(func() {
		code, out := first.RunCommand("cluster", "switch-kafka")
		f.t.Logf("the first command ended with exit code %d:\n%.300s", code, out)
	})
	process.WaitUntil(f.t, process.Timeout, "a group that has switched", func() bool {
		return slices.ContainsFunc(c.nodes, func(n *node) bool { return strings.Contains(n.Output(), "delivery switched") })
	})
	for _, n := range c.nodes {
		n.Kill()
	}
	command.Wait()
	for _, n := range c.nodes {
		c.start(n)
	}
	process.WaitUntil(f.t, process.Timeout, "the end of the switch", func() bool {
		code, out := c.nodes[1].RunCommand("cluster", "switch-kafka")
		f.t.Logf("the repeated command ended with exit code %d:\n%s", code, unreadPartitions.ReplaceAllString(out, ""))
		return code == 0
	})
	return dryRun
}

func testFailover(t *testing.T, loseKafka func(*failover) mirrorLag, command switchCommand) {
	runWithOneAndThreeGroups(t, func(t *testing.T, groups int) {
		t.Parallel()
		requireMirrorMaker(t)
		runOnHosts(t, func(network *hosts.Network) {
			f := startFailover(t, network, groups)
			lag := loseKafka(f)
			f.moveProducers(f.switchNodes(command), lag)
			original := f.readLostAllocations()
			f.expectReceiptsBookedOnce()
			f.expectCompleteAllocations(original)

			// Real producers resend more events with ids than were lost. That must change nothing.
			f.shop.resendEvents(nil)
			f.shop.trade(cancelAfter)
			f.awaitLastOrders()
			f.expectReceiptsBookedOnce()
			f.expectCompleteAllocations(original)
		})
	})
}

// killKafka kills the primary's host, and takes the manual's first step: it stops the mirrors.
func (f *failover) killKafka() mirrorLag {
	f.network.Silence(f.primary.host)
	f.primary.kill()
	for _, m := range []*mirror{f.fast, f.slow} {
		began := time.Now()
		m.Stop()
		f.t.Logf("the %s mirror stopped in %.1f s", m.host.Name, time.Since(began).Seconds())
	}
	return f.measureLag()
}

// switchNodes takes the manual's steps for the nodes, and returns the command's report.
func (f *failover) switchNodes(command switchCommand) (report string) {
	c, began := f.cluster, time.Now()
	c.kafka = f.standby
	for _, n := range c.nodes {
		if code := n.Terminate(); code != 0 {
			f.t.Fatalf("%s: exit code %d", n.host.Name, code)
		}
		c.start(n)
	}
	restarted := time.Since(began)
	process.WaitUntil(f.t, process.Timeout, "a status that advises the switch", func() bool {
		return strings.Contains(describeStatus(c.nodes[0]), "cluster switch-kafka")
	})
	advised := time.Since(began)
	allocations := len(f.standby.readTopic(allocationsTopic))
	dryRun := c.run("cluster", "switch-kafka", "--dry-run")
	if got := len(f.standby.readTopic(allocationsTopic)); got != allocations {
		f.t.Errorf("allocations on the standby after the dry run = %d; want %d, as before", got, allocations)
	}
	report = command(f, dryRun)
	switched := time.Since(began)
	c.awaitReady()
	c.awaitSettled()
	f.t.Logf("nodes restarted after %.1f s, advice after %.1f s, switched after %.1f s, caught up after %.1f s; "+
		"load average %s", restarted.Seconds(), advised.Seconds(), switched.Seconds(), time.Since(began).Seconds(),
		readLoadAverage(f.t))
	f.t.Log(unreadPartitions.ReplaceAllString(report, ""))
	return report
}

var unreadPartitions = regexp.MustCompile(`(?m)^.* unread .*\n`)

// parseCompleteThrough returns the report's column COMPLETE THROUGH for a topic with one partition.
func parseCompleteThrough(t *testing.T, report, topic string) time.Time {
	t.Helper()
	row := regexp.MustCompile(`(?m)^` + regexp.QuoteMeta(topic) + ` .* (\S+) *$`).FindStringSubmatch(report)
	if row == nil {
		t.Fatalf("the report has no row for %s", topic)
	}
	through, err := time.Parse(time.RFC3339, row[1])
	check(t, err)
	return through
}

// moveProducers resends what the manual prescribes, and lets the shop continue. It resends only those events with ids
// that the standby lacks, because a resent event would hide that the cluster has skipped its mirrored copy.
func (f *failover) moveProducers(report string, lag mirrorLag) {
	f.shop.connect(f.standby)
	f.shop.resendEvents(slices.Concat(f.standby.readTopic(fastFeed.orders), f.standby.readTopic(slowFeed.orders)))
	for _, feed := range feeds {
		topic := feed.receipts
		// The cluster and the standby each have a prefix of the topic's records.
		lost := len(f.shop.receipts[topic]) - max(lag.applied[topic], lag.mirrored[topic])
		resent := f.shop.resendReceipts(topic, parseCompleteThrough(f.t, report, topic))
		if resent != lost {
			f.t.Errorf("%d records of %s are after COMPLETE THROUGH; want the %d that were lost", resent, topic, lost)
		}
	}
	f.shop.trade(3 * cancelAfter)
	f.awaitLastOrders()
}

// awaitLastOrders waits until the cluster has processed all that the shop has sent.
func (f *failover) awaitLastOrders() {
	process.WaitUntil(f.t, process.Timeout, "the decisions of the last orders", func() bool {
		byOrder := groupByKey(f.standby.readTopic(allocationsTopic))
		last := f.shop.orders[len(f.shop.orders)-len(feeds):]
		return !slices.ContainsFunc(last, func(order string) bool { return len(byOrder[order]) == 0 })
	})
	f.cluster.awaitSettled()
}

// expectReceiptsBookedOnce checks the records without an id.
func (f *failover) expectReceiptsBookedOnce() {
	for topic, sent := range f.shop.receipts {
		if got := lookUpStock(f.cluster, topic).OnHand; got != len(sent) {
			f.t.Errorf("units booked from %s = %d; want the %d that were sent", topic, got, len(sent))
		}
	}
	if letters := f.standby.readTopic(deadLettersTopic); len(letters) > 0 {
		f.t.Errorf("%d dead letters; the first is %s", len(letters), letters[0].value)
	}
}

// readLostAllocations revives the primary, whose address no other process knows any more, and reads its allocations.
func (f *failover) readLostAllocations() map[string][]storedRecord {
	f.network.Heal()
	f.primary.restart()
	return groupByKey(f.primary.readTopic(allocationsTopic))
}

// expectCompleteAllocations checks that the standby has every record of every order once and in order, and that the
// records which the primary had are unchanged, including their ids.
func (f *failover) expectCompleteAllocations(original map[string][]storedRecord) {
	current := groupByKey(f.standby.readTopic(allocationsTopic))
	var faults []string
	for _, order := range f.shop.orders {
		want := []string{"1 allocation.decided"}
		if f.shop.cancelled[order] {
			want = append(want, "2 allocation.released")
		}
		var got []string
		for i, r := range current[order] {
			record := parseOutput(f.t, r)
			got = append(got, fmt.Sprint(record.Number, " ", record.Type))
			if i < len(original[order]) && r.value != original[order][i].value {
				faults = append(faults, fmt.Sprintf("%s has %s; want %s", order, r.value, original[order][i].value))
			}
		}
		if !slices.Equal(got, want) {
			faults = append(faults, fmt.Sprintf("%s has the records %q; want %q", order, got, want))
		}
	}
	if len(faults) > 0 {
		first := faults[:min(len(faults), 10)]
		f.t.Errorf("%d faults on the standby, beginning with:\n%s", len(faults), strings.Join(first, "\n"))
	}
	expectReserved(f.cluster, len(f.shop.orders)-len(f.shop.cancelled))
	f.t.Logf("%d orders, %d cancelled; the primary had records of %d orders",
		len(f.shop.orders), len(f.shop.cancelled), len(original))
}

func groupByKey(records []storedRecord) map[string][]storedRecord {
	byKey := map[string][]storedRecord{}
	for _, r := range records {
		byKey[r.key] = append(byKey[r.key], r)
	}
	return byKey
}
