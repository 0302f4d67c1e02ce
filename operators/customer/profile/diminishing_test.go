package profile_test

import (
	"testing"

	"pgregory.net/rapid"

	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

func valueOn(day int64, r *profile.ValueRules, parts ...*profile.PartialProfile) event.CustomerValue {
	return profile.BuildProfile("c", parts, on(day), r).Value
}

func TestEachShareAddsLess(t *testing.T) {
	r, p := rules(), new(profile.PartialProfile)
	var v event.CustomerValue
	added := 20 * state.One
	for n := 1; n <= 25; n++ {
		p.AddFact(&event.Fact{Kind: "product.shared", Time: on(0), Channel: "own_online", SKU: "a"}, r)
		before := v.Index
		v = valueOn(0, r, p)
		if v.Index <= before || v.Index-before > added || n > 2 && v.Index-before == added {
			t.Errorf("share %d adds %s; want above 0, and less than %s", n, v.Index-before, added)
		}
		added = v.Index - before
	}
	if buyer := valueOn(0, r, partial(r, paid(0, 2_000))); v.Tier != "basic" || v.Index >= buyer.Index {
		t.Errorf("25 shares give %s (%s); want basic, and less than a buyer's %s", v.Tier, v.Index, buyer.Index)
	}
	if legacy := valueOn(0, r.LegacyRules(), p); legacy.Index != 500*state.One {
		t.Errorf("25 shares give %s at the earlier level; want 500", legacy.Index)
	}
}

// No policy lets two years of engagement in all channels earn or keep the top tier, or a tier with entitlements.
func TestEngagementAloneEarnsNoEntitlements(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		draw := func(name string, least, most state.Decimal) state.Decimal {
			return state.Decimal(rapid.Int64Range(int64(least), int64(most)).Draw(t, name))
		}
		p := policy.Default(policy.NameValue)
		v := p.Value
		v.Tiers = []event.ValueTier{{Tier: "basic"}, {Tier: "gold", From: draw("from", 1, 100_000*state.One)}}
		if rapid.Bool().Draw(t, "entitled") {
			v.Tiers[1].Entitlements = []string{"free_shipping"}
			v.Tiers = append(v.Tiers, event.ValueTier{Tier: "platinum", From: 10 * v.Tiers[1].From})
		}
		v.TierSlack, v.HalfLifeDays = draw("slack", 0, state.One-1), int64(draw("half-life", 1, 730))
		v.Worth.Seen, v.Worth.Tried = draw("seen", 0, 1_000*state.One), draw("tried", 0, 90_000_000*state.One)
		v.ChannelFactors[0].Factor = draw("factor", 1, state.One)
		v.ChannelFactors = []event.ChannelFactor{v.ChannelFactors[0],
			{Channels: 2, Factor: draw("second factor", state.One+1, 100*state.One)}}
		if faults := policy.Check(&event.PolicyPublished{Name: policy.NameValue, Value: v}); len(faults) > 0 {
			t.Fatal(faults)
		}
		r, busy := profile.NewValueRules(p), new(profile.PartialProfile)
		for _, channel := range event.ChannelClasses {
			busy.AddFact(&event.Fact{Kind: "product.viewed", Time: on(0), Channel: channel}, r)
		}
		n, thisWeek := int64(draw("engagements", 1, 1_000_000)), busy.Weeks[0].Week
		busy.Weeks = nil
		for week := thisWeek - profile.WeeksKept + 1; week <= thisWeek; week++ {
			busy.Weeks = append(busy.Weeks,
				profile.Week{Week: week, Seen: n, Looked: n, Wanted: n, Visited: n, Tried: n, Recommended: n})
		}
		value := valueOn(0, r, busy)
		profile.AssignTier(&value, "gold", r)
		if value.Tier != "basic" {
			t.Fatalf("engagement keeps %s with an index of %s", value.Tier, value.Index)
		}
	})
}
