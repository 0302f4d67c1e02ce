package core

import (
	"anabranch.dev/engine/core/internal/changelog"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// ingester is the part that takes in outside events, from ranges of Kafka partitions and from
// API commands, and hands them to [dispatcher]. It has no rows; [inputs] keeps the positions.
//
// Invariant: each offset of a partition is applied once and in order, however ranges repeat
// or overlap.
type ingester struct {
	*txn
	placement  *placement
	inputs     *inputs
	watermarks *watermarks
	dispatcher *dispatcher
	scheduler  *scheduler
	warmer     *warmer

	message Message // reused by applyEvent
}

// applyRange applies the part of a range from the partition's next offset on.
func (in *ingester) applyRange(r *Range) {
	p := in.inputs.findServed(r.Partition)
	switch {
	case p == nil:
		in.out.Seeks = append(in.out.Seeks, Seek{Partition: r.Partition, Next: -1})
		return
	case r.From > p.Next:
		in.out.Seeks = append(in.out.Seeks, Seek{Partition: r.Partition, Next: p.Next})
		return
	case r.To <= p.Next:
		return
	}
	isMark := len(r.Events) == 0 && r.Time > in.logTime // see [operators.Mark]
	in.advanceLogTime(r.Time)
	if isMark {
		in.scheduler.catchUp()
	}
	next, events, isDelayed := r.To, int64(0), r.IsDelayed && in.level >= feature.DelayedOrders
	for i := range r.Events {
		if i%warmedEvents == 0 {
			in.warmer.warmEvents(r.Events[i:])
		}
		if e := &r.Events[i]; e.Offset >= p.Next {
			events += in.applyEvent(p, e, isDelayed)
		}
	}
	if planted.Is("core: position one short") && len(r.Events) > 0 {
		next--
	}
	if r.Bookmark != nil && in.level >= feature.KafkaFailover {
		p.moveBookmark(r.Bookmark, in.logTime)
	}
	p.advanceTo(next, events)
}

func (in *ingester) applyEvent(p *position, e *operators.Event, isDelayed bool) (events int64) {
	if e.Reject == nil {
		in.updateEventClock(p, max(p.High, min(e.Time, in.logTime)), false)
	}
	skip := in.scheduler.nextMessage()
	m := &in.message
	*m = Message{Kind: KindPrimary, Time: e.Time, TopicID: p.Partition.TopicID, Change: e.Change, IsDelayed: isDelayed, Cause: operators.Cause{
		Topic: p.Partition.Topic, Partition: p.Partition.Partition, Offset: e.Offset, Index: e.Index,
		Source: e.Source, ID: e.ID, Time: e.Time, Trace: e.Trace}}
	if m.Change != nil && m.Change.Binlog != nil {
		m.Change = changelog.Track(in.openCell(p.shard, stagePosition, p.key), m.Change, &m.Cause, in.logTime)
		m.Time = m.Cause.Time
	}
	switch event, code := in.dispatcher.resolveEvent(e, true); {
	case skip:
		event.value = nil // the dead letter shows no fields, as on followers at the first feature level
		in.dispatcher.failAtSource(p.shard, m, &event, operators.CodeSkipped)
	case code != "":
		in.dispatcher.failAtSource(p.shard, m, &event, code)
	default:
		in.dispatcher.routePrimary(p.shard, m, &event)
		return countEvents(m)
	}
	if m.Change != nil && m.Change.Transaction != nil { // its transaction must not wait for it
		in.dispatcher.sendHeld(p.shard, m, &operators.Held{Change: *m.Change})
	}
	return countEvents(m)
}

// applyCommand applies an event from the API. A command never takes a lane: unless its shard
// is served here, it is refused.
func (in *ingester) applyCommand(k *Command) {
	if e := &k.Event; e.Source == operators.ImportSource && e.Type == operators.TypeImportClock && in.cfg.Clock == ClockReplay && in.level >= feature.Imports {
		in.advanceLogTime(e.Time)
		in.scheduler.catchUp()
	}
	skip := in.scheduler.nextMessage()
	e, code := in.dispatcher.resolveEvent(&k.Event, false)
	m := &Message{Kind: KindPrimary, Time: e.Time, Cause: operators.Cause{Source: e.Source, ID: e.ID, Time: e.Time, Trace: e.Trace}}
	if e.Change != nil && e.Change.Lines != "" { // a redrive submits some events of a record as commands
		m.Change = &operators.Change{Written: e.Change.Written, Lines: e.Change.Lines, Statement: e.Change.Statement}
	}
	if k.Answer {
		m.Request = requestID(e.Source, e.ID)
	}
	shard := in.groupShard
	if code == "" {
		shard = in.cfg.shardOf(e.key, e.input.Together)
	}
	switch refusal := in.placement.checkServed(shard); {
	case refusal != "":
		in.addReply(Reply{Source: e.Source, ID: e.ID, Outcome: OutcomeRefused, Code: refusal})
	case skip:
		in.dispatcher.failAtSource(shard, m, &e, operators.CodeSkipped)
	case code != "":
		in.dispatcher.failAtSource(shard, m, &e, code)
	case e.Source == operators.ImportSource && in.level >= feature.Imports, in.repeatsErasures:
		e.addressMessage(m)
		in.dispatcher.deliverImported(shard, m, &e)
	default:
		e.addressMessage(m)
		in.dispatcher.deliverPrimary(e.input, shard, m, e.value)
	}
}

// applyHeartbeat records which partitions are idle.
func (in *ingester) applyHeartbeat(heartbeat *Inputs) {
	for _, s := range heartbeat.Status {
		if p := in.inputs.findServed(s.Partition); p != nil {
			in.updateEventClock(p, p.High, s.Idle)
		}
	}
	in.watermarks.passIdlePartitions()
}

func (in *ingester) closePartition(k *Control) (code string) {
	if k.Partition == nil || in.level < feature.GoingLive {
		return "control_unknown"
	}
	if p := in.inputs.findServed(*k.Partition); p != nil {
		in.updateEventClock(p, p.High, true)
		in.inputs.closePosition(p)
	}
	return ""
}

// updateEventClock changes a partition's event clock without letting the watermark go back.
func (in *ingester) updateEventClock(p *position, high state.Time, idle bool) {
	if high == p.High && idle == p.Idle {
		return
	}
	if idle != p.Idle {
		in.watermarks.raiseFloor(p.input)
	}
	p.setEventClock(high, idle)
	in.watermarks.raiseFloor(p.input)
}
