package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/node"
	"anabranch.dev/internal/app/assembly"
	"anabranch.dev/operators"
	"anabranch.dev/topology/retail"
)

// memoryRun is what the benchmarks without a broker share: a cluster in this process
// that reads from and delivers to a [memoryKafka].
type memoryRun struct {
	cfg      Config
	shop     shop
	topics   map[string]string // names by alias
	kafka    *memoryKafka
	cluster  *assembly.Cluster
	leaders  chan string // ids of new leaders
	progress io.Writer

	scheduled []*memoryPartition // of each event of the timed load

	dir         string
	leaderships atomic.Int64 // started so far
}

// newMemoryRun creates the topics with the given aliases, and the reference data and stock.
func newMemoryRun(cfg Config, progress io.Writer, aliases ...string) *memoryRun {
	r := &memoryRun{cfg: cfg, shop: shop{w: cfg.Workload, began: time.Now()}, leaders: make(chan string, 64), progress: progress}
	r.topics = retail.DefaultTopics()
	topics := make([]string, len(aliases))
	for i, alias := range aliases {
		topics[i] = r.topics[alias]
	}
	r.kafka = newMemoryKafka(topics, cfg.Partitions)
	r.kafka.opened = r.recordLeader
	for _, e := range r.shop.locationRecords() {
		r.partitionOf(retail.TopicReference, 0).addRecord(e.value)
	}
	for _, e := range r.shop.stockRecords() {
		r.partitionOf(retail.TopicStock, 0).addRecord(e.value)
	}
	return r
}

func (r *memoryRun) partitionOf(alias string, p int32) *memoryPartition {
	return r.kafka.partitionOf(r.topics[alias], p)
}

// scheduleEvent adds the next event of the timed load to a topic. Partition numbers wrap around.
func (r *memoryRun) scheduleEvent(alias string, partition int, value []byte) {
	p := r.partitionOf(alias, int32(partition)%r.cfg.Partitions)
	p.addRecord(value)
	r.scheduled = append(r.scheduled, p)
}

// publishEvents makes the scheduled events [from, to) visible to the fetchers.
func (r *memoryRun) publishEvents(from, to int) error {
	for _, p := range r.scheduled[from:to] {
		p.publishRecords(1)
	}
	r.kafka.wakeFetchers()
	return nil
}

// recordLeader is called when a node opens its sink, which only a leader does.
func (r *memoryRun) recordLeader(node string) {
	r.leaderships.Add(1)
	select {
	case r.leaders <- node:
	default: // too many leader changes: the run fails for the decisions that were not timed
	}
}

// hugePageBytes of each node's heap are on huge pages, as in "anabranch serve" by default.
const hugePageBytes = 512 << 20

// run runs the cluster while measure runs, passes replicated records to record, and checks the stock.
func (r *memoryRun) run(ctx context.Context, what string, record func(*operators.Record), measure func(context.Context, *Report) error) (*Report, error) {
	assembly.PrepareHeap(hugePageBytes, r.cfg.Nodes)
	assembly.Tune(max(memoryLimit+2*r.cfg.State*int64(r.cfg.Nodes), (2*r.cfg.HotMemory+hugePageBytes)*int64(r.cfg.Nodes)))
	return r.cfg.withReport(what, func(dir string, report *Report) error {
		return r.cfg.withLocalCluster(ctx, dir, r.connectNode, func(ctx context.Context, cluster *assembly.Cluster) (err error) {
			r.dir, r.cluster = dir, cluster
			var watcher sync.WaitGroup
			defer watcher.Wait()
			ctx, cancel := context.WithCancel(ctx)
			defer cancel()
			watcher.Go(func() { watchLeaders(ctx, r.leaders, r.nodeByID, record) })
			if err := measure(ctx, report); err != nil {
				return err
			}
			report.Checks.Oversold, err = countOversold(ctx, leaderOf(cluster), r.cfg.Workload.SKUs)
			return err
		})
	})
}

func (r *memoryRun) connectNode(cfg *assembly.Config) {
	id := cfg.ID
	cfg.NewFetcher = func() (connectors.Fetcher, error) { return r.kafka.newFetcher(), nil }
	cfg.NewSink = func(node.SinkOptions) (connectors.Sink, error) { return r.kafka.newSink(id), nil }
}

func (r *memoryRun) nodeByID(id string) connectors.Cluster {
	for _, n := range r.cluster.Nodes {
		if n.ID == id {
			return n
		}
	}
	return r.cluster.Nodes[0]
}

// loadShop publishes reference data and stock and waits until they are applied.
func (r *memoryRun) loadShop(ctx context.Context) error {
	for _, alias := range []string{retail.TopicReference, retail.TopicStock} {
		p := r.partitionOf(alias, 0)
		p.publishRecords(len(p.ends))
		r.kafka.wakeFetchers()
		if err := awaitInput(ctx, localInputs(r.cluster), r.topics[alias], int64(len(p.ends))); err != nil {
			return err
		}
	}
	return nil
}

// offerAll publishes all records of a topic and waits until they are applied.
func (r *memoryRun) offerAll(ctx context.Context, alias string) error {
	name, until := r.topics[alias], 0
	for p := range r.cfg.Partitions {
		from := r.partitionOf(alias, p)
		until += int(from.endOffset())
		from.published.Store(from.endOffset())
	}
	r.kafka.wakeFetchers()
	applied, inputs := 0, localInputs(r.cluster)
	var fault error
	err := r.cfg.awaitCount(ctx, until, func() int {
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
		r.partitionOf(alias, p).dropRecords()
	}
	return nil
}

// watchLeaders passes the leader's replicated records to record until ctx ends. It also
// watches the previous leader, whose decisions may still be in flight.
func watchLeaders(ctx context.Context, leaders <-chan string, node func(id string) connectors.Cluster, record func(r *operators.Record)) {
	var now, before <-chan connectors.Watched
	at := ""
	for {
		select {
		case <-ctx.Done():
			return
		case id := <-leaders:
			if id != at {
				at, before, now = id, now, node(id).Watch(ctx)
			}
		case w, ok := <-now:
			if !ok {
				return
			}
			record(w.Record)
		case w, ok := <-before:
			if !ok {
				return
			}
			record(w.Record)
		}
	}
}
