package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"sync"
	"time"

	"anabranch.dev/internal/app/assembly"
	"anabranch.dev/internal/lib/wait"
	"anabranch.dev/topology/retail"
)

// Failover replaces the leader repeatedly under load and measures the longest gap
// between decisions that a read_committed consumer sees each time.
func Failover(ctx context.Context, cfg FailoverConfig, progress io.Writer) (*Report, error) {
	cfg.setDefaults()
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	brokerBinary := cfg.Binary
	if cfg.Planned { // the nodes are in this process, and so is the broker
		brokerBinary = inProcess
	}
	return cfg.withKafka(ctx, "failover", brokerBinary, progress, func(k *kafkaRun) error {
		r := &failoverRun{kafkaRun: k, cfg: cfg}
		if cfg.Planned {
			return r.withLocalNodes(ctx, r.measureTransfers)
		}
		return r.withServers(ctx, cfg.Binary, 1, r.measureKills)
	})
}

// FailoverConfig configures [Failover]. Duration is unused.
type FailoverConfig struct {
	KafkaConfig
	Times   int    // leader changes; default 20
	Planned bool   // by a transfer instead of kill -9
	Binary  string // program that the nodes run; default this one
}

// FailoverTimes reports the longest gap between decisions at each leader change, in microseconds.
type FailoverTimes struct {
	How        string `json:"how"` // kill -9, or transfer
	Visible    Gaps   `json:"visible_us"`
	Replicated *Gaps  `json:"replicated_us,omitempty"` // only for nodes in this process
	// Steady is the longest gap before the first leader change.
	Steady float64 `json:"steady_us"`
	// CaughtUp is the time from the killed node's restart until it has caught up.
	CaughtUp  *Gaps `json:"caught_up_us,omitempty"`
	Elections int64 `json:"elections"`
}

func (c *FailoverConfig) setDefaults() {
	c.Nodes = cmp.Or(c.Nodes, 3)
	c.SharedWith = cmp.Or(c.SharedWith, "load generator, consumer, nodes and broker on the same machine")
	c.KafkaConfig.setDefaults()
	c.Times = cmp.Or(c.Times, 20)
}

// Validate reports every fault.
func (c *FailoverConfig) Validate() error {
	load := c.KafkaConfig
	load.Duration = time.Second
	faults := faultList{load.Validate()}
	faults.addIf(c.Nodes == 1, "nodes is 1; want 3: there must be someone to take over")
	faults.addIf(c.Times < 0 || c.Times > 1000, "%d times; want 1 to 1,000", c.Times)
	return errors.Join(faults...)
}

// failoverRun is the state of one [Failover] run.
type failoverRun struct {
	*kafkaRun
	cfg        FailoverConfig
	visible    gapMeter
	replicated gapMeter // only for planned transfers
}

// runUnderLoad measures leader changes under load and fills in the report.
func (r *failoverRun) runUnderLoad(ctx context.Context, times *FailoverTimes, replaceLeader func() error) error {
	stopConsumer, err := r.topics.startConsumer(ctx, r.visible.recordDecision)
	if err != nil {
		return err
	}
	cpu := cpuSeconds()
	r.stream.start(ctx)
	err = r.runSteady(ctx, r.cfg.Warmup)
	r.visible.reset()
	if err == nil {
		err = r.runSteady(ctx, 2*time.Second)
	}
	times.Steady = toMicros(r.visible.longestGap(time.Now()))
	began, from := r.stream.producedCount(), time.Now()
	if err == nil {
		err = r.measureGaps(ctx, times, replaceLeader)
	}
	busy, loadErr := r.stream.stop(ctx)
	if err = errors.Join(err, loadErr); err == nil {
		err = r.cfg.awaitCount(ctx, r.stream.producedCount(), r.visible.decidedCount)
	}
	if err = errors.Join(err, stopConsumer()); err != nil {
		return err
	}
	report := r.report
	report.Failover, report.Events = times, int64(r.stream.producedCount()-began)
	report.AchievedPerSecond = round3(float64(report.Events) / time.Since(from).Seconds())
	report.CPUSeconds, report.GeneratorCPUSeconds = round3(cpuSeconds()-cpu), toMicros(busy)/1e6
	report.Checks, err = r.topics.checkDecisions(ctx, r.stream.producedCount(), oneRecord, r.cfg.tamper)
	return err
}

// runSteady waits for d, and then until there has been a new decision.
func (r *failoverRun) runSteady(ctx context.Context, d time.Duration) error {
	before := r.visible.decidedCount()
	if !wait.Sleep(ctx, d) {
		return ctx.Err()
	}
	return r.cfg.awaitCount(ctx, before+1, r.visible.decidedCount)
}

