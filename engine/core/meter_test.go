package core

import (
	"errors"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

func TestPeakBlamesNoOtherMessage(t *testing.T) {
	peak := Peak{Work: Work{Rows: 5}, Stage: "stage", Type: "light"}
	peak.Include(&Peak{Work: Work{Rows: 5}})
	checkEqual(t, "type beside an equal message", peak.Type, "light")
	peak.Include(&Peak{Work: Work{Rows: 900}})
	checkEqual(t, "type beside a heavier message", peak.Type, "")
}

func TestEntrySumsItsMessages(t *testing.T) {
	c, _ := newSearchingCore(t, "alice", "bob")
	c.commitEntry()
	failing := Item{Command: &Command{Event: operators.Event{Type: "unheard of"}}}
	out := c.Apply(2, &Entry{Level: Level, Items: []Item{failing, failing, failing}})
	checkEqual(t, "messages", out.Messages, 3)
	checkEqual(t, "peak", out.Peak, Peak{Stage: sourceStage, Type: operators.CodeUnknownType})

	// Below the search's level each erasure reads both letters of shards 0 and 2, and the three new ones.
	erasure := Message{Kind: KindBroadcast, Port: uint64(tabErased.ID), Key: "nobody", Deleted: true}
	lane := &Lane{From: 1, To: uint64(c.txn.groupShard), First: 1, Messages: []Message{erasure, erasure}}
	out = c.Apply(3, &Entry{Level: feature.SteppedLetters - 1, Items: []Item{{Lane: lane}}})
	checkEqual(t, "rows", out.Rows, 10)
	checkEqual(t, "peak", out.Peak, Peak{Work: Work{Rows: 5}, Stage: groupStageName, Type: "broadcast"})
}

func TestScanGoesOnAfterAnInnerPanic(t *testing.T) {
	c, _ := newSearchingCore(t, "a", "b", "c", "d") // shard 0 has two
	m, cell, outer := c.txn.meter, c.deadLetters.cellOf(0), 0
	m.ScanRows(cell, tabDeadLetter, "", "", func(string, state.Visitable) (more bool) {
		outer++
		defer func() { more = recover() != nil }()
		m.ScanRows(cell, tabDeadLetter, "", "", func(string, state.Visitable) bool { panic("inner") })
		return false
	})
	checkEqual(t, "rows of the outer scan", outer, 2)
}

func TestCountsInALoopAreAddedUp(t *testing.T) {
	c, stage, m := newBareCore(t), &topology.Stage{}, &Message{Key: "key"}
	err := c.dispatcher.invoker.invokeHandler(stage, 0, m, func(caller *call) error {
		for range 1000 {
			caller.CountForgotten("a", 1)
			caller.CountForgotten("b", 2)
		}
		checkEqual(t, "effects", len(*caller.effects), 2)
		failed := caller.callee.runHandler(stage, 0, "other", m, func(callee *call) error {
			callee.CountForgotten("b", 1)
			return errors.New("its count is dropped")
		})
		checkEqual(t, "the callee has failed", failed != nil, true)
		return nil
	})
	checkEqual(t, "error", err, nil)
	checkEqual(t, "counts", [2]Forgotten(c.txn.out.Forgotten), [2]Forgotten{{"a", 1000}, {"b", 2000}})
}
