package kafka

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"anabranch.dev/connectors"
)

// A Sink delivers one group's records. It implements [connectors.Sink], one call at a time. Any
// error of Send closes it: the transaction's outcome is then unknown, and the fresh producers
// of the next Open settle it.
type Sink struct {
	cfg        Config
	group      int32
	groups     int32
	compressor *compressor
	slab       recordSlab

	incarnation kgo.RecordHeader // is added to every output record

	producers    []*kgo.Client // one per slot; empty while not open
	next         int64         // offset after our last progress record
	round        int64         // see progressMark
	unchecked    []Topic       // outputs that may be missing, since a Send has failed
	topicID      string        // of the progress topic
	seen         int64         // offset up to which Check has looked for other clusters
	checker      *Fetcher      // for Check; made when first needed
	fencedBefore bool          // earlier incarnations have been fenced
}

// slots is the number of transactional ids to rotate over: the next
// transaction of the same id waits in the broker for the last one's markers.
const slots = 4

// maxBatchBytes is Kafka's default of message.max.bytes.
const maxBatchBytes = 1048588

// sinkBatchBytes bounds a batch before compression; the broker's limit applies after it. The
// core keeps a record below 1 MiB in its compact encoding, but as JSON it may be several times
// larger.
const sinkBatchBytes = 16 << 20

// incarnationHeader names the incarnation that has written a record, which need not be the one that decided it. So
// within a partition the value does not go back when a restored outbox is delivered. It is no part of a [recordID].
const incarnationHeader = "incarnation"

// errNotOpen: Send before Open, or after an error.
var errNotOpen = errors.New("sink is not open")

var (
	_ connectors.Sink           = (*Sink)(nil)
	_ connectors.ProgressKeeper = (*Sink)(nil)
)

// NewSink prepares the sink of one of a cluster's groups. Nothing is dialled
// before Open.
func NewSink(cfg Config, group, groups int) (*Sink, error) {
	err := cfg.Validate()
	if cfg.Cluster == "" {
		err = errors.Join(err, errors.New("cluster.name is empty"))
	}
	if cfg.Incarnation == 0 {
		err = errors.Join(err, errors.New("incarnation is 0"))
	}
	if group < 0 || group >= groups {
		err = errors.Join(err, fmt.Errorf("group %d is not one of %d groups, which are numbered from 0", group, groups))
	}
	if err != nil {
		return nil, err
	}
	cfg = cfg.withDefaults()
	c, err := newCompressor(cfg.Compression)
	if err != nil {
		return nil, err
	}
	incarnation := kgo.RecordHeader{Key: incarnationHeader, Value: strconv.AppendUint(nil, cfg.Incarnation, 10)}
	return &Sink{cfg: cfg, group: int32(group), groups: int32(groups), compressor: c, incarnation: incarnation}, nil
}

// Slots is the number of transactional ids to rotate over.
func (s *Sink) Slots() int {
	if s.cfg.Delivery == AtLeastOnce {
		return 1
	}
	return slots
}

// Open fences every earlier leader and reads the progress from an offset on. In
// at-least-once delivery there is neither.
func (s *Sink) Open(ctx context.Context, from int64) (connectors.Progress, error) {
	return s.openAt(ctx, unpackMark(from), false)
}

