package kafka

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"anabranch.dev/connectors"
)

// A Fetcher reads partitions with plain fetch requests, at most one in flight per [link]. It
// implements [connectors.Fetcher]. Its state belongs to the calling goroutine; requests in
// flight only send their results.
type Fetcher struct {
	cfg          Config
	clients      [2]*kgo.Client // by class: a client has one connection for fetching from a broker
	adm          *kadm.Client
	decompressor kgo.Decompressor
	records      recordPool
	spare        spareRecords

	// Requests end with this context, which Close cancels.
	ctx     context.Context
	cancel  context.CancelFunc
	closing sync.Mutex     // guards starting a request against Close
	pending sync.WaitGroup // requests in flight

	partitions map[connectors.PartitionID]*partition
	order      []*partition  // request order; a request's first partition moves to the end
	busy       map[link]bool // with a request in flight
	results    chan fetchResult
	ready      []connectors.Fetch // for the next Poll to return
	held       []fetchResult      // see holdResult

	lookupFailures int // consecutive failed leader lookups
	nextLookup     time.Time
}

var errClosed = errors.New("fetcher is closed")

// reportEvery is how often a partition at its end is reported again; one long poll may come in
// between. Records of other partitions wait for one that has been silent for about a second.
const reportEvery = 150 * time.Millisecond

var _ connectors.Fetcher = (*Fetcher)(nil)

// A partition is the fetch state of an assigned partition.
type partition struct {
	id       connectors.PartitionID
	topicID  [16]byte
	position int64
	stable   int64
	// generation grows whenever responses in flight become stale.
	generation   uint64
	inFlight     [2]uint64 // by class: the generation that a request in flight asks for, or 0
	moved        time.Time // when the position last advanced
	leader       int32     // broker id, noLeader while unknown
	paused       bool
	reported     time.Time // when Poll last returned it
	failures     int       // consecutive
	failingSince time.Time // time of the first of them
	retryAt      time.Time // no lookup of the leader before this
}

// noLeader: the leader of a partition must be looked up.
const noLeader = int32(-1)

// NewFetcher prepares a fetcher. Nothing is dialled before the first call.
func NewFetcher(cfg Config) (*Fetcher, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	cfg = cfg.withDefaults()
	client, err := cfg.newClient(kgo.MaxDecompressBatchBytes(cfg.maxDecompressedBytes))
	if err != nil {
		return nil, err
	}
	second, err := cfg.newClient()
	if err != nil {
		client.Close()
		return nil, err
	}
	ctx, cancel := context.WithCancel(context.Background())
	return &Fetcher{
		cfg:          cfg,
		clients:      [2]*kgo.Client{silent: client, active: second},
		adm:          kadm.NewClient(client),
		decompressor: client.OptValue(kgo.WithDecompressor).(kgo.Decompressor), // the bounded one
		ctx:          ctx,
		cancel:       cancel,
		partitions:   map[connectors.PartitionID]*partition{},
		busy:         map[link]bool{},
		results:      make(chan fetchResult),
	}, nil
}

// Close ends requests in flight and waits for them.
func (f *Fetcher) Close() {
	f.closing.Lock()
	f.cancel()
	f.closing.Unlock()
	f.pending.Wait()
	f.clients[silent].Close()
	f.clients[active].Close()
}

// Describe looks topics up; a missing one is left out.
func (f *Fetcher) Describe(ctx context.Context, topics []string) ([]connectors.TopicInfo, error) {
	return describeTopics(ctx, f.adm, topics)
}

// Assign starts or restarts a partition at an offset. Responses to earlier requests are dropped.
func (f *Fetcher) Assign(id connectors.PartitionID, offset int64) {
	f.Remove(id)
	topicID, ok := parseTopicID(id.TopicID)
	if !ok {
		f.ready = append(f.ready, connectors.Fetch{
			Partition: id, From: offset, Position: offset,
			// %.0w wraps the sentinel without its text, which does not fit here.
			Err: fmt.Errorf("topic id %q is malformed: it must be 32 hex digits%.0w",
				id.TopicID, connectors.ErrTopicChanged),
		})
		return
	}
	p := &partition{id: id, topicID: topicID, position: offset, generation: 1, leader: noLeader}
	f.partitions[id] = p
	f.order = append(f.order, p)
	f.nextLookup = time.Time{}
}

