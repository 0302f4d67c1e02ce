package sample

import (
	"errors"
	"path/filepath"
	"testing"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/topology/retail"
)

// The first two members show all that the club is there for.
func TestClubShowsEveryFeature(t *testing.T) {
	r := newRig(t, filepath.Join(t.TempDir(), "sample.json"))
	plan, err := retail.Plan()
	if err := errors.Join(err, r.openStores(t.Context()), r.openClub(t.Context())); err != nil {
		t.Fatal(err)
	}
	cluster, err := operatortest.NewRig(plan, r.sent[0].Time)
	if err != nil {
		t.Fatal(err)
	}
	seen := map[string]int{}
	cluster.Emitted = func(record *operators.Record) { r.reactToRecord(record, seen) }
	for range 2 * memberEvery {
		r.ticks(1)
		for _, e := range r.sent {
			if _, err := cluster.Step(e.Time - cluster.Now()); err != nil {
				t.Fatal(err)
			}
			if _, err := cluster.Tell(e.Type, e.Payload.Value, operatortest.Envelope{ID: e.ID}); err != nil {
				t.Fatal(err)
			}
		}
		r.sent = nil
	}
	want := map[string]int{"coupon.bundled": 2, "coupon.granted": 6, "coupon.refused": 2, "coupon.accepted": 2, "coupon.declined": 1,
		"skill_group": 4, "robot": 2, "queue": 2, "own_agent": 2, "contact.ended": 10, "contact_captured": 2, "sale_saved": 1, "young-buyers": 2, "segment.left": 2,
		event.CreditAssister: 1, event.CreditService: 2, event.CreditMedia: 2, event.CreditReferrer: 1, "execution.alert": 1, "message.dead_lettered": 0}
	for what, n := range want {
		if seen[what] != n {
			t.Errorf("%s happens %d times; want %d", what, seen[what], n)
		}
	}
}

// reactToRecord passes a record to the shop as dev does, and counts its type and what it tells of.
func (r *rig) reactToRecord(record *operators.Record, seen map[string]int) {
	seen[record.Type]++
	switch e := record.Payload.Value.(type) {
	case *event.AllocationDecided:
		r.HandleDecision(e.Order, e.Attempt, e.Lines)
	case *event.AllocationReleased:
		r.HandleRelease(e.Order)
	case *event.CouponGranted:
		if e.Claim != nil {
			r.HandleGrant(event.EventRef{Source: "sample", ID: e.Claim.ID}, e.Coupon) // inside the cluster, the id stands for the code
		}
	case *event.SegmentChanged:
		seen[e.Segment]++
	case *event.ContactAssigned:
		seen[e.Reason]++
	case *event.PointsBooked:
		if e.Points > 0 {
			seen[e.Kind]++
		}
	case *event.CreditBooked:
		for _, entry := range e.Entries {
			seen[entry.Role]++
		}
	}
}