// openAt implements Open. With reset it begins a new round of progress, for Repair.
func (s *Sink) openAt(ctx context.Context, from progressMark, reset bool) (_ connectors.Progress, err error) {
	s.Close()
	defer func() {
		if err != nil {
			s.Close()
		}
	}()
	if reset || s.round != from.round {
		s.topicID, s.next = "", 0
	}
	s.round = from.round
	if err := s.recreateOutputs(ctx); err != nil {
		return connectors.Progress{}, fmt.Errorf("group %d: output topics: %w", s.group, s.cfg.markRefused(err))
	}
	if s.cfg.Delivery == AtLeastOnce {
		producer, err := s.cfg.newClient(s.producerOptions("")...)
		if err != nil {
			return connectors.Progress{}, err
		}
		s.producers = []*kgo.Client{producer}
		if s.next, err = s.skipProgress(ctx, from.offset); err != nil {
			return connectors.Progress{}, fmt.Errorf("group %d: %w", s.group, s.cfg.markRefused(err))
		}
		return connectors.Progress{Through: map[uint16]uint64{}, Offset: s.currentMark()}, nil
	}
	if err := s.initProducers(ctx); err != nil {
		return connectors.Progress{}, fmt.Errorf("group %d: open producers: %w", s.group, s.cfg.markRefused(err))
	}
	if from.offset&connectors.LostProgress != 0 && !reset {
		return connectors.Progress{}, progressLostf("an earlier leader found %s deleted or truncated", s.progressTopic())
	}
	first := from == progressMark{} // nothing was ever acknowledged
	if reset || first && s.cfg.Origin != "" {
		s.round++ // so that a zero mark always means that
	}
	if reset {
		from.offset = 0
	}
	progress, err := s.readProgress(ctx, from.offset, reset || first, reset)
	if err != nil {
		return connectors.Progress{}, fmt.Errorf("group %d: read progress: %w", s.group, s.cfg.markRefused(err))
	}
	s.next = progress.Offset
	progress.Offset = s.currentMark()
	return progress, nil
}

// currentMark returns where the next leader resumes reading progress.
func (s *Sink) currentMark() int64 { return progressMark{s.round, s.next}.pack() }

func (s *Sink) producerOptions(transactionalID string) []kgo.Opt {
	opts := []kgo.Opt{
		// Nothing is sent before a flush: one batch per partition and flush.
		kgo.ManualFlushing(),
		kgo.ProducerLinger(0),
		kgo.MaxBufferedRecords(1 << 20),
		kgo.ProducerBatchMaxBytes(sinkBatchBytes),
		kgo.WithCompressor(s.compressor),
		kgo.RequiredAcks(kgo.AllISRAcks()),
		kgo.ProduceRequestTimeout(s.cfg.TransactionTimeout),
		kgo.RecordPartitioner(newPartitioner(s.progressTopic())),
	}
	if transactionalID != "" {
		opts = append(opts, kgo.TransactionalID(transactionalID), kgo.TransactionTimeout(s.cfg.TransactionTimeout))
	}
	return opts
}

// Send implements [connectors.Sink].
func (s *Sink) Send(ctx context.Context, slot int, records []connectors.OutRecord, through map[uint16]uint64) (int64, error) {
	if len(s.producers) == 0 {
		return 0, errNotOpen
	}
	ctx, cancel := context.WithTimeout(ctx, s.cfg.TransactionTimeout)
	defer cancel()
	var err error
	if s.cfg.Delivery == AtLeastOnce {
		err = s.sendPlain(ctx, s.producers[0], records)
	} else {
		err = s.sendTransaction(ctx, s.producers[slot%slots], records, through)
	}
	if err != nil {
		s.unchecked = slices.DeleteFunc(slices.Clone(s.cfg.Outputs), func(t Topic) bool {
			return t.Optional && !slices.ContainsFunc(records, func(r connectors.OutRecord) bool { return r.Topic == t.Name })
		})
		s.Close()
		return 0, fmt.Errorf("group %d: %w", s.group, err)
	}
	return s.currentMark(), nil
}

// sendPlain sends without a transaction.
func (s *Sink) sendPlain(ctx context.Context, producer *kgo.Client, records []connectors.OutRecord) error {
	if err := produceRecords(ctx, producer, s.slab.convertRecords(records, &s.incarnation)); err != nil {
		return fmt.Errorf("produce %d records: %w", len(records), s.cfg.classifySendError(err))
	}
	return nil
}

