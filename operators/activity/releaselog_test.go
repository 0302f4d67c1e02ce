package activity_test

import (
	"testing"

	"anabranch.dev/internal/releaselog"
)

func TestReleasedLogs(t *testing.T) {
	releaselog.Replay(t, "visit", plan(t))
}
