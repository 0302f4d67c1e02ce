package core

import (
	"testing"

	"anabranch.dev/operators"
	"anabranch.dev/topology"
)

func TestLocalMessageDoesNotOvertakeItsLane(t *testing.T) {
	c := newBareCore(t)
	r := newRouter(c.txn, c.placement, c.lanes)
	checkEqual(t, "local within the group", r.isLocal(0, 2), true)
	checkEqual(t, "local to another group", r.isLocal(0, 1), false)
	c.lanes.sendMessage(laneID{0, 2}, &Message{})
	checkEqual(t, "local behind a lane message", r.isLocal(0, 2), false)
}

func TestAReadPassesOnlyMessagesThatCannotMatter(t *testing.T) {
	caller, callee := &topology.Stage{}, &topology.Stage{}
	handled, other := &operators.InPort{Stream: operators.Stream{ID: 1}}, &operators.InPort{Stream: operators.Stream{ID: 2}}
	for _, tt := range []struct {
		name      string
		to        target
		key       string
		overtakes bool
	}{
		{"to the callee's key", target{port: other, stage: callee}, "sku", true},
		{"to another key of its stage", target{port: other, stage: callee}, "customer", false},
		{"to another port of the caller", target{port: other, stage: caller}, "customer", true},
		{"to the port that is being handled", target{port: handled, stage: caller}, "customer", false},
	} {
		c := &call{stage: caller, message: &Message{Port: 1}, router: &router{queue: []queuedMessage{{}, {to: &tt.to, key: tt.key}}}}
		c.id.Key = "customer"
		checkEqual(t, "a message "+tt.name+" is overtaken", c.mayOvertakeQueued(callee, "sku"), tt.overtakes)
	}
}
