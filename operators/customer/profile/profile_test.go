package profile_test

import (
	"bytes"
	"fmt"
	"reflect"
	"slices"
	"testing"

	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

func rules() *profile.ValueRules { return profile.NewValueRules(policy.Default(policy.NameValue)) }

func on(day int64) state.Time { return state.Time(20_006+day)*state.Day + 9*state.Hour } // day 0 is the first of a week

func partial(r *profile.ValueRules, facts ...event.Fact) *profile.PartialProfile {
	var p profile.PartialProfile
	for i := range facts {
		p.AddFact(&facts[i], r)
	}
	return &p
}

// TestMerge: glasses bought in a store with a card, and others in the web shop with an
// address of mail, are one customer's.
func TestMerge(t *testing.T) {
	r := rules()
	card := partial(r, event.Fact{Kind: "sale.completed", Time: on(0), Channel: "own_store", SKU: "glasses-7", Brand: "Lumen", Quantity: 1, Amount: 30 * state.One})
	mail := partial(r, event.Fact{Kind: "order.placed", Time: on(50), Channel: "own_online", SKU: "glasses-8", Brand: "Lumen", Quantity: 1, Amount: 40 * state.One})
	p := profile.BuildProfile("c", []*profile.PartialProfile{card, mail}, on(60), r)
	if p.Purchases != 2 || p.Value.Stage != event.StageLoyal || len(p.Bought) != 2 || p.Bought[0].SKU != "glasses-8" {
		t.Errorf("Portrait = %+v; want a loyal customer with two purchases", p)
	}
	for _, alone := range []*profile.PartialProfile{card, mail} {
		if one := index(alone, on(60), r); p.Value.Index <= one {
			t.Errorf("index of both = %s; want more than %s, that of one", p.Value.Index, one)
		}
	}
	v := &p.Value.Terms
	if want := v.ChannelFactor * (v.Behaviour + v.Expected) / state.One; p.Value.Index != want || !slices.Equal(v.Channels, []string{"own_online", "own_store"}) {
		t.Errorf("index = %s of %+v; want %s", p.Value.Index, v, want)
	}
}

// An active customer's value equals their profile's, even if two identifiers show one visit.
func TestValueIsThatOfTheProfile(t *testing.T) {
	r := rules()
	visit := event.Fact{Kind: event.FactVisitEnded, Location: "sanlitun", Time: on(0), Until: on(0) + 20*state.Minute}
	parts := []*profile.PartialProfile{partial(r, visit), partial(r, visit)}
	want := profile.BuildProfile("c", parts, on(0), r).Value
	if got := profile.NewInactivity("c", parts, "", r).Value; !reflect.DeepEqual(got, want) {
		t.Errorf("value = %+v; want %+v", got, want)
	}
}

// TestProfileLeavesRow: a visit that is known twice is counted once each time that one
// looks, and the row stays as it was.
func TestProfileLeavesRow(t *testing.T) {
	r := rules()
	visit := event.Fact{Kind: event.FactVisitEnded, Time: on(1), Until: on(1) + state.Hour, Location: "sanlitun"}
	row := partial(r, visit, visit)
	before := encodeProfile(t, row)
	first := profile.BuildProfile("c", []*profile.PartialProfile{row}, 0, r)
	second := profile.BuildProfile("c", []*profile.PartialProfile{row}, 0, r)
	if first.Visits != 1 || first.Value.Index != second.Value.Index || !bytes.Equal(before, encodeProfile(t, row)) {
		t.Errorf("%d visits worth %s, then %s; want 1, the same worth and the same row", first.Visits, first.Value.Index, second.Value.Index)
	}
}

// BenchmarkProfile is of a customer with one busy identifier.
func BenchmarkProfile(b *testing.B) {
	for _, events := range []int{100, 100_000} {
		b.Run(fmt.Sprint(events), func(b *testing.B) {
			p, r := busy(events)
			for b.Loop() {
				profile.BuildProfile("c", []*profile.PartialProfile{p}, p.Newest, r)
			}
		})
	}
}
