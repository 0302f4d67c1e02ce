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
	topology.FeedPort(b, "erasures", "membership<customer.erased", func(e *event.CustomerErased) string { return e.Customer })
	topology.FeedPort(b, "erasures", "membership<customer.expired", func(*event.CustomerExpired) string { return "c-1" })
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

// The numbers of an id's records are stored under the id, also after it has left its last segment.
func TestErasureForgetsNumbers(t *testing.T) {
	for _, reason := range []string{event.SegmentErased, event.SegmentByTime} {
		rig := newMembershipRig(t)
		tell := func(eventType string, e state.Visitable) *operatortest.Effects {
			effects, err := rig.Tell(eventType, e, operatortest.Envelope{})
			if err != nil {
				t.Fatal(err)
			}
			return effects
		}
		tell("customer.segmented", &livesegment.Segmented{Segments: []string{"a"}})
		tell("customer.segmented", &livesegment.Segmented{Reason: reason})
		if reason != event.SegmentErased {
			tell("customer.erased", &event.CustomerErased{Customer: "c-1"})
		}
		if _, err := rig.Step(4 * state.Hour); err != nil {
			t.Fatal(err)
		}
		if records := tell("customer.segmented", &livesegment.Segmented{Segments: []string{"a"}}).Records; len(records) != 1 || records[0].Number != 1 {
			t.Errorf("having left by %s, the records hours after the erasure are %+v; want one with the number 1", reason, records)
		}
	}
}
