package customer_test

import (
	"fmt"
	"reflect"
	"testing"

	"anabranch.dev/operators"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
)

// Decay does not depend on when facts and links arrive, even after inactivity was published.
func TestInactiveCustomersAreTheSameInAnyOrder(t *testing.T) {
	mail, phone := event.Identifier{Type: "email", Value: "e1"}, event.Identifier{Type: "phone", Value: "p1"}
	did := func(day state.Time, who event.Identifier, kind string) happening {
		at := start + day*state.Day
		return happening{typ: "person.told", time: at, id: fmt.Sprint(kind, day), e: &event.ActivityRecorded{Identifiers: []event.Identifier{who},
			Fact: event.Fact{Kind: kind, Time: at, Source: "story", ID: fmt.Sprint(kind, day), SKU: "A", Brand: "B", Quantity: 1, Amount: 900 * state.One}}}
	}
	set := []happening{
		did(0, mail, "sale.completed"), did(1, phone, "product.viewed"), did(10, mail, "sale.completed"), did(70, phone, "sale.completed"),
		{typ: "identity.linked", time: start + 72*state.Day, id: "link",
			e: &event.IdentityLinked{Identifiers: []event.Identifier{mail, phone}, Rule: "qr_scan", Authenticated: true}},
	}
	for _, groups := range []int{1, 2} {
		for _, end := range []state.Time{130, 200, 300, 480, 900} {
			var want *customer.View
			for _, heard := range [][]state.Time{{0, 1, 10, 70, 72}, {0, 20, 10, 99, 72}, {25, 29, 30, 99, 90}} { // on which day of what
				got := live(t, groups, set, heard, end)
				if want == nil {
					want = got
				}
				if !reflect.DeepEqual(got.Profile.Value, want.Profile.Value) {
					t.Errorf("%d groups, day %d, heard of on days %v: %+v; want %+v", groups, end, heard, got.Profile.Value, want.Profile.Value)
				}
			}
		}
	}
}

// live tells things on some days, and returns what is known at the end.
func live(t *testing.T, groups int, set []happening, heard []state.Time, end state.Time) *customer.View {
	t.Helper()
	rig, err := operatortest.NewRigOf(groups, planOf(t), start)
	if err != nil {
		t.Fatal(err)
	}
	rig.LetIdle()
	for day := range end {
		for i := range set {
			if heard[i] != day {
				continue
			}
			if _, err := rig.Tell(set[i].typ, set[i].e, operatortest.Envelope{ID: set[i].id, Time: set[i].time}); err != nil {
				t.Fatal(err)
			}
		}
		if _, err := rig.Step(state.Day); err != nil {
			t.Fatal(err)
		}
	}
	place, err := rig.Query("identifier", "place", "email:e1", &operators.NoQuestion{})
	if err != nil {
		t.Fatal(err)
	}
	v, err := rig.Query("customer", "customer", place.(*identity.Status).Home, &customer.Question{Identifier: "email:e1"})
	if err != nil {
		t.Fatal(err)
	}
	return v.(*customer.View)
}

// TestLooksAfterAnOutageAreSpread: what fell due while nothing ran does not hold up what
// comes next, and is made good soon.
func TestLooksAfterAnOutageAreSpread(t *testing.T) {
	rig, err := operatortest.NewRigOf(1, planOf(t), start)
	if err != nil {
		t.Fatal(err)
	}
	rig.LetIdle()
	const customers = 200
	view := func(n int) int {
		who := event.Identifier{Type: "cookie", Value: fmt.Sprint("c", n)}
		effects, err := rig.Tell("person.told", &event.ActivityRecorded{Identifiers: []event.Identifier{who},
			Fact: event.Fact{Kind: "product.viewed", Time: rig.Now(), Source: "story", ID: fmt.Sprint(n), SKU: "A"}}, operatortest.Envelope{})
		if err != nil {
			t.Fatal(err)
		}
		return values(effects)
	}
	step := func(d state.Time) int {
		effects, err := rig.Step(d)
		if err != nil {
			t.Fatal(err)
		}
		return values(effects)
	}
	for n := range customers {
		step(17 * state.Second)
		view(n)
	}
	rig.Skip(60 * state.Day)
	if n := view(customers); n != 1 {
		t.Errorf("the first event after the outage tells %d values; want its own", n)
	}
	first, rest := step(30*state.Minute), step(31*state.Minute)
	if first < customers/4 || rest < customers/4 || first+rest != customers {
		t.Errorf("%d and %d values in the two half hours after it; want %d, spread", first, rest, customers)
	}
}

func values(e *operatortest.Effects) (n int) {
	for _, r := range e.Records {
		if _, ok := r.Payload.Value.(*event.CustomerValue); ok {
			n++
		}
	}
	return n
}
