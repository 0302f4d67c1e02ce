package cli

import (
	"maps"
	"testing"

	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/internal/cli/clitest"
	"anabranch.dev/internal/config"
	"anabranch.dev/topology/retail"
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

// The configuration takes the same topics as the retail topology documents.
func TestTopicsOfConfiguration(t *testing.T) {
	file := clitest.WriteFile(t, t.TempDir(), "n1.yaml", "{node: {id: n1, data: d}, cluster: {name: shop}, kafka: {brokers: ['k:1']}}")
	s, err := loadServer(&Program{Plan: retail.Plan}, file)
	if err != nil {
		t.Fatal(err)
	}
	if want := retail.DefaultTopics(); !maps.Equal(s.cfg.Topics, want) {
		t.Errorf("topics = %v; want %v", s.cfg.Topics, want)
	}
}

func TestServeAsksForHugePagesUnlessGoHasAMemoryLimit(t *testing.T) {
	for limit, want := range map[string]int64{"": 512 << 20, "300MiB": 0} {
		if got := chooseHugePageBytes(2<<30, limit); got != want {
			t.Errorf("chooseHugePageBytes(2 GiB, %q) = %d; want %d", limit, got, want)
		}
	}
}
