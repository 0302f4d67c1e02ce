package connectors

import (
	"context"
	"errors"

	"anabranch.dev/state"
)

// ErrKafkaReplaced means that the brokers belong to another Kafka cluster than the one that a group has delivered to.
var ErrKafkaReplaced = errors.New("the Kafka cluster was replaced")

// ClusterIdentifier is a [Fetcher] or [Sink] that can tell Kafka clusters apart.
type ClusterIdentifier interface {
	// IdentifyCluster returns the id of the cluster that the brokers belong to, or "" if it has none.
	// It may be called during any other call.
	IdentifyCluster(ctx context.Context) (string, error)
}

// OutputReader is a [Sink] that can read its topics back.
type OutputReader interface {
	// ReadOutput indexes the committed records that were decided from a log time on, and some earlier ones.
	ReadOutput(ctx context.Context, topics []string, since state.Time) (OutputIndex, error)
}

// OutputIndex knows which records the output topics had when they were read.
type OutputIndex interface {
	Contains(r *OutRecord) bool
	// HasNewer reports whether a record with the same topic and key was decided at a later time.
	HasNewer(r *OutRecord) bool
	// PartitionOf returns the partition to which a sink writes the record.
	PartitionOf(r *OutRecord) int32
}

// KafkaSwitcher is a [Cluster] that can continue after its Kafka, or part of it, was lost.
type KafkaSwitcher interface {
	// SwitchKafka continues on a mirror of the topics. The work outlasts the call. While it is not done, repeat the
	// call with the same request.
	SwitchKafka(ctx context.Context, q SwitchRequest) (SwitchReport, error)
	// AcceptGaps resumes the inputs that have stopped at records which Kafka no longer has. Without topics, it
	// accepts the gaps of all topics.
	AcceptGaps(ctx context.Context, topics []string, dryRun bool) ([]Gap, error)
}

// SwitchRequest asks for a switch to the Kafka cluster that the nodes are configured for.
type SwitchRequest struct {
	ID     string // chosen by the caller
	DryRun bool
	Resend []string          // output topics whose missing records are resent, besides those that the topology names
	Starts map[string]string // by input topic, where to resume instead of searching; see [ParseStart]
}

// SwitchReport says what a switch has done or, in a dry run, would do.
type SwitchReport struct {
	Done     bool   // otherwise the other fields are empty
	Cluster  string // the id of the Kafka cluster that the nodes reach
	Groups   []int  // whose delivery moves to that cluster
	Inputs   []ResumedInput
	Outputs  []ComparedOutput
	Warnings []string
}

// How the offset of a [ResumedInput] was chosen.
const (
	ResumeMatched = "matched" // the last applied record is in the mirror
	ResumeBehind  = "behind"  // the mirror lacks the last applied record
	ResumeByTime  = "by_time" // the partition has no bookmark, but was at its end at a known time
	ResumeUnread  = "unread"  // nothing of the partition was read
	ResumeGiven   = "given"   // by the request
)

// ResumedInput says where an input partition continues in the mirror.
type ResumedInput struct {
	Topic     string
	Partition int32
	Method    string
	OldOffset int64 // the next offset in the partition that was lost
	Offset    int64 // the next offset in the mirror
	End       int64
	// CompleteThrough is the highest timestamp of the records that were applied or are in the mirror, or 0.
	CompleteThrough state.Time
}

// ComparedOutput says which records of an output topic the mirror lacked.
type ComparedOutput struct {
	Topic       string
	Checked     int64      // records that were looked for
	Resent      int64      // missing records that are sent again
	Missing     int64      // missing records that are not
	From, Until state.Time // when the first and the last of all missing records were decided
	// IsUnchecked says that records from before the copies may be missing too. MirroredUntil is then the earliest of
	// the partitions' last timestamps, or 0 for an empty topic.
	IsUnchecked   bool
	MirroredUntil state.Time
}

// Gap is a loss of input records.
type Gap struct {
	Topic     string
	Partition int32
	Reason    string // retention or topic_recreated
	From      int64  // the first offset that was not read
	Resume    int64  // the offset at which reading continues
	// HasOldRecords says that a re-created partition begins with a record that may have been applied.
	HasOldRecords bool
}
