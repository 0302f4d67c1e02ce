package hold_test

import (
	"testing"

	"anabranch.dev/internal/testing/releaselog"
)

func TestReleasedLogs(t *testing.T) {
	releaselog.Replay(t, "capacity", plan(t))
}
