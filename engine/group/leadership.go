package group

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/leader"
	"anabranch.dev/state"
)

// leadership drives the machines of engine/leader for one period in which this replica leads.
// It feeds them from its inbox and carries out their fetches, proposals, lane messages and
// sink operations.
//
// It ends as soon as a proposal is refused or its outcome is unknown. Nothing is retried: the
// next leadership starts from what the log really has.
type leadership struct {
	cfg            *Config
	failure        *failure
	replica        *replica
	raft           *raft.Raft
	entryWanted    *atomic.Bool
	readOnlyWanted *atomic.Bool

	term    uint64
	clock   clock
	inbox   *inbox
	futures chan raft.ApplyFuture // to watchFutures

	// mu guards what follows while driving is set. Before and after, the lead loop's goroutine owns it.
	mu       sync.Mutex
	driving  bool
	readOnly bool  // see readonly.go
	ended    error // why a step has failed
	timer    *time.Timer
	machines *leader.Leadership
	sink     *sinkWorker
	inputs   inputs
	kafka    kafkaBinder
	switched bool // an entry has moved delivery to another Kafka cluster
	latency  latencyTracker
	spare    work       // emptied, to be swapped with the inbox's
	encoded  []byte     // buffer for encoding entries
	timerAt  state.Time // when the loop's timer fires; 0 if it does not
	lost     error      // see work.lost

	awaitsQuiet chan<- MergeState // see merge.go; it has room for the answer
}

func newLeaderConfig(cfg *Config, c *core.Core, sink connectors.Sink) leader.Config {
	_, checksProgress := sink.(connectors.ProgressKeeper)
	several, replay := cfg.Core.Groups > 1, cfg.Core.Clock == core.ClockReplay
	var keepAlive state.Time
	if erased, _ := c.LastErasure(); several && !replay {
		keepAlive = max(cfg.Core.Lateness, 10*state.Second) / 2 // other groups wait for the watermark
	} else if erased != 0 {
		keepAlive = eraseKeepAlive
	}
	return leader.Config{
		Clock: cfg.Core.Clock, Plan: cfg.Core.Plan, Codec: cfg.Core.Codec, Incarnation: cfg.Core.Incarnation, Shards: cfg.Core.Shards, Reserved: cfg.Core.Reserved,
		First: cfg.First, Level: cfg.Level, Gap: cfg.Gap, Limits: cfg.Limits, Limited: several && replay, KeepAliveEvery: keepAlive,
		Reads: cfg.Reads, Groups: cfg.Core.Groups, Slots: sink.Slots(), ChecksProgress: checksProgress, SendInterval: state.Time(batchInterval.Microseconds()),
	}
}

func (l *leadership) startMachines(cfg leader.Config, start leader.Start) {
	l.machines = leader.New(cfg, start)
	l.inputs = inputs{cfg: l.cfg, replica: l.replica, machines: l.machines, kafka: &l.kafka, opening: map[core.Partition]bool{}}
	l.latency = latencyTracker{}
}

// driveMachines runs until the leadership ends, and returns why.
func (l *leadership) driveMachines(ctx context.Context) error {
	l.mu.Lock()
	l.driving, l.timer = true, time.NewTimer(time.Hour)
	defer func() {
		l.driving = false
		l.timer.Stop()
		l.mu.Unlock()
	}()
	for l.takeStep(); l.ended == nil; l.takeStep() {
		l.mu.Unlock()
		fired, err := l.awaitWork(ctx)
		if l.mu.Lock(); err != nil {
			return err
		}
		if fired {
			l.timerAt = 0
		}
	}
	return l.ended
}

func (l *leadership) awaitWork(ctx context.Context) (timerFired bool, err error) {
	select {
	case <-ctx.Done():
		return false, ctx.Err()
	case <-l.failure.done:
		return false, l.failure.Err()
	case leads := <-l.raft.LeaderCh():
		if !leads {
			return false, errLeadershipLost
		}
	case <-l.inbox.wake:
	case <-l.timer.C:
		return true, nil
	}
	return false, nil
}