// Remove stops a partition.
func (f *Fetcher) Remove(id connectors.PartitionID) {
	p := f.partitions[id]
	if p == nil {
		return
	}
	delete(f.partitions, id)
	f.order = slices.DeleteFunc(f.order, func(other *partition) bool { return other == p })
}

// Pause stops fetching a partition. What is in flight waits for Resume, or is read again.
func (f *Fetcher) Pause(id connectors.PartitionID) {
	if p := f.partitions[id]; p != nil {
		p.paused = true
	}
}

// Resume goes on where Pause stopped.
func (f *Fetcher) Resume(id connectors.PartitionID) {
	if p := f.partitions[id]; p != nil {
		p.paused = false
	}
}

// Poll waits for records, for a partition to reach its end, or for a partition's failure. It
// returns an error when ctx ends or no broker is reachable. It backs off by itself, so it may
// be called again at once.
func (f *Fetcher) Poll(ctx context.Context) ([]connectors.Fetch, error) {
	for {
		f.releaseHeld(ctx)
		err := f.lookUpLeaders(ctx)
		if out := f.ready; len(out) > 0 {
			f.ready = nil
			return out, nil
		}
		if err != nil {
			return nil, err
		}
		f.sendRequests()
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-f.ctx.Done():
			return nil, errClosed
		case <-f.lookupTimer():
		case a := <-f.results:
			f.releaseLink(&a)
			fetches := f.handleResult(ctx, &a)
			// The next request is in flight while the caller handles this response.
			f.sendRequests()
			if len(fetches) > 0 {
				return fetches, nil
			}
		}
	}
}

// lookupTimer fires when leaders may be looked up again, if any is unknown.
func (f *Fetcher) lookupTimer() <-chan time.Time {
	var first *partition
	for _, p := range f.order {
		if p.leader == noLeader && (first == nil || p.retryAt.Before(first.retryAt)) {
			first = p
		}
	}
	if first == nil {
		return nil
	}
	return time.After(max(time.Until(f.nextLookup), time.Until(first.retryAt)))
}

// ReadOne reads a single record again.
func (f *Fetcher) ReadOne(ctx context.Context, id connectors.PartitionID, offset int64) (connectors.RawRecord, error) {
	fail := func(err error) (connectors.RawRecord, error) {
		return connectors.RawRecord{}, fmt.Errorf("read %s partition %d offset %d: %w", id.Topic, id.Partition, offset, nameTopicRight(err, "Read", id.Topic))
	}
	topicID, ok := parseTopicID(id.TopicID)
	if !ok {
		return fail(connectors.ErrTopicChanged)
	}
	details, err := f.adm.ListTopics(ctx, id.Topic)
	if err != nil {
		return fail(err)
	}
	detail := details[id.Topic]
	if errors.Is(detail.Err, kerr.UnknownTopicOrPartition) || detail.Err == nil && [16]byte(detail.ID) != topicID {
		return fail(connectors.ErrTopicChanged) // the one that had the record is gone
	}
	if detail.Err != nil {
		return fail(detail.Err)
	}
	p := &partition{id: id, topicID: topicID, position: offset, leader: detail.Partitions[id.Partition].Leader}
	fetch, err := f.fetchOnce(ctx, p)
	if err != nil {
		return fail(err)
	}
	if len(fetch.Records) == 0 || fetch.Records[0].Offset != offset || fetch.Records[0].Control {
		// Compacted away, aborted, or never a record.
		return fail(connectors.ErrOutOfRange)
	}
	return fetch.Records[0], nil
}

// CommitOffsets tells the consumer group how far we are.
func (f *Fetcher) CommitOffsets(ctx context.Context, next map[connectors.PartitionID]int64) error {
	if len(next) == 0 {
		return nil
	}
	var offsets kadm.Offsets
	for id, offset := range next {
		offsets.AddOffset(id.Topic, id.Partition, offset, -1)
	}
	results, err := f.adm.CommitOffsets(ctx, f.cfg.Group, offsets)
	for _, r := range results.Sorted() {
		err = cmp.Or(err, nameTopicRight(r.Err, "Read", r.Topic))
	}
	if errors.Is(err, kerr.GroupAuthorizationFailed) {
		return fmt.Errorf("commit offsets: no right to Read group %s: %w", f.cfg.Group, err)
	}
	if err != nil {
		return fmt.Errorf("commit offsets of group %s: %w", f.cfg.Group, err)
	}
	return nil
}
