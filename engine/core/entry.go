package core

import (
	"fmt"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// Entry is one record of a group's Raft log and the only input of [Core.Apply]: a batch of
// items, applied in order. The types in this file are the log's format; they get new
// fields only at the end, with a new feature level.
type Entry struct {
	Level uint64     `v:"level"` // feature level it writes in; at most the one in force
	Time  state.Time `v:"time"`  // log time; under the replay clock 0, items carry their own
	Items []Item     `v:"items"`
	// While a backlog is read, Present is the leader's clock, and records that came before Reached
	// have taken effect. Otherwise both are 0.
	Present state.Time `v:"present" since:"feature.BacklogPacing"`
	Reached state.Time `v:"reached" since:"feature.BacklogPacing"`
}

// Item is one element of an entry. Exactly one field is set.
type Item struct {
	Range   *Range   `v:"range"`
	Lane    *Lane    `v:"lane"`
	Command *Command `v:"command"`
	Ack     *Ack     `v:"ack"`
	LaneAck *LaneAck `v:"lane_ack"`
	Inputs  *Inputs  `v:"inputs"`
	Control *Control `v:"control"`
	Import  *Import  `v:"import"`
	Sweep   *Sweep   `v:"sweep"`
}

// Partition names a Kafka partition. The topic id makes a re-created topic
// another partition.
type Partition struct {
	Topic     string `v:"topic"`    // alias in the topology; see also [JoinAlias]
	TopicID   string `v:"topic_id"` // Kafka's UUID, 32 hex digits
	Partition int64  `v:"partition"`
}

// String returns the partition's name in rows and messages.
func (p *Partition) String() string { return fmt.Sprintf("%s/%s/%d", p.Topic, p.TopicID, p.Partition) }

// Range is the offsets [From, To) of a partition with their events. It also covers offsets
// without an event: control records, compaction holes and marks.
type Range struct {
	Partition Partition         `v:"partition"`
	From      int64             `v:"from"`
	To        int64             `v:"to"`
	Time      state.Time        `v:"time"` // log time of the range, under the replay clock
	Events    []operators.Event `v:"events"`

	IsDelayed bool `v:"delayed" since:"feature.DelayedOrders" rare:"true"` // see [operators.IsDelayed]
	// Bookmark describes the records that have events or a mark. It is nil if there are none.
	Bookmark *Bookmark `v:"bookmark" since:"feature.KafkaFailover" rare:"true"`
}

// Command is an event submitted by the API instead of a Kafka partition,
// idempotent by (source, id).
type Command struct {
	Event  operators.Event `v:"event"`
	Answer bool            `v:"answer"` // the caller waits for a decision
}

// Lane is a batch of messages from a shard of another group.
type Lane struct {
	Incarnation uint64    `v:"incarnation"`
	From        uint64    `v:"from"`  // shard
	To          uint64    `v:"to"`    // shard
	First       uint64    `v:"first"` // number of the first message
	Messages    []Message `v:"messages"`
	// Reached is the log time of the sending group. Under the replay clock and in a backlog the
	// receiver must reach it before it applies the messages, or timers that they set would be due
	// at once. Otherwise it is only evidence of the current time.
	Reached state.Time `v:"reached"`
	// Level is the feature level of the sending group, from feature.LaneLevels on. A receiver at a
	// lower one would store the messages without their newer fields.
	Level uint64 `v:"level" since:"feature.LaneLevels"`

	Bytes int // about, if the sending leader has measured the messages; not stored or sent
}

// Message kinds. The last three give some fields of [Message] another meaning.
const (
	KindEvent     = 0 // from an operator to an operator
	KindPrimary   = 1 // an outside event at its primary key
	KindBroadcast = 2 // a broadcast row. Port: table; Key: row; Depth: number; Deleted: withdrawn
	KindWatermark = 3 // a group's watermarks. Depth: that group; Deleted: they are lowered
	KindPlaced    = 4 // a shard has moved. Port: shard; Depth: new group; Time: version
)

// Message is one event addressed to one key.
type Message struct {
	Kind    uint64          `v:"kind"`
	Port    uint64          `v:"port"` // input port
	Key     string          `v:"key"`
	Time    state.Time      `v:"time"`  // event time
	Depth   uint64          `v:"depth"` // length of its chain of causes, without requests and answers
	Cause   operators.Cause `v:"cause"`
	TopicID string          `v:"topic_id"` // of the cause's topic
	Request string          `v:"request"`  // id of the API command that waits for an answer
	Deleted bool            `v:"deleted"`
	Payload state.Nested    `v:"payload"`

	// Of a primary message.
	Change    *operators.Change `v:"change" since:"feature.TableChanges" rare:"true"`
	IsDelayed bool              `v:"delayed" since:"feature.DelayedOrders" rare:"true"`
}

// isFromTopic reports whether the outside event behind m came from Kafka, not from the API.
func (m *Message) isFromTopic() bool { return m.Cause.Topic != "" }

// isRowState reports whether m states what a row of a database now is.
func (m *Message) isRowState() bool { return m.Change != nil && m.Change.Item != "" }

// Ack says that a shard's outbox has been delivered to Kafka.
type Ack struct {
	Shard    uint64 `v:"shard"`
	Through  uint64 `v:"through"`  // highest delivered outbox number
	Progress int64  `v:"progress"` // where a new leader starts reading the progress partition
}

// LaneAck says that another group has applied a lane's messages.
type LaneAck struct {
	From    uint64 `v:"from"`
	To      uint64 `v:"to"`
	Through uint64 `v:"through"`
}

// Inputs is the sources' heartbeat, which reports idle partitions.
type Inputs struct {
	Status []InputStatus `v:"status"`
}

// InputStatus says whether a partition is idle: read to its end for a while.
type InputStatus struct {
	Partition Partition `v:"partition"`
	Idle      bool      `v:"idle"`
}

// Control kinds.
const (
	ControlOpen    = "open"    // start reading a partition at From
	ControlGap     = "gap"     // accept that [From, To) of a partition is lost
	ControlRedrive = "redrive" // try a dead letter again
	ControlDismiss = "dismiss" // delete a dead letter without trying it again
	ControlSkip    = "skip"    // step over the message that halts the group
	ControlMove    = "move"    // begin to move a shard to another group
	ControlThaw    = "thaw"    // serve a shard again after its move was cancelled
	ControlPlaced  = "placed"  // give up a frozen shard that its new group has taken over
	ControlMembers = "members" // replace the list of the cluster's nodes
	ControlRaise   = "raise"   // put a higher feature level in force
	ControlRewind  = "rewind"  // set log time back to To
	ControlTopics  = "topics"  // replace the list of topics
	ControlClose   = "close"   // stop reading a partition
	ControlPause   = "pause"   // finish what was begun, and decide nothing more; see pause.go
	ControlResume  = "resume"  // end a pause
	ControlBind    = "bind"    // record the Kafka cluster to which the group delivers
	ControlSwitch  = "switch"  // deliver to another Kafka cluster
	ControlAtEnd   = "at_end"  // a partition ended at From, at the time To
	ControlResend  = "resend"  // set the resend window to To
	ControlBinlog  = "binlog"  // give a mirror's partition a page of its original's last MySQL transaction

	ControlRepublish = "republish" // take a step towards a state topic that equals the rows
)

// Control is a command to the core from an administrator or the node.
type Control struct {
	ID         string           `v:"id"` // for the reply
	Kind       string           `v:"kind"`
	Partition  *Partition       `v:"partition"`
	From       int64            `v:"from"`
	To         int64            `v:"to"`
	Reason     string           `v:"reason"`
	DeadLetter string           `v:"dead_letter"`
	Event      *operators.Event `v:"event"`                                        // redrive: the event, read again
	Index      uint64           `v:"index"`                                        // skip: the entry
	Message    uint64           `v:"message"`                                      // skip: the message in it, from 0
	Shard      uint64           `v:"shard"`                                        // move and thaw
	Group      uint64           `v:"group"`                                        // move: the new group
	Move       uint64           `v:"move"`                                         // thaw and placed: which move, see [Move]
	Members    *Members         `v:"members"`                                      // members: the new list
	Level      uint64           `v:"level"`                                        // raise: the level from the next entry on
	Topics     *Topics          `v:"topics" since:"feature.GoingLive" rare:"true"` // topics: the new list

	Kafka  *KafkaSwitch `v:"kafka" since:"feature.KafkaFailover" rare:"true"`  // bind and switch
	Resume *Resume      `v:"resume" since:"feature.KafkaFailover" rare:"true"` // open: if the partition is a mirror
	Binlog *BinlogPage  `v:"binlog" since:"feature.KafkaFailover" rare:"true"`

	Republish *Republish `v:"republish" since:"feature.StateTopics" rare:"true"`
}