// takeStep hands the inbox's work to the machines and carries out what they want, unless a step has failed.
func (l *leadership) takeStep() {
	if l.ended != nil {
		return
	}
	now := l.clock.now()
	l.drainInbox(now)
	if l.ended = l.checkLeading(); l.ended == nil && l.clock.hasDiverged(now, l.cfg.Wall) {
		l.ended = errClockSet
	}
	if l.ended == nil {
		l.ended = l.followReadOnly()
	}
	if l.ended == nil {
		l.ended = l.startWork(now)
	}
	l.setTimer()
}

// tryStep takes a step on the caller's goroutine, which spares a decision one wake-up. It returns
// false if the loop has to be woken nevertheless.
func (l *leadership) tryStep() bool {
	if !l.mu.TryLock() {
		return false
	}
	defer l.mu.Unlock()
	if !l.driving || len(l.inputs.opening) > 0 || l.inbox.hasCalls() { // these may wait for the apply mutex, and the caller must not
		return false
	}
	l.takeStep()
	return l.ended == nil
}

// setTimer leaves a timer alone that is right already: setting one may wake another thread.
func (l *leadership) setTimer() {
	now := l.clock.now()
	switch at := l.machines.WakeAt(now); {
	case l.readOnly:
		l.timer.Reset(readOnlyStepEvery)
	case at == 0:
		l.timer.Stop()
		l.timerAt = 0
	case at != l.timerAt:
		l.timer.Reset(time.Duration(at-now) * time.Microsecond)
		l.timerAt = at
	}
}

// drainInbox hands the inbox's work to the machines.
func (l *leadership) drainInbox(now state.Time) {
	w := l.inbox.swapWork(l.spare)
	for i := range w.applied {
		l.handleApplied(&w.applied[i])
	}
	for _, b := range w.batches {
		l.latency.recordArrival(b)
		b.Age = state.Time(time.Since(b.asOf).Microseconds())
		l.machines.Intake.AddBatch(b.Batch, now)
		b.Clear()
		spareBatches.Put(b.Batch)
	}
	for _, lane := range w.lanes {
		l.machines.Proposer.QueueLane(lane) // if it is refused, its sender repeats it
	}
	for _, a := range w.laneAcks {
		l.machines.HandleLaneAck(a, now)
	}
	for _, c := range w.commands {
		l.machines.Proposer.QueueCommand(c.Command, now, c.waiter.sendRefusal) // only to this caller: another's duplicate may be in flight
	}
	if w.sinkResult.op != leader.OpNone {
		l.sink.finishOp(l.machines, &w.sinkResult, now)
		l.kafka.noteOpened(w.sinkResult.cluster)
	}
	for _, fn := range w.calls {
		fn(l)
	}
	l.lost = cmp.Or(w.lost, l.lost)
	l.spare = w.recycleBuffers()
}

func (l *leadership) handleApplied(a *appliedEntry) {
	if a.Own && l.cfg.Spans != nil {
		l.traceEntry(a)
	}
	l.machines.HandleApplied(a.Applied)
	l.switched = l.switched || a.Output.Switched
	if a.Own {
		l.latency.observeEntry(a.entry, l.machines.Intake, l.cfg.Metrics)
		for _, ack := range a.Output.LaneAcks {
			l.cfg.SendLaneAck(ack)
		}
	}
	if len(l.inputs.opening) > 0 {
		l.inputs.startSources()
	}
}

// checkLeading returns why the leadership must end, or nil.
func (l *leadership) checkLeading() error {
	switch {
	case l.lost != nil:
		return fmt.Errorf("propose: %w", l.lost)
	case l.machines.Deposed(), l.term != l.raft.CurrentTerm():
		return errLeadershipLost
	case l.replica.Halted():
		return errHalted
	case l.switched:
		return errKafkaSwitched
	}
	return nil
}