// sendTransaction sends records and progress in one transaction.
func (s *Sink) sendTransaction(ctx context.Context, producer *kgo.Client, records []connectors.OutRecord, through map[uint16]uint64) error {
	if err := producer.BeginTransaction(); err != nil {
		return fmt.Errorf("begin transaction: %w", s.cfg.classifySendError(err))
	}
	out := s.slab.convertRecords(records, &s.incarnation)
	marks := s.progressRecords(through)
	if err := produceRecords(ctx, producer, append(out, marks...)); err != nil {
		if !errors.Is(ctx.Err(), context.DeadlineExceeded) { // an abort would wait for the same broker, and delay the next Open
			s.abortTransaction(producer)
		}
		return fmt.Errorf("produce %d records: %w", len(records), s.cfg.classifySendError(err))
	}
	if len(marks) > 0 && marks[0].Offset < s.next {
		s.abortTransaction(producer)
		return progressLostf("%s partition %d ends at %d, but was written up to %d", s.progressTopic(), s.group, marks[0].Offset, s.next)
	}
	for _, m := range marks {
		s.next = max(s.next, m.Offset+1)
	}
	if err := producer.EndTransaction(ctx, kgo.TryCommit); err != nil {
		return fmt.Errorf("commit transaction: %w", classifyCommitError(err))
	}
	return nil
}

// abortTransaction ends a transaction that can't be committed, at once, because readers
// wait behind it. If that fails too, the next Open aborts it.
func (s *Sink) abortTransaction(producer *kgo.Client) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	if producer.AbortBufferedRecords(ctx) == nil {
		_ = producer.EndTransaction(ctx, kgo.TryAbort)
	}
}

// Close ends all connections. A transaction left open is aborted by the next
// Open or by the broker, after the transaction timeout.
func (s *Sink) Close() {
	for _, producer := range s.producers {
		producer.Close()
	}
	s.producers, s.slab = nil, recordSlab{} // a client may still be failing its records
	if s.checker != nil {
		s.checker.Close()
		s.checker = nil
	}
}

// recordSlab is reusable memory for the client's records.
type recordSlab struct {
	records []kgo.Record
	headers []kgo.RecordHeader
}

// convertRecords converts records, and appends a header to each unless it is nil. The client must be done with the
// records of the call before.
func (s *recordSlab) convertRecords(records []connectors.OutRecord, extra *kgo.RecordHeader) []*kgo.Record {
	slab, headers := slices.Grow(s.records[:0], len(records))[:len(records)], s.headers[:0]
	clear(slab)
	out := make([]*kgo.Record, len(records))
	for i := range records {
		r, k, first := &records[i], &slab[i], len(headers)
		headers = slices.Grow(headers, len(r.Headers))[:first+len(r.Headers)]
		for j := range r.Headers {
			headers[first+j].Key, headers[first+j].Value = r.Headers[j].Key, r.Headers[j].Value
		}
		if extra != nil {
			headers = append(headers, *extra)
		}
		k.Topic, k.Key, k.Value, k.Headers = r.Topic, r.Key, r.Value, headers[first:]
		out[i] = k
	}
	s.records, s.headers = slab, headers
	return out
}

// recreateOutputs re-creates deleted output topics. It checks only after a failed Send, so that
// a leader change costs no extra request.
func (s *Sink) recreateOutputs(ctx context.Context) error {
	if len(s.unchecked) == 0 {
		return nil
	}
	admin, err := NewAdmin(s.cfg)
	if err != nil {
		return err
	}
	defer admin.Close()
	made, err := admin.createMissing(ctx, s.unchecked)
	if len(made) > 0 {
		s.cfg.Log.Warn("re-created missing output topics", "topics", made)
	}
	if err != nil {
		return err
	}
	s.unchecked = nil
	return nil
}

// partitioner sends progress to the group's partition and hashes all other keys as Kafka's own
// clients do.
type partitioner struct {
	progress string
	manual   kgo.Partitioner
	byKey    kgo.Partitioner
}

func newPartitioner(progressTopic string) kgo.Partitioner {
	return &partitioner{progress: progressTopic, manual: kgo.ManualPartitioner(), byKey: kgo.StickyKeyPartitioner(nil)}
}

// ForTopic implements kgo.Partitioner.
func (p *partitioner) ForTopic(topic string) kgo.TopicPartitioner {
	if topic == p.progress {
		return p.manual.ForTopic(topic)
	}
	return p.byKey.ForTopic(topic)
}
