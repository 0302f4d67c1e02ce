package core

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// This file adds up [operators.Summable] events for [router], from feature.Blocks on.
//
// Invariants: a sum is delivered within its entry, and before log time moves or anything but
// a range is applied. It leaves from the group shard, because its events came from many.

// pendingSum is the events for one key that have been added up.
type pendingSum struct {
	via     *route
	message Message              // of the first event, with the sum as its payload
	sum     operators.Summable   // that payload
	bounded operators.BoundedSum // that payload, unless it may wrap
	copied  bool                 // the payload is no longer that event itself
}

// maxPendingSums keeps the search short. Events beyond it are sent one by one.
const maxPendingSums = 32

// addToSum returns false if the event has to be sent as it is.
func (r *router) addToSum(cause *Message, via *route, key string, depth uint64, event state.Visitable) bool {
	for i := range r.sums {
		s := &r.sums[i]
		if s.via != via || s.message.Key != key {
			continue
		}
		if s.sum.AddsUpWith(event) && (s.bounded == nil || s.bounded.HasRoomFor(event)) {
			if !s.copied {
				s.setSum(via.port.New(), r.level)
				s.sum.Add(s.message.Payload.Value)
				s.message.Payload.Value, s.copied = s.sum, true
			}
			s.sum.Add(event)
			return true
		}
	}
	if len(r.sums) == maxPendingSums {
		return false
	}
	r.sums = append(r.sums, pendingSum{via: via, message: Message{Port: uint64(via.targets[0].port.ID), Key: key, Time: cause.Time,
		Depth: depth, Cause: cause.Cause, TopicID: cause.TopicID, Payload: state.Nested{Value: event}}})
	r.sums[len(r.sums)-1].setSum(event, r.level)
	return true
}

// setSum makes an event the one that others are added to. Below feature.WideSums no sum is bounded.
func (s *pendingSum) setSum(event state.Visitable, level uint8) {
	s.sum = event.(operators.Summable)
	if level >= feature.WideSums {
		s.bounded, _ = event.(operators.BoundedSum)
	}
}

// deliverSums delivers each sum as a message of its own.
func (d *dispatcher) deliverSums() {
	for r := d.router; len(r.sums) > 0; {
		m := &d.sum
		*m = r.sums[0].message
		shard := d.cfg.shardOf(m.Key, r.sums[0].via.together)
		r.sums = slices.Delete(r.sums, 0, 1)
		if !r.isLocal(d.groupShard, shard) {
			r.lanes.sendMessage(laneID{d.groupShard, shard}, m)
			continue
		}
		skip := d.beginMessage()
		if skip {
			d.skipMessage(shard, m)
		} else {
			d.receiveDerived(shard, m)
		}
	}
}
