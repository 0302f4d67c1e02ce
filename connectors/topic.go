package connectors

import (
	"context"
	"errors"

	"anabranch.dev/state"
)

// Topic is a Kafka topic that the cluster was told to read, and how.
type Topic struct {
	Name    string // in Kafka
	Input   string // the alias of the plan's topic whose events it brings
	Start   string // see [ParseStart]
	Mapping string // in JSON; empty if the records are events already
	Version uint64 // counts the changes of this topic, from 1
}

// TopicKeeper is a [Cluster] whose topics can be changed while it runs.
type TopicKeeper interface {
	// ListTopics returns the topics that were put, by name.
	ListTopics(ctx context.Context) ([]Topic, error)
	// PutTopic adds a topic or replaces its mapping, and returns it as it is stored.
	PutTopic(ctx context.Context, t Topic) (Topic, error)
	// RemoveTopic stops reading a topic. One of the nodes' configuration only loses its mapping.
	RemoveTopic(ctx context.Context, name string) error
}

// ErrTopicInvalid means that a [Topic] is refused as it is.
var ErrTopicInvalid = errors.New("topic change rejected")

// Preparer is a [Decoder] that must fetch something, such as a schema, before it can decode a record.
// It is safe for concurrent use.
type Preparer interface {
	// IsPrepared reports whether the record can be decoded now. It does no I/O.
	IsPrepared(r *RawRecord) bool
	// Prepare fetches what the record needs, or learns that it does not exist. After an error the record has to wait.
	Prepare(ctx context.Context, r *RawRecord) error
}

// Compiler is a [Preparer] that compiles what it has fetched, which can take seconds and can't be interrupted.
type Compiler interface {
	// IsCompiling reports whether a call of Prepare is compiling what the record needs. It does no I/O.
	IsCompiling(r *RawRecord) bool
}

// NewChecker is a [Decoder] of a mapping that goes on working where it is stored, but may be refused where it is new.
type NewChecker interface {
	// CheckNew returns why the mapping must not be stored at a feature level, beside the topics that were put, or nil.
	CheckNew(level uint64, others []Topic) error
}

// ErrUnprepared is the error of a [Fetch] whose next record waits for its [Preparer].
var ErrUnprepared = errors.New("a record can't be decoded yet")

// EndFinder is a [Fetcher] that knows where partitions end. Any goroutine may ask it.
type EndFinder interface {
	// FindEnds returns, by partition, the offset after the last record, even if its transaction is still open.
	// A partition without a leader is left out.
	FindEnds(ctx context.Context, topic string) (map[int32]int64, error)
}

// OffsetFinder is a [Fetcher] that can search by time. Any goroutine may do so.
type OffsetFinder interface {
	// FindOffsets returns, by partition, the first offset whose timestamp is at least a time, or else the
	// partition's end. A partition without a leader is left out.
	FindOffsets(ctx context.Context, topic string, from state.Time) (map[int32]int64, error)
}
