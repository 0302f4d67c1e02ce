//go:build linux

package multihost

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"anabranch.dev/internal/testing/hosts"
	"anabranch.dev/internal/testing/process"
)

const (
	// waitLimit is the longest that an order may wait for its results during a single fault.
	waitLimit = 15 * time.Second
	// stableTime is how long results must be prompt before a cut counts as survived. It is longer than the interval of
	// the balancer, which could move a leadership back behind the cut.
	stableTime = 8 * time.Second
	// longestFault ends a trial in which results are neither prompt nor later than waitLimit.
	longestFault = 2*waitLimit + stableTime
)

// missedBrokers begins the message of the alarm kafka_link_broken.
const missedBrokers = "these Kafka brokers respond to other nodes"

// cut is a link that loses all packets, in one direction or in both.
type cut struct {
	from, to *hosts.Host
	bothWays bool
	leaders  []*node // by group, when the cut begins
}

func (c cut) String() string {
	if c.bothWays {
		return fmt.Sprintf("%s <-> %s", c.from.Name, c.to.Name)
	}
	return fmt.Sprintf("%s -> %s", c.from.Name, c.to.Name)
}

// listCuts returns the three cuts of the link from a node to another host. With one group, that node leads. With three
// groups, every node leads the same group in all cuts, so that the cuts hit every group and every pair of groups.
func listCuts(c *cluster, n *node, other *hosts.Host) []cut {
	leaders := c.nodes
	if c.config.groups == 1 {
		leaders = []*node{n}
	}
	return []cut{{n.host, other, false, leaders}, {other, n.host, false, leaders}, {n.host, other, true, leaders}}
}

func TestCutsBetweenNodes(t *testing.T) {
	testCuts(t, func(c *cluster, i int) *hosts.Host { return c.nodes[(i+1)%len(c.nodes)].host })
}

func TestCutsFromKafka(t *testing.T) {
	testCuts(t, func(c *cluster, _ int) *hosts.Host { return c.kafka.host })
}

// testCuts cuts the link from each node to the host that otherEnd returns for the node's index.
func testCuts(t *testing.T, otherEnd func(c *cluster, i int) *hosts.Host) {
	runWithOneAndThreeGroups(t, func(t *testing.T, groups int) {
		t.Parallel()
		runOnHosts(t, func(network *hosts.Network) {
			c := startCluster(t, network, startBroker(t, network, "kafka"), clusterConfig{groups: groups})
			load := startLoad(t, c.kafka)
			for i, n := range c.nodes {
				for _, cut := range listCuts(c, n, otherEnd(c, i)) {
					tryCut(network, c, load, cut)
				}
			}
			expectExactlyOnce(c, load)
		})
	})
}

func tryCut(network *hosts.Network, c *cluster, load *orderLoad, cut cut) {
	before := prepareFault(c, load, cut.leaders)
	began := time.Now()
	network.Drop(cut.from, cut.to)
	if cut.bothWays {
		network.Drop(cut.to, cut.from)
	}
	longest := awaitVerdict(load, began, stableTime)
	c.t.Logf("cut %-12v longest wait %5.2f s in a cut of %2.0f s; leaders and terms %v, then %v; load average %s",
		cut, longest.Seconds(), time.Since(began).Seconds(), before, c.listLeaderships(), readLoadAverage(c.t))
	if longest > waitLimit {
		c.t.Errorf("cut %v: an order waited for more than %v\n%s", cut, waitLimit, describeStatus(c.nodes[0]))
	}
	network.Heal()
}

// Small requests still pass, so the leader's connections to Kafka stay open.
func TestWrongMTUTowardsKafka(t *testing.T) {
	t.Parallel()
	t.Run("requests", func(t *testing.T) { testWrongMTU(t, false) })
	t.Run("responses", func(t *testing.T) { testWrongMTU(t, true) })
}

