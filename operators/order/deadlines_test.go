package order_test

import (
	"testing"

	"github.com/cockroachdb/datadriven"

	"anabranch.dev/operators/operatortest"
)

func TestDeadlineStories(t *testing.T) {
	datadriven.Walk(t, "testdata/deadlines", func(t *testing.T, path string) {
		s := suite(t)
		s.Verbs["deadlines"] = operatortest.Verb{Type: "policy.published", Defaults: map[string]string{
			"name": "deadlines", "deadlines.enabled": "true", "deadlines.grace_us": "1h", "deadlines.lead_us": "24h"}}
		for _, action := range []string{"move", "source", "hold", "release"} {
			s.Verbs[action] = operatortest.Verb{Type: "order.intervened", Defaults: map[string]string{"action": action, "author": "s-1", "reason": "asked"}}
		}
		// Deadlines wait for the watermark, which in a story only an event moves.
		s.Verbs["catch-up"] = operatortest.Verb{Type: "order.cancelled", Defaults: map[string]string{"order": "none", "if_open": "true"}}
		s.Print["stock.alert"] = []string{"kind", "location", "document", "due"}
		s.Print["allocation.decided"] = []string{"order", "attempt", "because", "lines.line", "lines.parts", "deliveries"}
		operatortest.Run(t, path, s)
	})
}
