package operators

import "anabranch.dev/state"

// Event is one fact as a connector hands it to the core: its envelope and
// either its payload or the reason why it could not be decoded.
type Event struct {
	Offset  int64        `v:"offset"` // position of its Kafka record
	Index   int64        `v:"index"`  // position inside the record
	Source  string       `v:"source"`
	ID      string       `v:"id"` // unique per source
	Type    string       `v:"type"`
	Time    state.Time   `v:"time"` // event time
	Trace   string       `v:"trace"`
	Payload state.Nested `v:"payload"`
	Reject  *Reject      `v:"reject"`

	Change *Change `v:"change" since:"feature.TableChanges" rare:"true"` // set if it was made of a change in a database
}

// Reject says why an event can't be applied, without anything that could
// identify a person.
type Reject struct {
	Code   string  `v:"code"`
	Hash   []byte  `v:"hash"`   // of the record's value, under the cluster's key
	Fields []Field `v:"fields"` // what is safe to show, in order
}

// Field is one named value of a dead letter.
type Field struct {
	Name  string `v:"name"`  // the field's name
	Value string `v:"value"` // the field's value
}

// Record is one event on its way out to Kafka, and the row that keeps it in the
// outbox until it is acknowledged.
type Record struct {
	Shard    uint64       `v:"shard"`    // origin shard
	Outbox   uint64       `v:"outbox"`   // number in the shard's outbox, from 1
	Position uint64       `v:"position"` // order of emission in the group, increasing
	Topic    string       `v:"topic"`    // alias
	Type     string       `v:"type"`
	Port     uint64       `v:"port"` // id of the output port; 0 for dead letters
	Key      string       `v:"key"`
	ID       string       `v:"id"`     // decision id
	Number   uint64       `v:"number"` // per key, from 1, gapless
	Time     state.Time   `v:"time"`   // log time
	Cause    Cause        `v:"cause"`
	Bytes    uint64       `v:"bytes"` // upper bound of the stored payload's size
	Payload  state.Nested `v:"payload"`
}

// DeadLetter is a message that could not be applied: the row that keeps it, and
// the payload of the record on the dead-letter topic.
type DeadLetter struct {
	ID       string       `v:"id"`       // the dead letter's id
	Code     string       `v:"code"`     // stable reason
	Stage    string       `v:"stage"`    // where it failed; "source" before the first stage
	Type     string       `v:"type"`     // type of the message that failed
	Key      string       `v:"key"`      // what it was addressed to
	Cause    Cause        `v:"cause"`    // origin
	TopicID  string       `v:"topic_id"` // Kafka's id of the input topic
	Hash     []byte       `v:"hash"`
	Fields   []Field      `v:"fields"` // the fields of the event that may be disclosed
	LogTime  state.Time   `v:"log_time"`
	External bool         `v:"external"` // redrive reads the input topic again
	Port     uint64       `v:"port"`     // input port of a derived message
	Payload  state.Nested `v:"payload"`  // the pseudonymised message, if not External
}

// Mark is a statement in an input partition that nothing before Time follows in
// it. The zero Mark is none.
type Mark struct{ Time state.Time }

// Erasing is an event that may erase a person's data. Afterwards every replica sweeps the
// deleted rows from its files.
type Erasing interface {
	// Erases reports whether the event, applied at key, is an erasure. Dead letters that
	// contain name are deleted, and later ones that have it as a string lose their key and message. So the
	// name must stand for nothing but the person. It is empty if key does not identify them.
	Erases(key string) (name string, erases bool)
}

// Summable is an event that only adds to counts, in any order. The engine may
// deliver the sum of several in their place, with the cause of the first, and after later
// messages of the same entry. Log time is the same. It never does so ahead of an event clock.
type Summable interface {
	state.Visitable
	// AddsUpWith reports whether another event for the same key adds to the same counts.
	AddsUpWith(other state.Visitable) bool
	// Add adds such an event to this one, which may be empty.
	Add(other state.Visitable)
}

// BoundedSum is a [Summable] whose counts may be too large to add up, as amounts of money are. From
// feature.WideSums on, the engine then begins another sum.
type BoundedSum interface {
	Summable
	// HasRoomFor reports whether an event that adds up with this one can be added without a count wrapping.
	HasRoomFor(other state.Visitable) bool
}

// Counted is an outgoing event that anabranch_outbox_outcomes_total counts. Outcomes must
// be a few fixed words; "" is not counted.
type Counted interface{ Outcome() string }
