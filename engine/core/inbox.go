package core

import (
	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/state"
)

// inbox is the receiving end of [lanes]. It keeps the number of the last message applied
// from each lane, and hands each new message to the part that it is for.
//
// Invariant: a lane's messages are applied once and in order, however they arrive.
type inbox struct {
	*txn
	placement  *placement
	watermarks *watermarks
	broadcasts *broadcasts
	dispatcher *dispatcher
	scheduler  *scheduler
	mover      *mover
}

var stageInbox = stageID(tabInboxApplied.Stage) // in the receiving shard

// applyLane applies the messages that are next on their lane. It drops repeats, stops at a
// gap, and acknowledges the last number applied.
func (in *inbox) applyLane(l *Lane) {
	if l.Incarnation != in.cfg.Incarnation {
		return // see [Core.BeginIncarnation]
	}
	from, to := state.Shard(l.From), state.Shard(l.To)
	served := in.placement.servesShard(to) || planted.Is("core: lane message taken for a shard that has left")
	if int(to) >= in.cfg.totalShards() || !served {
		return // the sender retries, with the shard's owner at that time
	}
	rows := in.editInbox(laneID{from, to})
	before := rows.readApplied()
	last := before
	for i := range l.Messages {
		n := l.First + uint64(i)
		if n <= last && !planted.Is("core: lane number not checked") {
			continue
		}
		if n > last+1 && !planted.Is("core: hole in a lane accepted") {
			break
		}
		last = n
		in.applyMessage(from, to, &l.Messages[i])
	}
	if last != before {
		rows.setApplied(last, l.Incarnation)
	}
	in.out.LaneAcks = append(in.out.LaneAcks, LaneAck{From: l.From, To: l.To, Through: last})
}

func (in *inbox) applyMessage(from, to state.Shard, m *Message) {
	skip := in.scheduler.nextMessage()
	if m.Kind == KindBroadcast {
		in.broadcasts.setReceived(from, m.Depth) // even if skipped: a move may wait for it
	}
	if skip {
		in.dispatcher.skipMessage(to, m)
		return
	}
	switch m.Kind {
	case KindEvent:
		in.dispatcher.receiveDerived(to, m)
	case KindPrimary:
		in.dispatcher.receivePrimary(to, m)
	case KindBroadcast:
		in.meter.NameMessage(groupStageName, "broadcast")
		in.broadcasts.applyRow(m)
	case KindWatermark:
		in.watermarks.applyAnnouncement(m)
	case KindPlaced:
		in.mover.applyPlacement(state.Shard(m.Port), m.Depth, uint64(m.Time))
	default:
		haltGroup("message_kind_unknown")
	}
}

// restartNumbering expects number 1 next on every lane; see [LanesRestart].
func (in *inbox) restartNumbering() {
	for to := range in.placement.ownedShards {
		for _, key := range listCellKeys(in.store, to, stageInbox) {
			inboxRows{cell: in.openCell(to, stageInbox, key)}.deleteCounters()
		}
	}
}
