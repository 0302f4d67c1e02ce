package livesegment_test

import (
	"testing"

	"anabranch.dev/operators/customer/livesegment"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

func newMembershipRig(t *testing.T) *operatortest.Rig {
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
	return rig
}

// A list from a former home must not bring an erased customer back into a segment.
func TestOvertakenSegmentsAreDropped(t *testing.T) {
	rig := newMembershipRig(t)
	for i, e := range []*livesegment.Segmented{{Moves: 1, Reason: event.SegmentErased}, {Segments: []string{"a"}}, {Segments: []string{"a"}, Moves: 1}} {
		if effects, err := rig.Tell("customer.segmented", e, operatortest.Envelope{}); err != nil || len(effects.Records) != i/2 {
			t.Errorf("Tell(%+v) = %+v, %v; want %d records", e, effects, err, i/2)
		}
	}
}

// The numbers of an id's records are stored under the id.
func TestErasureForgetsNumbers(t *testing.T) {
	rig := newMembershipRig(t)
	tell := func(e *livesegment.Segmented) uint64 {
		effects, err := rig.Tell("customer.segmented", e, operatortest.Envelope{})
		if err != nil || len(effects.Records) != 1 {
			t.Fatalf("Tell(%+v) = %+v, %v; want one record", e, effects, err)
		}
		return effects.Records[0].Number
	}
	tell(&livesegment.Segmented{Segments: []string{"a"}})
	tell(&livesegment.Segmented{Reason: event.SegmentErased})
	if _, err := rig.Step(4 * state.Hour); err != nil {
		t.Fatal(err)
	}
	if got := tell(&livesegment.Segmented{Segments: []string{"a"}}); got != 1 {
		t.Errorf("the number hours after the erasure is %d; want 1", got)
	}
}
