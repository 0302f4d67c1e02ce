package bench

import (
	"context"
	"fmt"
	"maps"
	"sync"
	"sync/atomic"

	"github.com/cespare/xxhash/v2"

	"anabranch.dev/connectors"
)

// memoryKafka replaces the broker with input partitions and a sink in memory. All nodes
// share one, so a new leader continues where the old one stopped.
//
// Records are generated before the load starts and published when they are due, which
// takes no allocation and no lock.
type memoryKafka struct {
	partitions map[connectors.PartitionID]*memoryPartition // fixed
	counts     map[string]int32                            // partitions of each topic, fixed
	fetchers   atomic.Pointer[[]*memoryFetcher]

	// stampsRecords gives each record the time of its fetch. Without a timestamp, a record that was generated
	// ahead counts as delayed, and an order that lacks stock then waits five seconds for it.
	stampsRecords bool

	mu        sync.Mutex // guards what follows
	epoch     int64      // of the sink that was opened last
	through   map[uint16]uint64
	offset    int64                         // end of the simulated progress topic
	delivered func(r *connectors.OutRecord) // under mu
	opened    func(node string)             // a leader has opened its sink; under mu
}

// memoryPartition keeps its records in one byte slice, which the garbage collector need not scan.
type memoryPartition struct {
	first     int64 // offset of the first record in bytes
	bytes     []byte
	ends      []int        // of each record in bytes
	published atomic.Int64 // records visible to fetchers
}

func newMemoryKafka(topics []string, partitions int32) *memoryKafka {
	k := &memoryKafka{partitions: map[connectors.PartitionID]*memoryPartition{}, counts: map[string]int32{}, through: map[uint16]uint64{},
		delivered: func(*connectors.OutRecord) {}, opened: func(string) {}}
	k.fetchers.Store(&[]*memoryFetcher{})
	for _, t := range topics {
		k.counts[t] = partitions
		for p := range partitions {
			k.partitions[memoryID(t, p)] = &memoryPartition{}
		}
	}
	return k
}

func memoryID(topic string, p int32) connectors.PartitionID {
	return connectors.PartitionID{Topic: topic, TopicID: fmt.Sprintf("%032x", xxhash.Sum64String(topic)), Partition: p}
}

func (k *memoryKafka) partitionOf(topic string, p int32) *memoryPartition {
	return k.partitions[memoryID(topic, p)]
}

// addRecord appends an unpublished record. All published ones must have been fetched.
func (p *memoryPartition) addRecord(value []byte) {
	p.bytes = append(p.bytes, value...)
	p.ends = append(p.ends, len(p.bytes))
}

// dropRecords frees all records. They must have been applied.
func (p *memoryPartition) dropRecords() {
	p.first = p.endOffset()
	p.bytes, p.ends = make([]byte, 0, len(p.bytes)), p.ends[:0]
}

// endOffset is the offset after the last record.
func (p *memoryPartition) endOffset() int64 { return p.first + int64(len(p.ends)) }

func (p *memoryPartition) valueAt(n int64) []byte {
	from := 0
	if n -= p.first; n > 0 {
		from = p.ends[n-1]
	}
	return p.bytes[from:p.ends[n]:p.ends[n]]
}

// publishRecords makes the next n records visible. Call wakeFetchers afterwards.
func (p *memoryPartition) publishRecords(n int) { p.published.Add(int64(n)) }

func (k *memoryKafka) wakeFetchers() {
	for _, f := range *k.fetchers.Load() {
		if f.reading.Load() {
			f.wakeUp()
		}
	}
}

// memorySink is one leader's connectors.Sink.
type memorySink struct {
	k     *memoryKafka
	node  string
	epoch int64
}

var _ connectors.Sink = (*memorySink)(nil)

func (k *memoryKafka) newSink(node string) *memorySink { return &memorySink{k: k, node: node} }

// Open implements connectors.Sink. It fences all sinks opened earlier.
func (s *memorySink) Open(context.Context, int64) (connectors.Progress, error) {
	s.k.mu.Lock()
	defer s.k.mu.Unlock()
	s.k.epoch++
	s.epoch = s.k.epoch
	s.k.opened(s.node)
	return connectors.Progress{Through: maps.Clone(s.k.through), Offset: s.k.offset}, nil
}

// Send implements connectors.Sink.
func (s *memorySink) Send(_ context.Context, _ int, records []connectors.OutRecord, through map[uint16]uint64) (int64, error) {
	s.k.mu.Lock()
	defer s.k.mu.Unlock()
	if s.epoch != s.k.epoch {
		return 0, connectors.ErrFenced
	}
	for i := range records {
		s.k.delivered(&records[i])
	}
	maps.Copy(s.k.through, through)
	s.k.offset += int64(len(through))
	return s.k.offset, nil
}

// Slots implements connectors.Sink.
func (s *memorySink) Slots() int { return 1 }

// Close implements connectors.Sink.
func (s *memorySink) Close() {}
