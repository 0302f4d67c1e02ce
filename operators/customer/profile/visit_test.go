package profile_test

import (
	"testing"

	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// TestOneVisit: the phone was heard, the card paid with and a code scanned in one store
// at one time: that is one visit, whichever identifiers show it. Another store is another
// visit, and so is an hour later.
func TestOneVisit(t *testing.T) {
	r := rules()
	visit := func(location string, from, until state.Time) event.Fact {
		return event.Fact{Kind: event.FactVisitEnded, Location: location, Time: on(0) + from*state.Minute, Until: on(0) + until*state.Minute}
	}
	phone := partial(r, visit("sanlitun", 0, 20), visit("sanlitun", 90, 100))
	card := partial(r, visit("sanlitun", 23, 23), visit("wangfujing", 23, 23))
	code := partial(r, visit("sanlitun", 5, 5), visit("sanlitun", 23, 23))
	p := profile.BuildProfile("c", []*profile.PartialProfile{phone, card, code}, on(0), r)
	if p.Visits != 3 || p.Value.Terms.Behaviour != 15*state.One {
		t.Errorf("%d visits worth %s; want 3 worth 15.00", p.Visits, p.Value.Terms.Behaviour)
	}
}
