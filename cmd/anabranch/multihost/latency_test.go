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
	name      string
	links     []link
	roundTrip time.Duration
	// leastTrips is how many round trips on these links no order can avoid. A faster order has bypassed the delay.
	leastTrips float64
}

func listDelays(network *hosts.Network, c *cluster) []delayedLinks {
	var peers, kafka []link
	for i, n := range c.nodes {
		peers = append(peers, link{n.host, c.nodes[(i+1)%len(c.nodes)].host})
		kafka = append(kafka, link{n.host, c.kafka.host})
	}
	clients := []link{{network.Client, c.kafka.host}}
	const roundTrip = 20 * time.Millisecond
	return []delayedLinks{
		{"none", nil, 0, 0},
		{"between nodes", peers, roundTrip, 1},
		{"n2 to its peers", peers[:2], roundTrip, 0}, // with one group, n1 leads and has one near follower
		{"nodes to Kafka", kafka, roundTrip, 2},
		{"clients to Kafka", clients, roundTrip, 1},
		{"nodes to all", slices.Concat(peers, kafka), roundTrip, 3},
		{"nodes to all", slices.Concat(peers, kafka), 2 * time.Millisecond, 3},
	}
}

// TestLatencyPerRoundTrip measures the time from an order's producer to its decision's consumer, with delayed links.
// At the low rate, an order finds the cluster idle. At the high rate, it waits for the work on earlier orders.
func TestLatencyPerRoundTrip(t *testing.T) {
	runWithOneAndThreeGroups(t, func(t *testing.T, groups int) {
		runOnHosts(t, func(network *hosts.Network) {
			c := startCluster(t, network, startBroker(t, network, "kafka"), clusterConfig{groups: groups})
			load := startLoad(t, c.kafka)
			prepareFault(c, load, c.nodes)
			for _, sample := range []struct{ perSecond, warmUp, orders int }{{50, 1500, 400}, {3, 3, 30}} {
				load.setRate(c.kafka, sample.perSecond)
				sampleLatencies(load, sample.warmUp) // for the JVM, and the new producer's connections
				var undelayed time.Duration
				for _, delay := range listDelays(network, c) {
					for _, l := range delay.links {
						network.Delay(l[0], l[1], delay.roundTrip)
					}
					latencies := sampleLatencies(load, sample.orders)
					network.Heal()
					median, trips := percentile(latencies, 50), 0.0
					if delay.links == nil {
						undelayed = median
					} else {
						trips = float64(median-undelayed) / float64(delay.roundTrip)
					}
					t.Logf("%2d orders/s, %4v on %-17s min %7v, p50 %7v, p90 %7v; %.1f round trips; load average %s",
						sample.perSecond, delay.roundTrip, delay.name+":", percentile(latencies, 0), median,
						percentile(latencies, 90), trips, readLoadAverage(t))
					if least := time.Duration(delay.leastTrips * float64(delay.roundTrip)); slices.Min(latencies) < least {
						t.Errorf("the fastest order took %v; want at least %v", slices.Min(latencies), least)
					}
				}
			}
			expectExactlyOnce(c, load)
		})
	})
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
