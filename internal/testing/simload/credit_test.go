package simload_test

import (
	"testing"

	"anabranch.dev/internal/testing/sim"
	"anabranch.dev/internal/testing/simload"
	"anabranch.dev/internal/testing/tier"
)

// Each sale is credited exactly once, to those who have helped its buyer, whatever happens to people, shards and leaders.
func TestCredit(t *testing.T) {
	tier.Require(t, tier.CI)
	runCrowd(t, runCredit, "booked: returned", "booked: cancelled", "booked: reattributed", "credited: assister", "credited: media",
		"credited: referrer", "points taken back", "points compared", "helped, bought and erased")
}

func runCredit(seed uint64) (*sim.Report, error) {
	return simload.RunCredit(crowdConfig("TestCredit", seed), 200)
}
