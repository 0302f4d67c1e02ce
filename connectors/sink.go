package connectors

import (
	"context"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// Sink writes records to Kafka, one call at a time.
type Sink interface {
	// Open fences every earlier leader (all slots are initialised, which also
	// aborts what they left open), then reads the progress from an offset on.
	Open(ctx context.Context, from int64) (Progress, error)
	// Send writes records and the progress they bring in one transaction on a
	// slot and returns when it is committed. In at-least-once delivery there
	// is no transaction and slot is ignored. Errors wrap ErrFenced, ErrMaybe,
	// a [RefusedError] or ErrPermanent; any other one may be retried after Open.
	// After a success the caller may reuse the memory of the records.
	Send(ctx context.Context, slot int, records []OutRecord, through map[uint16]uint64) (progressOffset int64, err error)
	// Slots is the number of transactional ids to rotate over.
	Slots() int
	Close()
}

// RefusedError is Kafka's refusal of an operation of a [Sink]: a right is missing, a record is
// too large or invalid. No transaction was committed. It matches [ErrPermanent], because it lasts
// until Kafka is changed, but delivery keeps trying.
type RefusedError struct {
	Cause    error  // names the topic or the transactional ids
	Remedy   string // what a person can do about it
	TooLarge bool   // fewer records at a time may pass
}

func (e *RefusedError) Error() string   { return e.Cause.Error() }
func (e *RefusedError) Unwrap() []error { return []error{e.Cause, ErrPermanent} }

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
	Offset  int64             // where to resume reading progress; it only grows
}

// LostProgress is a flag in a progress offset. It makes later leaders treat the progress as
// lost, whatever the topic holds by then. [ProgressKeeper.Repair] returns a higher offset
// without it.
const LostProgress = 1 << 46

// ProgressKeeper is implemented by a Sink whose progress can be lost while it is open.
type ProgressKeeper interface {
	// Check returns ErrProgressLost if the progress is gone. beside is the origin of another
	// cluster that is delivering under the same name, or "".
	Check(ctx context.Context) (beside string, err error)
	// Repair resets the progress after ErrProgressLost and returns the offset to Open from. It
	// reads the output topics to count how many pending records were already delivered. pending is
	// in order, and none was decided before since.
	Repair(ctx context.Context, from int64, pending []OutRecord, since state.Time) (offset int64, delivered int, err error)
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
