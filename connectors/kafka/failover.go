package kafka

import (
	"context"
	"fmt"
	"time"

	"github.com/cespare/xxhash/v2"
	"github.com/twmb/franz-go/pkg/kgo"

	"anabranch.dev/connectors"
	"anabranch.dev/state"
)

var (
	_ connectors.ClusterIdentifier = (*Fetcher)(nil)
	_ connectors.ClusterIdentifier = (*Sink)(nil)
	_ connectors.OutputReader      = (*Sink)(nil)
)

// IdentifyCluster implements [connectors.ClusterIdentifier]. Any goroutine may call it.
func (f *Fetcher) IdentifyCluster(ctx context.Context) (string, error) {
	return identifyCluster(ctx, f.clients[silent])
}

// IdentifyCluster implements [connectors.ClusterIdentifier]. The sink need not be open.
func (s *Sink) IdentifyCluster(ctx context.Context) (string, error) {
	client, err := s.cfg.newClient()
	if err != nil {
		return "", err
	}
	defer client.Close()
	ctx, cancel := context.WithTimeout(ctx, s.cfg.TransactionTimeout)
	defer cancel()
	id, err := identifyCluster(ctx, client)
	if err != nil {
		return "", fmt.Errorf("group %d: %w", s.group, s.cfg.markRefused(err))
	}
	return id, nil
}

// identifyCluster asks a broker directly, because cached metadata may be the previous cluster's.
func identifyCluster(ctx context.Context, client *kgo.Client) (string, error) {
	response, err := newBrokersRequest().RequestWith(ctx, client)
	switch {
	case err != nil:
		return "", fmt.Errorf("look up the cluster id: %w", err)
	case response.ClusterID == nil:
		return "", nil
	}
	return *response.ClusterID, nil
}

// outputIndex implements [connectors.OutputIndex] with a hash of each record's identity.
type outputIndex struct {
	records    map[uint64]struct{}
	latest     map[uint64]int64 // by hash of topic and key, when the last record was decided
	partitions map[string]int32 // by topic
	byKey      kgo.TopicPartitioner
}

// ReadOutput implements [connectors.OutputReader]. A missing topic counts as empty.
func (s *Sink) ReadOutput(ctx context.Context, topics []string, since state.Time) (connectors.OutputIndex, error) {
	f, err := NewFetcher(s.cfg)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	infos, err := f.Describe(ctx, topics)
	if err != nil {
		return nil, err
	}
	index := &outputIndex{records: map[uint64]struct{}{}, latest: map[uint64]int64{}, partitions: map[string]int32{},
		byKey: kgo.StickyKeyPartitioner(nil).ForTopic("")}
	for _, info := range infos {
		index.partitions[info.Name] = info.Partitions
	}
	err = ReadSince(ctx, s.cfg, topics, since, func(id connectors.PartitionID, r *connectors.RawRecord) error {
		index.records[hashIdentity(id.Topic, r.Key, r.Value, r.Headers)] = struct{}{}
		// The last record counts, and not the highest time, because log time may have been set back.
		index.latest[hashKey(id.Topic, r.Key)] = readDecisionTime(r.Headers)
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("read the output topics: %w", s.cfg.markRefused(err))
	}
	return index, nil
}

// hashIdentity goes by a record's [recordID], because a later build may encode the same record differently. A record
// without an id is identified by its content.
func hashIdentity(topic string, key, value []byte, headers []connectors.Header) uint64 {
	if r := recordIDOf(headers); r.id != "" {
		return xxhash.Sum64String(topic + "\x00" + r.id + "\x00" + r.time)
	}
	return xxhash.Sum64String(topic + "\x00" + string(key) + "\x00" + string(value))
}

func hashKey(topic string, key []byte) uint64 {
	return xxhash.Sum64String(topic + "\x00" + string(key))
}

// readDecisionTime returns microseconds, or 0 if the headers have no valid time.
func readDecisionTime(headers []connectors.Header) int64 {
	decided, err := time.Parse(time.RFC3339Nano, recordIDOf(headers).time)
	if err != nil {
		return 0
	}
	return decided.UnixMicro()
}

// HasNewer implements [connectors.OutputIndex].
func (x *outputIndex) HasNewer(r *connectors.OutRecord) bool {
	decided := readDecisionTime(r.Headers)
	latest := x.latest[hashKey(r.Topic, r.Key)]
	return decided != 0 && latest > decided && latest <= time.Now().UnixMicro()
}

// Contains implements [connectors.OutputIndex].
func (x *outputIndex) Contains(r *connectors.OutRecord) bool {
	_, found := x.records[hashIdentity(r.Topic, r.Key, r.Value, r.Headers)]
	return found
}

// PartitionOf implements [connectors.OutputIndex].
func (x *outputIndex) PartitionOf(r *connectors.OutRecord) int32 {
	return int32(x.byKey.Partition(&kgo.Record{Key: r.Key}, int(max(x.partitions[r.Topic], 1))))
}
