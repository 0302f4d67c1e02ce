package inventory_test

import (
	"testing"

	"anabranch.dev/internal/releaselog"
)

func TestReleasedLogs(t *testing.T) {
	releaselog.Replay(t, "inventory", plan(t))
}
