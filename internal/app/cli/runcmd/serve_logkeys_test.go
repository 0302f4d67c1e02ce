package runcmd

import (
	"strings"
	"testing"

	"anabranch.dev/internal/lib/config"
)

func TestLogLineHasNoKeyTwice(t *testing.T) {
	var out strings.Builder
	newServeLog(&out, config.Log{}).With("group", 1).Info("m", "level", 7, "time", 2, "group", 3, "group", 4)
	const want = `"level":"INFO","msg":"m","group":1,"level_":7,"time_":2,"group_":3,"group__":4}`
	if !strings.Contains(out.String(), want) {
		t.Errorf("line = %s; want %s", &out, want)
	}
}
