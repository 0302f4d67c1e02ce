package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"anabranch.dev/internal/lib/wait"
)

// Restart fills a node's state with orders, then measures how long it takes
// from the start of its process until it decides: after an orderly stop, and
// after kill -9 under load.
func Restart(ctx context.Context, cfg RestartConfig, progress io.Writer) (*Report, error) {
	cfg.setDefaults()
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	return cfg.withKafka(ctx, "restart", cfg.Binary, progress, func(k *kafkaRun) error {
		r := &restartRun{kafkaRun: k, cfg: cfg, seen: &gapMeter{}}
		cpu := cpuSeconds()
		err := r.withServers(ctx, cfg.Binary, 1, r.measureRestarts)
		r.report.CPUSeconds = round3(r.report.CPUSeconds + cpuSeconds() - cpu)
		return err
	})
}

// RestartConfig configures [Restart]. Rate and Duration describe the load before the kill.
type RestartConfig struct {
	KafkaConfig
	StateGiB float64
	Binary   string // program that the nodes run; default this one
}

// RestartTimes holds the results of [Restart], in microseconds.
type RestartTimes struct {
	StateGiB float64 `json:"state_gib"` // on disk
	Orders   int64   `json:"orders"`    // one-line orders that made it
	Fill     float64 `json:"fill_us"`
	Stop     float64 `json:"stop_us"`    // of a clean shutdown
	Orderly  float64 `json:"orderly_us"` // until ready after a clean shutdown
	Killed   float64 `json:"killed_us"`  // until ready after a kill -9 under load
	// Replayed counts entries applied but not yet handed to Pebble just before the kill.
	// Whatever Pebble had not flushed is replayed too.
	Replayed int64 `json:"replayed_entries"`
}

func (c *RestartConfig) setDefaults() {
	c.SharedWith = cmp.Or(c.SharedWith, "load generator and broker on the same machine")
	c.KafkaConfig.setDefaults()
	c.Duration = cmp.Or(c.Duration, 5*time.Second)
}

// Validate reports every fault.
func (c *RestartConfig) Validate() error {
	load := c.KafkaConfig
	load.Duration = time.Second
	faults := faultList{load.Validate()}
	faults.addIf(c.Nodes > 1, "nodes is %d; want 1: the others would go on meanwhile", c.Nodes)
	faults.addIf(c.StateGiB <= 0 || c.StateGiB > 1000, "state is %g GiB; want more than 0, up to 1,000", c.StateGiB)
	return errors.Join(faults...)
}

// restartRun is the state of one [Restart] run.
type restartRun struct {
	*kafkaRun
	cfg     RestartConfig
	servers *servers
	seen    *gapMeter
	times   RestartTimes
}

func (r *restartRun) measureRestarts(ctx context.Context, s *servers) error {
	r.servers = s
	stopConsumer, err := r.topics.startConsumer(ctx, r.seen.recordDecision)
	if err != nil {
		return err
	}
	for _, step := range []func(ctx context.Context) error{r.fillState, r.restartCleanly, r.restartAfterKill} {
		if err := step(ctx); err != nil {
			return errors.Join(err, stopConsumer())
		}
	}
	if err := errors.Join(r.cfg.awaitCount(ctx, r.stream.producedCount(), r.seen.decidedCount), stopConsumer()); err != nil {
		return err
	}
	r.report.Restart, r.report.Events = &r.times, int64(r.stream.producedCount())
	r.report.GeneratorCPUSeconds = toMicros(r.stream.busy) / 1e6
	r.report.Checks, err = r.topics.checkDecisions(ctx, r.stream.producedCount(), oneRecord, r.cfg.tamper)
	return err
}

// fillAhead is how many orders may be in flight while the state is filled.
const fillAhead = 20_000

// fillState places orders, as fast as they are decided, until the state has the
// configured size on disk.
func (r *restartRun) fillState(ctx context.Context) error {
	node := r.servers.all[0]
	began := time.Now()
	told := began
	for {
		bytes, err := node.sumMetric(ctx, "anabranch_state_disk_bytes")
		if err != nil {
			return err
		}
		r.times.StateGiB = round3(bytes / (1 << 30))
		if r.times.StateGiB >= r.cfg.StateGiB {
			break
		}
		if time.Since(told) > 10*time.Second {
			told = time.Now()
			if _, err := fmt.Fprintf(r.progress, "%.2f of %g GiB, %d orders\n", r.times.StateGiB, r.cfg.StateGiB, r.stream.producedCount()); err != nil {
				return err
			}
		}
		if err := r.stream.produceBurst(ctx, fillAhead/2); err != nil {
			return err
		}
		goal := r.stream.producedCount() - fillAhead/2
		if err := r.cfg.awaitCount(ctx, goal, r.seen.decidedCount); err != nil {
			return err
		}
		if r.seen.decidedCount() < goal {
			return fmt.Errorf("no decisions for %v while the state is filled: %s", r.cfg.idleTimeout, node.logTail())
		}
	}
	if err := r.cfg.awaitCount(ctx, r.stream.producedCount(), r.seen.decidedCount); err != nil {
		return err
	}
	r.times.Orders, r.times.Fill = int64(r.stream.producedCount()), toMicros(time.Since(began))
	return nil
}

func (r *restartRun) restartCleanly(ctx context.Context) error {
	node := r.servers.all[0]
	began := time.Now()
	if err := node.stop(); err != nil {
		return err
	}
	r.times.Stop = toMicros(time.Since(began))
	var err error
	r.times.Orderly, err = r.timeStart(ctx, node)
	return err
}

// restartAfterKill kills the node under load and starts it.
func (r *restartRun) restartAfterKill(ctx context.Context) error {
	node := r.servers.all[0]
	r.stream.start(ctx)
	wait.Sleep(ctx, r.cfg.Duration)
	state, err := node.replicaStatus(ctx)
	if err == nil {
		r.times.Replayed = int64(state.Applied) - int64(state.Written)
		node.Kill()
	}
	_, loadErr := r.stream.stop(ctx)
	if err := errors.Join(err, loadErr, ctx.Err()); err != nil {
		return err
	}
	r.times.Killed, err = r.timeStart(ctx, node)
	return err
}

// timeStart starts the node and returns the microseconds until it is ready.
func (r *restartRun) timeStart(ctx context.Context, node *server) (float64, error) {
	began := time.Now()
	if err := r.servers.startNode(node); err != nil {
		return 0, err
	}
	if err := node.awaitReady(ctx); err != nil {
		return 0, err
	}
	took := toMicros(time.Since(began))
	_, err := fmt.Fprintf(r.progress, "ready after %v\n", time.Since(began).Round(time.Millisecond))
	return took, err
}
