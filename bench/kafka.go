package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/kafka"
	"anabranch.dev/engine/node"
	"anabranch.dev/internal/app/assembly"
	"anabranch.dev/topology/retail"
)

// Kafka measures the time from producing an order until a read_committed consumer sees
// its decision, with the real connector at both ends.
func Kafka(ctx context.Context, cfg KafkaConfig, progress io.Writer) (*Report, error) {
	cfg.setDefaults()
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	return cfg.withKafka(ctx, "kafka", inProcess, progress, func(r *kafkaRun) error {
		return r.withLocalNodes(ctx, r.measureLatency)
	})
}

// KafkaConfig configures [Kafka] and the other benchmarks that use a broker.
type KafkaConfig struct {
	Config
	Broker   string // host:port of a real Kafka; default an embedded one in this process
	Delivery string // exactly_once (default) or at_least_once
	// Compression is that of the load and of nodes in this process.
	Compression kafka.Compression
}

func (c *KafkaConfig) setDefaults() {
	c.SharedWith = cmp.Or(c.SharedWith, "load generator, consumer and nodes in one process; broker on the same machine")
	c.Config.setDefaults()
	c.Delivery = cmp.Or(c.Delivery, node.ExactlyOnce)
}

// Validate reports every fault.
func (c *KafkaConfig) Validate() error {
	faults := faultList{c.Config.Validate()}
	d := c.Delivery
	faults.addIf(d != "" && d != node.ExactlyOnce && d != node.AtLeastOnce, "delivery is %q; want %s or %s", d, node.ExactlyOnce, node.AtLeastOnce)
	return errors.Join(faults...)
}

// measureLatency times the decisions at a consumer, then checks the decision topic.
func (r *kafkaRun) measureLatency(ctx context.Context, cluster *assembly.Cluster) error {
	meter := newLatencyMeter(r.cfg.warmupEvents(), r.cfg.totalEvents())
	stopConsumer, err := r.topics.startConsumer(ctx, meter.recordDecision)
	if err != nil {
		return err
	}
	if err := errors.Join(r.offerOrders(ctx, cluster, meter), stopConsumer()); err != nil {
		return err
	}
	meter.fillReport(r.report)
	r.report.Checks, err = r.topics.checkDecisions(ctx, r.cfg.totalEvents(), oneRecord, r.cfg.tamper)
	return err
}

// offerOrders offers the load and waits for the last decision.
func (r *kafkaRun) offerOrders(ctx context.Context, cluster *assembly.Cluster, meter *latencyMeter) error {
	if _, err := fmt.Fprintf(r.progress, "producing %g orders/s for %v after a warm-up of %v\n", r.cfg.Rate, r.cfg.Duration, r.cfg.Warmup); err != nil {
		return err
	}
	produce := func(_, to int) error { return r.stream.produceUpTo(ctx, to) }
	s := schedule{rate: r.cfg.Rate, began: time.Now()}
	meter.setSchedule(s)
	if _, err := s.offerEvents(ctx, 0, r.cfg.warmupEvents(), produce); err != nil {
		return err
	}
	m := startUsageMeter(cluster, countElections(cluster))
	busy, err := s.offerEvents(ctx, r.cfg.warmupEvents(), r.cfg.totalEvents(), produce)
	if err != nil {
		return err
	}
	if err := r.cfg.awaitCount(ctx, r.cfg.totalEvents(), meter.timedCount); err != nil {
		return err
	}
	m.fillReport(r.report, busy, countElections(cluster))
	return r.producer.Flush(ctx)
}

// kafkaRun is what the benchmarks on a broker share: topics, a producer of orders and the
// report. Its methods run a cluster on the topics, in this process or as child processes.
type kafkaRun struct {
	cfg      *KafkaConfig
	dir      string
	topics   *topics
	producer *kafka.Producer
	stream   *orderStream
	report   *Report
	progress io.Writer

	brokerPID int // 0: not known, or this process
}

// inProcess, in place of a binary, runs the embedded broker in this process.
const inProcess = "-"

