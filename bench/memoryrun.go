package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/node"
	"anabranch.dev/internal/assembly"
	"anabranch.dev/operators"
	"anabranch.dev/topology/retail"
)

// memoryRun is a cluster in this process with Kafka in memory, while it is measured.
type memoryRun struct {
	cfg      Config
	shop     shop
	kafka    *memoryKafka
	cluster  *assembly.Cluster
	leaders  chan string // who has begun to lead
	progress io.Writer

	tenureMu sync.Mutex // guards tenures
	tenures  int64
}

// onMemory measures the disk, and has fn do the rest. The configuration is good, and has
// its defaults.
func (c *Config) onMemory(what string, fn func(dir string, report *Report) error) (*Report, error) {
	dir, remove, err := c.directory()
	if err != nil {
		return nil, err
	}
	defer remove()
	assembly.Tune(memoryLimit + 2*c.State*int64(c.Nodes))
	report := newReport(what, c)
	if report.Fdatasync, err = MeasureDisk(dir); err != nil {
		return nil, err
	}
	return report, fn(dir, report)
}

// newMemoryRun makes the topics, by their aliases, and what is there before the load.
func newMemoryRun(cfg Config, progress io.Writer, aliases ...string) *memoryRun {
	r := &memoryRun{cfg: cfg, shop: shop{w: cfg.Workload, began: time.Now()}, leaders: make(chan string, 64), progress: progress}
	names := retail.DefaultTopics()
	topics := make([]string, len(aliases))
	for i, alias := range aliases {
		topics[i] = names[alias]
	}
	r.kafka = newMemoryKafka(topics, cfg.Partitions)
	r.kafka.opened = r.leads
	for _, e := range r.shop.reference() {
		r.partition(retail.TopicReference, 0).add(e.value)
	}
	for _, e := range r.shop.counts() {
		r.partition(retail.TopicStock, 0).add(e.value)
	}
	return r
}

// partition is one of a topic, by the topic's alias.
func (r *memoryRun) partition(alias string, p int32) *memoryPartition {
	return r.kafka.partition(retail.DefaultTopics()[alias], p)
}

// open prepares the nodes.
func (r *memoryRun) open(dir string) error {
	shape, err := shapeNodes(&r.cfg, dir)
	if err != nil {
		return err
	}
	r.cluster, err = assembly.OpenCluster(r.cfg.Nodes, func(i int, cfg *assembly.Config) {
		shape(i, cfg)
		id := cfg.ID
		cfg.NewFetcher = func() (connectors.Fetcher, error) { return r.kafka.fetcher(), nil }
		cfg.NewSink = func(node.SinkOptions) (connectors.Sink, error) { return r.kafka.sink(id), nil }
	})
	return err
}

// leads is told who delivers now, and so leads.
func (r *memoryRun) leads(node string, tenures int64) {
	r.tenureMu.Lock()
	r.tenures = tenures
	r.tenureMu.Unlock()
	select {
	case r.leaders <- node:
	default: // far more changes than a run can bear: it fails for what was not timed
	}
}

func (r *memoryRun) changes() int64 {
	r.tenureMu.Lock()
	defer r.tenureMu.Unlock()
	return r.tenures
}

// run runs the nodes around the measurement. What is replicated meanwhile is handed to
// record.
func (r *memoryRun) run(ctx context.Context, report *Report, record func(r *operators.Record), measure func(ctx context.Context) error) error {
	return whileRunning(ctx, r.cluster, func(ctx context.Context) error {
		ctx, cancel := context.WithCancel(ctx)
		watchDone := make(chan struct{})
		go func() {
			defer close(watchDone)
			watch(ctx, r.leaders, r.node, record)
		}()
		err := measure(ctx)
		if err == nil {
			report.Checks.Oversold, err = oversold(ctx, leaderOf(r.cluster), r.cfg.Workload.SKUs)
		}
		cancel()
		<-watchDone
		return err
	})
}

// node is the one with an id.
func (r *memoryRun) node(id string) connectors.Cluster {
	for _, n := range r.cluster.Nodes {
		if n.ID == id {
			return n
		}
	}
	return r.cluster.Nodes[0]
}

// prepare brings reference data and stock in and waits until they are applied.
func (r *memoryRun) prepare(ctx context.Context) error {
	if err := r.cluster.Ready(ctx); err != nil {
		return err
	}
	for _, alias := range []string{retail.TopicReference, retail.TopicStock} {
		p := r.partition(alias, 0)
		p.show(len(p.ends))
		r.kafka.wake()
		if err := awaitInput(ctx, inputsOf(r.cluster), retail.DefaultTopics()[alias], int64(len(p.ends))); err != nil {
			return err
		}
	}
	return nil
}

// offerAll has a topic's records arrive, and waits until all of them are applied.
func (r *memoryRun) offerAll(ctx context.Context, alias string) error {
	name, until := retail.DefaultTopics()[alias], 0
	for p := range r.cfg.Partitions {
		from := r.partition(alias, p)
		until += int(from.end())
		from.show(len(from.ends))
	}
	r.kafka.wake()
	applied, inputs := 0, inputsOf(r.cluster)
	var fault error
	err := r.cfg.whileMoving(ctx, until, func() int {
		var list []inputPosition
		list, fault = inputs(ctx)
		applied = 0
		for _, in := range list {
			if in.Name == name {
				applied += int(in.Next - in.Bad)
			}
		}
		return applied
	})
	if err = errors.Join(fault, err); err != nil {
		return err
	}
	if applied < until {
		return fmt.Errorf("%d records are not applied, or dead letters", until-applied)
	}
	for p := range r.cfg.Partitions {
		r.partition(alias, p).forget()
	}
	return nil
}

// whileRunning runs a cluster around fn.
func whileRunning(ctx context.Context, c *assembly.Cluster, fn func(ctx context.Context) error) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	done := make(chan error, 1)
	go func() {
		done <- c.Run(ctx)
		cancel() // fn has nothing to wait for any more
	}()
	err := fn(ctx)
	cancel()
	if nodes := <-done; nodes != nil {
		return errors.Join(nodes, err)
	}
	return err
}
