package kafka

import (
	"cmp"
	"context"
	"fmt"
	"sync"

	"github.com/twmb/franz-go/pkg/kgo"

	"anabranch.dev/connectors"
)

// Producer is an ordinary idempotent producer, with which data sets, samples and tests write to
// the input topics. The cluster never uses it. It is safe for concurrent use.
type Producer struct {
	client *kgo.Client
	mu     sync.Mutex // guards err
	err    error      // the first failure
}

// AnyPartition lets the record's key choose the partition, as Kafka's own
// clients do.
const AnyPartition int32 = -1

// NewProducer connects lazily.
func NewProducer(cfg Config) (*Producer, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	cfg = cfg.withDefaults()
	c, err := newCompressor(cfg.Compression)
	if err != nil {
		return nil, err
	}
	hashed := kgo.StickyKeyPartitioner(nil)
	client, err := cfg.newClient(
		kgo.RequiredAcks(kgo.AllISRAcks()),
		kgo.ProducerBatchMaxBytes(maxBatchBytes),
		kgo.WithCompressor(c),
		kgo.ProducerLinger(0),
		kgo.MaxBufferedRecords(1<<16),
		kgo.MaxBufferedBytes(32<<20),
		kgo.RecordPartitioner(explicitPartitioner{hashed}),
	)
	if err != nil {
		return nil, err
	}
	return &Producer{client: client}, nil
}

// Produce queues a record; it blocks while too much is queued. A record that
// could not be written shows as the error of a later call, or of Flush.
func (p *Producer) Produce(ctx context.Context, r connectors.OutRecord, partition int32) error {
	record := new(recordSlab).convertRecords([]connectors.OutRecord{r}, nil)[0]
	record.Partition = partition
	p.client.Produce(ctx, record, func(r *kgo.Record, err error) {
		if err != nil {
			p.recordError(fmt.Errorf("produce to %s: %w", r.Topic, classifyProduceError(nameTopicRight(err, "Write", r.Topic))))
		}
	})
	return p.firstError()
}

// Flush waits until everything queued is written, or has failed.
func (p *Producer) Flush(ctx context.Context) error {
	if err := p.client.Flush(ctx); err != nil {
		return err
	}
	return p.firstError()
}

// Close drops what is queued and ends the connections.
func (p *Producer) Close() { p.client.Close() }

func (p *Producer) recordError(err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.err = cmp.Or(p.err, err)
}

func (p *Producer) firstError() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.err
}

// explicitPartitioner takes the partition that a record names, else asks byKey.
type explicitPartitioner struct{ byKey kgo.Partitioner }

func (e explicitPartitioner) ForTopic(topic string) kgo.TopicPartitioner {
	return explicitTopic{e.byKey.ForTopic(topic)}
}

type explicitTopic struct{ byKey kgo.TopicPartitioner }

// RequiresConsistency keeps a record on its own partition.
func (e explicitTopic) RequiresConsistency(r *kgo.Record) bool {
	return r.Partition != AnyPartition || e.byKey.RequiresConsistency(r)
}

func (e explicitTopic) Partition(r *kgo.Record, n int) int {
	if r.Partition != AnyPartition {
		return int(r.Partition) // a partition that does not exist fails the record
	}
	return e.byKey.Partition(r, n)
}