// withKafka sets up a run, calls fn and cleans up. Without a configured broker it starts an
// embedded one, as a process of binary or [inProcess].
func (c *KafkaConfig) withKafka(ctx context.Context, what, binary string, progress io.Writer, fn func(*kafkaRun) error) (*Report, error) {
	assembly.Tune(memoryLimit)
	return c.withReport(what, func(dir string, report *Report) (err error) {
		report.Kafka, report.Delivery = cmp.Or(c.Broker, "embedded"), c.Delivery
		r, broker := &kafkaRun{cfg: c, dir: dir, report: report, progress: progress}, c.Broker
		if broker == "" && binary != inProcess {
			var process *child
			if broker, process, err = startBroker(ctx, binary, dir); err != nil {
				return err
			}
			defer func() { err = errors.Join(err, process.stop()) }()
			r.brokerPID = process.Cmd.Process.Pid
		}
		if r.topics, err = openTopics(ctx, dir, broker, c.Partitions); err != nil {
			return err
		}
		defer func() { err = errors.Join(err, r.topics.close()) }()
		r.topics.compression, report.Compression = c.Compression, c.Compression.String()
		if r.producer, err = kafka.NewProducer(r.topics.clientConfig()); err != nil {
			return err
		}
		defer r.producer.Close()
		r.stream = &orderStream{cfg: c, topic: r.topics.names[retail.TopicSales], producer: r.producer, shop: shop{w: c.Workload, began: time.Now()}}
		return fn(r)
	})
}

// withLocalNodes calls fn with a stocked cluster in this process, then checks the stock.
func (r *kafkaRun) withLocalNodes(ctx context.Context, fn func(context.Context, *assembly.Cluster) error) error {
	connect := func(c *assembly.Config) {
		c.Cluster, c.Kafka, c.Topics, c.Delivery = r.topics.run, r.topics.clientConfig(), r.topics.names, r.cfg.Delivery
	}
	return r.cfg.withLocalCluster(ctx, r.dir, connect, func(ctx context.Context, cluster *assembly.Cluster) (err error) {
		if err := r.loadShop(ctx, localInputs(cluster)); err != nil {
			return err
		}
		if err := fn(ctx, cluster); err != nil {
			return err
		}
		r.report.Checks.Oversold, err = countOversold(ctx, leaderOf(cluster), r.cfg.Workload.SKUs)
		return err
	})
}

// withServers calls fn with a stocked cluster of child processes, then checks the stock and
// reports the processes' memory and CPU time.
func (r *kafkaRun) withServers(ctx context.Context, binary string, groups int, fn func(context.Context, *servers) error) (err error) {
	s, err := newServers(r.cfg, groups, binary, r.dir, r.topics)
	if err != nil {
		return err
	}
	before := childSeconds()
	defer func() {
		err = errors.Join(err, s.close()) // a child's CPU time counts only once it has exited
		r.report.CPUSeconds = round3(r.report.CPUSeconds + childSeconds() - before)
	}()
	if err := s.formCluster(ctx); err != nil {
		return err
	}
	if err := r.loadShop(ctx, s.readInputs); err != nil {
		return err
	}
	if err := fn(ctx, s); err != nil {
		return err
	}
	r.report.RSSMiB = s.totalRSS()
	r.report.Checks.Oversold, err = s.countOversold(ctx, r.cfg.Workload.SKUs)
	return err
}

// loadShop produces reference data and stock and waits until they are applied.
func (r *kafkaRun) loadShop(ctx context.Context, inputs func(context.Context) ([]inputPosition, error)) error {
	load := func(topic string, records []input) error {
		if err := r.produceInputs(ctx, topic, records); err != nil {
			return err
		}
		return awaitInput(ctx, inputs, topic, int64(len(records)))
	}
	if err := load(r.topics.names[retail.TopicReference], r.stream.shop.locationRecords()); err != nil {
		return err
	}
	return load(r.topics.names[retail.TopicStock], r.stream.shop.stockRecords())
}

// produceInputs writes records to a topic's first partition.
func (r *kafkaRun) produceInputs(ctx context.Context, topic string, records []input) error {
	for _, in := range records {
		if err := r.producer.Produce(ctx, connectors.OutRecord{Topic: topic, Key: []byte(in.key), Value: in.value}, 0); err != nil {
			return err
		}
	}
	return r.producer.Flush(ctx)
}
