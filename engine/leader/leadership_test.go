package leader

import (
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
)

// An entry of a newer leader makes a leadership go quiet.
func TestDeposed(t *testing.T) {
	ten := newTestLeadership(nil)
	queueCommand(ten.Proposer, command("c"))
	ten.HandleApplied(Applied{Output: &core.Output{Time: sec(1), Records: []*operators.Record{{Shard: 1, Outbox: 1, Position: 1}}}})
	if !ten.Deposed() || ten.Proposer.NextEntry(sec(2)) != nil || ten.Delivery.NextOp(sec(2)).Kind != OpNone || ten.WakeAt(sec(2)) != 0 {
		t.Errorf("deposed = %v, entry, delivery or wake-up after it; want silence", ten.Deposed())
	}
}
