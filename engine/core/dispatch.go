package core

import (
	"errors"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// dispatcher is the part that runs a message to completion: its operator call, then all
// messages that this causes in the group, first in, first out. A message is primary (an
// outside event; see dispatch_primary.go), derived (from an operator) or a timer. The
// dispatcher has no rows.
//
// Invariants: every message ends applied, as a duplicate or as a dead letter. A request that
// fails is answered with a refusal, so its sender never waits for ever.
type dispatcher struct {
	*txn
	outcomes    *outcomes
	dedup       *dedup
	changeOrder *changeOrder
	deadLetters *deadLetters
	broadcasts  *broadcasts
	router      *router
	invoker     *invoker

	derived Message // reused by runQueue
	sum     Message // reused by deliverSums

	recentInputs [32]*topology.Input // see [dispatcher.findInputOf]
	lastStage    *topology.Stage
}

// maxCalls bounds the calls that one message causes. One more halts the group.
//
// Limit (operators): Handler calls that one event or timer causes in its group. They run without interruption.
// Beyond (refusal): The group halts until that message is skipped. See docs/operate/on-call.md#a-halted-group.
const maxCalls = 1_000_000

// codePayloadUndecodable fails a message whose payload does not decode.
//
// Bug: This build cannot read a stored message.
const codePayloadUndecodable = "payload_undecodable"

// runQueue delivers the local messages that follow from cause.
func (d *dispatcher) runQueue(cause *Message) {
	if d.router.isIdle() {
		return
	}
	m := &d.derived
	*m = Message{Time: cause.Time, Cause: cause.Cause, TopicID: cause.TopicID}
	d.router.drainQueue(func(q queuedMessage) {
		if d.callCount++; d.callCount > maxCalls {
			haltGroup("too_many_calls")
		}
		m.Port, m.Key, m.Depth, m.Payload = uint64(q.to.port.ID), q.key, q.depth, state.Nested{Value: q.payload}
		d.deliverDerived(q.to, q.shard, m)
	})
	*m = Message{}
	if len(d.router.released) > 0 {
		d.deliverReleased()
	}
}

// receiveDerived runs a derived message from a lane or a dead letter.
func (d *dispatcher) receiveDerived(shard state.Shard, m *Message) {
	in := d.cfg.Plan.In(uint32(m.Port))
	if in == nil {
		d.failUndelivered(shard, m, operators.CodeUnknownType)
		return
	}
	d.meter.NameMessage(in.Stage, in.Name)
	d.deliverDerived(&target{port: in, stage: d.cfg.Plan.Stage(in.Stage)}, shard, m)
	d.runQueue(m)
}

func (d *dispatcher) deliverDerived(to *target, shard state.Shard, m *Message) {
	value := d.decodePayload(&m.Payload, to.port.New)
	if value == nil {
		d.failDerived(to.port, shard, m, nil, &operators.Rejection{Code: codePayloadUndecodable})
		return
	}
	switch err := d.invoker.invokeHandler(to.stage, shard, m, func(c *call) error { return to.port.Handle(c, value) }); {
	case err == nil && to.erasesNothing:
	case err == nil:
		d.broadcasts.publishIfErasure(shard, to.port, m, value)
	case !errors.Is(err, operators.ErrDuplicate):
		d.failDerived(to.port, shard, m, value, err)
	}
}

// failDerived dead-letters a derived message and, if it is a request, refuses it. value is
// nil if the payload can't be decoded.
func (d *dispatcher) failDerived(in *operators.InPort, shard state.Shard, m *Message, value state.Visitable, err error) {
	l := newDeadLetter(m, in.Stage, operators.CodeOf(err))
	l.Type, l.Payload = in.Name, completePayload(m.Payload)
	if value != nil {
		l.Fields = d.cfg.Fields(value)
	}
	d.deadLetters.addDetail(l, err)
	if in.Refuse == nil {
		l.Port = m.Port // a request gets none: once refused, it must not be redriven
	}
	d.deadLetters.addLetter(shard, l, value)
	if in.Refuse != nil && value != nil {
		out, key, refusal := in.Refuse(value, l.Code)
		d.router.sendEvent(shard, m, d.router.routeOf(out), key, m.Depth, refusal)
	}
}

// skipMessage dead-letters a lane message that has halted the group.
func (d *dispatcher) skipMessage(shard state.Shard, m *Message) {
	if m.Kind == KindPrimary {
		d.decodePrimary(m)
		d.outcomes.countDeadLetter(m)
	}
	if in := d.cfg.Plan.In(uint32(m.Port)); m.Kind == KindEvent && in != nil && in.Refuse != nil {
		if value := d.decodePayload(&m.Payload, in.New); value != nil {
			d.failDerived(in, shard, m, value, &operators.Rejection{Code: operators.CodeSkipped})
			// The refusal might halt the group too. As a message of its own it can be skipped.
			d.router.deferQueue(shard, m)
			return
		}
	}
	d.failUndelivered(shard, m, operators.CodeSkipped)
}

// failUndelivered dead-letters a lane message that has reached no stage.
func (d *dispatcher) failUndelivered(shard state.Shard, m *Message, code string) {
	l := newDeadLetter(m, "lane", code)
	l.Port, l.Payload = m.Port, completePayload(m.Payload)
	d.deadLetters.addLetter(shard, l, d.decodeUndelivered(m, l.Payload))
}

// decodeUndelivered returns the value that is searched for erased names, or nil. An erasure is not searched, because
// only its redrive can finish it.
func (d *dispatcher) decodeUndelivered(m *Message, payload state.Nested) state.Visitable {
	in := d.cfg.Plan.In(uint32(m.Port))
	if d.level < feature.DismissedLetters || in == nil || m.Kind != KindEvent && m.Kind != KindPrimary {
		return nil
	}
	if value := d.decodePayload(&payload, in.New); !isErasure(value, m.Key) {
		return value
	}
	return nil
}

// deliverTimer runs the timer with this id at the port and key of m.
func (d *dispatcher) deliverTimer(shard state.Shard, m *Message, id string) {
	port := d.cfg.Plan.Timer(uint32(m.Port))
	if port == nil {
		d.failTimer(shard, m, id, &operators.Rejection{Code: operators.CodeUnknownType})
		return
	}
	d.meter.NameMessage(port.Stage, port.Name)
	original := *m // the handler may change the cause
	if err := d.invoker.invokeHandler(d.cfg.Plan.Stage(port.Stage), shard, m, func(c *call) error { return port.Fire(c, id) }); err != nil {
		d.failTimer(shard, &original, id, err)
		return
	}
	d.runQueue(m)
}

// failTimer dead-letters a timer. A redrive finds the timer's id in the first field.
func (d *dispatcher) failTimer(shard state.Shard, m *Message, id string, err error) {
	l := newDeadLetter(m, "timer", operators.CodeOf(err))
	l.Port, l.Payload, l.Fields = m.Port, m.Payload, []operators.Field{{Name: "timer", Value: id}}
	d.deadLetters.addDetail(l, err)
	if port := d.cfg.Plan.Timer(uint32(m.Port)); port != nil {
		l.Stage, l.Type = port.Stage, "timer:"+port.Name
	}
	d.deadLetters.addLetter(shard, l, nil)
}

func newDeadLetter(m *Message, stage, code string) *operators.DeadLetter {
	return &operators.DeadLetter{Code: code, Stage: stage, Key: m.Key, Cause: m.Cause, TopicID: m.TopicID,
		External: m.Kind == KindPrimary && m.isFromTopic()}
}
