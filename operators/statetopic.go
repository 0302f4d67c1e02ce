package operators

import "anabranch.dev/state"

// StatePublisher is an operator that writes a state topic: a compacted topic on which the latest record of each key
// describes the operator's rows. The handlers keep the topic current by emitting records and tombstones.
//
// If the topic may differ from the rows, for example after a restore, the engine republishes it. The engine first has
// every key of the stage publish its records again. It then reads the topic, and writes a tombstone for each record key
// that the operator does not have.
type StatePublisher interface {
	// DescribeStateTopic is called once, after Declare.
	DescribeStateTopic() StateTopic
}

// StateTopic tells the engine how to republish an operator's state topic. All records with the same record key must
// come from one key of the stage, because only then do they reach Kafka in order. If the records are conflated, the
// handlers must emit no tombstones, because a tombstone would overtake a waiting record.
type StateTopic struct {
	// Deleted is the port that emits a [Tombstone]. Its sink is the state topic.
	Deleted *OutPort
	// Edition returns 0 while the topic is switched off. Any other change of the result causes a republish. The
	// function may read only broadcast tables. If it is nil, the topic is always on.
	Edition func(r Reader) int64
	// FindOwner returns the key of the stage that emits a record key. It must accept any text. If it is nil, the two
	// keys are the same.
	FindOwner func(recordKey string) string
	// HasRecord reports whether a record key belongs on the topic. r reads the rows of the record key's owner.
	HasRecord func(r Reader, recordKey string) bool
	// Republish emits about limit of the current records of the call's key, and returns a cursor for the next call,
	// or "" after the last record. The first call gets the cursor "". The key may have no records, or even no rows.
	Republish func(c Context, from string, limit int) (next string)
}

// Tombstone deletes its key from a compacted topic. In Kafka, the record has headers but no value.
type Tombstone struct{}

// Visit implements [state.Visitable].
func (*Tombstone) Visit(state.Visitor) {}
