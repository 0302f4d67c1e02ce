package worklist_test

import (
	"testing"

	"anabranch.dev/internal/testing/releaselog"
)

func TestReleasedLogs(t *testing.T) {
	releaselog.Replay(t, "worklist", cutPlan(t))
}