// testWrongMTU drops the large packets between the leader and Kafka, in one direction.
func testWrongMTU(t *testing.T, isFromKafka bool) {
	t.Parallel()
	runOnHosts(t, func(network *hosts.Network) {
		c := startCluster(t, network, startBroker(t, network, "kafka"), clusterConfig{groups: 1})
		load := startLoad(t, c.kafka)
		prepareFault(c, load, c.nodes)
		began := time.Now()
		from, to := c.nodes[0].host, c.kafka.host
		if isFromKafka {
			from, to = to, from
		}
		network.LimitPacketSize(from, to, 1000)
		longest := awaitVerdict(load, began, stableTime)
		t.Logf("longest wait %.2f s; load average %s", longest.Seconds(), readLoadAverage(t))
		status := describeStatus(c.nodes[1])
		if longest > waitLimit || !strings.Contains(status, "node n1: "+missedBrokers) {
			t.Errorf("longest wait = %v; want at most %v, and a status that names the link:\n%s", longest, waitLimit, status)
		}
		t.Log(status)
		network.Heal()
		expectExactlyOnce(c, load)
	})
}

// prepareFault waits until orders flow through a healthy cluster with the given leaders, and returns the leaderships.
func prepareFault(c *cluster, load *orderLoad, leaders []*node) (leaderships []leadership) {
	c.t.Helper()
	process.WaitUntil(c.t, process.Timeout, "the leaders stay in place", func() bool {
		c.awaitReady()
		if strings.Contains(describeStatus(c.nodes[0]), missedBrokers) { // the node would hand over before the fault
			return false
		}
		c.placeLeaders(leaders)
		load.awaitFlow()
		leaderships = c.listLeaderships()
		return slices.EqualFunc(leaderships, leaders[:c.config.groups], func(l leadership, n *node) bool {
			return l.Leader == n.host.Name
		})
	})
	return leaderships
}

// awaitVerdict returns the longest wait of an order since a fault began. It returns as soon as that wait exceeds the
// limit, or results have been prompt for the time stable.
func awaitVerdict(load *orderLoad, began time.Time, stable time.Duration) (longest time.Duration) {
	load.t.Helper()
	process.WaitUntil(load.t, process.Timeout, "a verdict", func() bool {
		var promptFor time.Duration
		longest, promptFor = load.measureWaits(began)
		return longest > waitLimit || promptFor > stable || time.Since(began) > longestFault
	})
	return longest
}

// No node could do better than the leader while Kafka is down for all of them.
func TestKafkaOutageChangesNoLeader(t *testing.T) {
	runWithOneAndThreeGroups(t, func(t *testing.T, groups int) {
		t.Parallel()
		runOnHosts(t, func(network *hosts.Network) {
			c := startCluster(t, network, startBroker(t, network, "kafka"), clusterConfig{groups: groups})
			load := startLoad(t, c.kafka)
			silence := func() {
				for _, n := range c.nodes {
					network.Cut(n.host, c.kafka.host)
				}
			}
			tryOutage(c, load, "silent", silence, network.Heal)
			tryOutage(c, load, "killed", c.kafka.kill, c.kafka.restart)
			expectExactlyOnce(c, load)
		})
	})
}

func tryOutage(c *cluster, load *orderLoad, name string, begin, end func()) {
	before := prepareFault(c, load, c.nodes)
	began := time.Now()
	begin()
	// A leader that was cut off alone would have handed over within waitLimit.
	process.WaitUntil(c.t, process.Timeout, "an order that waits for Kafka", func() bool {
		longest, _ := load.measureWaits(began)
		return longest > waitLimit+stableTime
	})
	during := c.listLeaderships()
	if !slices.Equal(during, before) {
		c.t.Errorf("Kafka %s: leaders and terms = %v; want %v, as before", name, during, before)
	}
	end()
	ended := time.Now()
	load.awaitFlow()
	c.t.Logf("Kafka %s: leaders and terms %v, during the outage %v, afterwards %v; prompt again after %.1f s",
		name, before, during, c.listLeaderships(), time.Since(ended).Seconds())
}
