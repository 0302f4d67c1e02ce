package core

import (
	"slices"
	"strings"

	"anabranch.dev/engine/core/internal/timerqueue"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// timerQueue keeps the timers of an ordered stage that can't be cleared; see [operators.Queuing].
// They have no row in their cell. Package timerqueue says how they are stored.
type timerQueue struct {
	*timerqueue.Queue
	stage *topology.Stage
}

func loadTimerQueues(t *txn) (queues []*timerQueue) {
	for _, s := range t.cfg.Plan.Ordered {
		queues = append(queues, &timerQueue{timerqueue.Load(t.store, t.cfg.Codec, t.groupShard, s.Name), s})
	}
	return queues
}

func (t *timers) findQueue(stage state.StageID) *timerQueue {
	return t.queues[slices.IndexFunc(t.queues, func(q *timerQueue) bool { return q.stage.ID == stage })]
}

// enqueueTimer queues the timer of an effect. It inherits the message's cause.
func (t *timers) enqueueTimer(e *effect, m *Message) {
	ref := timerqueue.Ref{Due: state.Time(e.number), Shard: e.from.Shard, Port: e.timer.ID, Key: e.from.Key, ID: e.key}
	err := t.findQueue(e.from.Stage).Add(ref, m.TopicID, &m.Cause, t.level, e.payload)
	if err != nil {
		state.Faultf("encode the event of timer %s at %q: %w", e.timer.Name, e.from.Key, err)
	}
}

// unpackTimer overwrites d with t.
func (q *timerQueue) unpackTimer(d *dueTimer, t *timerqueue.Timer) {
	// The store keeps keys, which must not keep their blocks alive.
	cell := state.CellID{Shard: t.Shard, Stage: q.stage.ID, Key: strings.Clone(t.Key)}
	*d = dueTimer{timerRef: timerRef{cell, t.Port, strings.Clone(t.ID)}, due: t.Due}
	d.topicID, d.event = q.Unpack(t, &d.cause)
}

func (t *timers) flushQueues() {
	for _, q := range t.queues {
		q.FlushEntry()
	}
}

func (t *timers) exportQueued(s state.Shard) {
	for _, q := range t.queues {
		q.ExportShard(s)
	}
}

func (t *timers) importQueued(s state.Shard) {
	for _, q := range t.queues {
		q.ImportShard(s)
	}
}

// The following methods of [call] implement [operators.Queuing].

func (c *call) EnqueueTimer(t *operators.TimerPort, id string, due state.Time, event state.Visitable) bool {
	if !c.inBlocks {
		return false // there are no queues yet
	}
	if !c.stage.Decl.Ordered || t.Clock != operators.EventClock {
		return false
	}
	if due <= max(c.Watermark(), 0) {
		return false // the queue takes only timers that the stage's clock has yet to reach
	}
	c.countEffect()
	if len(id) > state.KeyLimitsAt(c.level).Timer {
		abortCall(operators.CodeKeyInvalid)
	}
	if event != nil {
		c.checkSize(event, false, state.MaxRowBytes, operators.CodeRowTooLarge)
	}
	e := c.addEffect(id, event) // the queue can't be rolled back, so the timer waits for the call's success
	e.timer, e.number = t, uint64(due)
	return true
}

func (c *call) ReadTimerEvent(event state.Visitable) {
	if c.cfg.Codec.Decode(c.message.Payload.Raw, event) != nil {
		abortCall(codePayloadUndecodable)
	}
}

func (c *call) HasTiedTimer() bool { return c.timers.pass != nil && c.timers.pass.tied }
