package kafka

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"anabranch.dev/connectors"
)

// describeTopics returns the ids, partition counts and start offsets of the topics that exist.
// Like the other lookups here, it serves Admin, Fetcher and Sink, and changes nothing.
func describeTopics(ctx context.Context, adm *kadm.Client, topics []string) ([]connectors.TopicInfo, error) {
	if len(topics) == 0 {
		return nil, nil // an empty list would ask for all topics
	}
	details, err := listTopics(ctx, adm, topics)
	if err != nil {
		return nil, fmt.Errorf("describe topics: %w", err)
	}
	var present, denied []string
	for _, name := range topics {
		d, ok := details[name]
		switch {
		case !ok || errors.Is(d.Err, kerr.UnknownTopicOrPartition):
		case errors.Is(d.Err, kerr.TopicAuthorizationFailed):
			denied = append(denied, name)
		case d.Err != nil:
			return nil, fmt.Errorf("describe topic %s: %w", name, d.Err)
		case d.ID == kadm.TopicID{}:
			return nil, fmt.Errorf("describe topic %s: %w", name, errNoTopicIDs)
		default:
			present = append(present, name)
		}
	}
	var denial error
	if len(denied) > 0 {
		denial = &connectors.DeniedError{Topics: denied}
	}
	if len(present) == 0 {
		return nil, denial
	}
	starts, err := adm.ListStartOffsets(ctx, present...)
	if !isAnswered(err) {
		return nil, fmt.Errorf("list start offsets: %w", err)
	}
	infos := make([]connectors.TopicInfo, 0, len(present))
	for _, name := range present {
		d := details[name]
		info := connectors.TopicInfo{Name: name, TopicID: topicIDText(d.ID), Partitions: int32(len(d.Partitions))}
		for p := range info.Partitions {
			start := int64(connectors.UnknownStart)
			if o, ok := starts.Lookup(name, p); ok && o.Err == nil {
				start = o.Offset
			}
			info.Starts = append(info.Starts, start)
		}
		infos = append(infos, info)
	}
	return infos, denial
}

// listOffset returns one partition's offset from a listing, ignoring errors of other partitions.
func listOffset(ctx context.Context, list func(context.Context, ...string) (kadm.ListedOffsets, error), id connectors.PartitionID) (int64, error) {
	listed, err := list(ctx, id.Topic)
	o, ok := listed.Lookup(id.Topic, id.Partition)
	switch {
	case ok:
		return o.Offset, o.Err
	case err != nil:
		return 0, err
	}
	return 0, errors.New("the topic has no such partition")
}

// listEnds returns the last stable offset of a partition and its end.
func listEnds(ctx context.Context, adm *kadm.Client, id connectors.PartitionID) (stable, last int64, err error) {
	if stable, err = listOffset(ctx, adm.ListCommittedOffsets, id); err != nil {
		return 0, 0, fmt.Errorf("stable offset of %s partition %d: %w", id.Topic, id.Partition, err)
	}
	if last, err = listOffset(ctx, adm.ListEndOffsets, id); err != nil {
		return 0, 0, fmt.Errorf("end offset of %s partition %d: %w", id.Topic, id.Partition, err)
	}
	return stable, last, nil
}

// listBounds returns the first offset of a partition and its last stable one.
func listBounds(ctx context.Context, adm *kadm.Client, id connectors.PartitionID) (start, stable int64, err error) {
	if start, err = listOffset(ctx, adm.ListStartOffsets, id); err != nil {
		return 0, 0, fmt.Errorf("start offset: %w", err)
	}
	if stable, err = listOffset(ctx, adm.ListCommittedOffsets, id); err != nil {
		return 0, 0, fmt.Errorf("stable offset: %w", err)
	}
	return start, stable, nil
}

// topicIDText writes a topic id as in connectors.PartitionID: 32 hex digits.
func topicIDText(id [16]byte) string { return hex.EncodeToString(id[:]) }

// parseTopicID is the inverse of topicIDText.
func parseTopicID(text string) (id [16]byte, ok bool) {
	b, err := hex.DecodeString(text)
	if err != nil || len(b) != len(id) {
		return id, false
	}
	return [16]byte(b), true
}

// isAnswered reports whether any broker has answered. An unreachable one hides only its own partitions.
func isAnswered(err error) bool {
	some, isPartial := errors.AsType[*kadm.ShardErrors](err)
	return err == nil || isPartial && !some.AllFailed
}
