package customer_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"anabranch.dev/operators"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
)

// Whenever the level is raised, a customer beyond the limits of goods and facts looks as at
// level 1, through a merge and a split, and an erasure leaves nothing.
func TestJournalShowsTheSame(t *testing.T) {
	for _, disorder := range []int{9, 5000} { // seconds; with many, no block of a timeline is all old
		want := recordShopping(t, disorder, nil)
		for _, raises := range []map[int]uint64{{0: 3}, {90: 3}, {0: 6}, {50: 3, 93: 6}, {150: 6}} {
			got := recordShopping(t, disorder, raises)
			if len(got) != len(want) {
				t.Fatalf("raised at %v: %d records and answers; want %d", raises, len(got), len(want))
			}
			for i := range want {
				if got[i] != want[i] {
					t.Fatalf("raised at %v: output %d = %s; want %s", raises, i, got[i], want[i])
				}
			}
		}
	}
}

// checkPackedRanker compares a trigger's lists with those of its packed ranker, which has no id of a fact.
func checkPackedRanker(t *testing.T, e *event.ActionTriggered) {
	if e.Ranker == nil || e.Ranker.Pack() == "" {
		return
	}
	unpacked := *e
	unpacked.Ranker = profile.UnpackRanker(e.Ranker.Pack())
	if got, want := operatortest.Print(&unpacked), operatortest.Print(e); got != want || strings.Contains(e.Ranker.Pack(), "fact-") {
		t.Fatalf("packed as %q, a trigger is %s; want %s", e.Ranker.Pack(), got, want)
	}
}

// recordShopping raises the level before some facts.
func recordShopping(t *testing.T, disorder int, raises map[int]uint64) (shown []string) {
	rig, err := operatortest.NewRigAt(1, 1, planOf(t), start)
	must := (&observer{t: t}).must
	must(nil, err)
	rig.Emitted = func(r *operators.Record) {
		if e, ok := r.Payload.Value.(*event.ActionTriggered); ok {
			checkPackedRanker(t, e)
		}
		shown = append(shown, operatortest.Print(r.Payload.Value))
	}
	tell := func(eventType string, e state.Visitable) { must(rig.Tell(eventType, e, operatortest.Envelope{})) }
	r, ids := rand.New(rand.NewPCG(1, 2)), []event.Identifier{{Type: "loyalty", Value: "1"}, {Type: "cookie", Value: "1"}}
	item := func() event.FactItem {
		n := r.IntN(100)
		return event.FactItem{SKU: fmt.Sprint("goods-", n), Category: fmt.Sprint("goods-", n%40), Brand: fmt.Sprint("brand-", n%12), Quantity: 1, Amount: state.One}
	}
	for i := range 460 {
		if level, ok := raises[i]; ok {
			must(nil, rig.Raise(level))
		}
		switch i {
		case 110:
			tell("identity.linked", &event.IdentityLinked{Identifiers: ids, Authenticated: true})
		case 200:
			tell("identity.split", &event.IdentitySplit{Identifiers: ids})
		}
		f := event.Fact{Kind: "product.viewed", Time: start - state.Day + state.Time(i+r.IntN(disorder))*state.Second, ID: fmt.Sprint("fact-", i)}
		if f.NarrowTo(item()); i%5 == 0 {
			f.Kind, f.Items = "order.placed", []event.FactItem{item(), item(), item()}
		}
		tell("person.told", &event.ActivityRecorded{Identifiers: ids[i%4/3:][:1], Fact: f})
		if key := event.IdentifierKey(ids[0]); i%23 == 0 {
			place, err := rig.Query("identifier", "place", key, &operators.NoQuestion{})
			must(nil, err)
			home := place.(*identity.Status).Home
			view, err := rig.Query("customer", "customer", home, &customer.Question{Identifier: key})
			must(nil, err)
			shown = append(shown, operatortest.Print(view))
		}
	}
	tell("subject.erased", &event.SubjectErased{Identifiers: ids})
	must(nil, rig.Stored(func(row state.StoredRow) {
		if row.Cell.Stage == state.StageID(state.IDOf("customer")) && strings.Contains(string(row.Value), "goods-") {
			t.Errorf("raised at %v: row %q of %v has goods after the erasure", raises, row.Row, row.Cell)
		}
	}))
	return shown
}
