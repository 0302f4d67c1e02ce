package main

import (
	"fmt"
	"slices"
)

// Sides are the builds, systems or settings that a measurement compares. bench/peers also has "streams" and "flink".
const (
	current       = "anabranch"
	baseline      = "anabranch-0.4.0"
	defaultBudget = "default-budget"
)

// brokerPlaceholder stands for the address of an Apache Kafka that runs during the measurement.
const brokerPlaceholder = "HOST:PORT"

// command is a command line that prints one run as JSON. A word that begins with "./" is a program to build.
type command struct {
	// Side is empty for bench/peers, which runs its own rounds and prints the runs of all sides.
	Side string `json:"side,omitempty"`
	Line string `json:"line"`
}

// measurement runs its commands in turn, so that a change in the machine's speed affects all sides alike.
type measurement struct {
	name       string
	rounds     int
	commands   []command
	smokeFlags string // appended to each command, where they override earlier flags
}

const (
	smokeLoad     = "--rate 200 --duration 1s --warmup 100ms"
	smokeChain    = "--rate 50 --duration 1s --warmup 10ms --stores 50 --skus 30"
	smokeFailover = "--rate 100 --kills 1 --warmup 100ms"

	allPeers   = "--peers ./" + current + ",streams,flink"
	bothBuilds = "--peers ./" + baseline + ",./" + current
	baskets    = "chain --rate 5000 --lookups 0.1 --warmup 10ms --duration 2s --durability memory"
)

// plan lists every measurement. The comparison with 0.4.0 comes first, because it decides whether the build is final.
var plan = []measurement{
	pairBench("three-nodes", 15, "decide --nodes 3 --rate 1000 --duration 10s", smokeLoad),
	comparePeers("orders-pairs", "throughput --rounds 15 "+bothBuilds, "--orders 20000"),
	comparePeers("customers-pairs", "throughput --people 5000 --rounds 5 "+bothBuilds, "--orders 20000"),
	pairBench("four-groups", 5, "sizing --customers 10000 --events 1000 --duration 1s --warmup 100ms",
		"--customers 2000"),
	{name: "baskets", rounds: 5, smokeFlags: smokeChain, commands: []command{
		{baseline, formatBench(baseline, baskets)},
		{current, formatBench(current, baskets+" --split-search-budget 1")},
		{defaultBudget, formatBench(current, baskets)},
	}},

	repeatBench("one-node", 5, "decide --rate 1000 --duration 10s", smokeLoad),
	repeatBench("overload-disk", 3, "decide --nodes 3 --rate 5000 --duration 6s", smokeLoad),
	repeatBench("overload-memory", 3, "decide --nodes 3 --rate 20000 --duration 4s --durability memory", smokeLoad),
	repeatBench("hot-sku", 3, "hot-sku --rate 20000 --duration 6s --durability memory", smokeLoad),
	repeatBench("stores-small-orders", 3, "chain --max-lines 3 --duration 8s --durability memory", smokeChain),
	repeatBench("stores-baskets", 3, "chain --rate 400 --duration 8s --durability memory", smokeChain),

	comparePeers("orders-peers", "throughput --rounds 3 "+allPeers, "--orders 40000"),
	comparePeers("customers-peers", "throughput --people 5000 --rounds 3 "+allPeers, "--orders 40000"),
	comparePeers("latency-1k", "latency --rate 1000 --orders 18000 --rounds 3 "+allPeers, "--orders 600"),
	comparePeers("latency-5k", "latency --rate 5000 --orders 90000 --rounds 3 "+allPeers, "--orders 600"),
	comparePeers("latency-5k-customers", "latency --rate 5000 --orders 90000 --people 5000 --rounds 3 "+allPeers,
		"--orders 600"),
	repeatBench("kafka-three-nodes", 3,
		"kafka --kafka "+brokerPlaceholder+" --nodes 3 --rate 1000 --warmup 15s --duration 15s", smokeLoad),

	repeatBench("kills", 1, "failover --kills 20 --rate 500", smokeFailover),
	repeatBench("transfers", 1, "failover --planned --kills 20 --rate 1000 --durability memory", smokeFailover),

	{name: "quality", rounds: 1, smokeFlags: "-people 300", commands: []command{
		{current, "./quality -headlines -seed 101"},
	}},
}

func formatBench(program, args string) string { return "./" + program + " bench " + args + " -o json" }

func repeatBench(name string, rounds int, args, smokeFlags string) measurement {
	return measurement{name, rounds, []command{{current, formatBench(current, args)}}, smokeFlags}
}

func pairBench(name string, pairs int, args, smokeFlags string) measurement {
	commands := []command{{baseline, formatBench(baseline, args)}, {current, formatBench(current, args)}}
	return measurement{name, pairs, commands, smokeFlags}
}

func comparePeers(name, args, smokeFlags string) measurement {
	return measurement{name, 1, []command{{Line: "./peers " + args + " --json"}}, "--rounds 1 " + smokeFlags}
}

// shrink returns the measurement of a smoke run.
func (m measurement) shrink() measurement {
	m.rounds = 1
	m.commands = slices.Clone(m.commands)
	for i := range m.commands {
		m.commands[i].Line += " " + m.smokeFlags
	}
	return m
}

// selectMeasurements returns the named measurements, or all if there are no names.
func selectMeasurements(names []string) ([]measurement, error) {
	if len(names) == 0 {
		return plan, nil
	}
	var selected []measurement
	for _, name := range names {
		i := slices.IndexFunc(plan, func(m measurement) bool { return m.name == name })
		if i < 0 {
			return nil, fmt.Errorf("there is no measurement %q: --help lists them", name)
		}
		selected = append(selected, plan[i])
	}
	return selected, nil
}
