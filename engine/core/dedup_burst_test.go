package core

import (
	"fmt"
	"testing"

	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

func TestBurstIsRememberedInOneRow(t *testing.T) {
	const most = maxBurstBytes / 8
	for _, c := range []struct {
		name             string
		inBlocks         bool
		topic            string
		events, wantRows int
		pause            state.Time
	}{
		{"burst", true, "in", most, 0, 0},
		{"long burst", true, "in", most + 5, 5, 0},
		{"slow events", true, "in", 5, 3, burstSpan},
		{"commands", true, "", 5, 5, 0},
		{"earlier level", false, "in", 5, 5, 0},
	} {
		k := newBareCore(t)
		k.txn.inBlocks, k.txn.logTime = c.inBlocks, state.Day
		d, id := &dedup{txn: k.txn, timers: k.timers}, state.CellID{Key: "k"}
		d.stages[id.Stage] = &topology.Stage{Decl: &operators.Declaration{}}
		for _, again := range []bool{false, true} {
			for i := range c.events {
				m := &Message{Cause: operators.Cause{Topic: c.topic, Source: fmt.Sprint(i % 2), ID: fmt.Sprint(i / 2)}}
				slot, seen := d.findEvent(id, &m.Cause)
				if checkEqual(t, fmt.Sprint(c.name, ": event ", i, " is a duplicate"), seen != nil, again); !again {
					d.rememberEvent(&slot)
					k.txn.logTime += c.pause
				}
			}
		}
		checkEqual(t, c.name+": rows of single events", k.txn.store.Cell(id).Count(tabSeen), c.wantRows)
	}
}