// measureGaps replaces the leader cfg.Times times, at random moments, and records the gaps.
func (r *failoverRun) measureGaps(ctx context.Context, times *FailoverTimes, replaceLeader func() error) error {
	var visible, replicated []time.Duration
	for i := range r.cfg.Times {
		if err := r.runSteady(ctx, 500*time.Millisecond+rand.N(time.Second)); err != nil {
			return err
		}
		r.visible.reset()
		r.replicated.reset()
		if err := replaceLeader(); err != nil {
			return fmt.Errorf("time %d: %w", i+1, err)
		}
		if err := r.runSteady(ctx, 500*time.Millisecond); err != nil {
			return err
		}
		now := time.Now()
		visible, replicated = append(visible, r.visible.longestGap(now)), append(replicated, r.replicated.longestGap(now))
		if _, err := fmt.Fprintf(r.progress, "%d of %d: %v without visible decisions\n", i+1, r.cfg.Times, visible[i].Round(time.Millisecond)); err != nil {
			return err
		}
	}
	times.Visible = summariseGaps(visible)
	if r.cfg.Planned {
		times.Replicated = new(summariseGaps(replicated))
	}
	return nil
}

// measureKills kills the leader repeatedly.
func (r *failoverRun) measureKills(ctx context.Context, s *servers) error {
	before, err := s.leaderTerm(ctx)
	if err != nil {
		return err
	}
	times := &FailoverTimes{How: "kill -9"}
	var caughtUp []time.Duration
	if err := r.runUnderLoad(ctx, times, func() error {
		took, err := r.killLeader(ctx, s)
		caughtUp = append(caughtUp, took)
		return err
	}); err != nil {
		return err
	}
	after, err := s.leaderTerm(ctx)
	if err != nil {
		return err
	}
	times.CaughtUp, times.Elections = new(summariseGaps(caughtUp)), int64(after-before)
	r.report.LeaderChanges = times.Elections - int64(r.cfg.Times)
	return nil
}

// killLeader kills the leader and restarts it once its successor decides. It returns how
// long the node then takes to catch up.
func (r *failoverRun) killLeader(ctx context.Context, s *servers) (time.Duration, error) {
	victim, err := s.findLeader(ctx)
	if err != nil {
		return 0, err
	}
	before := r.visible.decidedCount()
	victim.Kill()
	// What was committed to Kafka before the kill may still be on its way.
	if err := r.runSteady(ctx, 100*time.Millisecond); err != nil {
		return 0, err
	}
	if _, err := s.findLeader(ctx); err != nil {
		return 0, err
	}
	if err := r.cfg.awaitCount(ctx, before+int(r.cfg.Rate/2), r.visible.decidedCount); err != nil {
		return 0, err
	}
	began := time.Now()
	if err := s.startNode(victim); err != nil {
		return 0, err
	}
	if err := s.awaitCaughtUp(ctx, victim); err != nil {
		return 0, err
	}
	return time.Since(began), nil
}

// measureTransfers transfers leadership repeatedly. The nodes run in this process, so
// gaps in replication can be measured too.
func (r *failoverRun) measureTransfers(ctx context.Context, cluster *assembly.Cluster) error {
	var watchers sync.WaitGroup
	defer watchers.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	for _, node := range cluster.Nodes { // a decision counts as soon as any node has applied it
		watchers.Go(func() {
			for w := range node.Watch(ctx) {
				if n, ok := orderNumber(w.Record.Key); ok && w.Record.Topic == retail.TopicAllocations {
					r.replicated.recordDecision(n, time.Now())
				}
			}
		})
	}
	times, before := &FailoverTimes{How: "transfer"}, countElections(cluster)
	if err := r.runUnderLoad(ctx, times, func() error { return transferLeadership(ctx, cluster) }); err != nil {
		return err
	}
	times.Elections = countElections(cluster) - before
	r.report.LeaderChanges, r.report.RSSMiB = times.Elections-int64(r.cfg.Times), ownRSS()
	return nil
}

// transferLeadership hands over to any other node and waits until it leads.
func transferLeadership(ctx context.Context, c *assembly.Cluster) error {
	old := leaderOf(c)
	if err := old.Transfer(ctx, 0, ""); err != nil {
		return err
	}
	return pollUntil(ctx, 5*time.Millisecond, func() (bool, error) {
		leader := c.Leader(0)
		return leader != nil && leader != old, nil
	})
}
