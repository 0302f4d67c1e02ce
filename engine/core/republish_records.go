package core

import (
	"cmp"

	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// This file is the half of [republisher] that writes records and tombstones.

func (p *republisher) walkShards(t *topology.StateTopic, k *Republish) {
	p.meter.NameMessage(t.Stage.Name, "republish")
	room := MaxRepublishStep
	p.editMarks(t, k, RepublishWalking, func(shard state.Shard, mark *republishMark) bool {
		mark.Token = cmp.Or(mark.Token, k.Token)
		room = p.walkShard(t, shard, mark, room-1)
		return room > 0
	})
	if p.IsReplay() { // log time may never make them due
		p.scheduler.conflater.flushAll()
	}
}

// walkShard continues a shard's walk, and returns the room that is left. Each key takes at least one unit of room.
func (p *republisher) walkShard(t *topology.StateTopic, shard state.Shard, mark *republishMark, room int) int {
	for _, key := range p.store.(state.KeyLister).Keys(shard, t.Stage.ID, mark.Key, room+1) {
		if key != mark.Key {
			mark.Key, mark.From = key, ""
		}
		if room <= 0 {
			return 0
		}
		var next string
		effects, ok := p.callOperator(t, shard, key, mark.Token, func(c *call) { next = t.Republish(c, mark.From, room) })
		if ok && next != "" {
			mark.From = next
			return 0
		}
		room -= max(1, effects)
	}
	mark.Phase, mark.Key, mark.From = uint64(RepublishWalked), "", ""
	return room
}

// callOperator runs a function as a handler of a key. A call that fails becomes a dead letter.
func (p *republisher) callOperator(
	t *topology.StateTopic, shard state.Shard, key, token string, handler func(*call),
) (effects int, ok bool) {
	m := &Message{Key: key, Time: p.logTime, Cause: p.describeCause(token)}
	invoker := p.dispatcher.invoker
	err := invoker.invokeHandler(t.Stage, shard, m, func(c *call) error {
		handler(c)
		return nil
	})
	if err != nil {
		l := newDeadLetter(m, t.Stage.Name, operators.CodeOf(err))
		l.Type = "republish"
		p.dispatcher.deadLetters.addDetail(l, err)
		p.dispatcher.deadLetters.addLetter(shard, l, nil)
		return 0, false
	}
	effects = len(*invoker.call.effects)
	p.dispatcher.runQueue(m)
	return effects, true
}

func (p *republisher) describeCause(token string) operators.Cause {
	return operators.Cause{Source: RepublishSource, ID: token, Time: p.logTime}
}

// deleteStaleKeys refuses the step if a key's shard is not served here, because the leader must not count that key
// as checked.
func (p *republisher) deleteStaleKeys(t *topology.StateTopic, k *Republish) (code string) {
	p.meter.NameMessage(t.Stage.Name, "republish")
	for _, key := range k.Keys {
		owner := t.OwnerOf(key)
		shard := p.cfg.shardOf(owner, t.Stage.Together)
		if !p.placement.servesShard(shard) {
			return CodeShardMoving
		}
		token := readMark(p.openCell(shard, stageRepublish, ""), t, k.Edition).Token
		isStale := !isValidKey(owner, p.level) || planted.Is("core: a key that has come back is deleted")
		if !isStale {
			p.callOperator(t, shard, owner, token, func(c *call) { isStale = !t.HasRecord(c, key) })
		}
		if isStale {
			p.appendTombstone(t, shard, key, token)
		}
	}
	return ""
}

// appendTombstone gives the record no number, because that would store a row for a key that does not exist. The
// shard's outbox number makes the id unique.
func (p *republisher) appendTombstone(t *topology.StateTopic, shard state.Shard, key, token string) {
	invoker := p.dispatcher.invoker
	id := invoker.decisions.formatID(shard, tabRepublishMark.Stage, t.Topic, key, invoker.outbox.shards[shard].Next)
	invoker.outbox.appendRecord(shard, &operators.Record{Topic: t.Topic, Type: t.Deleted.Name, Port: uint64(t.Deleted.ID),
		Key: key, ID: id, Cause: p.describeCause(token), Payload: state.Nested{Value: t.Deleted.New()}})
}
