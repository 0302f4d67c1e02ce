package customer_test

import (
	"fmt"
	"slices"
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
)

// One more rule between a buyer's identifiers makes a dead letter of any other fact. An order that keeps
// its buyer is listed all the same, or no erasure would reach it.
func TestOrderIsListedDespiteTooManyRules(t *testing.T) {
	rig, err := operatortest.NewRig(planOf(t), start)
	if err != nil {
		t.Fatal(err)
	}
	tell := func(eventType string, e state.Visitable) (refused bool, keys []string) {
		effects, err := rig.Tell(eventType, e, operatortest.Envelope{})
		if err != nil {
			t.Fatal(err)
		}
		for _, r := range effects.Records {
			l := operatortest.DeadLetterOf(r)
			refused, keys = refused || l != nil && l.Code == identity.CodeTooManyRules, append(keys, r.Key)
		}
		return refused, keys
	}
	ids := []event.Identifier{{Type: "loyalty", Value: "1"}, {Type: "phone", Value: "1"}}
	for i := range 32 {
		tell("identity.linked", &event.IdentityLinked{Identifiers: ids, Authenticated: true, Rule: fmt.Sprint("rule-", i)})
	}
	for _, kept := range []bool{false, true} {
		f := event.Fact{Kind: "order.placed", Time: rig.Now(), Order: fmt.Sprint("kept-", kept), SKU: "mug", Quantity: 1}
		if refused, _ := tell("person.told", &event.ActivityRecorded{Identifiers: ids, Fact: f, KeptByOrder: kept}); refused == kept {
			t.Errorf("kept by its order %t: refused = %t", kept, refused)
		}
	}
	if _, keys := tell("subject.erased", &event.SubjectErased{Identifiers: ids}); !slices.Contains(keys, "kept-true") {
		t.Errorf("the erasure reached %q; want the order too", keys)
	}
}
