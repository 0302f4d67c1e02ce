package runcmd

import (
	"testing"

	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/internal/lib/config"
)

func TestAPILimitsLeaveFiles(t *testing.T) {
	l := config.Limits{Connections: 1000, ConnectionsPerHost: 100, LiveFeeds: 500, LiveFeedsPerHost: 1}
	for files, want := range map[uint64][2]httpapi.Limit{
		1<<64 - 1: {{Total: 1000, PerHost: 100}, {Total: 500, PerHost: 1}},
		1000:      {{Total: 500, PerHost: 50}, {Total: 250, PerHost: 1}},
	} {
		if connections, feeds := apiLimits(l, files); connections != want[0] || feeds != want[1] {
			t.Errorf("apiLimits(%d files) = %v, %v; want %v", files, connections, feeds, want)
		}
	}
}

func TestServeAsksForHugePagesUnlessGoHasAMemoryLimit(t *testing.T) {
	for limit, want := range map[string]int64{"": 512 << 20, "300MiB": 0} {
		if got := chooseHugePageBytes(2<<30, limit); got != want {
			t.Errorf("chooseHugePageBytes(2 GiB, %q) = %d; want %d", limit, got, want)
		}
	}
}
