package customer_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"strings"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// After every event, the records add up to the segments that queries give.
func TestSegmentRecordsFollowProfiles(t *testing.T) {
	for name, plan := range map[string]*topology.Plan{"small homes": planOf(t), "large homes": planWithLimits(t, 2, 200)} {
		for seed := range uint64(8) {
			t.Run(fmt.Sprint(name, " ", seed), func(t *testing.T) { followRandomSegments(t, plan, seed) })
		}
	}
}

func followRandomSegments(t *testing.T, plan *topology.Plan, seed uint64) {
	rig, err := operatortest.NewRigOf(1+int(seed%2), plan, start)
	o, r, folded, records := &observer{t: t, rig: rig}, rand.New(rand.NewPCG(seed, 9)), map[string]bool{}, 0
	o.must(nil, err)
	rig.Emitted = func(rec *operators.Record) {
		switch e := rec.Payload.Value.(type) {
		case *operators.DeadLetter:
			t.Errorf("dead letter %s at %s", e.Code, e.Stage)
		case *event.SegmentChanged:
			pair := e.Customer + " " + e.Segment
			if records++; folded[pair] == (rec.Type == "segment.entered") {
				t.Errorf("%s of %s does not alternate", rec.Type, pair)
			}
			if folded[pair] = !folded[pair]; !folded[pair] {
				delete(folded, pair)
			}
		}
	}
	publishSegments := func() {
		o.tell(&happening{typ: "policy.published", e: &event.PolicyPublished{Name: "segments", Segments: &event.SegmentsPolicy{ReviewEvery: state.Minute,
			Declared: []event.Segment{{Segment: "all", When: "true", Purpose: "marketing", Live: true},
				{Segment: "fond", When: fmt.Sprint("customer.favourites > ", r.IntN(3)), Purpose: "marketing", Live: true}}}}})
		o.must(rig.Step(state.Minute))
	}
	publishSegments()
	const devices = 8
	pick := func() event.Identifier { return event.IdentifierOf(fmt.Sprint("device:", r.IntN(devices))) }
	var links [][]event.Identifier
	for step := range 80 {
		ids, at := []event.Identifier{pick(), pick()}, rig.Now()-state.Time(r.IntN(600))*state.Second // a late event may rename its customer
		switch n := r.IntN(30); {
		case n == 0:
			publishSegments()
		case n == 1 && step > 50:
			o.tell(&happening{typ: "subject.erased", e: &event.SubjectErased{Identifiers: ids[:1]}})
		case n < 4: // the employee's former device is a customer's again
			o.tell(&happening{typ: "staff", e: &event.Staff{Staff: "G", Role: "guide", Own: ids[:1]}})
		case n < 11 && ids[0] != ids[1]:
			links = append(links, ids)
			o.tell(&happening{typ: "identity.linked", e: &event.IdentityLinked{Identifiers: ids, Authenticated: true}})
		case n < 16 && len(links) > 0:
			o.tell(&happening{typ: "identity.split", e: &event.IdentitySplit{Identifiers: links[r.IntN(len(links))]}})
		case n < 24:
			o.tell(&happening{typ: "consent.changed", time: at, e: &event.ConsentChanged{Identifiers: ids[:1], Purpose: "marketing", Granted: n < 22}})
		default:
			o.tell(&happening{typ: "person.told", e: &event.ActivityRecorded{Identifiers: ids[:1], Fact: event.Fact{Kind: "product.favourited", SKU: fmt.Sprint(n), Time: at}}})
		}
		o.must(rig.Step(state.Second))
		want := map[string]bool{}
		for i := range devices {
			if view := o.lookUp(fmt.Sprint("device:", i)); view != nil {
				for _, segment := range view.Segments {
					want[view.Profile.Customer+" "+segment] = true
				}
			}
		}
		if !maps.Equal(folded, want) {
			t.Fatalf("after step %d the records give %v; want %v", step, folded, want)
		}
	}
	if records == 0 {
		t.Fatal("nobody ever entered a segment")
	}
}

// The first policy finds those who gave their consent before it, and the last one lets them go.
func TestPolicyReachesSilentCustomers(t *testing.T) {
	const customers = 700 // more than one step for each shard
	rig, err := operatortest.NewRigOf(2, planOf(t), start)
	o, seen := &observer{t: t, rig: rig}, map[string]int{}
	o.must(nil, err)
	rig.Emitted = func(rec *operators.Record) { seen[rec.Type]++ }
	for i := range customers {
		who := []event.Identifier{{Type: "device", Value: fmt.Sprint(i)}}
		o.must(rig.Tell("consent.changed", &event.ConsentChanged{Identifiers: who, Purpose: "marketing", Granted: true}, operatortest.Envelope{}))
	}
	for _, want := range []string{"segment.entered", "segment.left"} {
		o.tell(&happening{typ: "policy.published", e: &event.PolicyPublished{Name: "segments", Segments: &event.SegmentsPolicy{ReviewEvery: state.Day,
			Declared: []event.Segment{{Segment: "all", When: "true", Purpose: "marketing", Live: want == "segment.entered"}}}}})
		for range 100 {
			o.must(rig.Step(50 * state.Millisecond))
		}
		if seen[want] != customers {
			t.Errorf("%d records of %s; want %d", seen[want], want, customers)
		}
	}
}

func TestStoredSegmentIsMeteredFromLevel7(t *testing.T) {
	rig, err := operatortest.NewRigAt(feature.MeteredConditions-1, 1, planOf(t), start)
	o, live := &observer{t: t, rig: rig}, false
	o.must(nil, err)
	rig.Emitted = func(rec *operators.Record) {
		if _, ok := rec.Payload.Value.(*event.SegmentChanged); ok {
			live = rec.Type == "segment.entered"
		}
	}
	when := "[" + strings.Repeat("0,", 40) + "0].all(a," + strings.Repeat("true&&", 100) + "true)"
	o.tell(&happening{typ: "policy.published", e: &event.PolicyPublished{Name: "segments", Segments: &event.SegmentsPolicy{ReviewEvery: state.Minute,
		Declared: []event.Segment{{Segment: "all", When: when, Purpose: "marketing", Live: true}}}}})
	for _, level := range []uint64{feature.MeteredConditions - 1, feature.MeteredConditions} {
		o.must(nil, rig.Raise(level))
		o.tell(&happening{typ: "consent.changed", e: &event.ConsentChanged{Identifiers: []event.Identifier{event.IdentifierOf("device:1")}, Purpose: "marketing", Granted: true}})
		o.must(rig.Step(2 * state.Minute))
		if want, asked := level < feature.MeteredConditions, o.lookUp("device:1").Segments; live != want || (len(asked) > 0) != want {
			t.Errorf("level %d: a member on the topic: %t, and by a query: %v; want %t", level, live, asked, want)
		}
	}
}
