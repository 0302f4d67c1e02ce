package simload_test

import (
	"testing"

	"anabranch.dev/internal/testing/sim"
	"anabranch.dev/internal/testing/simload"
	"anabranch.dev/internal/testing/tier"
)

// No agent is above their capacity, and no contact is lost or doubled, whatever happens to people, shards and leaders.
func TestService(t *testing.T) {
	tier.Require(t, tier.CI)
	runCrowd(t, runService, "contact.queued", "assigned: own_agent", "assigned: exclusive_agent", "assigned: robot", "assigned: skill_group",
		"assigned: queue", "ended: resolved", "ended: expired", "ended: queue_full", "erased in the queue", "left by its agent",
		"transferred to a queue", "dead letter: contact_not_transferred")
}

func runService(seed uint64) (*sim.Report, error) {
	return simload.RunService(crowdConfig("TestService", seed), 200)
}
