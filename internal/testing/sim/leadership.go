package sim

import (
	"slices"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/leader"
	"anabranch.dev/state"
)

// leadership is one replica's time as leader. It drives the production machines of
// engine/leader against the simulated log, network and Kafka, as engine/group does
// against real ones.
type leadership struct {
	w           *world
	r           *replica
	term        uint64
	incarnation uint64 // incarnation of the cluster
	alive       bool   // false once the replica has crashed or knows that it was deposed
	machines    *leader.Leadership
	leap        state.Time // error of its wall clock, on top of the replica's skew

	readers   map[connectors.PartitionID]*reader
	inputs    []*partition // what the group reads
	added     bool         // all of them are being read
	opening   map[core.Partition]bool
	sink      producer
	handovers map[state.Shard]*handover
	sent      map[[2]uint64]uint64 // highest number sent on each lane
	wakes     state.Time           // when the next wake-up is due
	commits   state.Time           // when the latest proposal commits; proposals stay in order
}

func newLeadership(r *replica, term uint64) *leadership {
	return &leadership{w: r.g.w, r: r, term: term, incarnation: r.g.w.incarnation, alive: true,
		readers: map[connectors.PartitionID]*reader{}, opening: map[core.Partition]bool{}, handovers: map[state.Shard]*handover{}, sent: map[[2]uint64]uint64{}}
}

// stop ends the leadership. Responses in flight are dropped.
func (l *leadership) stop() {
	if l.alive {
		l.w.tracef("g%d r%d no longer leads term %d", l.r.g.id, l.r.id, l.term)
	}
	l.alive = false
}

// now is the replica's clock.
func (l *leadership) now() state.Time { return l.w.now + l.r.skew + l.leap }

// isActive reports whether the machines are running. l may be nil.
func (l *leadership) isActive() bool { return l != nil && l.alive && l.machines != nil }

// isReady reports whether all partitions of the group are being read.
func (l *leadership) isReady() bool { return l.isActive() && l.added }

// startUnlessHalted starts the machines. The leader of a halted group waits for a skip instead.
func (l *leadership) startUnlessHalted() {
	if l.r.core.Halted() == nil {
		l.startMachines()
	}
}

// startMachines runs once the first record of the term is applied.
func (l *leadership) startMachines() {
	g, c := l.r.g, l.r.core
	l.leapClock()
	start := leader.ReadStart(c)
	start.Now = l.now()
	limits := leader.Limits{BufferBytes: 4 << 10, EntryBytes: 600, BatchRecords: 20, OutboxRecords: 20 / l.w.cfg.Groups, LaneMessages: 20 / l.w.cfg.Groups}
	if l.w.cfg.RealLimits {
		limits = leader.Limits{}
	}
	l.machines = leader.New(leader.Config{
		Clock: l.w.cfg.Clock, Codec: l.w.codec, First: l.w.kafka.isReadFirst, Gap: l.w.kafka.gap, Slots: slots, ChecksProgress: true, Incarnation: l.incarnation, Shards: l.w.cfg.Shards, Reserved: l.w.sharding.Reserved,
		Plan: l.w.plan, Reads: true, Groups: l.w.cfg.Groups,
		Limits: limits, KeepAliveEvery: l.w.cfg.Lateness,
	}, start)
	l.w.tracef("g%d r%d begins tenure %d at %d", g.id, l.r.id, l.term, l.r.applied)
	for _, mv := range c.Moves() {
		l.w.countPath("move resumed: " + mv.Phase)
	}
	l.startHandovers()
	l.pollTopics()
	startRepublishers(l)
}

