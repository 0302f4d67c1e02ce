package action_test

import (
	"fmt"
	"testing"

	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// A customer with more purchases than the profile lists is offered none of them as new.
func TestWhatWasBoughtIsNotNew(t *testing.T) {
	w := newWorld(t, 1)
	tell := func(eventType string, e state.Visitable) (offers []*event.ActionOffered) {
		t.Helper()
		effects, err := w.Rig.Tell(eventType, e, operatortest.Envelope{})
		if err != nil {
			t.Fatal(err)
		}
		for _, r := range effects.Records {
			if e, is := r.Payload.Value.(*event.ActionOffered); is {
				offers = append(offers, e)
			}
		}
		return offers
	}
	tell("location", &event.Location{Location: "S1", Kind: "store", Channel: "own_store", Timezone: "Asia/Shanghai"})
	tell("staff", &event.Staff{Staff: "G1", Role: "guide", Location: "S1"})
	tell("stock.counted", &event.StockCounted{SKU: "s0", Location: "S1", Pool: "store", Quantity: 5, Document: "d"})
	tell("action.asked", &event.ActionTriggered{Portrait: event.CustomerProfile{Customer: "a"},
		Trigger: event.Fact{Kind: "sale.completed", Time: w.Now(), SKU: "s0", Category: "mugs", Quantity: 1}})
	if _, err := w.Rig.Step(state.Hour); err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct{ bought, offers int }{{20, 0}, {100, 0}, {1, 1}} {
		order := event.Fact{Kind: "order.placed", Time: w.Now() - state.Day, Order: "o"}
		for i := range test.bought {
			sku := fmt.Sprint("s", i)
			if test.bought == 1 {
				sku = "other"
			}
			order.Items = append(order.Items, event.FactItem{SKU: sku, Category: "mugs", Quantity: 1, Amount: state.One})
		}
		rules := profile.NewValueRules(policy.Default(policy.NameValue))
		var known profile.PartialProfile
		known.AddFact(&order, rules)
		p := profile.BuildProfile(fmt.Sprint("c", test.bought), []*profile.PartialProfile{&known}, w.Now(), rules)
		p.Presence = &event.Presence{Location: "S1", Since: w.Now()}
		p.Consents = []event.Consent{{Purpose: "marketing", Granted: true, Time: 1}}
		offers := tell("action.asked", &event.ActionTriggered{Portrait: p, Trigger: event.Fact{Kind: "visit.started", Time: w.Now(), Location: "S1"}})
		if len(offers) != test.offers {
			t.Errorf("who has bought %d things is shown %d as new; want %d", test.bought, len(offers), test.offers)
		}
	}
}
