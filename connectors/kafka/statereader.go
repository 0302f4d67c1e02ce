package kafka

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"anabranch.dev/connectors"
)

// stateReader implements [connectors.StateReader].
type stateReader struct {
	*Admin
	cfg Config
}

var _ connectors.StateReaderOpener = (*Sink)(nil)

// OpenStateReader implements [connectors.StateReaderOpener]. The sink need not be open.
func (s *Sink) OpenStateReader() (connectors.StateReader, error) {
	admin, err := NewAdmin(s.cfg)
	if err != nil {
		return nil, err
	}
	return &stateReader{admin, s.cfg}, nil
}

// FindTopicIDs implements [connectors.StateReader].
func (r *stateReader) FindTopicIDs(ctx context.Context, topics []string) (map[string]string, error) {
	ctx, cancel := context.WithTimeout(ctx, r.cfg.TransactionTimeout)
	defer cancel()
	details, err := listTopics(ctx, r.adm, topics)
	if err != nil {
		return nil, fmt.Errorf("look up the state topics: %w", err)
	}
	ids := map[string]string{}
	for name, d := range details {
		switch {
		case d.Err == nil:
			ids[name] = topicIDText(d.ID)
		case !errors.Is(d.Err, kerr.UnknownTopicOrPartition) && !errors.Is(d.Err, kerr.TopicAuthorizationFailed):
			return nil, fmt.Errorf("look up topic %s: %w", name, d.Err)
		}
	}
	return ids, nil
}

// CreateTopic implements [connectors.StateReader].
func (r *stateReader) CreateTopic(ctx context.Context, topic string) error {
	i := slices.IndexFunc(r.cfg.Outputs, func(t Topic) bool { return t.Name == topic })
	if i < 0 {
		return fmt.Errorf("topic %s is not one of the sink's outputs", topic)
	}
	ctx, cancel := context.WithTimeout(ctx, r.cfg.TransactionTimeout)
	defer cancel()
	return r.PrepareOutput(ctx, r.cfg.Outputs[i])
}

// stateFetchBytes is small, so that decoding a response rarely delays a decision. A response still has a whole batch.
const stateFetchBytes = 128 << 10

// ReadTopic implements [connectors.StateReader].
func (r *stateReader) ReadTopic(ctx context.Context, topic string, visit func(key, value []byte)) error {
	cfg := r.cfg
	cfg.FetchBytes = min(cfg.FetchBytes, stateFetchBytes)
	err := ReadSince(ctx, cfg, []string{topic}, 0, func(id connectors.PartitionID, record *connectors.RawRecord) error {
		if record.TooLarge {
			return fmt.Errorf("partition %d: the batch at offset %d is too large to read", id.Partition, record.Offset)
		}
		if record.Key != nil { // no tombstone can delete a record without a key
			visit(record.Key, record.Value)
		}
		return nil
	})
	if errors.Is(err, kerr.TopicAuthorizationFailed) {
		return r.cfg.markRefused(nameTopicRight(kerr.TopicAuthorizationFailed, "Read", topic))
	}
	return err
}
