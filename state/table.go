package state

import (
	"errors"
	"fmt"

	"github.com/cespare/xxhash/v2"

	"anabranch.dev/internal/lib/feature"
)

// StageID and TableID name a stage and a table in stored keys. They are hashes
// of names, so that adding a stage never renumbers another;
// topology.Validate refuses a plan in which two names collide.
type (
	StageID uint32
	TableID uint32
)

// IDOf is the stored id of a name.
func IDOf(name string) uint32 { return uint32(xxhash.Sum64String(name)) }

// Shard is one slot of the key space.
type Shard uint16

// ShardOf says to which of n shards a key belongs: xxhash64(key) mod n.
func ShardOf(key string, n int) Shard { return Shard(xxhash.Sum64String(key) % uint64(n)) }

// CellID names one key of one stage: the unit that an operator is called for,
// and the unit that is loaded into memory.
type CellID struct {
	Shard Shard
	Stage StageID
	Key   string
}

// Limits of one row.
const (
	// Limit (operators): A stored row.
	// Beyond (refusal): The message fails with `row_too_large`.
	MaxRowBytes = 64 << 10
	// Limit (operators): An output record, including 4 KiB reserved for its envelope.
	// Beyond (refusal): The message fails with `record_too_large`.
	MaxOutboxBytes = 1 << 20 // stored bytes of an outbox row: one record or message
	MaxRowKeyBytes = 1 << 10 // bytes of a row key below feature.CompositeKeys
	MaxKeyBytes    = 512     // bytes of a name, such as an SKU; of any key below feature.CompositeKeys
	// MaxCompositeKeyBytes bounds keys, row keys and ids of timers from feature.CompositeKeys on.
	// They are made of several names, each of which may have its full length.
	//
	// Limit (operators): The key of a message or of a row.
	// Beyond (refusal): The message fails with `key_invalid`, or for a row with `row_too_large`.
	MaxCompositeKeyBytes = 4 << 10
)

// KeyLimits are the maximum lengths in bytes of a key, a row key and a timer id.
type KeyLimits struct{ Key, Row, Timer int }

// KeyLimitsAt returns the limits at a feature level.
func KeyLimitsAt(level uint8) KeyLimits {
	if level < feature.CompositeKeys {
		return KeyLimits{Key: MaxKeyBytes, Row: MaxRowKeyBytes, Timer: 256}
	}
	return KeyLimits{Key: MaxCompositeKeyBytes, Row: MaxCompositeKeyBytes, Timer: MaxCompositeKeyBytes}
}

// Table describes the rows of one type that a stage keeps. Every table of an
// operator has a declared bound: MaxRows or Lifetime or both.
type Table struct {
	Stage string // name of the owning stage
	Name  string
	ID    TableID
	// New returns an empty row to decode into. Rows are pointers.
	New func() Visitable
	// MaxRows is the declared upper bound of rows per key, 0 for none. It is
	// asserted: a call that would exceed it fails.
	MaxRows int
	// Lifetime is how long a row lives after it was last set, in log time, 0
	// for ever. The core deletes expired rows; a row may outlive its time by
	// [ExpiryGrain] or a 32nd of its lifetime.
	Lifetime Time
	// MaxBytes is the limit of one stored row.
	MaxBytes int
	// Inline lets the core store one of its rows with its own row of the cell.
	Inline bool
	// Main marks an inline table of one row, in a stage whose keys identify nobody.
	Main bool
	// Piecemeal says that a key may have thousands of rows, of which a call reads few. A store then does not load
	// the large tables of such a key ahead of their use: neither this one, nor the others of the stage, which grow with it.
	Piecemeal bool
	// Sized says that the rows have a method MostBytes, an upper bound of their stored size.
	Sized bool
	// Erase says how a person's erasure reaches the rows; see operators.Erase.
	Erase string
}

// ExpiryGrain is how coarse the core's expiry of rows is.
const ExpiryGrain = Hour

// NewTable makes the table with its stored id.
func NewTable(stage, name string, newRow func() Visitable) *Table {
	t := &Table{Stage: stage, Name: name, ID: TableID(IDOf(stage + "/" + name)), New: newRow, MaxBytes: MaxRowBytes}
	if newRow != nil { // a caller may set New later
		_, t.Sized = newRow().(interface{ MostBytes() int })
	}
	return t
}

// String is the table's name as used in messages.
func (t *Table) String() string { return t.Stage + "/" + t.Name }

// ErrDamaged means that stored bytes are corrupt or that the disk failed; a full disk is
// not damage. The replica's files can't be trusted, and it must be replaced.
var ErrDamaged = errors.New("state is corrupt")

// ErrClosed means that the store was closed during a read, at shutdown or because another
// state replaces it.
var ErrClosed = errors.New("store is closed")

// Fault is raised as a panic by row access when the store itself is at fault.
// It stops the replica; operators must not recover it.
type Fault struct{ Err error }

// Error implements error.
func (f *Fault) Error() string { return "state: " + f.Err.Error() }

// Unwrap returns the cause.
func (f *Fault) Unwrap() error { return f.Err }

// Faultf raises a [Fault].
func Faultf(format string, args ...any) { panic(&Fault{Err: fmt.Errorf(format, args...)}) }
