package policy_test

import (
	"fmt"
	"strings"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

func TestCheckSegments(t *testing.T) {
	for want, declared := range map[string][]event.Segment{
		`declared[0].segment: "Big Spenders" is not`:          {{Segment: "Big Spenders", When: "true"}},
		`declared[1].segment: "a" is listed twice`:            {{Segment: "a", When: "true"}, {Segment: "a", When: "true"}},
		"declared[0].when: is missing":                        {{Segment: "a"}},
		"customer.age is not a known variable":                {{Segment: "a", When: "customer.age > 3"}},
		"declared[0].when: not_bool":                          {{Segment: "a", When: "customer.tier"}},
		"purpose: is missing; a live segment needs":           {{Segment: "a", When: "true", Live: true}},
		"purpose: is missing; medium and brand":               {{Segment: "a", When: "true", Medium: "email"}},
		`declared[0].purpose: "ads" is not one of [marketing`: {{Segment: "a", When: "true", Purpose: "ads"}},
		"33 segments, but at most 32":                         make([]event.Segment, 33),
	} {
		got := policy.CheckInDetail(&event.PolicyPublished{Name: policy.NameSegments, Segments: &event.SegmentsPolicy{Declared: declared, ReviewEvery: state.Day}})
		if len(got) != 1 || !strings.Contains(got[0], want) {
			t.Errorf("CheckInDetail(%+v) = %q; want %q", declared, got, want)
		}
	}
}

func TestSegmentVariables(t *testing.T) {
	const now = 100 * state.Day
	p := &event.CustomerProfile{Last: now, Visits: 2, Purchases: 3, Cases: []string{"k"}, Brands: []string{"Halda"}, Media: []string{"email"},
		Value: event.CustomerValue{Tier: "gold", Stage: "loyal", Strategy: "keep", Trend: "steady", Index: 15 * state.One / 2,
			Entitlements: []string{"lounge"}, Terms: event.ValueTerms{Channels: []string{"social"}}},
		Interests:  []event.Interest{{Favourite: true, InCart: 4}, {InCart: 1}},
		Bought:     []event.Interest{{Category: "returned", LastBought: now}, {Category: "shoes", Bought: 1, LastBought: now - 9*state.Day + 1}},
		FirstTouch: &event.Touch{Time: now - 30*state.Day}, LastTouch: &event.Touch{Time: now - 6*state.Day},
		Stages: []event.BrandStage{{Brand: "Halda", Stage: "aware"}}, Tastes: []event.Taste{{Category: "hats"}}, Traits: []event.Trait{{Trait: "a", Value: "b"}}}
	for _, when := range strings.Fields(`tier=='gold' stage=='loyal' strategy=='keep' trend=='steady' value==7 visits==2 purchases==3 cases==1
		favourites==1 in_cart==5 days_since_first_seen==30 days_since_seen==6 days_since_purchase==8 traits==['a:b'] entitlements==['lounge']
		channels==['social'] media==['email'] brand_stages==['Halda:aware'] liked_brands==['Halda'] liked_categories==['hats'] bought_categories==['shoes']`) {
		s, err := policy.NewSegmenter(&event.SegmentsPolicy{Declared: []event.Segment{{Segment: "s", When: "customer." + when}}})
		if err != nil {
			t.Fatal(err)
		}
		if full, empty := s.ListSegments(&countingReader{now: now}, p, feature.Newest), s.ListSegments(&countingReader{now: now}, &event.CustomerProfile{Last: now}, feature.Newest); len(full) != 1 || len(empty) != 0 {
			t.Errorf("segments by %s = %v, and of an empty profile %v; want one and none", when, full, empty)
		}
	}
}

// countingReader has only a time, and notes what is forgotten.
type countingReader struct {
	operators.Reader
	operators.Engine
	now       state.Time
	forgotten []string
}

func (r *countingReader) LogTime() state.Time { return r.now }

func (r *countingReader) CountForgotten(limit string, n int) {
	r.forgotten = append(r.forgotten, fmt.Sprint(limit, "+", n))
}

func TestFailedConditionsAndShortenedListsAreCounted(t *testing.T) {
	var bought []event.Interest
	for i := range 34 {
		bought = append(bought, event.Interest{Category: fmt.Sprint("c", i%33), Bought: 1})
	}
	for _, c := range []struct {
		when    string
		profile event.CustomerProfile
		want    string
	}{
		{"customer.tier == 'gold'", event.CustomerProfile{}, ""},
		{"customer.tier != ''", event.CustomerProfile{Value: event.CustomerValue{Tier: strings.Repeat("x", policy.MaxTextBytes+1)}}, "failed_conditions+1"},
		{"customer.days_since_purchase * 9223372036854775807 > 0", event.CustomerProfile{}, "failed_conditions+1"},
		{"'c32' in customer.bought_categories", event.CustomerProfile{Bought: bought}, "condition_lists+1"},
		{"customer.tier == 'gold'", event.CustomerProfile{Bought: bought}, ""},
	} {
		s, err := policy.NewSegmenter(&event.SegmentsPolicy{Declared: []event.Segment{{Segment: "s", When: c.when}}})
		if err != nil {
			t.Fatal(err)
		}
		r := &countingReader{now: state.Day}
		c.profile.Last = r.now
		segments := s.ListSegments(r, &c.profile, feature.Newest)
		if got := strings.Join(r.forgotten, " "); len(segments) > 0 || got != c.want {
			t.Errorf("%s: segments %v, forgotten %q; want none and %q", c.when, segments, got, c.want)
		}
	}
}
