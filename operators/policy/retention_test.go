package policy_test

import (
	"strings"
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

func TestCheckRetention(t *testing.T) {
	for _, test := range []struct {
		anonymous, known state.Time
		faulty           string
	}{
		{state.Day, 0, ""},
		{0, 36_500 * state.Day, ""},
		{state.Day, state.Day, ""},
		{400, 0, "anonymous_retention_us"},
		{0, -state.Day, "known_retention_us"},
		{0, 36_501 * state.Day, "known_retention_us"},
		{2 * state.Day, state.Day, "anonymous_retention_us"},
	} {
		p := policy.Default(policy.NameIdentity).Identity
		p.AnonymousRetention, p.KnownRetention = test.anonymous, test.known
		got := strings.Join(policy.Check(&event.PolicyPublished{Name: policy.NameIdentity, Identity: p}), "; ")
		if (got == "") != (test.faulty == "") || !strings.Contains(got, test.faulty) {
			t.Errorf("Check(%d, %d) = %q; want a fault in %q", test.anonymous, test.known, got, test.faulty)
		}
	}
}
