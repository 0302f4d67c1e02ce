package core

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// invoker is the part that makes one operator call and hands its effects to the parts that
// store them. It has no rows.
//
// Invariant: a call is atomic. If the handler fails, its rows and timers are rolled back and
// no effect is applied. Effects wait for success because the caches of the other parts and
// the output are not rolled back.
type invoker struct {
	call       *call
	outbox     *outbox
	dedup      *dedup
	decisions  *decisions
	conflater  *conflater
	broadcasts *broadcasts
	router     *router

	// Conflated records wait longer. In one slab they would keep the others, and their payloads, from being collected.
	records, conflated operators.Slab[operators.Record]
}

// effect is something a call asked for beyond its own rows and timers: an emitted event if
// route is set, a broadcast row if table is, a queued timer if timer is, a count for the metrics if forgotten is,
// a released event if only payload is, otherwise the answer to a command.
type effect struct {
	from       state.CellID
	route      *route
	table      *state.Table
	timer      *operators.TimerPort
	key        string // target or record key, row key, timer id, name of a limit, or the command's request id
	payload    state.Visitable
	depth      uint64
	decisionID string
	number     uint64 // of a record; a timer's due time
	maxBytes   uint64 // of the stored payload
	forgotten  int
}

// invokeHandler calls handler for the cell that m is addressed to.
func (v *invoker) invokeHandler(stage *topology.Stage, shard state.Shard, m *Message, handler func(*call) error) error {
	c := v.call
	*c.effects = (*c.effects)[:0]
	if err := c.runHandler(stage, shard, m.Key, m, handler); err != nil {
		return err
	}
	for i := range *c.effects {
		v.applyEffect(&(*c.effects)[i], m)
	}
	c.saveMeta()
	return nil
}

func (v *invoker) applyEffect(e *effect, m *Message) {
	switch {
	case e.route != nil:
		if e.route.sink != nil {
			v.emitRecord(e, m)
		}
		v.router.sendEvent(e.from.Shard, m, e.route, e.key, e.depth, e.payload)
	case e.table != nil:
		v.broadcasts.publishRow(e.from.Shard, e.table, e.key, e.payload)
	case e.timer != nil:
		v.call.timers.enqueueTimer(e, m)
	case e.forgotten > 0:
		v.call.addForgotten(e.key, e.forgotten)
	case e.payload != nil:
		v.router.released = append(v.router.released, releasedEvent{e.from.Shard, e.payload.(*operators.Held)})
	default:
		v.dedup.answerCommand(&v.call.meta, e.key, e.decisionID)
	}
}

func (v *invoker) emitRecord(e *effect, m *Message) {
	sink, port := e.route.sink, e.route.port
	slab := &v.records
	if sink.Conflated {
		slab = &v.conflated
	}
	r := slab.New()
	r.Topic, r.Type, r.Port, r.Key, r.ID = sink.Topic, port.Name, uint64(port.ID), e.key, e.decisionID
	r.Number, r.Cause, r.Bytes, r.Payload.Value = e.number, m.Cause, e.maxBytes, e.payload
	if sink.Conflated {
		v.conflater.keepLatest(e.from, r)
		return
	}
	v.outbox.appendRecord(e.from.Shard, r)
	if sink.Indexed {
		v.decisions.indexDecision(e.decisionID, e.from)
	}
}
