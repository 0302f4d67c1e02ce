package simload_test

import (
	"testing"

	"anabranch.dev/internal/testing/sim"
	"anabranch.dev/internal/testing/simload"
	"anabranch.dev/internal/testing/tier"
)

// Budgets and limits hold, and counters add up, whatever happens to people, shards and leaders.
func TestCoupons(t *testing.T) {
	tier.Require(t, tier.CI)
	runCrowd(t, runCoupons, "coupon.granted", "coupon.flagged", "coupon.accepted", "coupon.declined", "refused: budget", "refused: limit",
		"refused: erased", "wallets erased", "coupon.returned", "coupon.retaken", "retaken too late")
}

// In this seed, campaigns wait at one group for the backlog of another, whose new leader waits for reference data.
func TestReferenceDataDoNotDeadlockABacklog(t *testing.T) {
	if _, err := runCoupons(71); err != nil {
		t.Error(err)
	}
}

func runCoupons(seed uint64) (*sim.Report, error) {
	return simload.RunCoupons(crowdConfig("TestCoupons", seed), 200)
}
