package operators

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/state"
)

// Change is what a connector knows about an event that it has made of a change in a database.
// docs/internals/capture.md says how the parts that read it work together.
type Change struct {
	// Item is set if the event states what a row now is, as reference data and counts do. It tells apart the
	// things that share a primary key, such as an SKU's shelves. Of an item's changes the last one stands.
	Item      string     `v:"item"`
	Row       uint64     `v:"row"`       // hash of the record's key; 0 if it has none
	Position  string     `v:"position"`  // in the database's log, sorting as the changes were made; may be empty
	Written   state.Time `v:"written"`   // the record's timestamp
	Committed state.Time `v:"committed"` // by the database's clock, or else Written; set with Item
	Document  uint64     `v:"document"`  // hash of a count's document

	IsInsert    bool `v:"insert"` // or its transaction has inserted the row before
	IsDeletion  bool `v:"deletion"`
	IsTombstone bool `v:"tombstone"` // it usually repeats a deletion
	IsSnapshot  bool `v:"snapshot"`
	IsDated     bool `v:"dated"`     // its event time is a column of the row
	IsOvertaken bool `v:"overtaken"` // its transaction has changed the row again

	// These are set by the core, and are not stored.
	FollowsChange   bool // it knows an earlier change of the item
	ChangesDocument bool // the last one had another document, or none

	Grace       state.Time   `v:"grace_us"`    // how long the rest of its transaction may still take
	Transaction *Transaction `v:"transaction"` // set if the event is to be held until that is whole

	Binlog *Binlog `v:"binlog" since:"feature.SharedPositions" rare:"true"`
	// Lines is set if the event was made from one row for each line, so that other events may have more lines of the
	// same order, receipt or return. It is [LinesNumbered] or [LinesUnnumbered].
	Lines string `v:"lines" since:"feature.LineRows" rare:"true"`
	// Statement is [StatementInsert] or [StatementUpdate] if the record reports that for the rows of those lines.
	Statement string `v:"statement" since:"feature.LineRows" rare:"true"`

	// OffsetShift continues the offsets of a lost partition in its mirror; see [Change.OrderOf].
	OffsetShift int64 `v:"offset_shift" since:"feature.KafkaFailover" rare:"true"`
}

// OrderOf returns a number that orders the changes of one Kafka partition, also across a switch to a mirror.
func (ch *Change) OrderOf(cause *Cause) int64 { return cause.Offset + ch.OffsetShift }

// Values of [Change.Lines].
const (
	LinesNumbered   = "numbered"   // a line's number identifies its row
	LinesUnnumbered = "unnumbered" // rows in different records may get the same number
)

// Values of [Change.Statement].
const (
	StatementInsert = "insert"
	StatementUpdate = "update"
)

// LinesOf returns the [Change.Lines] of a call's outside event.
func LinesOf(c Context) string {
	if change := ChangeOf(c); change != nil {
		return change.Lines
	}
	return ""
}

// TrimToLevel returns the change without the fields that a feature level lacks, or nil if it exists only for them.
func (ch *Change) TrimToLevel(level uint64) *Change {
	if ch == nil || level >= max(feature.SharedPositions, feature.LineRows) || ch.Binlog == nil && ch.Lines == "" {
		return ch
	}
	if ch.Item == "" && ch.Transaction == nil {
		return nil
	}
	trimmed := *ch
	trimmed.Binlog, trimmed.Lines, trimmed.Statement = nil, "", ""
	return &trimmed
}

// SettlesAt returns when the rest of the change's transaction must have come. Without a grace, that is
// before any timer that is set for now.
func (ch *Change) SettlesAt(now state.Time) state.Time { return now + ch.Grace - 1 }

// Transaction is a change's place among those of its database.
type Transaction struct {
	Database string `v:"database"` // the name of the topic with its transactions
	ID       string `v:"id"`       // empty for a snapshot's rows and for tombstones
	Number   int64  `v:"number"`   // of the row within the transaction
	Record   string `v:"record"`   // names the change, also if it is sent again
	// Share is the event's part of its row. The events of a row may travel apart, and their shares sum to [WholeRow].
	Share int64 `v:"share"`

	IsFirstSnapshot bool `v:"first_snapshot"` // not an incremental one
	EndsSnapshot    bool `v:"ends_snapshot"`
}

// WholeRow is the sum of the shares of a row's events. It is more than a record may have events.
const WholeRow = 1 << 16

// ChangeOf returns the change that a call's outside event was made of, or nil.
func ChangeOf(c Context) *Change { return EngineOf(c).Change() }

// IsDelayed reports whether a call's outside event comes from a record that is seconds older than log time.
// Its producer could not reach Kafka for a while, so older records of others may still be on their way.
func IsDelayed(c Context) bool { return EngineOf(c).IsDelayed() }

// The core sends each event that has a [Transaction] through the output port of this stage and name, as a [Held].
const (
	StageTransactions = "transactions"
	TypeHeld          = "change.held"
)

// Held is an outside event that waits for the rest of its transaction. It has no outcome until it is released.
type Held struct {
	Change  Change       `v:"change"`
	Port    uint64       `v:"port"` // 0 if the event was ignored or refused, and only completes its transaction
	Key     string       `v:"key"`  // its primary key
	Cause   Cause        `v:"cause"`
	TopicID string       `v:"topic_id"`
	Payload state.Nested `v:"payload"`

	// Of its type.
	Input      string `v:"input"`       // the alias of the topic
	NeedsStock bool   `v:"needs_stock"` // it is decided by what is in stock, and so is marked as after_backlog
}

// Releaser is the part of [Engine] for the stage that holds events.
type Releaser interface {
	// Release has an event applied at its primary key after the call, as if it had just been read.
	// The event must not be changed afterwards.
	Release(h *Held)
}
