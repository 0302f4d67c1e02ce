package sim

import (
	"cmp"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strings"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/archive/backtest"
	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// Config says what to simulate.
type Config struct {
	Seed     uint64
	Groups   int        // 0: 1
	Replicas int        // per group, 0: 3
	Shards   int        // 0: 16
	Clock    core.Clock // empty: core.ClockWall
	// Content seeds the workload; 0 means Seed. Fixing it gives different faults around the
	// same input.
	Content uint64
	// Unreserved reserves no shards whatever the content, for what shows only if orders cross groups.
	Unreserved bool
	// NeverNew makes the cluster count as upgraded. Otherwise it is new in every run without [Upgrades].
	NeverNew bool
	// Calm leaves the input topics unchanged, so no input is lost.
	Calm bool
	// Lossy repeatedly destroys all nodes but one and recovers from it. It implies Calm and
	// moves no shards.
	Lossy bool
	// Regroups repeatedly restores the cluster into another number of groups, from Groups on.
	Regroups bool
	// Restores is how often all nodes are lost, and the cluster is restored from its archive. It implies Calm.
	Restores int
	// Resizes doubles the nodes, takes a zone away and removes half of the nodes, with a crash in each phase.
	// Replicas is the factor and the number of zones. With Regroups, one regrouping to four groups comes first.
	Resizes bool
	// Heals changes what follows the doubling of Resizes: a node is briefly away, one is cut off from the first group's leader, and one is lost.
	Heals bool
	// Cuts silently breaks one link after the other, between two nodes or between a node and Kafka. It implies Calm.
	Cuts bool
	// Republishes runs the republishing of state topics, which are compacted and now and then recreated.
	Republishes bool
	// Outage, if set, takes the whole cluster down once.
	Outage *Outage
	// Warmup is how long after the start no fault is injected, so that a workload can set its policies.
	Warmup state.Time
	// Spacing multiplies the pauses between faults, shard moves and calls of Produce, and messages go wrong in only one of
	// so many seconds. It is for a workload that lasts minutes and needs the cluster to keep up. 0 means 1.
	Spacing int
	// RealLimits gives leaders the queues of production. Otherwise they are tiny, so that they are often full.
	RealLimits bool
	// Lateness is how far watermarks trail the input, and how often an idle group tells the others its own. 0 means the
	// core's default, and that an idle group is silent.
	Lateness state.Time
	// Without lists the [FaultKinds] to disable.
	Without []string
	// SkipReapplying leaves out the checks that apply each log again (V1, V12 and a part of V6). They
	// take a third of the time of a long run.
	SkipReapplying bool
	// AlsoCheck, if set, runs after the checkers of the workload.
	AlsoCheck Checker
	// ReplayCommand reruns this seed. Failures print it.
	ReplayCommand string
	// Trace receives one line per step, if set. Its hash is in the report
	// anyway.
	Trace io.Writer
}

func (c Config) withDefaults() Config {
	c.Groups = cmp.Or(c.Groups, 1)
	c.Replicas = cmp.Or(c.Replicas, 3)
	c.Shards = cmp.Or(c.Shards, 16)
	c.Spacing = cmp.Or(c.Spacing, 1)
	c.Clock = cmp.Or(c.Clock, core.ClockWall)
	c.Content = cmp.Or(c.Content, c.Seed)
	c.ReplayCommand = cmp.Or(c.ReplayCommand, fmt.Sprintf("go run ./cmd/anabranch sim --seed %d --groups %d", c.Seed, c.Groups))
	c.Calm = c.Calm || c.Restores > 0
	return c.withOutage().withCuts()
}

// ShardingOf reserves shards for every other content, if the plan has stages that decide together. The other
// seeds are clusters of earlier releases, whose orders cross groups and move.
func (c Config) ShardingOf(plan *topology.Plan) state.Sharding {
	if c = c.withDefaults(); c.Content%2 == 0 && !c.Unreserved && plan.HasTogether() {
		return state.ReserveShards(c.Shards, c.Groups)
	}
	return state.Sharding{Shards: c.Shards}
}

func (c Config) validate() error {
	var faults []string
	if c.Groups < 1 || c.Groups > 16 || c.Replicas < 1 || c.Shards < c.Groups {
		faults = append(faults, fmt.Sprintf("%d groups of %d replicas over %d shards", c.Groups, c.Replicas, c.Shards))
	}
	for _, kind := range c.Without {
		if !slices.Contains(FaultKinds(), kind) {
			faults = append(faults, fmt.Sprintf("without %q, which is none of %s", kind, strings.Join(FaultKinds(), ", ")))
		}
	}
	if c.Clock == core.ClockReplay && (c.Groups > 1 || c.Regroups) {
		faults = append(faults, "the replay clock runs with one group")
	}
	if c.Resizes && (c.Replicas < 3 || c.Lossy || c.Outage != nil) {
		faults = append(faults, "resizing needs three replicas or more, and neither recoveries nor an outage")
	}
	if c.Restores > 0 && (c.Lossy || c.Regroups || c.Resizes || c.Outage != nil) {
		faults = append(faults, "restores go with no recoveries, regroupings, resizing or outage")
	}
	if c.Cuts && (c.Replicas < 3 || c.Lossy || c.Regroups || c.Resizes || c.Restores > 0 || c.Outage != nil) {
		faults = append(faults, "cuts need three replicas or more, and no recoveries, regroupings, resizing, restores or outage")
	}
	if len(faults) > 0 {
		return fmt.Errorf("sim: %s", strings.Join(faults, "; "))
	}
	return nil
}

// Topic is one input topic.
type Topic struct {
	Alias      string
	Partitions int
}

// Input is a Kafka record or, if Command is set, an API command.
type Input struct {
	After     state.Time // produced this much later
	Topic     string     // alias
	Partition int
	Events    []operators.Event // of one record; an event with a Reject is what bad bytes decode to
	Value     []byte            // instead of events: bytes for the workload's [Decoder]
	Mark      state.Time        // instead of events: nothing before it follows in the partition
	Command   *operators.Event
	Answer    bool   // the client waits for a decision
	Key       string // a command's primary key
}

// Workload supplies the topology and the input of a simulated cluster.
type Workload interface {
	Plan() *topology.Plan
	Topics() []Topic
	// Produce emits the next few inputs. It is called until it returns false.
	Produce(r *rand.Rand, now state.Time, emit func(Input)) (more bool)
	// Delivered is called for each consumed output record, so that the workload can react.
	Delivered(rec *operators.Record, r *rand.Rand, now state.Time, emit func(Input))
}

// Decoder is implemented by workloads that emit raw bytes.
type Decoder interface {
	// Decode must be a pure function of the record.
	Decode(alias string, r *connectors.RawRecord, emit func(operators.Event)) operators.Mark
}

// MasterDataWaiter is implemented by workloads whose later input needs their master data.
// Timestamps alone do not order the two, because the leaders' clocks differ by seconds.
type MasterDataWaiter interface {
	// NoteMasterDataApplied is called after Produce whenever every group has applied all master data so far.
	NoteMasterDataApplied()
}

// Checker checks a workload's invariants at the end of a run.
type Checker func(f *Final) []error

// Final is a cluster at rest: all input applied, all output delivered.
type Final struct {
	Config  Config
	Plan    *topology.Plan
	Records []*operators.Record // all output that a read_committed consumer sees, in order
	Groups  []FinalGroup
	// GroupOf is the placement of shards.
	GroupOf func(state.Shard) int
	// Counts are the report's: a checker may add its own.
	Counts map[string]int64
	// Lost events were gone from their topic before they could be read.
	Lost []operators.Event
	// Consumers has those of each state topic, by alias. It needs [Config.Republishes].
	Consumers map[string]Consumers
	// Logs has the state that each group began with, and its log. It is not for a run with [Config.Lossy].
	Logs *backtest.Memory
}

// ShardOf returns the shard of a stage's key.
func (f *Final) ShardOf(stage, key string) state.Shard {
	return f.Config.ShardingOf(f.Plan).ShardOf(key, f.Plan.IsTogether(stage))
}

// FinalGroup is one group at rest.
type FinalGroup struct {
	Core *core.Core
	View state.Reader
}
