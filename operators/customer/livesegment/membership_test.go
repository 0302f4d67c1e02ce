package livesegment_test

import (
	"testing"

	"anabranch.dev/operators/customer/livesegment"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// A list from a former home must not bring an erased customer back into a segment.
func TestOvertakenSegmentsAreDropped(t *testing.T) {
	b := topology.New("memberships")
	topology.Attach(b, "membership", &livesegment.Memberships{})
	topology.FeedPort(b, "lists", "membership<customer.segmented", func(*livesegment.Segmented) string { return "c-1" })
	plan, err := b.Build()
	if err != nil {
		t.Fatal(err)
	}
	rig, err := operatortest.NewRig(plan, 20_000*state.Day)
	if err != nil {
		t.Fatal(err)
	}
	for i, e := range []*livesegment.Segmented{{Moves: 1, Reason: event.SegmentErased}, {Segments: []string{"a"}}, {Segments: []string{"a"}, Moves: 1}} {
		if effects, err := rig.Tell("customer.segmented", e, operatortest.Envelope{}); err != nil || len(effects.Records) != i/2 {
			t.Errorf("Tell(%+v) = %+v, %v; want %d records", e, effects, err, i/2)
		}
	}
}
