package leader

import (
	"cmp"

	"anabranch.dev/engine/core"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// Config configures a leadership.
type Config struct {
	Clock core.Clock
	Plan  *topology.Plan          // for the feature levels of its inputs; nil: they have none
	Codec state.Codec             // to size what is gathered
	First func(alias string) bool // topics that are read before the others; nil: none
	Gap   GapPolicy               // empty: stop
	Slots int                     // of the sink
	// Reads says that there are input topics: under the wall clock a backlog is then expected
	// until [Intake.MarkStarted] and the first answer of each source.
	Reads  bool
	Groups int // of the cluster; with several, a [Pacer] must run under the wall clock
	// ChecksProgress says that the sink is a [connectors.ProgressKeeper].
	ChecksProgress bool
	// Limited holds the merge of the replay clock until [Leadership.AdvanceMerge] lets
	// it pass.
	Limited bool
	// Level is the feature level that the cluster was formed at: a group below it
	// is raised by the first entry of a leadership. 0: none.
	Level uint64
	// Incarnation is the cluster's, for lane messages.
	Incarnation uint64
	Shards      int // of the cluster
	Reserved    int // of those; see [state.Sharding]
	// KeepAliveEvery is the longest time without an entry: other groups wait for this group's
	// watermark. 0: unlimited.
	KeepAliveEvery state.Time
	// SendInterval is the least time between the starts of two transactions, up to 2 ms.
	// Without it a sink that answers at once is woken, and acknowledged, for every entry.
	SendInterval state.Time
	Limits       Limits
}

// Limits bounds a leadership's buffers and batches. Zero values mean the defaults.
type Limits struct {
	EntryBytes     int        // an entry gathers up to this much, or up to four times that while entries apply quickly: 256 KiB
	InFlight       int        // entries proposed and not applied: 4, under the replay clock always 1
	BufferBytes    int        // fetched and not applied, per partition: 2 MiB; above it fetching pauses
	QueueBytes     int        // commands and lane messages waiting, each: 8 MiB
	OutboxRecords  int        // above it external input stops: 100,000
	OutboxBytes    int64      // the same in bytes: 64 MiB
	LaneMessages   int        // unacknowledged, with the events in flight; above it reading stops: 2,000
	BatchRecords   int        // records per transaction: 4,000, under the replay clock 16,000
	BatchBytes     int        // the same in stored bytes: 512 KiB at first, and up to 4 MiB
	AckWithin      state.Time // how long Kafka's acknowledgement waits for another entry: 100 ms
	IdleAfter      state.Time // time at its end after which a partition is idle: 5 s
	HeartbeatEvery state.Time // 1 s
	RetryAfter     state.Time // pause before delivery opens the sink again: 100 ms, doubled up to RetryMax
	RetryMax       state.Time // 5 s
	LaneRetryAfter state.Time // until unacknowledged lane messages are sent again: 500 ms
}

// Defaults of [Limits] that users can run into.
const (
	// Limit (queues): Records fetched but not yet applied, per input partition.
	// Beyond (steps): Fetching pauses.
	defaultBufferBytes = 2 << 20
	// Limit (queues): Unacknowledged messages to other groups, per group.
	// Beyond (steps): The group stops reading Kafka, though events already read still add messages. At four times the
	// limit, all groups stop reading. At ten times the limit, API requests wait.
	defaultLaneMessages = 2_000
	// Limit (queues): Queued messages from other groups, per group.
	// Beyond (steps): The group stops reading Kafka.
	defaultEntryBytes = 256 << 10
	// Limit (queues): The size of a group's queue of API commands and, separately, of its queue of messages from other
	// groups.
	// Beyond (refusal): Requests get 429 `overloaded`. Messages are dropped, and their senders retry.
	defaultQueueBytes = 8 << 20
	// Limit (queues): Records in a group's outbox (output that Kafka has not yet confirmed).
	// Beyond (steps): Events and commands wait.
	defaultOutboxRecords = 100_000
)

func (l Limits) withDefaults() Limits {
	l.EntryBytes = cmp.Or(l.EntryBytes, defaultEntryBytes)
	l.InFlight = cmp.Or(l.InFlight, 4)
	l.BufferBytes = cmp.Or(l.BufferBytes, defaultBufferBytes)
	l.QueueBytes = cmp.Or(l.QueueBytes, defaultQueueBytes)
	l.OutboxRecords = cmp.Or(l.OutboxRecords, defaultOutboxRecords)
	l.OutboxBytes = cmp.Or(l.OutboxBytes, 64<<20)
	l.LaneMessages = cmp.Or(l.LaneMessages, defaultLaneMessages)
	l.BatchRecords = cmp.Or(l.BatchRecords, 4_000)
	l.BatchBytes = cmp.Or(l.BatchBytes, 4<<20)
	l.AckWithin = cmp.Or(l.AckWithin, 100*state.Millisecond)
	l.IdleAfter = cmp.Or(l.IdleAfter, 5*state.Second)
	l.HeartbeatEvery = cmp.Or(l.HeartbeatEvery, state.Second)
	l.RetryAfter = cmp.Or(l.RetryAfter, 100*state.Millisecond)
	l.RetryMax = cmp.Or(l.RetryMax, 5*state.Second)
	l.LaneRetryAfter = cmp.Or(l.LaneRetryAfter, 500*state.Millisecond)
	return l
}
