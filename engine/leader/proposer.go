package leader

import (
	"slices"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// Proposer batches ranges, commands, lane messages and controls into entries. It proposes
// at once when nothing is in flight, and otherwise only full entries. Back-pressure is in throttle.go,
// the wait for a backlog in pace.go.
type Proposer struct {
	codec     state.Codec
	replay    bool
	limits    Limits
	keepAlive state.Time // longest time without an entry; 0: unlimited
	intake    *Intake
	clock     *logClock
	level     uint64 // feature level in force, as of the last applied entry
	raisingTo uint64 // highest level that a lane has made this leader propose
	founding  uint64 // level that the cluster was formed at

	acks         []core.Ack
	laneAcks     []core.LaneAck
	ackBy        state.Time // when those get an entry of their own; 0 if not set yet
	controls     []*core.Control
	moves        []core.Item // steps of moving shards
	lanes        queue[*core.Lane]
	away         map[state.Shard]bool // not served here: on the move, or another group's
	frozen       map[state.Shard]bool // those of away that wait to leave
	hold         hold                 // of laneAcks and lanes
	commands     queue[waitingCommand]
	waiting      []waitingCommand // for a backlog, in order of arrival
	commandsAt   state.Time       // see [Proposer.pausesCommands]
	commandPause state.Time
	pace         pace
	drain        drainRate
	deposed      bool
	paused       bool // see pause.go
	barrier      bool // an entry is wanted, even an empty one

	entryBytes   int // see [Proposer.resizeEntries]
	inFlight     []*core.Entry
	reading      int                        // events in the ranges of those
	unapplied    map[*core.Entry][]core.Ack // those in flight, as delivery gave them
	proof        *core.Entry                // the entry that answers the last barrier
	turn         int                        // counts entries, to rotate what goes first
	nextTimer    state.Time
	firingTimer  state.Time // what nextTimer was, while the oldest entry in flight fires it
	heartbeat    state.Time // when the next one is due
	hasAllInputs bool       // see [Proposer.SetInputsComplete]
	lastProposed state.Time
	records      int // outbox depth
	bytes        int64
	outgoing     *Lanes
	plan         *topology.Plan
	levelCheck   state.LevelCheck
}

func newProposer(cfg Config, limits Limits, in *Intake, sent *Lanes, s Start) *Proposer {
	away, frozen := map[state.Shard]bool{}, map[state.Shard]bool{}
	for _, shard := range s.Away {
		away[shard] = true
	}
	for _, shard := range s.Frozen {
		frozen[shard] = true
	}
	p := &Proposer{
		unapplied: map[*core.Entry][]core.Ack{}, entryBytes: limits.EntryBytes, frozen: frozen,
		away: away, codec: cfg.Codec, replay: cfg.Clock == core.ClockReplay, limits: limits, intake: in, keepAlive: cfg.KeepAliveEvery,
		clock: &in.logClock, level: s.Level, founding: cfg.Level, plan: cfg.Plan,
		nextTimer: s.NextTimer, records: s.OutboxRecords, bytes: s.OutboxBytes, outgoing: sent, paused: s.Paused && !planted.Is("leader: a new leader forgets the pause"),
	}
	p.pace = pace{intake: in, lanes: sent, enabled: cfg.Reads && !p.replay, several: cfg.Groups > 1, now: s.Now, leaps: s.GoingLive}
	if cfg.Level > s.Level {
		p.QueueControl(core.NewFoundingRaise(cfg.Level))
	}
	return p
}

// QueueLane queues another group's messages. It returns false if the queue is full, or if their
// shard is not served here and the core would ignore them. The sender then repeats them,
// to the shard's current owner.
//
// Messages of a higher feature level are refused too, and this group is raised to it. That is
// safe, because no group is raised before all nodes know the level.
func (p *Proposer) QueueLane(l *core.Lane) bool {
	if p.away[state.Shard(l.To)] && !planted.Is("core: lane message taken for a shard that has left") {
		return false
	}
	if l.Level > p.level {
		if l.Level > p.raisingTo {
			p.raisingTo = l.Level
			p.QueueControl(&core.Control{Kind: core.ControlRaise, Level: l.Level})
		}
		return false
	}
	p.intake.merge.raiseLimit(l.Reached)
	p.pace.followGroup(l.Reached)
	return p.lanes.pushBack(l, p.measureLane(l), p.limits.QueueBytes)
}

// QueueControl queues a control.
func (p *Proposer) QueueControl(c *core.Control) { p.controls = append(p.controls, c) }

// QueueMove queues a step of moving a shard: an import or a sweep.
func (p *Proposer) QueueMove(it core.Item) {
	if it.Import != nil && it.Import.Last != nil { // the shard waits for this group's log time, and the limit may wait for the shard
		p.pace.followGroup(it.Import.Last.LogTime)
	}
	p.moves = append(p.moves, it)
}

// Level returns the feature level in force, as of the last applied entry.
func (p *Proposer) Level() uint64 { return p.level }

// InFlight is the number of entries proposed and not applied.
func (p *Proposer) InFlight() int { return len(p.inFlight) }

// NextEntry returns an entry to propose now, or nil. Entries must be proposed in this order.
// Each ends in [Leadership.HandleApplied], in [Proposer.RequeueEntry], or with the leadership.
func (p *Proposer) NextEntry(now state.Time) *core.Entry {
	p.updatePace(now)
	p.sampleBacklog(now)
	if p.paused {
		p.refuseQueuedCommands()
	}
	p.releaseCommands(now)
	if n := len(p.inFlight); p.deposed || n >= p.limits.InFlight || n > 0 && p.pendingBytes(now) < p.entryBytes || p.isSettingClock() {
		return nil
	}
	e := &core.Entry{Level: p.level}
	if p.replay {
		e.Time = p.intake.merge.commonTime()
	}
	p.gatherItems(e, now)
	p.rejectLaterFields(e)
	events := countRangeEvents(e)
	if !p.replay {
		p.stampEntry(e, now)
		p.holdLogTime(e, events > 0)
		if p.paused {
			p.stopLogTime(e)
		}
	}
	tick := (p.nextTimer != 0 && p.nextTimer <= e.Time || p.pace.overdue || p.pace.mustLeap()) && len(p.inFlight) == 0 && !p.paused
	if len(e.Items) == 0 && !p.barrier && !tick && !p.acksDue(now) && !p.keepAliveDue(e, now) {
		return nil
	}
	p.lastProposed = now
	p.gatherAcks(e, now)
	if p.barrier {
		p.barrier, p.proof = false, e
	}
	p.pace.noteProposal(e, events > 0, p.nextTimer != 0 && p.nextTimer <= e.Time)
	if tick {
		p.firingTimer, p.nextTimer = p.nextTimer, 0 // until the core names the next one
	}
	p.inFlight, p.reading = append(p.inFlight, e), p.reading+events
	return e
}

func countRangeEvents(e *core.Entry) (n int) {
	for i := range e.Items {
		if r := e.Items[i].Range; r != nil {
			n += len(r.Events)
		}
	}
	return n
}

// endFlight removes the entry at an index from those in flight.
func (p *Proposer) endFlight(at int) {
	e := p.inFlight[at]
	p.inFlight, p.reading = slices.Delete(p.inFlight, at, at+1), p.reading-countRangeEvents(e)
	p.pace.dropEntry(e)
	delete(p.unapplied, e)
}

// keepAliveDue counts in log time too, which runs faster while a backlog is read.
func (p *Proposer) keepAliveDue(e *core.Entry, now state.Time) bool {
	return p.keepAlive != 0 && (now >= p.lastProposed+p.keepAlive || e.Present != 0 && e.Time >= p.intake.logTime+p.keepAlive)
}

// EnableKeepAlive sets the longest time without an entry, unless one is set already.
func (p *Proposer) EnableKeepAlive(every state.Time) {
	if p.keepAlive == 0 {
		p.keepAlive = every
	}
}

// pendingBytes returns the size of what could go into an entry.
func (p *Proposer) pendingBytes(now state.Time) int {
	n := 0
	if !p.isHolding(now) {
		n = p.lanes.bytes
	}
	if !p.holdsCommands() {
		n += p.commands.bytes
	}
	if !p.IsThrottled() {
		n += p.intake.pendingBytes()
	}
	return n
}

// RequestEntry requests an entry soon, even an empty one.
func (p *Proposer) RequestEntry() { p.barrier = true }

// handleApplied ends the oldest entry in flight. It reports whether that entry proves that we
// still led after the last barrier was requested.
func (p *Proposer) handleApplied(a Applied) (proof bool) {
	if a.Output.Rewound {
		*p.clock, p.intake.logTime, p.pace.laneTime = logClock{}, 0, 0
	}
	p.intake.logTime = max(p.intake.logTime, a.Output.Time)
	p.pace.noteTimer(a.NextTimer, a.Output.Time)
	p.pace.overdue, p.paused = a.Output.Overdue, a.Output.Paused
	p.clock.last = max(p.clock.last, a.Output.Time)
	p.level = max(p.level, a.Output.Level)
	p.outgoing.level = p.level
	p.nextTimer, p.records, p.bytes = a.NextTimer, a.OutboxRecords, a.OutboxBytes
	p.firingTimer = 0
	if len(p.inFlight) == 0 {
		return false
	}
	e := p.inFlight[0]
	if proof = e == p.proof; proof {
		p.proof = nil
	}
	p.endFlight(0)
	p.resizeEntries(countRangeEvents(e), a.Took)
	for i := range e.Items {
		switch it := &e.Items[i]; {
		case it.Range != nil:
			p.advanceSource(a.Output, it.Range.Partition, it.Range.To)
		case it.Control != nil && it.Control.Kind == core.ControlGap && it.Control.Partition != nil:
			p.advanceSource(a.Output, *it.Control.Partition, it.Control.To)
		}
	}
	for i := range a.Output.Seeks {
		w := &a.Output.Seeks[i]
		if s := p.intake.Source(w.Partition); s != nil {
			s.rewindTo(w.Next)
		}
		p.intake.merge.floor = a.Output.Time
	}
	return proof
}

// advanceSource tells a source that it is applied up to an offset, unless the core asks for a
// rewind.
func (p *Proposer) advanceSource(out *core.Output, at core.Partition, to int64) {
	for i := range out.Seeks {
		if out.Seeks[i].Partition == at {
			return
		}
	}
	if s := p.intake.Source(at); s != nil {
		s.advanceTo(to)
	}
}

// RequeueEntry requeues the items of an entry that was certainly not appended. An entry with an
// unknown outcome ends the leadership instead.
func (p *Proposer) RequeueEntry(e *core.Entry) {
	at := slices.Index(p.inFlight, e)
	if at < 0 {
		return
	}
	acks := p.unapplied[e]
	p.endFlight(at)
	if planted.Is("leader: failed entry forgotten") {
		return
	}
	p.barrier = p.barrier || e == p.proof
	if at == 0 && p.firingTimer != 0 {
		p.nextTimer, p.firingTimer = p.firingTimer, 0
	}
	p.intake.merge.floor = p.clock.last
	for i := range e.Items {
		switch it := &e.Items[i]; {
		case it.Range != nil:
			if s := p.intake.Source(it.Range.Partition); s != nil {
				s.rewindTo(s.next)
			}
		case it.LaneAck != nil:
			p.laneAcks = append(p.laneAcks, *it.LaneAck)
		case it.Lane != nil:
			if !p.away[state.Shard(it.Lane.To)] {
				p.lanes.pushFront(it.Lane, p.measureLane(it.Lane))
			}
		case it.Command != nil:
			p.commands.pushFront(waitingCommand{command: it.Command, refuse: func(error) {}}, p.itemBytes(it.Command))
		case it.Control != nil:
			p.controls = append(p.controls, it.Control)
		case it.Import != nil, it.Sweep != nil:
			p.moves = append(p.moves, *it)
		case it.Inputs != nil:
			for _, st := range it.Inputs.Status {
				if s := p.intake.Source(st.Partition); s != nil {
					s.reportedIdle = !st.Idle
				}
			}
		}
	}
	p.acks = append(slices.Clip(acks), p.acks...)
}

const recheckWhenHeld = 50 * state.Millisecond

// wakeAt returns when Next may have an entry without new input, or 0.
func (p *Proposer) wakeAt(now state.Time) (at state.Time) {
	if len(p.inFlight) > 0 {
		return 0 // the next applied entry wakes the driver
	}
	if len(p.intake.sources) > 0 || p.reportsAllInputs() && p.hasAllInputs {
		at = max(p.heartbeat, now)
	}
	if p.hold.id != "" {
		at = earlierDeadline(at, max(p.hold.until, now))
	}
	if p.hasAcks(now) {
		at = earlierDeadline(at, max(p.ackBy, now))
	}
	if p.keepAlive != 0 {
		at = earlierDeadline(at, max(p.lastProposed+p.keepAlive, now))
	}
	held := p.pace.enabled && p.pace.isHeld()
	if held { // the end of a wait has no event
		at = earlierDeadline(at, now+recheckWhenHeld)
	}
	if !p.replay && p.nextTimer != 0 && (!held || !p.holdsLogTime() || p.nextTimer <= p.intake.logTime) {
		at = earlierDeadline(at, max(p.clock.wallTimeOf(p.nextTimer), now))
	}
	return at
}

func (p *Proposer) itemBytes(v state.Visitable) int {
	return recordOverhead + p.codec.Size(uint8(p.level), v)
}

// measureLane measures only messages from another node. That is cheap, because their payloads are bytes.
func (p *Proposer) measureLane(l *core.Lane) int {
	if l.Bytes > 0 {
		return l.Bytes
	}
	return p.itemBytes(l)
}
