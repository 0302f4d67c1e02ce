package core

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
)

// listUnacked returns the messages that the rows have, as in "0>1:2b".
func listUnacked(c *Core) string {
	c.loadParts()
	var got []string
	for l := range c.lanes.visitUnacked {
		got = append(got, fmt.Sprintf("%d>%d:%d%s", l.From, l.To, l.Number, l.Message.Key))
	}
	return strings.Join(got, " ")
}

func ignoreAck(int, uint64) {}

func TestLaneKeepsMessageSentDuringAck(t *testing.T) {
	const old, packed = feature.PackedLanes - 1, feature.PackedLanes
	for _, levels := range [][2]uint64{{old, old}, {old, packed}, {packed, packed}} {
		c, id := newBareCore(t), laneID{0, 1}
		c.txn.setWriteLevel(levels[0])
		c.lanes.sendMessage(id, &Message{Key: "a"})
		c.lanes.sendMessage(id, &Message{Key: "b"})
		c.txn.setWriteLevel(levels[1])
		c.lanes.applyAck(&LaneAck{From: 0, To: 1, Through: 1}, func(int, uint64) { c.lanes.sendMessage(id, &Message{Key: "c"}) })
		checkEqual(t, fmt.Sprint("unacknowledged at ", levels), c.LaneMessages(), 2)
		c.lanes.restartNumbering()
		checkEqual(t, fmt.Sprint("renumbered lane at ", levels), listUnacked(c), "0>1:1b 0>1:2c")
	}
}

func TestPackingKeepsLanesAndTheirNumbers(t *testing.T) {
	c := newBareCore(t)
	keysOf := func(shard state.Shard, stage state.StageID) string {
		return fmt.Sprintf("%q", listCellKeys(c.txn.store, shard, stage))
	}
	receive := func(from, number uint64) {
		c.inbox.applyLane(&Lane{From: from, To: 0, First: number, Messages: []Message{{Kind: KindPlaced, Port: 99}}})
	}
	c.txn.setWriteLevel(feature.PackedLanes - 1)
	for _, id := range []laneID{{0, 1}, {0, 1}, {0, 3}, {2, 1}} {
		c.lanes.sendMessage(id, &Message{Key: "a"})
	}
	c.lanes.applyAck(&LaneAck{From: 0, To: 1, Through: 1}, ignoreAck)
	c.lanes.applyAck(&LaneAck{From: 0, To: 3, Through: 1}, ignoreAck)
	receive(1, 1)
	receive(3, 1)

	c.txn.setWriteLevel(feature.PackedLanes)
	c.lanes.sendMessage(laneID{0, 1}, &Message{Key: "a"})
	checkEqual(t, "cells while an older message is stored", keysOf(0, stageLane), `["0001" "0003"]`)
	c.lanes.applyAck(&LaneAck{From: 0, To: 1, Through: 3}, ignoreAck) // the shard may be frozen
	checkEqual(t, "cells after an acknowledgement", keysOf(0, stageLane), `["0001" "0003"]`)
	c.lanes.sendMessage(laneID{0, 3}, &Message{Key: "b"})
	c.lanes.sendMessage(laneID{0, 1}, &Message{Key: "c"})
	receive(1, 2)
	checkEqual(t, "cells of the sender", keysOf(0, stageLane), `[""]`)
	checkEqual(t, "cells of the receiver", keysOf(0, stageInbox), `[""]`)
	checkEqual(t, "cells of an idle sender", keysOf(2, stageLane), `["0001"]`)
	checkEqual(t, "messages", listUnacked(c), "0>1:4c 0>3:2b 2>1:1a")

	c.commitEntry()
	causes := c.Causes()
	checkEqual(t, "packed lane", fmt.Sprint(causes.LaneRange(0, 1)), "3 4")
	checkEqual(t, "other lane", fmt.Sprint(causes.LaneRange(2, 1)), "0 1")
	checkEqual(t, "applied", fmt.Sprint(causes.LaneApplied(1, 0), causes.LaneApplied(3, 0), causes.LaneApplied(5, 0)), "2 1 0")

	c.txn.beginEntry(2)
	c.inbox.restartNumbering()
	checkEqual(t, "cells of the receiver after a restart", keysOf(0, stageInbox), `[]`)
}

func TestCountersOfAllPagesAreFoundAgain(t *testing.T) {
	c := newBareCore(t)
	c.txn.setWriteLevel(feature.PackedLanes)
	want := []state.Shard{1, pageCounters - 1, pageCounters, 256 * pageCounters, 1<<16 - 1}
	for _, to := range slices.Backward(want) {
		c.txn.packLane(laneID{0, to}).appendMessage(&laneRow{})
	}
	var got []state.Shard
	c.txn.visitLanes(0, func(r laneRows) { got = append(got, r.to) })
	checkEqual(t, "receivers", fmt.Sprint(got), fmt.Sprint(want))

	page, decoded := counterPage{0: 1, pageCounters - 1: 1 << 60}, counterPage{}
	raw, err := codec.New().Append(nil, Level, &page)
	if err != nil {
		t.Fatal(err)
	}
	checkEqual(t, "error", codec.New().Decode(raw, &decoded), nil)
	checkEqual(t, "decoded page", decoded, page)
}
