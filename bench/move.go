package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"time"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/wait"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
)

// Move moves shards between groups under load and measures the effect on the latency of orders.
func Move(ctx context.Context, cfg MoveConfig, progress io.Writer) (*Report, error) {
	cfg.setDefaults()
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	return cfg.withKafka(ctx, "move", cfg.Binary, progress, func(k *kafkaRun) error {
		return k.withServers(ctx, cfg.Binary, cfg.Groups, func(ctx context.Context, s *servers) error {
			r := &moveRun{kafkaRun: k, cfg: cfg, servers: s, meter: newMoveMeter(), times: MoveTimes{Groups: cfg.Groups}}
			if err := r.findBusyShards(ctx); err != nil {
				return err
			}
			return r.measureMoves(ctx)
		})
	})
}

// MoveConfig configures [Move]. Duration is the baseline period between the warm-up and
// the first move.
type MoveConfig struct {
	KafkaConfig
	Groups int    // default 2
	Moves  int    // one after the other; default 50
	Binary string // program that the nodes run; default this one
}

func (c *MoveConfig) setDefaults() {
	c.Nodes = cmp.Or(c.Nodes, 3)
	c.Duration = cmp.Or(c.Duration, 5*time.Second)
	c.SharedWith = cmp.Or(c.SharedWith, "load generator, consumer, nodes and broker on the same machine")
	c.KafkaConfig.setDefaults()
	c.Groups = cmp.Or(c.Groups, 2)
	c.Moves = cmp.Or(c.Moves, 50)
}

// Validate reports every fault.
func (c *MoveConfig) Validate() error {
	faults := faultList{c.KafkaConfig.Validate()}
	faults.addIf(c.Groups < 2 || c.Groups > 64, "groups is %d; want 2 to 64: there must be somewhere to move to", c.Groups)
	faults.addIf(c.Moves < 1 || c.Moves > 10_000, "moves is %d; want 1 to 10,000", c.Moves)
	return errors.Join(faults...)
}

// moveRun is the state of one [Move] run.
type moveRun struct {
	*kafkaRun
	cfg      MoveConfig
	servers  *servers
	meter    *moveMeter
	sharding state.Sharding
	groupOf  map[state.Shard]int
	busy     []state.Shard // shards that hold a sales partition or a SKU, unless those are reserved
	times    MoveTimes
}

// findBusyShards reads the placement and picks the shards that carry most load. Where those are reserved
// they can't move, and the run shows what the moves of others cost an order.
func (r *moveRun) findBusyShards(ctx context.Context) error {
	var cluster struct {
		Reserved int `json:"reserved_shards"`
	}
	err := errors.Join(r.readPlacement(ctx), r.servers.all[0].awaitGet(ctx, "v1/cluster", &cluster))
	if r.sharding.Reserved = cluster.Reserved; err != nil || cluster.Reserved > 0 {
		return err
	}
	fetcher, topics, err := r.topics.describeTopic(ctx, retail.TopicSales)
	if err != nil {
		return err
	}
	fetcher.Close()
	for p := range topics.Partitions {
		partition := core.Partition{Topic: retail.TopicSales, TopicID: topics.TopicID, Partition: int64(p)}
		r.busy = append(r.busy, r.sharding.ShardOf(partition.String(), true))
	}
	for i := range min(int(topics.Partitions), r.cfg.Workload.SKUs) {
		r.busy = append(r.busy, r.sharding.ShardOf(skuName(i), true))
	}
	return nil
}

// readPlacement asks a node which group has each shard.
func (r *moveRun) readPlacement(ctx context.Context) error {
	var answer struct {
		Shards []struct{ Shard, Group int }
	}
	if err := r.servers.all[0].awaitGet(ctx, "v1/shards", &answer); err != nil { // a busy node may refuse
		return err
	}
	r.sharding.Shards, r.groupOf = len(answer.Shards)-r.cfg.Groups, map[state.Shard]int{} // each group has one of its own
	for _, s := range answer.Shards {
		if s.Shard < r.sharding.Shards {
			r.groupOf[state.Shard(s.Shard)] = s.Group
		}
	}
	if len(r.groupOf) != r.sharding.Shards || r.sharding.Shards <= 0 {
		return fmt.Errorf("%d of %d shards are in the answer", len(r.groupOf), r.sharding.Shards)
	}
	return nil
}

