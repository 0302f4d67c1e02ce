package operators

import (
	"anabranch.dev/state"
)

// Operator is one kind of processing. Declare is called once per stage, before
// anything else; it stores the typed ports and tables it gets in the operator's
// own fields and keeps no other state: everything that changes is rows. Declare
// is usually generated from tags on those fields; see docs/reference/declaring-operators.md.
type Operator interface {
	Declare(d *Declaration)
}

// Cause says which outside event led to a call: its position in Kafka, or the
// id of an API event.
type Cause struct {
	Topic     string     `v:"topic"` // empty for API events and timers
	Partition int64      `v:"partition"`
	Offset    int64      `v:"offset"` // the event's Kafka offset
	Index     int64      `v:"index"`  // position inside the record, for records with several events
	Source    string     `v:"source"` // the system that sent the event
	ID        string     `v:"id"`     // the event's id
	Time      state.Time `v:"time"`   // event time of the causing event
	Trace     string     `v:"trace"`  // traceparent, carried through
}

// Reader is read access to one key's rows and to broadcast tables. Operators
// use it through [Table] and [Broadcast].
type Reader interface {
	// Key is the key that the call is for.
	Key() string
	// LogTime is the leader's stamp on the entry. It goes back only when an administrator
	// rewinds it. While a backlog is read it is the time at which the event came; see [Present].
	LogTime() state.Time
	// Row, ScanRows and CountRows read this key's rows; see [Table].
	Row(t *state.Table, row string) state.Visitable
	ScanRows(t *state.Table, prefix, from string, fn func(row string, value state.Visitable) bool)
	CountRows(t *state.Table) int
	// BroadcastRow and ScanBroadcast read a broadcast table; see [Broadcast].
	BroadcastRow(t *state.Table, row string) state.Visitable
	ScanBroadcast(t *state.Table, prefix, from string, fn func(row string, value state.Visitable) bool)
}

// Present returns the time at which a call's results reach the outside. It is log time, except
// while a backlog is read. Use it for what people must have time to act on.
func Present(r Reader) state.Time { return EngineOf(r).Present() }

// Backlog returns how long before the [Present] the records came that are being read, or 0 while the
// cluster keeps up. What has come since is not known yet.
func Backlog(r Reader) state.Time { return EngineOf(r).Backlog() }

// IsReplay reports whether log time follows the events, so that timers wait for further input.
func IsReplay(r Reader) bool { return EngineOf(r).IsReplay() }

// Scratch returns memory that all calls of a stage reuse. It is not replicated: a call
// must read only what it has written itself, and no row or event may point into it.
func Scratch[T any](c Context) *T {
	slot := c.Scratch()
	if s, ok := (*slot).(*T); ok {
		return s
	}
	s := new(T)
	*slot = s
	return s
}

// LevelOf returns the feature level at which a handler or a query reads. A reader outside a group has the newest.
func LevelOf(r Reader) uint8 { return EngineOf(r).Level() }

// IsFoundedSince reports whether the cluster was founded at a feature level or later, as opposed to upgraded to it.
// The answer is the same in every group, and never changes. Clusters that were founded below level 7 answer false.
func IsFoundedSince(r Reader, level uint64) bool { return EngineOf(r).FoundedAt() >= level }

// Context is one call of a handler.
type Context interface {
	Reader
	// EventTime is when the event happened. A derived event inherits it from its cause.
	EventTime() state.Time
	// Watermark is the stage's event clock: no older event is expected. It goes back only when
	// log time is rewound or a moving shard brings partitions that are behind. The stage must
	// declare [ReadsWatermark].
	Watermark() state.Time
	// Cause is the outside event that led here.
	Cause() Cause
	// Level is the feature level that rows are written in. Fields of later levels must stay
	// zero, because other replicas may not know them.
	Level() uint8
	// Request is the id of the API command that led here directly and waits
	// for an answer, or "".
	Request() string

	// SetRow and DeleteRow write this key's rows; see [Table].
	SetRow(t *state.Table, row string, value state.Visitable)
	DeleteRow(t *state.Table, row string)
	// Emit sends an event to whatever the port is connected to; see [Out].
	Emit(out *OutPort, key string, e state.Visitable) (decisionID string)
	// Publish writes (or with nil deletes) a row of a broadcast table; see
	// [Publication].
	Publish(p *PublicationPort, row string, value state.Visitable)
	// SetTimer and ClearTimer; see [Timer].
	SetTimer(t *TimerPort, id string, due state.Time)
	ClearTimer(t *TimerPort, id string)
	// Scratch is memory that this stage's calls use one after the other; see
	// [Scratch].
	Scratch() *any
	// Answer replies to the API command with this request id. The answer is kept for 48 h.
	Answer(request, decisionID string)
}

// Asker is a [Context] that can have a request handled within the call; see [Ask].
type Asker interface {
	Ask(out *OutPort, key string, request state.Visitable) (answer state.Visitable)
}

// Ask emits a request to a port declared with [OnRequest]. If the target key is served by
// this group and no message would be overtaken, the request is handled at once and its answer
// returned, instead of being sent. Otherwise the result is nil and the answer comes as a
// message, so a caller must take both. If the caller then fails, the request is undone too.
// It must not be called during a scan.
func Ask[A, E any](c Context, out Out[E], key string, request *E) *A {
	asker, ok := c.(Asker)
	if !ok {
		out.Emit(c, key, request)
		return nil
	}
	if answer := asker.Ask(out.OutPort, key, any(request).(state.Visitable)); answer != nil {
		return any(answer).(*A)
	}
	return nil
}

// Deferring is the part of [Engine] for operators that postpone work to later
// calls.
type Deferring interface {
	// RestoreCause attributes a timer's call, and all that follows from it, to an earlier event.
	RestoreCause(cause Cause)
	// SetErasing says whether this key has an unfinished erasure. Its group sweeps no files
	// meanwhile, and all groups do afterwards. [Steps] calls it for a job that erases.
	SetErasing(unfinished bool)
}

// Queuing is the part of [Engine] with timers that cost no row, for stages that declare
// [OrdersTimers].
type Queuing interface {
	// EnqueueTimer is [Timer.Set] for an [EventClock] timer that can be neither cleared nor replaced. It
	// may carry an event. Those with one id and due time fire in the order they were added. It does
	// nothing, and returns false, below the gate feature.Blocks and if the stage's clock has reached due.
	EnqueueTimer(t *TimerPort, id string, due state.Time, event state.Visitable) bool
	// ReadTimerEvent fills event with the one that the firing timer carries.
	ReadTimerEvent(event state.Visitable)
	// HasTiedTimer reports whether a queued timer of this key and kind is due at the same time as
	// the firing one, and follows it.
	HasTiedTimer() bool
}

// KeyLister is the part of [Engine] for operators that must reach every key of a stage; see [Steps.WalkKeys].
type KeyLister interface {
	// ListKeys returns the first keys of a stage that have rows or timers in the shard of the call's own key,
	// in order and from a key on. It may read the disk, so keep limit small.
	ListKeys(stage, from string, limit int) []string
	// CountShards is the number of shards that the call's own stage has keys in. [state.ShardOf] with that
	// number says which of them has a key.
	CountShards() int
}
