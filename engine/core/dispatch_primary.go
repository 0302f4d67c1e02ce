package core

import (
	"errors"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// This file is the half of [dispatcher] that handles outside events. Each has one primary
// key. There it is checked for repetition and a plausible time, and its outcome is counted
// and, for a command, replied.

// Limits of an event's time, relative to log time.
const (
	// Limit (events): How far an event's `time` may be ahead of the leader's clock, except under the replay clock.
	// Beyond (refusal): The event is rejected with `clock_ahead`.
	MaxClockAhead = 5 * state.Minute
	// Limit (events): How far an event's `time` may be behind log time. Master data, EPCIS events, and counts and
	// orders from database tables are exempt.
	// Beyond (refusal): The event is rejected with `clock_behind`.
	maxClockBehind = 30 * state.Day
	// Limit (events): How far an event's `time` may be behind log time under the replay clock. The exemptions from
	// `clock_behind` apply.
	// Beyond (refusal): The event is rejected with `late`.
	maxEventAge = 31 * state.Day
)

// sourceStage is where an event fails before it reaches its primary key.
const sourceStage = "source"

// resolvedEvent is an outside event with its input, decoded payload and primary key.
type resolvedEvent struct {
	*operators.Event
	input *topology.Input
	value state.Visitable // nil unless a stage takes the type, even on the proposer
	key   string
}

// resolveEvent looks an event up in the plan. A code says why it can't be applied. Types
// that only the API may submit are unknown on a topic, and so are those of a later feature level,
// which only a leader of an older build proposes.
func (d *dispatcher) resolveEvent(e *operators.Event, fromTopic bool) (r resolvedEvent, code string) {
	r.Event = e
	if e.Reject != nil {
		return r, e.Reject.Code
	}
	if r.input = d.findInputOf(e.Type); r.input == nil || fromTopic && r.input.Topic == "" || r.input.Since > uint64(d.level) {
		return r, operators.CodeUnknownType
	}
	if r.value = d.decodePayload(&e.Payload, r.input.Port.New); r.value == nil {
		return r, codePayloadUndecodable
	}
	if r.key = r.input.Key(r.value); !isValidKey(r.key, d.level) {
		return r, operators.CodeKeyInvalid
	}
	return r, ""
}

// findInputOf returns the input of an event type, or nil. A topic has few types, so a small cache saves most lookups.
func (d *dispatcher) findInputOf(eventType string) *topology.Input {
	if eventType == "" {
		return nil
	}
	recent := &d.recentInputs[(3*len(eventType)+int(eventType[len(eventType)-1]))%len(d.recentInputs)]
	if *recent == nil || (*recent).Type != eventType {
		*recent = d.cfg.Plan.Input(eventType)
	}
	return *recent
}

// addressMessage makes m carry the event to its primary key.
func (e *resolvedEvent) addressMessage(m *Message) {
	m.Port, m.Key, m.Payload = uint64(e.input.Port.ID), e.key, e.Payload
}

// routePrimary delivers an event at its primary key, or puts it on the lane there.
func (d *dispatcher) routePrimary(from state.Shard, m *Message, e *resolvedEvent) {
	e.addressMessage(m)
	to := d.cfg.shardOf(e.key, e.input.Together)
	if d.router.isLocal(from, to) {
		d.deliverPrimary(e.input, to, m, e.value)
	} else {
		d.router.lanes.sendMessage(laneID{from, to}, m)
	}
}

// receivePrimary runs a primary message from a lane or a dead letter.
func (d *dispatcher) receivePrimary(shard state.Shard, m *Message) {
	if input := d.decodePrimary(m); input != nil {
		d.deliverPrimary(input, shard, m, m.Payload.Value)
		return
	}
	d.outcomes.countDeadLetter(m)
	d.deadLetters.addLetter(shard, newDeadLetter(m, "lane", operators.CodeUnknownType), nil)
}

// decodePrimary decodes a primary message's payload and returns its input, or nil if it can't.
func (d *dispatcher) decodePrimary(m *Message) *topology.Input {
	if input := findInput(d.cfg.Plan, m.Port); input != nil && d.decodePayload(&m.Payload, input.Port.New) != nil {
		return input
	}
	return nil
}

// findInput returns the input that feeds a port, or nil.
func findInput(plan *topology.Plan, port uint64) *topology.Input {
	if in := plan.In(uint32(port)); in != nil {
		if input := plan.Input(in.Name); input != nil && input.Port == in {
			return input
		}
	}
	return nil
}

// deliverPrimary applies an outside event at its primary key, at most once.
func (d *dispatcher) deliverPrimary(input *topology.Input, shard state.Shard, m *Message, value state.Visitable) {
	if input.Wanted != nil && d.canPassOver(input, m, value) {
		d.outcomes.countApplied(m)
		return
	}
	if d.lastStage == nil || d.lastStage.Name != input.Port.Stage {
		d.lastStage = d.cfg.Plan.Stage(input.Port.Stage)
	}
	stage := d.lastStage
	d.meter.NameMessage(stage.Name, input.Type)
	id := state.CellID{Shard: shard, Stage: stage.ID, Key: m.Key}
	if m.Change != nil {
		isTaken := d.screenChange(input, id, m)
		if isTaken {
			return
		}
	}
	deduplicate := !input.Idempotent || !m.isFromTopic() // a repeated command needs its stored answer
	var slot seenSlot
	if deduplicate {
		var seen *seenRow
		slot, seen = d.dedup.findEvent(id, &m.Cause)
		if seen != nil && !planted.Is("core: duplicate not recognised") {
			d.changeOrder.noteResent(id, m)
			d.reportDuplicate(m, seen.Answer)
			return
		}
	}
	var last *lastChange
	if m.isRowState() {
		last = d.changeOrder.orderChange(id, m)
		if last == nil {
			if deduplicate && m.Change.Binlog != nil { // a redelivered copy would seem to be the latest at its position
				d.dedup.rememberEvent(&slot)
			}
			d.reportDuplicate(m, "")
			return
		}
	}
	err := d.checkEventTime(input, m)
	if err == nil {
		d.callCount++
		noted := false
		err = d.invoker.invokeHandler(stage, shard, m, func(c *call) error {
			err := input.Port.Handle(c, value)
			if noted = errors.Is(err, operators.ErrDuplicateNoted); noted {
				return nil
			}
			if err == nil && slot.goesInList() { // within the call, so that its cell's row is stored once
				d.dedup.listEvent(&slot, &c.meta)
			}
			return err
		})
		if noted {
			d.reportDuplicate(m, "")
			d.runQueue(m)
			return
		}
	}
	switch {
	case errors.Is(err, operators.ErrDuplicate):
		d.changeOrder.noteResent(id, m)
		d.reportDuplicate(m, "")
		return
	case err != nil:
		d.failPrimary(input.Port, shard, m, value, err)
		return
	}
	if deduplicate && !slot.goesInList() {
		d.dedup.rememberEvent(&slot)
	}
	if last != nil {
		d.changeOrder.rememberChange(id, m.Change.Item, last)
	}
	d.broadcasts.publishIfErasure(shard, input.Port, m, value)
	d.outcomes.countApplied(m)
	d.replyIfCommand(m, Reply{Outcome: OutcomeApplied})
	d.runQueue(m)
}

// canPassOver reports whether an event would leave nothing but its id; see [topology.OnlyIf].
func (d *dispatcher) canPassOver(input *topology.Input, m *Message, value state.Visitable) bool {
	if _, erases := value.(operators.Erasing); erases || !d.inBlocks || !m.isFromTopic() || m.Change != nil {
		return false
	}
	return !isWanted(input, value) && d.checkEventTime(input, m) == nil
}

// isWanted is true after a panic, so that the event fails in its call and becomes a dead letter.
func isWanted(input *topology.Input, value state.Visitable) (wanted bool) {
	defer func() { wanted = recover() != nil || wanted }()
	return input.Wanted(value)
}

// checkEventTime refuses implausible times. The replay clock follows the events, so it checks
// only their age. Facts and a table's rows are never too old: a compacted topic keeps them while they are true.
func (d *dispatcher) checkEventTime(input *topology.Input, m *Message) error {
	switch wall, t := d.cfg.Clock == ClockWall, m.Time; {
	case wall && t > d.Present()+MaxClockAhead:
		return operators.Rejectf(operators.CodeClockAhead, "time %s is more than 5 minutes after %s", t, d.Present())
	case input.Facts, m.isRowState():
		return nil
	case wall && t < d.logTime-maxClockBehind:
		return operators.Rejectf(operators.CodeClockBehind, "time %s is more than 30 days before %s", t, d.logTime)
	case t < d.logTime-maxEventAge:
		return operators.Rejectf(operators.CodeLate, "time %s is more than 31 days before %s", t, d.logTime)
	}
	return nil
}

// failAtSource dead-letters an outside event that has not reached its primary key. One that is
// of no use is only counted.
func (d *dispatcher) failAtSource(shard state.Shard, m *Message, e *resolvedEvent, code string) {
	if code == operators.CodeIgnored && d.level >= feature.IgnoredEvents {
		d.outcomes.countIgnored(m)
		d.out.Ignored = append(d.out.Ignored, e.Type)
		d.replyIfCommand(m, Reply{Outcome: OutcomeIgnored})
		return
	}
	d.meter.NameMessage(sourceStage, code) // the type may be any text of the sender
	l := &operators.DeadLetter{Code: code, Stage: sourceStage, Type: e.Type, Cause: m.Cause, TopicID: m.TopicID, External: m.isFromTopic()}
	if planted.Is("core: a dead letter shows what only the proposer has") {
		e.value = e.Payload.Value
	}
	switch {
	case e.Reject != nil:
		l.Hash, l.Fields = e.Reject.Hash, e.Reject.Fields
	case e.value != nil:
		l.Fields = d.cfg.Fields(e.value)
	}
	if !l.External && e.Reject == nil {
		l.Payload = e.Payload
	}
	d.reportDeadLetter(shard, m, l, e.value)
}

// failPrimary dead-letters an outside event at its primary key.
func (d *dispatcher) failPrimary(in *operators.InPort, shard state.Shard, m *Message, value state.Visitable, err error) {
	l := newDeadLetter(m, in.Stage, operators.CodeOf(err))
	l.Type, l.Port, l.Fields = in.Name, m.Port, d.cfg.Fields(value)
	d.deadLetters.addDetail(l, err)
	if !l.External {
		l.Payload = m.Payload
	}
	d.reportDeadLetter(shard, m, l, value)
}

func (d *dispatcher) reportDeadLetter(shard state.Shard, m *Message, l *operators.DeadLetter, value state.Visitable) {
	d.outcomes.countDeadLetter(m)
	d.deadLetters.addLetter(shard, l, value)
	d.replyIfCommand(m, Reply{Outcome: OutcomeDeadLetter, Code: l.Code, DeadLetter: l.ID, Detail: describeLetter(l)})
}

func (d *dispatcher) reportDuplicate(m *Message, answer string) {
	d.outcomes.countDuplicate(m)
	d.replyIfCommand(m, Reply{Outcome: OutcomeDuplicate, Answer: answer})
}

func (d *dispatcher) replyIfCommand(m *Message, r Reply) {
	if !m.isFromTopic() {
		r.Source, r.ID = m.Cause.Source, m.Cause.ID
		d.addReply(r)
	}
}
