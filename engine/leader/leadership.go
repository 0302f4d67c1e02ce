package leader

import (
	"cmp"
	"slices"

	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// Leadership holds the state machines of one leadership of one group, and passes results
// between them. It never changes the core: it only proposes entries and learns of their
// output.
type Leadership struct {
	Intake         *Intake
	Proposer       *Proposer
	Delivery       *Delivery
	Lanes          *Lanes
	deposed        bool
	firstReadMarks laneEnds // the lanes when the first topics had been read
	hasRead        bool
	exchanges      uint64 // see [MergeState]
}

// New starts a leadership. Partitions are added to the intake afterwards.
func New(cfg Config, s Start) *Leadership {
	limits := cfg.Limits
	if cfg.Clock == core.ClockReplay {
		limits.InFlight = 1 // a dropped entry must not let a later one pass
		limits.BatchRecords = cmp.Or(limits.BatchRecords, 16_000)
	}
	limits = limits.withDefaults()
	if cfg.First == nil {
		cfg.First = func(string) bool { return false }
	}
	in := &Intake{limits: limits, plan: cfg.Plan, sharding: state.Sharding{Shards: cfg.Shards, Reserved: cfg.Reserved}, clock: cfg.Clock, policy: cfg.Gap, first: cfg.First,
		merge: merge{floor: s.LogTime, limited: cfg.Limited}, logClock: newLogClock(s),
		limit: never, resumed: s.LogTime, logTime: s.LogTime, factsBefore: cmp.Or(s.LogTime, never)}
	lanes := newLanes(cfg, limits, s)
	proposer := newProposer(cfg, limits, in, lanes, s)
	if lanes.reached = in.merge.laneTime; cfg.Clock != core.ClockReplay {
		lanes.reached = func() state.Time { return in.logTime }
	}
	if proposer.pace.enabled {
		in.limit = 0
	}
	lanes.queueMessages(s.Lanes, proposer.pace.noteWork())
	return &Leadership{
		Intake:   in,
		Proposer: proposer,
		Delivery: newDelivery(cfg, limits, s),
		Lanes:    lanes,
	}
}

// Start is the core's state after the first entry of the leader's term is applied.
type Start struct {
	LogTime       state.Time
	Level         uint64 // feature level in force
	NextTimer     state.Time
	Pending       []*operators.Record
	Outboxes      []Outbox
	Moved         []state.Shard // that have changed groups, here or elsewhere
	Away          []state.Shard // that are not served here
	Frozen        []state.Shard // those of Away that wait to leave
	Progress      int64         // offset in the progress partition to read on from
	Lanes         []core.LaneOut
	OutboxRecords int
	OutboxBytes   int64
	Paused        bool
	GoingLive     bool // log time is still that of the replay clock, and is meant to leap

	// The driver adds Now, the node's clock. If the previous leadership ended because that
	// clock was set, it also adds Resume, the time according to that leadership.
	Now, Resume state.Time
}

// Outbox gives the last acknowledged and the last number of a shard's outbox.
type Outbox struct {
	Shard, Acked, End uint64
}

// ReadStart reads a leadership's start from the core. No entry may be applied meanwhile.
func ReadStart(c *core.Core) Start {
	s := Start{LogTime: c.LogTime(), Level: c.Level(), NextTimer: c.NextTimer(), Progress: c.ProgressOffset(), GoingLive: c.IsGoingLive(), Paused: c.IsPaused()}
	s.OutboxRecords, s.OutboxBytes = c.OutboxDepth()
	s.Pending, s.Lanes = slices.Collect(c.VisitPendingRecords), slices.Collect(c.VisitPendingMessages)
	for _, p := range c.Placements() {
		if p.Version > 0 {
			s.Moved = append(s.Moved, p.Shard)
		}
		if !c.ServesShard(p.Shard) {
			s.Away = append(s.Away, p.Shard)
		}
	}
	for _, m := range c.Moves() {
		if m.Phase == core.PhaseFrozen {
			s.Frozen = append(s.Frozen, m.Shard)
		}
	}
	for _, shard := range c.Shards() {
		if acked, end := c.OutboxRange(shard); end > 0 {
			s.Outboxes = append(s.Outboxes, Outbox{Shard: uint64(shard), Acked: acked, End: end})
		}
	}
	return s
}

// FirstTopicsRead reports whether this group has applied its first topics to their end, and
// other groups have acknowledged the resulting messages. Once that holds in all groups,
// with all partitions added, the driver calls [Intake.OpenAll].
func (t *Leadership) FirstTopicsRead() bool {
	if !t.Intake.firstRead() {
		t.hasRead = false
		return false
	}
	if !t.hasRead {
		t.hasRead, t.firstReadMarks = true, t.Lanes.markEnds()
	}
	return t.Lanes.ackedThrough(t.firstReadMarks)
}

// Deposed reports whether an entry of a newer leader was applied.
func (t *Leadership) Deposed() bool { return t.deposed }

// Applied describes an applied entry.
type Applied struct {
	Output *core.Output
	// Own entries were proposed by this leadership, and are applied in that order. Any other
	// entry means that there is a newer leader, and stops the machines.
	Own           bool
	NextTimer     state.Time // core.NextTimer
	OutboxRecords int        // core.OutboxDepth
	OutboxBytes   int64
	Took          state.Time // to apply it; 0 if unknown
}

// HandleApplied must be called for every applied entry, in order. Sources advance or rewind, and
// new records and lane messages are queued.
func (t *Leadership) HandleApplied(a Applied) {
	if !a.Own {
		// The newer leader delivers its own records. If we were faster, it would find more in
		// Kafka than it has applied.
		t.deposed = true
		t.Proposer.deposed = true
		t.Delivery.markDeposed()
	}
	if t.deposed {
		return
	}
	t.applyShardChanges(a.Output.Moved)
	proof := t.Proposer.handleApplied(a)
	t.Delivery.queueRecords(a.Output.Records)
	t.Delivery.fillFor = chooseFillTime(t.Intake.countUnread(), t.Proposer.replay)
	if out := a.Output.Lanes; len(out) > 0 {
		t.Lanes.queueMessages(out, t.Proposer.pace.noteWork())
		t.exchanges++
	}
	if p := t.Proposer; proof && t.Delivery.watch.lost && p.acksPending() {
		p.barrier = true // acknowledgements of the lost progress must not hold the new offset back
	} else if proof {
		t.Delivery.confirmLeadership()
	}
	t.forwardAcks()
}

// FinishOpen takes the result of OpOpen.
func (t *Leadership) FinishOpen(p Progress, err error, now state.Time) {
	t.Delivery.finishOpen(p, err, now)
	t.forwardAcks()
}

// FinishSend takes the result of OpSend.
func (t *Leadership) FinishSend(offset int64, err error, now state.Time) {
	t.Delivery.finishSend(offset, err, now)
	t.forwardAcks()
}

// HandleLaneAck takes another group's acknowledgement of lane messages.
func (t *Leadership) HandleLaneAck(a core.LaneAck, now state.Time) {
	if t.Lanes.dropAcked(a, now) {
		t.Proposer.laneAcks = append(t.Proposer.laneAcks, a)
	}
}

// forwardAcks passes delivery's acknowledgements and its request for an entry to the proposer.
func (t *Leadership) forwardAcks() {
	if !t.Proposer.acksPending() { // an entry carries the lowest offset of all that are open
		t.Delivery.recordLoss()
	}
	t.Proposer.acks = append(t.Proposer.acks, t.Delivery.takeAcks()...)
	if t.Delivery.needsEntry() {
		t.Proposer.barrier = true
	}
}

// WakeAt returns when the machines must be polled again at the latest, or 0 for never.
func (t *Leadership) WakeAt(now state.Time) state.Time {
	if t.deposed {
		return 0
	}
	return earlierDeadline(t.Proposer.wakeAt(now), earlierDeadline(t.Delivery.wakeAt(), t.Lanes.wakeAt()))
}

// earlierDeadline returns the earlier of two times, where 0 means never.
func earlierDeadline(a, b state.Time) state.Time {
	if a == 0 || b != 0 && b < a {
		return b
	}
	return a
}
