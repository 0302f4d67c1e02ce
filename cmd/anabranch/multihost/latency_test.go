//go:build linux

package multihost

import (
	"slices"
	"testing"
	"time"

	"anabranch.dev/internal/testing/hosts"
	"anabranch.dev/internal/testing/process"
)

// link is the connection between two hosts.
type link [2]*hosts.Host

// delayedLinks is one row of the latency table in docs/reference/results.md.
type delayedLinks struct {
	name  string
	links []link
	// leastTrips is how many round trips on these links no order can avoid. A faster order has bypassed the delay.
	leastTrips int
}

func listPeerLinks(c *cluster) (links []link) {
	for i, n := range c.nodes {
		links = append(links, link{n.host, c.nodes[(i+1)%len(c.nodes)].host})
	}
	return links
}

func delayLinks(network *hosts.Network, links []link, roundTrip time.Duration) {
	for _, l := range links {
		network.Delay(l[0], l[1], roundTrip)
	}
}

func listDelays(network *hosts.Network, c *cluster) []delayedLinks {
	peers := listPeerLinks(c)
	var kafka []link
	for _, n := range c.nodes {
		kafka = append(kafka, link{n.host, c.kafka.host})
	}
	clients := []link{{network.Client, c.kafka.host}}
	return []delayedLinks{
		{"between nodes", peers, 1},
		{"n2 to its peers", peers[:2], 0}, // with one group, n1 leads and keeps one near follower
		{"nodes to Kafka", kafka, 2},
		{"nodes to all", slices.Concat(peers, kafka), 3},
		{"clients to Kafka", clients, 1},
	}
}

// latencyLoad is a rate of orders, with the delay that is measured at that rate.
type latencyLoad struct {
	perSecond      int
	warmUp, sample int // orders
	roundTrip      time.Duration
}

var (
	// In a busy cluster, orders arrive more often than round trips end, so each order waits for the work on earlier
	// orders. The long delay gets there at a rate that needs little CPU time.
	busyLoad = latencyLoad{perSecond: 20, warmUp: 600, sample: 200, roundTrip: 100 * time.Millisecond}
	idleLoad = latencyLoad{perSecond: 3, warmUp: 3, sample: 30, roundTrip: 20 * time.Millisecond}
)

// TestLatencyPerRoundTrip measures the time from an order's producer to its decision's consumer, with delayed links.
func TestLatencyPerRoundTrip(t *testing.T) {
	runWithOneAndThreeGroups(t, func(t *testing.T, groups int) {
		runOnHosts(t, func(network *hosts.Network) {
			c := startCluster(t, network, startBroker(t, network, "kafka"), clusterConfig{groups: groups})
			load := startLoad(t, c.kafka)
			prepareFault(c, load, c.nodes)
			if groups == 1 {
				measureDelays(network, c, load, busyLoad)
			} else {
				measureLagOfGroups(network, c, load)
			}
			measureDelays(network, c, load, idleLoad)
			expectExactlyOnce(c, load)
		})
	})
}

func measureDelays(network *hosts.Network, c *cluster, load *orderLoad, l latencyLoad) {
	t := c.t
	load.setRate(c.kafka, l.perSecond)
	sampleLatencies(load, l.warmUp)
	undelayed := percentile(sampleLatencies(load, l.sample), 50)
	t.Logf("%d orders/s: p50 %v without delay. With a round trip of %v:", l.perSecond, undelayed, l.roundTrip)
	for _, delay := range listDelays(network, c) {
		delayLinks(network, delay.links, l.roundTrip)
		latencies := sampleLatencies(load, l.sample)
		network.Heal()
		load.awaitFlow() // so that no backlog reaches the next sample
		fastest, median := percentile(latencies, 0), percentile(latencies, 50)
		t.Logf("%-17s min %7v, p50 %7v, p90 %7v; %.1f round trips; load average %s", delay.name+":", fastest, median,
			percentile(latencies, 90), float64(median-undelayed)/float64(l.roundTrip), readLoadAverage(t))
		if least := l.roundTrip * time.Duration(delay.leastTrips); fastest < least {
			t.Errorf("%s: the fastest order took %v; want at least %v", delay.name, fastest, least)
		}
	}
}

// measureLagOfGroups shows from which distance between their leaders several groups fall behind their input. The groups
// read in common steps, and each step waits for the messages between them.
func measureLagOfGroups(network *hosts.Network, c *cluster, load *orderLoad) {
	sampleLatencies(load, busyLoad.warmUp)
	for _, roundTrip := range []time.Duration{20 * time.Millisecond, 50 * time.Millisecond, 100 * time.Millisecond} {
		delayLinks(network, listPeerLinks(c), roundTrip)
		latencies := sampleLatencies(load, busyLoad.sample)
		network.Heal()
		load.awaitFlow()
		tenth := len(latencies) / 10
		c.t.Logf("%v between nodes: p50 %v for the first %d orders, %v for the last; load average %s", roundTrip,
			percentile(latencies[:tenth], 50), tenth, percentile(latencies[len(latencies)-tenth:], 50), readLoadAverage(c.t))
	}
}

// sampleLatencies returns how long each of the next orders waits for its decision.
func sampleLatencies(load *orderLoad, count int) (latencies []time.Duration) {
	load.t.Helper()
	began := time.Now()
	process.WaitUntil(load.t, process.Timeout, "a sample of decisions", func() bool {
		latencies = nil
		for _, order := range load.listOrders(began) {
			if order.decided.IsZero() {
				break
			}
			if order.placed.After(began) {
				latencies = append(latencies, order.decided.Sub(order.placed))
			}
		}
		return len(latencies) >= count
	})
	return latencies[:count]
}

func percentile(durations []time.Duration, percent int) time.Duration {
	return slices.Sorted(slices.Values(durations))[len(durations)*percent/100].Round(100 * time.Microsecond)
}
