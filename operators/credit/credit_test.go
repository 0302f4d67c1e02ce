package credit_test

import (
	"testing"

	"github.com/cockroachdb/datadriven"

	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/topology/retail/credits"
)

// newStory returns the shipped topology, of which only credit and points are printed.
func newStory(t *testing.T, groups int) *operatortest.Story {
	t.Helper()
	suite := storytest.NewSuite(storytest.BuildPlan(t, &credits.Feature{}), groups)
	for _, stage := range suite.Plan.Stages {
		for _, out := range stage.Decl.Outs {
			if out.Name != "credit.booked" && out.Name != "points.booked" {
				suite.Print[out.Name] = []string{}
			}
		}
	}
	story, err := operatortest.NewStory(suite)
	if err != nil {
		t.Fatal(err)
	}
	return story
}

func TestStories(t *testing.T) {
	for _, groups := range []int{1, 3} {
		datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
			story := newStory(t, groups)
			datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
				text, err := story.Tell(d)
				if err != nil {
					d.Fatalf(t, "%s: %v", d.Cmd, err)
				}
				return text
			})
		})
	}
}
