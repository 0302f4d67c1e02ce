package simload_test

import (
	"testing"

	"anabranch.dev/internal/testing/sim"
	"anabranch.dev/internal/testing/simload"
	"anabranch.dev/internal/testing/tier"
)

// A consumer of the topic ends with the segments of the profiles, whatever happens to people, shards and leaders.
func TestSegments(t *testing.T) {
	tier.Require(t, tier.CI)
	runCrowd(t, runSegments, "hold-out total", "hold-out standing", "segment.entered: activity", "segment.entered: identity", "segment.left: identity",
		"segment.entered: policy", "segment.left: consent", "segment.left: merged", "segment.left: erased")
}

func runSegments(seed uint64) (*sim.Report, error) {
	return simload.RunSegments(crowdConfig("TestSegments", seed), 150)
}
