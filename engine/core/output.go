package core

import (
	"anabranch.dev/engine/core/internal/work"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// Output is the result of [Core.Apply]: what to reply, deliver and send. It is never
// stored. Every replica computes the same, and only the leader acts on it.
type Output struct {
	Index   uint64
	Time    state.Time // log time after the entry
	Level   uint64     // feature level in force after the entry
	Seeks   []Seek
	Replies []Reply
	Ignored []string            // the type of each event that was only counted
	Records []*operators.Record // new in the outbox, in order of emission
	Lanes   []LaneOut           // new for other groups, in order of emission
	// LaneAcks go back to the groups whose lane messages this entry held.
	LaneAcks []LaneAck
	Trimmed  []Ack // outboxes that an acknowledgement trimmed
	Moved    []ShardChange
	Halt     *Halt // set while the group is halted
	Paused   bool  // set while the group is paused
	Rewound  bool  // log time was set back
	Members  bool  // the list of the cluster's nodes has changed
	Switched bool  // delivery has moved to another Kafka cluster
	Overdue  bool  // timers are left for the next entry, after going live

	Peak      Peak // of the work of the entry's messages
	Messages  int  // in the entry, with its timers and expiries
	Rows      int  // of all its work
	Forgotten []Forgotten

	// Erasures are outside events that repeat the entry's erasures; see [Core.RepeatErasures]. Other entries
	// and groups may report the same one, under the same source and id.
	Erasures []operators.Event
}

// Work is what one message has caused in its group. It is only reported, and no result depends on it.
type Work = work.Work

// Peak is the most work of each kind that one of several messages has caused.
type Peak = work.Peak

// Budget is the most work that a message may cause in a story or in the simulator.
var Budget = work.Budget

// Forgotten says how many things a bound has dropped; see [operators.CountForgotten].
type Forgotten struct {
	Limit string
	Count int
}

// Seek tells a source where to continue after its range did not fit. Next is -1 if the
// partition is not open or not served here.
type Seek struct {
	Partition Partition
	Next      int64
}

// Outcomes of a command.
const (
	OutcomeApplied    = "applied"
	OutcomeDuplicate  = "duplicate"
	OutcomeIgnored    = "ignored"
	OutcomeDeadLetter = "dead_letter"
	OutcomeAnswer     = "answer" // Answer holds the decision id
	OutcomeRefused    = "refused"
)

// Codes of refusals because the shard is not served here. A retry at its owner may
// succeed.
const (
	CodeOtherGroup  = "other_group"
	CodeShardMoving = "shard_moving"
)

// Reply is the answer to a command: first its outcome, later, if it asked for
// one, its answer. A duplicate of an answered command gets the stored answer.
type Reply struct {
	Source, ID string
	Outcome    string
	Code       string // reason of a dead letter or refusal
	DeadLetter string
	Answer     string
	Detail     string // what a dead letter is about, in words
}

// LaneOut is one numbered message for a shard of another group.
type LaneOut struct {
	From, To state.Shard
	Number   uint64
	Message  *Message
}

// Halt says where a broken invariant stopped the group. It receives entries but
// applies none until a skip names exactly this message.
type Halt struct {
	Index   uint64 `v:"index"`
	Message uint64 `v:"message"`
	Code    string `v:"code"`
}

// ShardChange is a step of a move that an entry has taken.
type ShardChange struct {
	Shard      state.Shard
	Change     string
	Acked, End uint64 // with [ShardArrived]: the last acknowledged and assigned outbox numbers
	Group      int    // with [ShardPlaced]
	Version    uint64 // with [ShardPlaced]
}

// Kinds of [ShardChange].
const (
	ShardFrozen  = "frozen"
	ShardThawed  = "thawed"
	ShardLeft    = "left"
	ShardArrived = "came"
	ShardRefused = "refused" // its move to this group was cancelled
	ShardPlaced  = "placed"  // its owner changed, between any two groups
)
