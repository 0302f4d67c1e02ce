package connectors

import "context"

// StateReaderOpener is a [Sink] whose state topics can be republished.
type StateReaderOpener interface {
	// OpenStateReader may be called during any other call. The reader has connections of its own.
	OpenStateReader() (StateReader, error)
}

// StateReader reads a cluster's own state topics, one call at a time.
type StateReader interface {
	// FindTopicIDs returns the ids of the topics, by name. It leaves out a topic that is missing, or hidden by an ACL.
	FindTopicIDs(ctx context.Context, topics []string) (map[string]string, error)
	// CreateTopic creates a state topic unless it exists, and checks that it can be written.
	CreateTopic(ctx context.Context, topic string) error
	// ReadTopic visits the committed records up to the present end of each partition. The value of a tombstone is nil.
	// The bytes are valid only during the visit. If a permission is missing, the error is a [RefusedError].
	ReadTopic(ctx context.Context, topic string, visit func(key, value []byte)) error
	Close()
}

// Republisher is a [Cluster] that can make its state topics equal to its state again.
type Republisher interface {
	// RepublishTopics starts to republish the topics, or all state topics that are switched on. It does not wait.
	RepublishTopics(ctx context.Context, topics []string) error
	// DescribeStateTopics returns the progress of every state topic.
	DescribeStateTopics(ctx context.Context) ([]StateTopicProgress, error)
}

// StateTopicProgress says how far a state topic is republished, in one group or in all.
type StateTopicProgress struct {
	Topic    string // Kafka's name
	IsOn     bool
	Shards   int
	Walked   int    // shards whose records were all published again
	Finished int    // of those, the shards whose stale keys were deleted too
	Problem  string // why the work cannot continue, and what to do
}
