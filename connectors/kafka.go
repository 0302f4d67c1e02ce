package connectors

import (
	"context"
	"errors"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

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
	// TooLarge stands for a whole batch that was not unpacked, and has nothing but an
	// offset: it would have taken too much memory.
	TooLarge bool
	// Time is the record's Kafka timestamp: when a tombstone, which has no
	// envelope, happened.
	Time state.Time
}

// Fetch is what one poll returned for one partition.
type Fetch struct {
	Partition PartitionID
	Records   []RawRecord
	// From is where this fetch began: the offset of the last Assign, or the
	// Position of the fetch before. It tells a fetch that was on its way when
	// the partition was assigned anew from one that follows.
	From int64
	// Position is where the next fetch begins and Stable the last stable
	// offset known: Position ≥ Stable means read to the end.
	Position int64
	Stable   int64
	// Err is ErrOutOfRange when the asked offset is gone (Start is then the
	// first that is left), or ErrTopicChanged when the topic was re-created: the
	// partition is no longer assigned then, see Final. Any other error has lasted
	// for seconds, and the partition is tried again.
	Err   error
	Start int64
}

// Final reports whether the partition is no longer assigned because of Err: what was asked
// for is gone.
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

// UnknownStart is the start of a partition that can't say it: it has no leader.
const UnknownStart = -1

// Errors of fetchers and sinks.
var (
	// ErrOutOfRange: the offset was never there or is gone by retention.
	ErrOutOfRange = errors.New("offset out of range")
	// ErrTopicChanged: the topic id under this name is another one now.
	ErrTopicChanged = errors.New("topic was re-created")
	// ErrTopicMissing: there is no topic of this name.
	ErrTopicMissing = errors.New("topic is missing")
	// ErrFenced: a newer leader has taken the transactional id over.
	ErrFenced = errors.New("fenced by a newer leader")
	// ErrMaybe: it is not known whether the transaction committed. Read the
	// progress back before sending again.
	ErrMaybe = errors.New("outcome unknown")
	// ErrPermanent: sending again can't help (a record too large for the
	// topic, a topic that denies access). Delivery stops visibly.
	ErrPermanent = errors.New("not retryable")
	// ErrProgressLost: what says how far the outboxes are written is gone, or ends before
	// what it held. It is an ErrPermanent too. See [ProgressKeeper].
	ErrProgressLost = errors.New("progress is lost")
)

// Fetcher reads records, read_committed, with control records kept, and never
// resets an offset by itself. It is safe for use by one goroutine, Close and
// Describe by any.
type Fetcher interface {
	// Describe looks topics up; a missing one is left out. One partition that
	// has no leader does not hide the others.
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
	// least every second, with no records.
	Poll(ctx context.Context) ([]Fetch, error)
	// ReadOne reads a single record again, for re-drive.
	ReadOne(ctx context.Context, p PartitionID, offset int64) (RawRecord, error)
	// CommitOffsets tells a Kafka consumer group how far we are, for lag
	// dashboards only.
	CommitOffsets(ctx context.Context, next map[PartitionID]int64) error
	Close()
}

// OutRecord is an encoded record for an output topic.
type OutRecord struct {
	Topic   string // Kafka's topic name
	Key     []byte
	Value   []byte // nil: a tombstone
	Headers []Header
}

// Progress says how far each origin shard's outbox has been written.
type Progress struct {
	Through map[uint16]uint64 // shard → highest outbox number
	Offset  int64             // where in the progress to read on from; it only grows
}

// Sink writes records to Kafka, one call at a time.
type Sink interface {
	// Open fences every earlier leader (all slots are initialised, which also
	// aborts what they left open), then reads the progress from an offset on.
	Open(ctx context.Context, from int64) (Progress, error)
	// Send writes records and the progress they bring in one transaction on a
	// slot and returns when it is committed. In at-least-once delivery there
	// is no transaction and slot is ignored. Errors wrap ErrFenced, ErrMaybe
	// or ErrPermanent; any other one may be retried after Open. After a success
	// the caller may reuse the memory of the records.
	Send(ctx context.Context, slot int, records []OutRecord, through map[uint16]uint64) (progressOffset int64, err error)
	// Slots is the number of transactional ids to rotate over.
	Slots() int
	Close()
}

// LostProgress is set in an offset of progress to have later leaders find it lost, whatever
// the topic looks like by then. [ProgressKeeper.Repair] returns a higher one without it.
const LostProgress = 1 << 46

// ProgressKeeper is what a Sink implements that can lose its progress while it is open.
type ProgressKeeper interface {
	// Check looks whether the progress is still there: an ErrProgressLost if not. It names
	// another cluster that delivers under the same name meanwhile, "" for none.
	Check(ctx context.Context) (beside string, err error)
	// Repair begins the progress anew after an ErrProgressLost and returns the offset to
	// Open from. It finds out from the output topics how many of the pending records, in
	// order and none decided before since, were delivered already.
	Repair(ctx context.Context, from int64, pending []OutRecord, since state.Time) (offset int64, delivered int, err error)
}

// Decoder turns a record's bytes into events. It is a pure function of the
// record: the same bytes give the same events on any node. A record that can't
// be decoded gives one event with Reject set. It never keeps raw identifiers.
type Decoder interface {
	// Decode calls emit for each event of the record, in order. topic is the
	// alias. mark is set for a replay mark: nothing before its time follows.
	Decode(topic string, r *RawRecord, emit func(e operators.Event)) (mark operators.Mark)
}

// Encoder turns outgoing records into bytes for Kafka.
type Encoder interface {
	Encode(r *operators.Record) (OutRecord, error)
}

// BufferEncoder is an Encoder that can write into memory which its caller reuses.
type BufferEncoder interface {
	Encoder
	// EncodeInto appends to buf. The record is valid until buf is reset.
	EncodeInto(buf *OutBuffer, r *operators.Record) (OutRecord, error)
}

// OutBuffer is the memory of encoded records.
type OutBuffer struct {
	Bytes   []byte
	Headers []Header
}

// Reset frees the memory for other records.
func (b *OutBuffer) Reset() { b.Bytes, b.Headers = b.Bytes[:0], b.Headers[:0] }
