package reference_test

import (
	"testing"

	"github.com/cockroachdb/datadriven"

	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/topology/retail/ordering"
)

func TestStories(t *testing.T) {
	plan := storytest.BuildPlan(t, &ordering.Feature{})
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		operatortest.Run(t, path, &operatortest.Suite{Plan: plan, Print: map[string][]string{"stock.level": {}, "stock.alert": {"kind"}}})
	})
}