// startWork carries out what the machines want now.
func (l *leadership) startWork(now state.Time) error {
	if actions := l.machines.Intake.TakeActions(now); len(actions) > 0 {
		l.cfg.Fetch(l.inbox.id, actions)
	}
	l.kafka.queueControls(l.machines, now)
	if l.entryWanted.Swap(false) {
		l.machines.Proposer.RequestEntry()
	}
	if err := l.proposeEntries(now); err != nil {
		l.failure.stopReplica("propose", err)
		return err
	}
	for _, lane := range l.machines.Lanes.NextBatches(now) {
		l.cfg.SendLane(lane)
	}
	if l.inputs.updateFirstRead() {
		l.cfg.Changed()
	}
	l.sink.startOp(l.machines.Delivery, now)
	l.tellIfQuiet()
	return nil
}

func (l *leadership) proposeEntries(now state.Time) (err error) {
	if l.readOnly {
		return nil
	}
	for e := l.machines.Proposer.NextEntry(now); e != nil; e = l.machines.Proposer.NextEntry(now) {
		if l.encoded, err = l.cfg.Core.Codec.Append(l.encoded[:0], uint8(e.Level), e); err != nil {
			return fmt.Errorf("encode entry: %w", err)
		}
		tag := l.inbox.addProposal(e)
		l.futures <- l.raft.ApplyLog(raft.Log{Data: slices.Clone(l.encoded), Extensions: tag}, 0)
	}
	return nil
}

// countEvents counts the external events in an entry.
func countEvents(e *core.Entry) (n int) {
	for i := range e.Items {
		switch it := &e.Items[i]; {
		case it.Range != nil:
			n += len(it.Range.Events)
		case it.Command != nil:
			n++
		}
	}
	return n
}

const (
	// checkFuturesEvery is how late a refused proposal may be noticed. Raft reports a lost leadership at once.
	checkFuturesEvery = 10 * time.Millisecond
	// maxFutures is far more than a leader proposes in that time.
	maxFutures = 1024
)

// watchFutures reports failed proposals to the inbox. It has a goroutine of its own.
func (l *leadership) watchFutures() {
	for f := range l.futures {
		if err := f.Error(); err != nil {
			l.inbox.postWork(func(w *work) { w.lost = cmp.Or(w.lost, err) })
		}
		if len(l.futures) == 0 {
			time.Sleep(checkFuturesEvery) // instead of being woken twice for every entry
		}
	}
}

// finishInFlight waits up to Config.Drain for the proposals and the sink operation in flight.
// It then proposes delivery's last acknowledgements, so that the next start sends nothing twice.
func (l *leadership) finishInFlight() {
	proposer, deadline, flushed := l.machines.Proposer, time.After(l.cfg.Drain), false
	for {
		l.drainInbox(l.clock.now())
		if l.checkLeading() != nil {
			return
		}
		if proposer.InFlight() == 0 && !l.sink.busy {
			if flushed {
				return
			}
			flushed = true
			proposer.FlushAcks()
			if l.proposeEntries(l.clock.now()) != nil || proposer.InFlight() == 0 {
				return
			}
		}
		select {
		case <-deadline:
			l.cfg.Log.Warn("stopped with work in flight", "entries", proposer.InFlight(), "sending", l.sink.busy)
			return
		case <-l.failure.done:
			return
		case <-l.inbox.wake:
		}
	}
}

// close stops the sink, watchFutures and the fetching.
func (l *leadership) close() {
	l.sink.close()
	close(l.futures)
	var actions []leader.Action
	for _, s := range l.machines.Intake.Sources() {
		actions = append(actions, leader.Action{Kind: leader.Remove, Partition: s.ID()})
	}
	l.cfg.Fetch(l.inbox.id, actions)
}
