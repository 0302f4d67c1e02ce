package profile_test

import (
	"reflect"
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Two anonymous payments are identified by a link, and anonymous again when it is withdrawn.
func TestFound(t *testing.T) {
	r := rules()
	sale := event.Fact{Kind: event.FactUnnamed, Time: on(1), Channel: "own_store", Location: "sanlitun"}
	later := sale
	later.Time = on(2)
	p := partial(r, sale, sale, later)
	day := func(n int64) state.Time { return on(n) / state.Day * state.Day }
	want := []event.OrdersCounted{
		{Location: "sanlitun", Channel: "own_store", Time: day(1), Found: 2}, {Location: "sanlitun", Channel: "own_store", Time: day(2), Found: 1}}
	if got := p.IdentifiedOrders(false); !reflect.DeepEqual(got, want) {
		t.Errorf("Found = %+v; want %+v", got, want)
	}
	want[0].Found, want[1].Found = -2, -1
	if got := p.IdentifiedOrders(true); !reflect.DeepEqual(got, want) {
		t.Errorf("Found, lost = %+v; want %+v", got, want)
	}
}