// measureMoves moves shards under load and fills in the report.
func (r *moveRun) measureMoves(ctx context.Context) error {
	cancelling := r.startCanceller(ctx)
	stopConsumer, err := r.topics.startConsumer(ctx, func(n int, at time.Time) {
		if r.meter.recordDecision(n, at) {
			cancelling.sampleOrder(n)
		}
	})
	if err != nil {
		return errors.Join(err, cancelling.stop())
	}
	cpu := cpuSeconds()
	terms, err := r.servers.sumTerms(ctx, r.cfg.Groups)
	if err != nil {
		return errors.Join(err, cancelling.stop(), stopConsumer())
	}
	r.stream.start(ctx)
	before, during, err := r.runPhases(ctx)
	busy, loadErr := r.stream.stop(ctx)
	if err = errors.Join(err, loadErr); err == nil {
		err = r.cfg.awaitCount(ctx, r.stream.producedCount(), func() int { n, _ := r.meter.countOrders(); return n })
	}
	// Only decided orders were cancelled, so each gets a second record.
	err = errors.Join(err, cancelling.stop(), r.producer.Flush(ctx))
	if err == nil {
		err = r.cfg.awaitCount(ctx, len(cancelling.cancelled), func() int { _, n := r.meter.countOrders(); return int(n) })
	}
	if err = errors.Join(err, stopConsumer()); err != nil {
		return err
	}
	now, err := r.servers.sumTerms(ctx, r.cfg.Groups)
	if err != nil {
		return err
	}
	r.meter.fillReport(&r.times, r.stream.dueAt, before, during, r.sharding)
	report := r.report
	report.Move, report.LeaderChanges = &r.times, int64(now-terms)
	report.Events = int64(r.stream.producedCount())
	report.AchievedPerSecond = round3(float64(report.Events) / during.to.Sub(r.stream.dueAt(0)).Seconds())
	report.CPUSeconds, report.GeneratorCPUSeconds = round3(cpuSeconds()-cpu), toMicros(busy)/1e6
	report.Checks, err = r.topics.checkDecisions(ctx, r.stream.producedCount(), cancelling.expectedRecords, r.cfg.tamper)
	return err
}

// runPhases waits out the warm-up and the baseline period, then moves shards.
func (r *moveRun) runPhases(ctx context.Context) (before, during span, err error) {
	if !wait.Sleep(ctx, r.cfg.Warmup) {
		return before, during, ctx.Err()
	}
	before.from = time.Now()
	if !wait.Sleep(ctx, r.cfg.Duration) {
		return before, during, ctx.Err()
	}
	before.to = time.Now()
	during.from = before.to
	var took []time.Duration
	for i := range r.cfg.Moves {
		t, err := r.moveShard(ctx, i)
		if err != nil {
			return before, during, fmt.Errorf("move %d: %w", i+1, err)
		}
		if t > 0 {
			took = append(took, t)
		}
		if !wait.Sleep(ctx, 50*time.Millisecond+rand.N(100*time.Millisecond)) {
			return before, during, ctx.Err()
		}
	}
	during.to = time.Now()
	r.times.Moves, r.times.Took = len(took), summariseGaps(took)
	return before, during, nil
}

// moveShard moves a shard, every third time a busy one, to a random other group. It
// returns 0 for an aborted move.
func (r *moveRun) moveShard(ctx context.Context, i int) (took time.Duration, err error) {
	first, count := r.sharding.Range(false)
	s := first + state.Shard(rand.N(count))
	if i%3 == 0 && len(r.busy) > 0 {
		s = r.busy[i/3%len(r.busy)]
	}
	to := (r.groupOf[s] + 1 + rand.N(r.cfg.Groups-1)) % r.cfg.Groups
	from := time.Now()
	took, err = r.servers.all[i%len(r.servers.all)].requestMove(ctx, s, to)
	r.meter.recordMove(s, from, time.Now())
	said := fmt.Sprintf("moved to group %d in %v", to, took.Round(100*time.Microsecond))
	if err == nil {
		r.groupOf[s] = to
	} else {
		r.times.CalledOff++
		took, said = 0, err.Error()
		if err := r.readPlacement(ctx); err != nil {
			return 0, err
		}
	}
	_, err = fmt.Fprintf(r.progress, "%d of %d: shard %d %s\n", i+1, r.cfg.Moves, s, said)
	return took, err
}