// handleApplied passes the output of an applied entry to the machines.
func (l *leadership) handleApplied(own bool, out *core.Output) {
	a := leader.Applied{Output: out, Own: own, NextTimer: l.r.core.NextTimer()}
	a.OutboxRecords, a.OutboxBytes = l.r.core.OutboxDepth()
	if len(out.Seeks) > 0 {
		l.w.countPath("range refused")
	}
	l.machines.HandleApplied(a)
	if !l.added {
		l.addInputs()
	}
	if l.w.handleControlReplies(out.Replies) || len(out.Moved) > 0 {
		l.startHandovers()
	}
	for i := range out.Moved {
		if ch := out.Moved[i].Change; ch == core.ShardArrived || ch == core.ShardThawed {
			l.w.runAfter(l.w.randomTime(0, 50*state.Millisecond), l.refreshInputs)
		}
	}
	if own {
		for _, ack := range out.LaneAcks {
			l.w.sendLaneAck(l.r.id, ack)
		}
		l.w.clients.handleReplies(out.Replies)
	}
	l.driveMachines()
}

// driveMachines performs everything the machines want done now.
func (l *leadership) driveMachines() {
	if !l.isActive() {
		return
	}
	for _, a := range l.machines.Intake.TakeActions(l.now()) {
		l.performAction(a)
	}
	for e := l.machines.Proposer.NextEntry(l.now()); e != nil; e = l.machines.Proposer.NextEntry(l.now()) {
		l.proposeEntry(e)
	}
	switch op := l.machines.Delivery.NextOp(l.now()); op.Kind {
	case leader.OpCheck:
		l.checkProgress()
	case leader.OpOpen, leader.OpRepair:
		l.openSink(op)
	case leader.OpSend:
		l.sendTransaction(op)
	}
	if l.machines.Delivery.State() == leader.Stopped && l.r.g.leader == l && !l.needsRepair() {
		l.w.failf("g%d: delivery stopped: %s", l.r.g.id, l.machines.Delivery.StateReason())
	}
	for _, lane := range l.machines.Lanes.NextBatches(l.now()) {
		l.countResends(lane)
		l.w.sendLane(l.r.id, lane)
	}
	if l.machines.Proposer.IsThrottled() {
		l.w.countPath("back-pressure")
	}
	l.wakeLater()
}

// wakeLater keeps one wake-up in the queue.
func (l *leadership) wakeLater() {
	at := l.machines.WakeAt(l.now())
	if at == 0 {
		return
	}
	due := max(at-l.r.skew-l.leap, l.w.now+state.Millisecond)
	if l.wakes > l.w.now && l.wakes <= due {
		return
	}
	l.wakes = due
	l.w.runAfter(due-l.w.now, func() {
		if l.wakes == due {
			l.wakes = 0
			l.driveMachines()
		}
	})
}

// proposeEntry commits an entry after a delay, unless the term ends first or the proposal fails.
func (l *leadership) proposeEntry(e *core.Entry) {
	bytes := l.w.encodeEntry(e)
	if len(e.Items) == 0 {
		l.w.countPath("entry for timers alone")
	}
	delay := l.w.randomTime(50, state.Millisecond)
	if l.w.faultOneIn(20) {
		l.w.countPath("slow commit")
		delay += l.w.randomTime(0, 200*state.Millisecond)
	}
	l.commits = max(l.commits, l.w.now+delay)
	life := l.r.restarts
	p := &proposal{by: l, entry: e, bytes: bytes}
	if l.r.g.leader == l {
		l.r.g.tail = append(l.r.g.tail, p)
	}
	l.w.runAfter(l.commits-l.w.now, func() {
		at := slices.Index(l.r.g.tail, p)
		if at >= 0 {
			l.r.g.tail = slices.Delete(l.r.g.tail, at, at+1)
		}
		switch {
		case p.inherited: // the next leader commits it
		case l.r.g.leader != l:
			l.w.countPath("proposal of a deposed leader refused")
		case l.r.restarts != life:
			l.w.countPath("proposal lost in a crash")
		case !l.r.g.hasQuorum():
			l.r.g.stepDown()
		case l.alive && l.w.faultOneIn(60):
			l.w.countPath("proposal failed")
			l.machines.Proposer.RequeueEntry(e)
			l.driveMachines()
		default:
			l.r.g.commitProposal(p)
		}
	})
}
