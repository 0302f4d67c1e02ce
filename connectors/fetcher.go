package connectors

import (
	"context"
	"errors"
	"strings"
	"time"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// Fetcher reads records, read_committed, with control records kept, and never
// resets an offset by itself. It is safe for use by one goroutine, Close and
// Describe by any.
type Fetcher interface {
	// Describe looks topics up; a missing one is left out. One partition that
	// has no leader does not hide the others. Nor does a topic without rights: the
	// others are returned together with a [DeniedError].
	Describe(ctx context.Context, topics []string) ([]TopicInfo, error)
	// Assign starts (or restarts) a partition at an offset.
	Assign(p PartitionID, offset int64)
	// Remove stops a partition.
	Remove(p PartitionID)
	// Pause and Resume stop and go on fetching a partition without losing its
	// position.
	Pause(p PartitionID)
	Resume(p PartitionID)
	// Poll waits for records of any partition, or for a partition to reach
	// its end, until ctx ends. A partition at its end is reported again at
	// least every second, with no records; see also [Fetch.Wait].
	Poll(ctx context.Context) ([]Fetch, error)
	// ReadOne reads a single record again, for re-drive.
	ReadOne(ctx context.Context, p PartitionID, offset int64) (RawRecord, error)
	// CommitOffsets tells a Kafka consumer group how far we are, for lag
	// dashboards only.
	CommitOffsets(ctx context.Context, next map[PartitionID]int64) error
	Close()
}

// Recycler is a [Fetcher] that can use the memory of a fetch's records again, once its caller is done with them.
type Recycler interface {
	RecycleRecords(records []RawRecord)
}

// PartitionID names a partition of an input topic by its Kafka name and id.
type PartitionID struct {
	Topic     string // Kafka's topic name
	TopicID   string // Kafka's UUID, 32 hex digits
	Partition int32
}

// Header is one record header.
type Header struct {
	Key   string
	Value []byte
}

// RawRecord is one Kafka record. Control records have no value and only move
// the position.
type RawRecord struct {
	Offset  int64
	Key     []byte
	Value   []byte // nil: a tombstone
	Headers []Header
	Control bool
	// TooLarge marks a placeholder for a batch that was too large to decompress. Only Offset is set.
	TooLarge bool
	// Partition is set only for the decoder of a mapping.
	Partition int32
	// Time is the Kafka timestamp. It is the event time of a tombstone, and of a CloudEvent without one.
	Time state.Time
	// IsAppendTime says that the broker set Time, and not the producer.
	IsAppendTime bool
	// Unpacked is set by a [Decoder] that expands Value: the bytes that budgets should count.
	Unpacked int
	// OnUnknown, if set, is called by a [Decoder] with each field that it ignores in the event that it emits next.
	// A value that means nothing in its field is told as field=value.
	OnUnknown func(field string)
	// Pushed marks a request's body. A [Decoder] may allow it more bytes, since its sender can't split it.
	Pushed bool
	// AccountPrefix is put before each identifier of the type account, for a sender whose users' ids may equal another's.
	// It is a brand and a colon, and every identifier gets that brand.
	AccountPrefix string
	// KeepsFormerPseudonyms asks for the pseudonyms of release 0.4.0, to recognise a repeat of what was sent then.
	KeepsFormerPseudonyms bool
}

// Fetch is what one poll returned for one partition.
type Fetch struct {
	Partition PartitionID
	Records   []RawRecord
	// From is where this fetch began: the offset of the last Assign, or the previous Position. It
	// identifies stale fetches that were in flight during an Assign.
	From int64
	// Position is where the next fetch begins and Stable the last stable
	// offset known: Position ≥ Stable means read to the end.
	Position int64
	Stable   int64
	// AsOf is when Stable was current, and Wait how long the broker may hold the next request if
	// nothing comes. Without AsOf, they are now and a second.
	AsOf time.Time
	Wait time.Duration
	// Err is ErrOutOfRange when the offset is gone (Start is then the first one left), or
	// ErrTopicChanged when the topic was re-created. Both unassign the partition; see Final. Any
	// other error has persisted for seconds, and the partition is retried.
	Err   error
	Start int64
}

// Final reports whether Err has unassigned the partition.
func (f *Fetch) Final() bool {
	return errors.Is(f.Err, ErrOutOfRange) || errors.Is(f.Err, ErrTopicChanged)
}

// TopicInfo describes an existing topic.
type TopicInfo struct {
	Name       string
	TopicID    string
	Partitions int32
	Starts     []int64 // first offset of each partition, or UnknownStart
}

// DeniedError lists topics on which the client has no right at all. Kafka does not even say
// whether they exist.
type DeniedError struct{ Topics []string }

func (e *DeniedError) Error() string {
	return "no right to Describe topic " + strings.Join(e.Topics, ", ")
}

// SplitDenied returns the topics of a [DeniedError], or any other error unchanged.
func SplitDenied(err error) (denied []string, other error) {
	if e, ok := errors.AsType[*DeniedError](err); ok {
		return e.Topics, nil
	}
	return nil, err
}

// UnknownStart is the start of a partition that has no leader.
const UnknownStart = -1

// Errors of fetchers and sinks.
var (
	// ErrOutOfRange: the offset was never there or is gone by retention.
	ErrOutOfRange = errors.New("offset out of range")
	// ErrTopicChanged: the topic of this name has a new id.
	ErrTopicChanged = errors.New("topic was re-created")
	// ErrTopicMissing: there is no topic of this name.
	ErrTopicMissing = errors.New("topic is missing")
	// ErrFenced: a newer leader has taken the transactional id over.
	ErrFenced = errors.New("fenced by a newer leader")
	// ErrMaybe: it is not known whether the transaction committed. Read the
	// progress back before sending again.
	ErrMaybe = errors.New("outcome unknown")
	// ErrPermanent: sending again can't help (a record too large for the
	// topic, a topic that denies access). Delivery stops visibly, unless it is
	// a [RefusedError].
	ErrPermanent = errors.New("not retryable")
	// ErrProgressLost: the record of how far the outboxes are delivered is deleted or truncated.
	// Such errors also wrap ErrPermanent. See [ProgressKeeper].
	ErrProgressLost = errors.New("progress is lost")
)

// Decoder turns a record's bytes into events. It is a pure function of the
// record: the same bytes give the same events on any node. A record that can't
// be decoded gives one event with Reject set. It never keeps raw identifiers.
type Decoder interface {
	// Decode calls emit for each event of the record, in order. topic is the
	// alias. mark is set for a replay mark: nothing before its time follows.
	Decode(topic string, r *RawRecord, emit func(e operators.Event)) (mark operators.Mark)
}
