package action_test

import (
	"strconv"
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// mergeBuyer merges an id into ann's, and sends the merged profile with its purchases.
func (c *campaign) mergeBuyer(bought []event.Interest, earlier []byte) {
	c.t.Helper()
	c.sendEvent("customer.succeeded", &event.CustomerSucceeded{Customer: "ann", Former: "card", Version: 1})
	c.sendTrigger("ann", "customer.regrouped", func(e *event.ActionTriggered) {
		e.Portrait.Purchases, e.Portrait.Bought, e.Portrait.Earlier = 1, bought, earlier
	})
}

// The later purchase comes from a fast clock. It would withdraw the offer without being a response.
func TestMergeRecallsTheOldestPurchaseFirst(t *testing.T) {
	c := runRules(t, newRule("coupon", 20))
	c.sendTrigger("ann", "code.scanned")
	c.passTime(2 * state.Minute)
	c.mergeBuyer([]event.Interest{{SKU: "pot", Bought: 1, LastBought: noon + 2*state.Hour},
		{SKU: "cup", Bought: 1, LastBought: noon + state.Minute}}, nil)
	c.passTime(state.Hour)
	if m := c.readModel("coupon"); m.Offers != state.One || m.Responses != state.One {
		t.Errorf("%s offers, %s responses; want 1 and 1", m.Offers, m.Responses)
	}
}

func TestMergeCountsThePurchasesThatItCannotRecall(t *testing.T) {
	const old = noon - 8*state.Day
	var full []event.Interest
	for i := range event.MaxInterests {
		full = append(full, event.Interest{SKU: strconv.Itoa(i), Bought: 1, LastBought: noon})
	}
	unlisted := event.NewEarlierPurchase("cup", noon-state.Hour).AppendTo(nil)
	unlisted = event.NewEarlierPurchase("pot", old).AppendTo(unlisted)
	for _, x := range []struct {
		name    string
		bought  []event.Interest
		earlier []byte
		want    int
	}{
		{"all are listed", full, nil, 0},
		{"one recent SKU is not listed", full, unlisted, 1},
		{"a repeated purchase", []event.Interest{{SKU: "cup", Bought: 2, LastBought: noon}}, nil, 1},
		{"an old repeated purchase", []event.Interest{{SKU: "cup", Bought: 2, LastBought: old}}, nil, 0},
	} {
		c := runRules(t, newRule("coupon", 20))
		c.mergeBuyer(x.bought, x.earlier)
		if got := c.rig.Forgotten["merged_purchases"]; got != x.want {
			t.Errorf("%s: %d are counted; want %d", x.name, got, x.want)
		}
	}
}
