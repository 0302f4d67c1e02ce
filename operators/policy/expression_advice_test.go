package policy_test

import (
	"slices"
	"strings"
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

func TestSuggestCondition(t *testing.T) {
	for text, want := range map[string]string{
		`a = 1 AND b <> 2 or c === 3`:     `a == 1 && b != 2 || c == 3`,
		`a >= 1 & b !== 2 | c <= 3`:       `a >= 1 && b != 2 || c <= 3`,
		`not a and not(b) or not not c`:   `!a && !(b) || !!c`,
		`not a = 1 and b`:                 `!(a == 1) && b`,
		`not (a) = (b)`:                   `!((a) == (b))`,
		`a and b not in ["x", "y"]`:       `a && !(b in ["x", "y"])`,
		`(not a.contains("x") or b) = c`:  `(!(a.contains("x")) || b) == c`,
		`not (a or not b > 1)`:            `!(a || !(b > 1))`,
		`a = "x = \" and" or b = 'not 茶'`: `a == "x = \" and" || b == 'not 茶'`,
		`a = r"\" or b = """ " and """`:   `a == r"\" || b == """ " and """`,
		"not a // this and that\nor b":    "!a // this and that\n|| b",
		`brand = a.or`:                    `brand == a.or`,

		`a == "this and that"`: "",
		`a and`:                "",
		`not`:                  "",
		`a = "unclosed or`:     "",
		`) not ] = (`:          "",
	} {
		if got, err := policy.UseRule.SuggestCondition(text); got != want || err != nil {
			t.Errorf("SuggestCondition(%s) = %s, %v; want %s", text, got, err, want)
		}
	}
}

func TestAdviceIsOnlyInDetail(t *testing.T) {
	const advice = ": write && for 'and', || for 'or', ! for 'not' and == for '='"
	for when, want := range map[string]struct{ stored, detail string }{
		"customer.visits = 1":       {"syntax at 1:17", advice + ", as in: customer.visits == 1"},
		"not(customer.visits > 1)":  {"function at 1:4", advice + ", as in: !(customer.visits > 1)"},
		"customer.visits > 1 and":   {"syntax at 1:21", advice},
		"customer.tier = '\x1b[2J'": {"syntax at 1:15", advice},
	} {
		e := &event.PolicyPublished{Name: policy.NameSegments,
			Segments: &event.SegmentsPolicy{Declared: []event.Segment{{Segment: "s", When: when}}, ReviewEvery: state.Day}}
		stored := "declared[0].when: " + want.stored
		if got := strings.Join(policy.Check(e), "; "); got != stored {
			t.Errorf("Check(%q) = %q; want %q", when, got, stored)
		}
		if got := policy.CheckInDetail(e); !slices.Equal(got, []string{stored + want.detail}) {
			t.Errorf("CheckInDetail(%q) = %q; want %q", when, got, stored+want.detail)
		}
	}
}
