//go:build linux

package multihost

import (
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"anabranch.dev/internal/testing/hosts"
	"anabranch.dev/internal/testing/process"
)

// TestDeadHost measures the failover time when a leader's host dies: its process ends, and no reset tells the others.
func TestDeadHost(t *testing.T) {
	const trials = 12
	runWithOneAndThreeGroups(t, func(t *testing.T, groups int) {
		runOnHosts(t, func(network *hosts.Network) {
			c := startCluster(t, network, startBroker(t, network, "kafka"), clusterConfig{groups: groups})
			load := startLoad(t, c.kafka)
			var waits []time.Duration
			for trial := range trials {
				victim, leaders := c.nodes[trial%len(c.nodes)], c.nodes
				if groups == 1 {
					leaders = []*node{victim}
				}
				prepareFault(c, load, leaders)
				began := time.Now()
				network.Silence(victim.host)
				victim.Kill()
				longest := awaitVerdict(load, began, 2*promptWait)
				t.Logf("%s is dead: longest wait %v", victim.host.Name, longest)
				if longest > waitLimit {
					t.Errorf("%s is dead: an order waited for more than %v", victim.host.Name, waitLimit)
				}
				waits = append(waits, longest)
				network.Heal()
				c.start(victim)
			}
			t.Logf("median %v, minimum %v, maximum %v; load average %s",
				percentile(waits, 50), slices.Min(waits), slices.Max(waits), readLoadAverage(t))
			c.awaitReady()
			expectExactlyOnce(c, load)
		})
	})
}

// TestLossOfAllDisks measures a restore from the archive, with the commands of docs/operate/backup.md.
func TestLossOfAllDisks(t *testing.T) {
	const ordersBeforeLoss = 300
	runOnHosts(t, func(network *hosts.Network) {
		c := startCluster(t, network, startBroker(t, network, "kafka"), clusterConfig{groups: 1, archive: true})
		load := startLoad(t, c.kafka)
		process.WaitUntil(t, process.Timeout, "a restorable archive, and orders", func() bool {
			var status struct{ Archive struct{ Restorable bool } }
			check(t, c.nodes[0].Get("/v1/cluster", &status))
			return status.Archive.Restorable && len(load.listOrders(time.Time{})) >= ordersBeforeLoss
		})
		lost := time.Now()
		for _, n := range c.nodes {
			n.Kill()
		}
		for _, n := range c.nodes {
			check(t, os.RemoveAll(c.dataOf(n)))
		}

		backup := c.pathOf("restored")
		c.runOffline("archive", "restore", backup, "--config", c.configOf(c.nodes[0]))
		converted := time.Since(lost)
		for _, n := range c.nodes {
			c.runOffline("snapshot", "restore", backup, "--config", c.configOf(n), "--require-authenticated")
		}
		c.form()
		load.awaitFlow()
		recovered := time.Since(lost)

		orders := load.finish()
		c.awaitSettled()
		expectReserved(c, len(orders))
		t.Logf("results prompt again after %.1f s, of which %.1f s for 'archive restore'; load average %s",
			recovered.Seconds(), converted.Seconds(), readLoadAverage(t))
		t.Logf("%d orders, none lost, %d decided twice", len(orders), countListedRepeats(c, backup+".told.jsonl"))
	})
}

// countListedRepeats counts the orders with several decisions. The restore must have listed each in a file.
func countListedRepeats(c *cluster, file string) (repeats int) {
	c.t.Helper()
	decided := map[string]bool{}
	for _, r := range c.kafka.readTopic(allocationsTopic) {
		if decided[r.key] {
			repeats++
			listed, err := os.ReadFile(file)
			check(c.t, err)
			if !strings.Contains(string(listed), strconv.Quote(r.key)) {
				c.t.Errorf("%s is decided twice, but the restore did not list it", r.key)
			}
		}
		decided[r.key] = true
	}
	return repeats
}
