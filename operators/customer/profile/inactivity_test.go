package profile_test

import (
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

func paid(day int64, amount state.Decimal) event.Fact {
	return event.Fact{Kind: "sale.completed", Time: on(day), SKU: "coffee", Brand: "Bean", Quantity: 1, Amount: amount * state.One}
}

// An inactive customer's value follows from facts and time alone.
func TestInactivityDoesNotDependOnChecks(t *testing.T) {
	r := rules()
	parts := []*profile.PartialProfile{partial(r, paid(0, 900), paid(20, 900), paid(30, 900))}
	start := func() *profile.Inactivity { return profile.NewInactivity("c", parts, "", r) }
	watched, changes := start(), 0
	for day := int64(30); day < 1_500; day++ {
		before := watched.At
		next := watched.NextChange()
		watched.AdvanceTo(on(day))
		if watched.At != before {
			changes++
			if watched.At != next {
				t.Errorf("day %d: a change at %s; want it at %s, as foreseen", day, watched.At, next)
			}
		}
		if next != 0 && next <= on(day) && watched.At < next {
			t.Errorf("day %d: no change; want one at %s, as foreseen", day, next)
		}
		if day%50 != 0 {
			continue
		}
		once := start()
		if once.AdvanceTo(on(day)); !reflect.DeepEqual(once, watched) {
			t.Errorf("day %d: looked at once he is %+v; want %+v", day, once.Value, watched.Value)
		}
	}
	if changes < 4 || watched.NextChange() != 0 {
		t.Errorf("%d changes and the next at %s; want some and then none", changes, watched.NextChange())
	}
	if v := watched.Value; v.Stage != "" || v.Tier != "basic" || v.Trend != event.TrendSilent {
		t.Errorf("after years of silence he is %+v; want him to have no stage and the lowest tier", v)
	}
}

func TestBisectionFindsEveryChange(t *testing.T) {
	fast, plain, random := rules(), rules(), rand.New(rand.NewPCG(1, 2))
	if !plain.StopBisecting() {
		t.Fatal("the default policy is not bisected")
	}
	for range 300 {
		facts, days := make([]event.Fact, 1+random.IntN(12)), 1+random.Int64N(600)
		for i := range facts {
			facts[i] = paid(random.Int64N(days), 1<<random.IntN(14))
			facts[i].Kind = []string{"sale.completed", "order.placed", "return.received", "product.viewed"}[random.IntN(4)]
			facts[i].Brand = []string{"Bean", "Leaf", ""}[random.IntN(3)]
			facts[i].Channel = []string{"own_store", "own_online"}[random.IntN(2)]
		}
		parts := []*profile.PartialProfile{partial(plain, facts...)}
		got, want := profile.NewInactivity("c", parts, "", fast), profile.NewInactivity("c", parts, "", plain)
		for day := days; day < 1_800; day += random.Int64N(300) {
			got.AdvanceTo(on(day))
			want.AdvanceTo(on(day))
			if got.At != want.At || got.NextChange() != want.NextChange() || !reflect.DeepEqual(got.Value, want.Value) || !slices.Equal(got.Stages, want.Stages) {
				t.Fatalf("day %d after %+v: %+v; want %+v", day, facts, got, want)
			}
		}
	}
}

func TestRisingTablesAreNotBisected(t *testing.T) {
	channels, purchases := rules().ValuePolicy, rules().ValuePolicy
	channels.ChannelFactors = slices.Clone(channels.ChannelFactors)
	slices.Reverse(channels.ChannelFactors)
	purchases.Purchases.Expected = slices.Clone(purchases.Purchases.Expected)
	purchases.Purchases.Expected[0].Since = []event.ExpectedSince{{Days: 1}, {Weeks: 9, Days: 2}}
	for i, p := range []*event.ValuePolicy{&channels, &purchases} {
		if profile.NewValueRules(&event.Policy{Value: p}).StopBisecting() {
			t.Errorf("policy %d is bisected, although an index can rise", i)
		}
	}
}

// BenchmarkInactivity revalues an inactive customer with a long history.
func BenchmarkInactivity(b *testing.B) {
	r := rules()
	var facts []event.Fact
	for day := range int64(700) {
		facts = append(facts, paid(day, 9))
	}
	parts := []*profile.PartialProfile{partial(r, facts...)}
	b.Run("busy", func(b *testing.B) {
		for b.Loop() {
			profile.NewInactivity("c", parts, "", r).AdvanceTo(on(703))
		}
	})
	b.Run("silent", func(b *testing.B) {
		for b.Loop() {
			s := profile.NewInactivity("c", parts, "", r)
			s.AdvanceTo(on(800))
			s.NextChange()
		}
	})
}
