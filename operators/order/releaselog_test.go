package order_test

import (
	"testing"

	"anabranch.dev/internal/testing/releaselog"
)

func TestReleasedLogs(t *testing.T) {
	for _, name := range []string{"orders", "sales", "numbers", "receipts"} {
		releaselog.Replay(t, name, buildPlan(t))
	}
}
