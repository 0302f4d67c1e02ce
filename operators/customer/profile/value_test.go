package profile_test

import (
	"testing"

	"pgregory.net/rapid"

	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// TestBehaviourHalves: a visit is worth half after a half-life.
func TestBehaviourHalves(t *testing.T) {
	r := rules()
	p := partial(r, event.Fact{Kind: event.FactVisitEnded, Time: on(6), Location: "sanlitun"})
	for days, want := range map[int64]state.Decimal{0: 5_000_000, 90: 2_500_000, 180: 1_250_000, 900: 0} {
		if got := profile.BuildProfile("c", []*profile.PartialProfile{p}, on(6+days), r).Value.Terms.Behaviour; got != want {
			t.Errorf("after %d days a visit is worth %s; want %s", days, got, want)
		}
	}
}

// TestStages: the highest counts, and each lapses.
func TestStages(t *testing.T) {
	r := rules()
	fact := func(kind string, day int64) event.Fact { return event.Fact{Kind: kind, Time: on(day), Brand: "Lumen"} }
	history := []event.Fact{fact("ad.shown", 0), fact("product.viewed", 1), fact("sale.completed", 2), fact("sale.completed", 2), fact("sale.completed", 9)}
	for _, test := range []struct {
		facts int
		now   int64
		want  string
	}{
		{1, 0, event.StageAware}, {2, 1, event.StageInterested}, {3, 2, event.StagePurchased}, {4, 2, event.StagePurchased}, {5, 9, event.StageLoyal},
		{5, 2 + 365, event.StagePurchased}, {5, 9 + 365, ""}, {2, 91, ""},
	} {
		got := profile.BuildProfile("c", []*profile.PartialProfile{partial(r, history[:test.facts]...)}, on(test.now), r)
		if got.Value.Stage != test.want {
			t.Errorf("stage after %d facts on day %d = %q; want %q", test.facts, test.now, got.Value.Stage, test.want)
		}
	}
}

// TestMovedIsNotLost: who came to the store each week and is now seen in the web shop
// alone is not to be won back; who is seen nowhere is.
func TestMovedIsNotLost(t *testing.T) {
	r := rules()
	var p profile.PartialProfile
	for week := range int64(20) {
		p.AddFact(&event.Fact{Kind: event.FactVisitEnded, Time: on(7 * week), Channel: "own_store"}, r)
	}
	lost := p
	for week := int64(20); week < 30; week++ {
		for range 10 {
			p.AddFact(&event.Fact{Kind: "product.viewed", Time: on(7 * week), Channel: "own_online", SKU: "a"}, r)
		}
	}
	if v := profile.BuildProfile("c", []*profile.PartialProfile{&p}, on(7*30), r).Value; v.Strategy == "win_back" || v.Trend != event.TrendSteady {
		t.Errorf("who has moved: trend %s, strategy %s; want steady and no winning back", v.Trend, v.Strategy)
	}
	if v := profile.BuildProfile("c", []*profile.PartialProfile{&lost}, on(7*30), r).Value; v.Strategy != "win_back" || v.Trend != event.TrendSilent {
		t.Errorf("who has gone: trend %s, strategy %s; want silent and win_back", v.Trend, v.Strategy)
	}
}

// A purchase counts as activity even if the policy gives spending no worth.
func TestWhoBuysIsNotSilent(t *testing.T) {
	policy := policy.Default(policy.NameValue)
	policy.Value.Worth.Spent = 0
	r := profile.NewValueRules(policy)
	var p profile.PartialProfile
	for _, test := range []struct {
		day  int64
		want string
	}{{0, event.TrendNew}, {55, event.TrendNew}, {63, event.TrendGrowing}, {70, event.TrendGrowing}, {100, event.TrendGrowing}, {126, event.TrendSteady}} {
		p.AddFact(&event.Fact{Kind: "order.placed", Time: on(test.day), Channel: "own_online", SKU: "a", Quantity: 1, Amount: state.One}, r)
		if got := profile.BuildProfile("c", []*profile.PartialProfile{&p}, on(test.day), r).Value.Trend; got != test.want {
			t.Errorf("who buys on day %d: trend %s; want %s", test.day, got, test.want)
		}
	}
	if got := profile.BuildProfile("c", []*profile.PartialProfile{&p}, on(300), r).Value.Trend; got != event.TrendSilent {
		t.Errorf("who buys no more: trend %s; want silent", got)
	}
}

// TestTiersDontGoToAndFro: a tier is left only when the index is clearly below it.
func TestTiersDontGoToAndFro(t *testing.T) {
	r, tier := rules(), ""
	for _, step := range []struct {
		index state.Decimal
		want  string
	}{{149, "basic"}, {150, "silver"}, {140, "silver"}, {120, "silver"}, {119, "basic"}, {140, "basic"}, {500, "gold"}, {330, "gold"}, {130, "silver"}, {399, "silver"}} {
		v := event.CustomerValue{Index: step.index * state.One}
		profile.AssignTier(&v, tier, r)
		if v.Tier != step.want {
			t.Errorf("index %d after tier %q: tier %q; want %q", step.index, tier, v.Tier, step.want)
		}
		tier = v.Tier
	}
}

// During their first visit, which counts only once it ends, a customer is new and not to be
// won back.
func TestWhoHasJustComeIsNew(t *testing.T) {
	r := rules()
	p := partial(r, event.Fact{Kind: event.FactVisitStarted, Time: on(0), Location: "sanlitun"})
	if v := profile.BuildProfile("c", []*profile.PartialProfile{p}, on(0), r).Value; v.Trend != event.TrendNew || v.Strategy != "welcome" {
		t.Errorf("who has just come: trend %s, strategy %s; want new and welcome", v.Trend, v.Strategy)
	}
}

// Many engagements at the highest allowed worth do not overflow.
func TestHighestWorth(t *testing.T) {
	p, before := policy.Default(policy.NameValue), state.Decimal(0)
	p.Value.Tiers, p.Value.Strategies = p.Value.Tiers[:1], nil // a higher tier would limit the worth of engagement
	busy := profile.PartialProfile{Weeks: []profile.Week{{Week: int64(on(0)/state.Day) / 7, Looked: 1_000_000_000, Visited: 1}}}
	for worth := state.One; ; worth *= 2 {
		p.Value.Worth.Looked = worth
		if faults := policy.Check(&event.PolicyPublished{Name: policy.NameValue, Value: p.Value}); len(faults) > 0 {
			return
		}
		index := profile.BuildProfile("c", []*profile.PartialProfile{&busy}, on(0), profile.NewValueRules(p)).Value.Index
		if index <= before {
			t.Fatalf("with looks of %s each the index is %s; want above %s", worth, index, before)
		}
		before = index
	}
}

// Value never falls by today's activity, by a late fact other than a purchase or a return, or
// by a purchase up to a month late.
func TestMoreIsNeverLess(t *testing.T) {
	r := rules()
	deeds := []string{"product.searched", "product.viewed", "product.favourited", "cart.added", event.FactVisitEnded, event.FactTriedOn,
		"product.reviewed", "ad.shown", "service.contacted", "cart.removed"}
	rapid.Check(t, func(t *rapid.T) {
		var before profile.PartialProfile
		for _, f := range facts(t, kinds, 0) {
			before.AddFact(&f, r)
		}
		now := max(before.Newest, on(rapid.Int64Range(0, 1000).Draw(t, "now")))
		more := facts(t, deeds, 1)[0]
		more.Time, more.Until = min(more.Time, now), 0 // a long stay may show that two visits were one
		if rapid.Bool().Draw(t, "purchase") {
			more.Kind, more.Time = "sale.completed", now-state.Time(rapid.Int64Range(0, 30).Draw(t, "days ago"))*state.Day
		}
		after := before
		after.AddFact(&more, r)
		was, is := index(&before, now, r), index(&after, now, r)
		if is < was {
			t.Fatalf("%s made the index fall from %s to %s", more.Kind, was, is)
		}
	})
}

// TestValueFades: of who does nothing more, it only falls.
func TestValueFades(t *testing.T) {
	r := rules()
	rapid.Check(t, func(t *rapid.T) {
		var p profile.PartialProfile
		for _, f := range facts(t, kinds, 1) {
			p.AddFact(&f, r)
		}
		now := p.Newest + state.Time(rapid.Int64Range(0, 1000).Draw(t, "days"))*state.Day
		later := now + state.Time(rapid.Int64Range(1, 1000).Draw(t, "more days"))*state.Day
		if was, is := index(&p, now, r), index(&p, later, r); is > was {
			t.Fatalf("index %s on %s, %s on %s", was, now, is, later)
		}
	})
}

// The same engagement is worth more across more channels, with diminishing returns.
func TestChannelsCount(t *testing.T) {
	r := rules()
	last, added := state.Decimal(0), state.Decimal(1<<62)
	for n := 1; n <= len(event.ChannelClasses); n++ {
		var p profile.PartialProfile
		for i := range 60 {
			p.AddFact(&event.Fact{Kind: "product.viewed", Time: on(0), Channel: event.ChannelClasses[i%n], SKU: "a"}, r)
		}
		is := index(&p, on(0), r)
		if is <= last || n > 1 && is-last > added {
			t.Errorf("%d channels: index %s after %s; want more, by at most %s", n, is, last, added)
		}
		if n > 1 {
			added = is - last
		}
		last = is
	}
}

func index(p *profile.PartialProfile, now state.Time, r *profile.ValueRules) state.Decimal {
	return profile.BuildProfile("c", []*profile.PartialProfile{p}, now, r).Value.Index
}
