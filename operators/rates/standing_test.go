package rates_test

import (
	"fmt"
	"testing"

	"github.com/cockroachdb/datadriven"

	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/topology/retail/stores"
)

// Scores are made of what many stages see, so their stories run on stores, customers and orders.
func TestScoreStories(t *testing.T) {
	for _, groups := range []int{1, 2} {
		t.Run(fmt.Sprintf("%d groups", groups), func(t *testing.T) {
			datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
				suite := storytest.NewSuite(storytest.BuildPlan(t, &stores.Feature{}), groups)
				suite.Idles = false
				for _, typ := range []string{"stock.alert", "price.suggested", "customer.value", "order.changed", "transfer.suggested", "assortment.suggested"} {
					suite.Print[typ] = []string{}
				}
				suite.Print["allocation.decided"] = []string{"order", "lines.parts.location", "lines.parts.quantity", "because"}
				suite.Print["action.offered"] = []string{"action", "message"}
				suite.Print["query decision"] = []string{"decision.places.location", "decision.places.why", "lines.sku", "lines.candidates.location", "lines.candidates.why"}
				suite.Print["query scores"] = []string{"enabled", "service", "ranks_last", "execution",
					"service_terms.term", "service_terms.cases", "service_terms.faults", "execution_terms.term", "execution_terms.cases", "execution_terms.faults"}
				operatortest.Run(t, path, suite)
			})
		})
	}
}
